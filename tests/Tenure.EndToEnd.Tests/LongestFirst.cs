using Tenure.EndToEnd.Tests.Elections;
using Tenure.EndToEnd.Tests.Maintenance;
using Tenure.EndToEnd.Tests.Packages;
using Tenure.EndToEnd.Tests.Readme;
using Xunit.Abstractions;

namespace Tenure.EndToEnd.Tests;

/// <summary>Starts the classes that take minutes first, so that none of them runs alone at the end.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    private static readonly string[] Longest =
        [nameof(MongoBackendTests), nameof(FirstMinute), nameof(TenureElectionTests), nameof(MemoryTests)];

    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections.OrderByDescending(collection => Longest.Contains(collection.DisplayName.Split('.')[^1]));
}
