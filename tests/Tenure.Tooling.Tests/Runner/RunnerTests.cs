namespace Tenure.Tooling.Tests.Runner;

/// <summary>The runner with the real <c>dotnet test</c>, on the tests of Tenure.Tooling.Fixture.</summary>
public sealed class RunnerTests : IDisposable
{
    private const string Class = "Tenure.Tooling.Fixture.FailingOnce";

    private readonly TempFolder _root = new();

    public RunnerTests()
    {
        Directory.CreateDirectory(_root["artifacts"]);
        Directory.CreateSymbolicLink(_root["artifacts/bin"], Path.Combine(SourceTree.Root, "artifacts/bin"));
    }

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task Only_a_missed_deadline_is_repeated_and_no_file_is_left()
    {
        CommandOutput run = await RunAsync();

        (run.ExitCode, run.Lines[^1]).ShouldBe((1, "2 passed, 2 failed, 0 skipped"), run.Text + run.ErrorText);
        (Starts("Late"), Starts("Wrong"), Starts("Marked"), Starts("Wide")).ShouldBe((2, 1, 1, 0));
        run.Text.ShouldContain($"] Failed {Class}.Wrong");
        run.Text.ShouldContain($"- {Class}.Wrong\n    Two leaders.\n    at ");
        run.Text.ShouldContain($"Flaky tests, with their first failures:\n- {Class}.Late(");
        run.Text.ShouldContain("System.TimeoutException : No response to (a|b)");
        File.ReadAllLines(_root["Untidy"]).Select(Directory.Exists).ShouldBe([false, false]);
    }

    [Fact]
    public async Task A_test_host_that_crashes_fails_the_run_and_leaves_no_file()
    {
        foreach (string note in new[] { "crash", "Late", "Wrong", "Marked" }) File.WriteAllLines(_root[note], [""]);

        CommandOutput run = await RunAsync();

        run.ExitCode.ShouldBe(1);
        run.Text.ShouldContain("- Tenure.Tooling.Fixture, whose run was aborted\n    The active test run was aborted");
        File.ReadAllLines(_root["Untidy"]).Select(Directory.Exists).ShouldBe([false, false]);
    }

    [Fact]
    public async Task A_long_run_skips_a_project_that_has_passed_and_a_usual_run_does_not()
    {
        foreach (string note in new[] { "Late", "Wrong", "Marked", "Wide" }) File.WriteAllLines(_root[note], [""]);
        (await RunAsync("long")).Lines[^1].ShouldBe("5 passed, 0 failed, 0 skipped");

        CommandOutput resumed = await RunAsync("long");

        (resumed.ExitCode, resumed.Lines[^1]).ShouldBe((0, "0 passed, 0 failed, 5 skipped"));
        resumed.Text.ShouldContain("skipped 5: passed earlier, at commit ");
        (await RunAsync()).Lines[^1].ShouldBe("4 passed, 0 failed, 0 skipped");
    }

    private int Starts(string test) => File.Exists(_root[test]) ? File.ReadAllLines(_root[test]).Length : 0;

    private Task<CommandOutput> RunAsync(string kind = "usual")
    {
        return Command.RunAsync(
            "dotnet",
            [
                "artifacts/bin/Tenure.TestRunner/release/Tenure.TestRunner.dll",
                Path.Combine(SourceTree.Root, $"tests/{kind}.runsettings"), "Tenure.Tooling.Fixture",
            ],
            environment: new Dictionary<string, string> { ["FIXTURE_NOTES"] = _root.FullName },
            workingDirectory: _root.FullName);
    }
}
