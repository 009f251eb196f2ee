namespace Tenure.Tooling.Tests;

/// <summary><c>./tenure</c>, and the builds that all three scripts share, on a stand-in for macOS.</summary>
public sealed class TenureScriptTests : IDisposable
{
    private const string Building = "Building; the first time takes some minutes.";

    private readonly ScriptTree _tree = new();

    private int Builds => _tree.Calls.Count(call => call.StartsWith("dotnet publish", StringComparison.Ordinal));

    public void Dispose() => _tree.Dispose();

    [Fact]
    public async Task It_builds_on_first_use_and_again_after_a_change()
    {
        CommandOutput first = await _tree.RunAsync("tenure", "status");
        (first.ExitCode, first.ErrorText).ShouldBe((0, Building));
        _tree.Calls[^1].ShouldEndWith("/tenure.dll status");

        (await _tree.RunAsync("tenure", "status")).ErrorText.ShouldBeEmpty();
        Builds.ShouldBe(1);

        _tree.Write("src/New.cs", "");
        File.SetLastWriteTime(_tree["src/New.cs"], DateTime.Now.AddMinutes(1));
        await _tree.RunAsync("tenure", "status");
        Builds.ShouldBe(2);
    }

    [Fact]
    public async Task It_finds_its_clone_through_relative_and_absolute_links()
    {
        File.CreateSymbolicLink(_tree["docs/guide/relative"], "../../tenure");
        File.CreateSymbolicLink(_tree["bin/tenure"], _tree["docs/guide/relative"]);

        CommandOutput tenure = await _tree.RunAsync("bin/tenure");

        (tenure.ExitCode, tenure.ErrorText).ShouldBe((0, Building));
    }

    [Fact]
    public async Task A_second_caller_waits_for_the_running_build_and_uses_its_result()
    {
        _tree.Write("hold", "");
        await using ChildProcess first = _tree.Start("tenure");
        await Eventually.IsTrueAsync("the build has begun", () => Builds == 1);
        await using ChildProcess second = _tree.Start("tenure");
        await Eventually.IsTrueAsync("the second caller reports", () => second.Errors.Lines.Count > 0);
        _tree.Write("go", "");

        (await first.WaitForExitAsync(), await second.WaitForExitAsync()).ShouldBe((0, 0));
        second.Errors.Lines.ShouldHaveSingleItem().ShouldStartWith($"Waiting for the build of process {first.Id}.");
        Builds.ShouldBe(1);
    }

    [Fact]
    public async Task The_lock_of_a_process_that_has_exited_is_taken_over()
    {
        _tree.Write("artifacts/command.built.pid", (await Command.RunAsync("sh", ["-c", "echo $$"])).Text);

        CommandOutput tenure = await _tree.RunAsync("tenure");

        (tenure.ExitCode, tenure.ErrorText).ShouldBe((0, Building));
    }

    [Fact]
    public async Task A_failed_build_shows_its_errors_and_releases_the_lock()
    {
        _tree.Write("broken", "");

        CommandOutput tenure = await _tree.RunAsync("tenure");

        (tenure.ExitCode, tenure.ErrorLines[^1]).ShouldBe((1, "error CS1002"));
        Directory.GetFiles(_tree["artifacts"], "*.pid").ShouldBeEmpty();
    }
}
