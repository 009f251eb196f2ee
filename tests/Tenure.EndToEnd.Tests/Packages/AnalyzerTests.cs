namespace Tenure.EndToEnd.Tests.Packages;

/// <summary>
/// Uses the analyzers as a new user does, who has installed the package <c>Tenure</c> and nothing else. In the usual
/// run, <see cref="PlainRuntimeTests"/> sees the warning.
/// </summary>
[Trait("Category", "Long")]
public sealed class AnalyzerTests
{
    private const string Program = """
        using Tenure;

        FencedDirectory reports = await FencedDirectory.ProvisionAsync("reports", scope: "report");
        await using Leadership leadership = await LeaderElection.CreateLocal("report").CampaignAsync();
        File.WriteAllText(Path.Combine(reports.Path, "report.txt"), "written by the leader");
        """;

    [Fact]
    public async Task The_compiler_warns_of_a_write_without_a_token_and_the_sdk_fixes_it()
    {
        using Newcomer user = await Newcomer.ArriveAsync();
        await user.TypeAsync("work", $"""
            dotnet nuget add source '{Package.Folder}' --name tenure
            dotnet new console --output worker
            dotnet add worker package Tenure
            """);
        await File.WriteAllTextAsync(user["work/worker/Program.cs"], Program);
        // Some machines switch analyzers off for all builds, to save time.
        await user.TypeAsync("work/worker", """
            export RunAnalyzers=true
            dotnet build | grep 'warning TEN0001'
            dotnet format analyzers --no-restore
            dotnet build --no-restore -warnaserror
            dotnet run --no-build
            grep leader reports/report.txt
            """);
    }
}
