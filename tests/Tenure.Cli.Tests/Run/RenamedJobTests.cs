using Tenure.Testing;
using static Tenure.Cli.Tests.Run.ScheduledProcesses;

namespace Tenure.Cli.Tests.Run;

/// <summary><c>tenure run --former-name</c> beside a release.</summary>
[Trait("Category", "All")]
public sealed class RenamedJobTests : IDisposable
{
    private readonly ScheduledProcesses _job = new();

    public void Dispose() => _job.Dispose();

    [SkippableFact]
    public async Task A_rename_is_rolled_out_and_back_and_no_tick_starts_twice()
    {
        await using ChildProcess old = StartReleased("report");
        await old.Output.WaitForLinesAsync(1);
        await using ChildProcess renamed = TenureCommand.Start(Arguments("sales", "--former-name", "report"));
        await SaysAsync(renamed, "was renamed, and keeps the election 'report'");
        await ReplaceAsync(old, renamed);
        await using ChildProcess back = StartReleased("report");
        await ReplaceAsync(renamed, back);

        string[] ticks = [.. old.Output.Lines, .. renamed.Output.Lines, .. back.Output.Lines];
        ticks.ShouldBeUnique();
        ticks.ShouldAllBe(tick => tick.StartsWith("report ", StringComparison.Ordinal));
    }

    private static async Task ReplaceAsync(ChildProcess leader, ChildProcess next)
    {
        leader.Send(Signal.Terminate);
        await leader.WaitForExitAsync();
        await next.Output.WaitForLinesAsync(1);
    }

    private ChildProcess StartReleased(string name) =>
        ChildProcess.Start("dotnet", [Released.Previous.Command, .. Arguments(name)]);

    private string[] Arguments(string name, params string[] options) =>
    [
        "run", name, "--directory", _job.Folder["elections"], "--schedule", "@every 1s", .. options,
        "--", "sh", "-c", "echo $TENURE_SCOPE $TENURE_TICK",
    ];
}
