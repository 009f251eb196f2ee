using Tenure.Protocols.Schedules;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Schedules;

/// <summary>A process that pauses, resumes, requests, repeats and cancels. After the faults, it only resumes.</summary>
internal sealed class ScheduleOperator(RecordWorld world, ScheduleChecker checker, ProcessClock clock)
    : ScheduleProcess(world, checker, "operator", clock, RecordScenario.Election, logger: null)
{
    /// <summary>The running tick that the present command has first tried to cancel.</summary>
    private long? _target;

    private ScheduledJob Job => field ??= new(Election, Time);

    protected override void OnWrite(ScheduleWrite write)
    {
        if (write.State.Last is not { Status: RunStatus.Running, IsCancelled: true } run) return;
        if (Checker.Runs.IsCancelled(RunId.Of(run))) return;
        _target ??= run.Tick;
        if (_target != run.Tick) World.Report("cancel", $"a cancellation moves on to {RunId.Of(run)}");
    }

    protected override async Task RunAsync()
    {
        Func<CancellationToken, Task>[] commands =
        [
            Job.PauseAsync, Job.ResumeAsync, Job.ResumeAsync, Job.RunNowAsync,
            RunAgainAsync, RunAgainAsync, CancelAsync,
        ];
        while (true)
        {
            await Task.Delay(Random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(4)), Time);
            if (Checker.State is null) continue;
            TimeSpan began = World.Scheduler.Now;
            _target = null;
            try
            {
                // A request to pause can still arrive after the faults, so one resumption is not enough.
                await (World.IsCalm ? Job.ResumeAsync : Random.Pick(commands))(CancellationToken.None);
            }
            catch (LeaderElectionException exception) when (exception.IsTransient || Checker.DeletedAt >= began)
            {
                World.Narrate("the operator's command has failed");
            }
        }
    }

    /// <summary>The tick may have succeeded, failed or been skipped, may still run, or may not be due yet.</summary>
    private async Task RunAgainAsync(CancellationToken cancellationToken)
    {
        ScheduleState state = Checker.State!;
        Cadence cadence = Cadence.Of(state.Expression);
        long tick = state.Runs.Count > 0 && Random.Chance(500)
            ? Random.Pick(state.Runs).Tick
            : cadence.After(state.Cursor - (Random.Below(6) * cadence.Period));
        try
        {
            await Job.RunAgainAsync(DateTimeOffset.FromUnixTimeMilliseconds(tick), cancellationToken);
        }
        catch (LeaderElectionException refusal) when (refusal.Message.Contains("cannot run", StringComparison.Ordinal))
        {
            World.Narrate(refusal.Message);
        }
    }

    /// <summary>At a random time there would seldom be a run to cancel.</summary>
    private async Task CancelAsync(CancellationToken cancellationToken)
    {
        for (int polls = Random.Below(40); polls > 0 && Checker.State?.Last?.Status != RunStatus.Running; polls--)
            await Task.Delay(TimeSpan.FromMilliseconds(100), Time, cancellationToken);
        if (!World.IsCalm) await Job.CancelRunAsync(cancellationToken);
    }
}
