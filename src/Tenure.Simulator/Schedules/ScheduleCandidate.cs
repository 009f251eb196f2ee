using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Schedules;

/// <summary>A replica of the job. Like a host, it campaigns, raises the fence, and calls the library's runner.</summary>
internal sealed class ScheduleCandidate : RecordProcess
{
    /// <summary>Timers count whole milliseconds.</summary>
    private static readonly TimeSpan Rounding = TimeSpan.FromMilliseconds(2);

    private readonly ScheduleScenario _job;
    private readonly ScheduleChecker _checker;
    private readonly TickClock _ticks;
    private readonly CancellationTokenSource _stopping = new();
    private Leadership? _leadership;
    private JobRun? _run;

    /// <summary>When the present leadership was asked to end, by the process's monotonic clock.</summary>
    private long? _stopped;

    /// <summary>Whether all writes that the runner had chosen before the stop or the loss have been sent.</summary>
    private bool _mustNotStart;

    /// <summary>When the last start was sent; null if a request has had a fault since.</summary>
    private TimeSpan? _startSent;

    public ScheduleCandidate(RecordWorld world, ScheduleScenario job, ScheduleChecker checker, string name, ProcessClock clock)
        : base(world, name, clock, pollMilliseconds: [500, 2000])
    {
        (_job, _checker, _ticks) = (job, checker, new TickClock(Time));
        Cadence = job.Cadence ?? Random.Pick(Cadence.All);
    }

    public Cadence Cadence { get; }

    /// <summary>Shuts the process down gracefully.</summary>
    public void Stop() => Tasks.Start(() =>
    {
        OnStopping();
        _stopping.Cancel();
        Tasks.Start(() => _mustNotStart = true);
    });

    /// <summary>Ends the leadership for a preferred candidate. The process then campaigns again.</summary>
    public void HandOver() => Tasks.Start(() =>
    {
        if (_leadership is not { LossReason: null } leadership) return;
        OnStopping();
        leadership.HandOver();
    });

    public override void OnRequest(SimulatedObject record, ReadOnlyMemory<byte> content, bool isFaulty)
    {
        if (record == World.Store.Data && !content.IsEmpty && _checker.Sent(content, this, _ticks.LastReading) is { Last: { } run }
            && run.Status == RunStatus.Running)
        {
            _startSent = World.Scheduler.Now;
            if (_mustNotStart) World.Report("graceful-stop", $"{Name} starts tick {ScheduleScenario.Format(run.Tick)} while it stops");
        }

        if (isFaulty) _startSent = null;
    }

    public override void Observe()
    {
        base.Observe();
        if (_run is not null && _run.Leadership.Left <= (Election.Options.LeaseDuration / 10) + Rounding) _run.WasNearLoss = true;
    }

    protected override async Task RunAsync()
    {
        ScheduleOptions options = new()
        {
            Expression = Cadence.Expression,
            Missed = _job.Missed,
            Attempts = _job.Attempts,
            RetryDelay = TimeSpan.FromMilliseconds(_job.RetryDelay),
        };
        ScheduleRunner runner = new(Election, options, _ticks);
        try
        {
            while (true)
            {
                await using (Leadership leadership = await Election.CampaignAsync(_stopping.Token)) await LeadAsync(runner, leadership);
                await Task.Delay(Random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(2)), Time, _stopping.Token);
            }
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            World.Narrate($"{Name} exits");
            Kill();
        }
    }

    private async Task LeadAsync(ScheduleRunner runner, Leadership leadership)
    {
        Publish(leadership);
        (_leadership, _startSent) = (leadership, null);
        leadership.Lost.Register(() => Tasks.Start(() => _mustNotStart |= _leadership == leadership));
        try
        {
            _checker.Runs.Database.Raise(leadership.Token);
            await runner.RunAsync(
                leadership, (run, tick) => run.ExecuteAsync(cancelled => WorkAsync(tick, leadership, cancelled)), _stopping.Token);
        }
        catch (FenceRefusedException)
        {
            World.Reach("fence refuses a token");
        }

        World.Narrate($"{Name} ends its leadership: {leadership.LossReason ?? LossReason.Resigned}");
        if (_startSent > PausedUntil && leadership.Left > TimeSpan.Zero && _checker.State is { Last.Status: RunStatus.Running } state
            && state.Token == leadership.Token.Number && !_checker.Runs.HasRun(state.Last))
        {
            World.Report("graceful-stop", $"{Name} resigns without running the tick that it has started");
        }

        (_leadership, _stopped, _mustNotStart) = (null, null, _stopping.IsCancellationRequested);
    }

    private void OnStopping()
    {
        _stopped ??= Time.GetTimestamp();
        if (_run is null) return;
        World.Reach("stop during a run");
        _checker.Runs.ExpectCancellation(_run, Election.Options.DrainTimeout, "graceful-stop");
    }

    private async Task WorkAsync(Tick tick, Leadership leadership, CancellationToken cancelled)
    {
        JobRun run = _run = new(tick.Time.ToUnixTimeMilliseconds(), tick.Attempt, this, leadership, cancelled);
        if (_stopped is not null) World.Reach("stop between a start and its run");
        _checker.Runs.Began(run);
        await using CancellationTokenRegistration registration = cancelled.Register(() => CheckCancellation(run));
        try
        {
            // Some works ignore their token. Some fail before their transaction, and some after it.
            CancellationToken watched = Random.Chance(200) ? CancellationToken.None : cancelled;
            await StepAsync(watched);
            _checker.Runs.Commit(leadership.Token, tick);
            await StepAsync(watched);
            run.Status = RunStatus.Succeeded;
        }
        finally
        {
            if (run.Status != RunStatus.Succeeded) run.Status = RunStatus.Failed;
            _run = null;
            World.Narrate($"{run} ends: {run.Status}");
        }
    }

    private async Task StepAsync(CancellationToken cancellationToken)
    {
        if (World.IsCalm) return;
        double seconds = Random.Chance(15) ? 150 : Random.Pick([0, 0.05, 0.05, 0.5, 0.5, 8]);
        await Task.Delay(World.UntilCalm(Random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(seconds))), Time, cancellationToken);
        if (Random.Chance(_job.FailurePermille / 2)) throw new InvalidOperationException("The work has failed.");
    }

    private void CheckCancellation(JobRun run)
    {
        Observe();
        bool isDrained = _stopped is { } stopped && Time.GetElapsedTime(stopped) >= Election.Options.DrainTimeout - Rounding;
        if (isDrained) World.Reach("drain timeout");
        if (!isDrained && !run.WasNearLoss) World.Report("graceful-stop", $"{run} is cancelled although it could go on");
    }
}
