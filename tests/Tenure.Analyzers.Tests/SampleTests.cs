using Microsoft.CodeAnalysis.Testing;

namespace Tenure.Analyzers.Tests;

/// <summary>The code that users copy shows how to do it right.</summary>
[Trait("Category", "All")]
public sealed class SampleTests
{
    private const string Usings = """
        global using Microsoft.AspNetCore.Builder;
        global using Microsoft.Extensions.Configuration;
        global using Microsoft.Extensions.DependencyInjection;
        global using Microsoft.Extensions.Hosting;
        global using Microsoft.Extensions.Logging;
        """;

    public static TheoryData<string> Folders =>
        [.. new[] { "samples", "templates" }
            .SelectMany(
                folder => Directory.GetDirectories(Path.Combine(SourceTree.Root, folder)).Append(Path.Combine(SourceTree.Root, folder)))
            .Where(folder => Directory.GetFiles(folder, "*.cs").Length > 0)
            .Select(folder => Path.GetRelativePath(SourceTree.Root, folder))];

    [Theory]
    [MemberData(nameof(Folders))]
    public Task The_analyzers_find_nothing_in_a_sample(string folder)
    {
        // The samples of other packages use types that are not here. The analyzers look at the rest.
        LeaderCodeTest<EmptyCodeFixProvider> test = new(withEntityFramework: true) { CompilerDiagnostics = CompilerDiagnostics.None };
        test.TestState.Sources.Add(Usings);
        foreach (string file in Directory.GetFiles(Path.Combine(SourceTree.Root, folder), "*.cs"))
            test.TestState.Sources.Add(File.ReadAllText(file));
        return test.RunAsync();
    }
}
