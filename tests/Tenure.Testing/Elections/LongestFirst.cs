using Xunit.Abstractions;

namespace Tenure.Testing;

/// <summary>Starts the classes that wait for many leases first, so that none of them runs alone at the end.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    private static readonly string[] Endings =
    [
        "ElectionTests", "ClusterLeaderTests", "GuideTests", "RunTests", "MongoBackendTests", "SdkTemplateTests", "FirstMinute",
        ".MemoryTests",
    ];

    /// <summary>A collection with a definition has several classes, which take turns.</summary>
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections.OrderByDescending(collection => collection.CollectionDefinition is not null
            || Endings.Any(ending => collection.DisplayName.EndsWith(ending, StringComparison.Ordinal)));
}
