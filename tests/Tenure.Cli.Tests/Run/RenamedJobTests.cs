using Tenure.Testing;
using static Tenure.Cli.Tests.Run.ScheduledProcesses;

namespace Tenure.Cli.Tests.Run;

/// <summary><c>tenure run --former-name</c> beside a release.</summary>
[Trait("Category", "All")]
public sealed class RenamedJobTests : IDisposable
{
    private readonly ScheduledProcesses _job = new();

    public void Dispose() => _job.Dispose();

    [SkippableTheory]
    [MemberData(nameof(Released.PreviousAnd535), MemberType = typeof(Released))]
    public async Task A_rename_is_rolled_out_and_back_and_no_tick_starts_twice(string commit)
    {
        await using ChildProcess old = StartReleased(commit, "report");
        await old.Output.WaitForLinesAsync(1);
        await using ChildProcess renamed = TenureCommand.Start(Arguments("sales", "--former-name", "report"));
        await SaysAsync(renamed, "was renamed, and keeps the election 'report'");
        await ReplaceAsync(old, renamed);
        await using ChildProcess back = StartReleased(commit, "report");
        await ReplaceAsync(renamed, back);

        string[] ticks = [.. old.Output.Lines, .. renamed.Output.Lines, .. back.Output.Lines];
        ticks.ShouldBeUnique();
        ticks.ShouldAllBe(tick => tick.StartsWith("report ", StringComparison.Ordinal));
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Version_535_refuses_the_new_name()
    {
        await using ChildProcess renamed = TenureCommand.Start(Arguments("sales", "--former-name", "report"));
        await renamed.Output.WaitForLinesAsync(1);

        await using ChildProcess mistaken = StartReleased(Released.Version535.Commit, "sales");

        await SaysAsync(mistaken, "upgrade Tenure");
        mistaken.Output.Lines.ShouldBeEmpty();
    }

    private static async Task ReplaceAsync(ChildProcess leader, ChildProcess next)
    {
        leader.Send(Signal.Terminate);
        await leader.WaitForExitAsync();
        await next.Output.WaitForLinesAsync(1);
    }

    private ChildProcess StartReleased(string commit, string name) =>
        ChildProcess.Start("dotnet", [new Released(commit).Command, .. Arguments(name)]);

    private string[] Arguments(string name, params string[] options) =>
    [
        "run", name, "--directory", _job.Folder["elections"], "--schedule", "@every 1s", .. options,
        "--", "sh", "-c", "echo $TENURE_SCOPE $TENURE_TICK",
    ];
}
