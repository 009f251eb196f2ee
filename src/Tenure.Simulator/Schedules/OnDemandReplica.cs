using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Schedules;

/// <summary>A replica of a job set. The library's dispatcher decides when it leads.</summary>
internal sealed class OnDemandReplica : ScheduleCandidate
{
    /// <summary>A lease may be taken this many milliseconds before a tick.</summary>
    private const long LeadTime = 2000;

    /// <summary>A poll that finds the operator's change, and the release of the lease.</summary>
    private static readonly TimeSpan MaxIdleTime = TimeSpan.FromSeconds(5);

    /// <summary>How long another replica has to acknowledge a report of a conflict, in milliseconds.</summary>
    private const long ResponseTime = 20_000;

    private readonly JobDispatcher _dispatcher;
    private readonly bool _hasLookahead;
    private readonly List<CancellationToken> _runs = [];
    private int _turns;
    private bool _hasSeenOwnSchedule;

    public OnDemandReplica(
        RecordWorld world, ScheduleScenario job, ScheduleChecker checker, string name, ProcessClock clock)
        : base(world, job, checker, name, clock, election: "set")
    {
        // Replicas with and without a lookahead run together, as two versions do.
        _hasLookahead = job.OtherJobs > 0 && Random.Chance(500);
        _dispatcher = new JobDispatcher(Election, site: this, new JobSetOptions { MaxConcurrentRuns = job.Slots }, Time, _hasLookahead)
        {
            LeadingBegan = (leadership, leading) => _ = WatchLeadingAsync(leadership, leading),
        };
    }

    protected override ScheduleState? Known => _dispatcher.Find(RecordScenario.Election)?.State;

    private bool IsJobIdle =>
        Checker.State is { IsRequested: false, ResumedAt: null, RetryAt: null, Reruns: null } state
        && state.Last?.Status != RunStatus.Running && state.Expression == Cadence.Expression
        && state.Token != ScheduleScenario.ForeignToken
        && (state.IsPaused || Cadence.After(state.Cursor) > Now + LeadTime);

    public void DropOtherJobs() => Tasks.Start(() => _dispatcher.Update(changed: [], dropped: Checker.Others.Names));

    public override void Observe()
    {
        base.Observe();
        _hasSeenOwnSchedule = _hasSeenOwnSchedule || Known?.Expression == Cadence.Expression;
    }

    /// <summary>Replicas that took turns with their schedules would run the ticks of both.</summary>
    public void CheckChange(ScheduleState before, ScheduleWrite write)
    {
        if (!_hasSeenOwnSchedule || write.State.Expression == before.Expression) return;
        World.Reach("abandoned schedule replaced");
        if (before.Rival is not { IsAcknowledged: false } report || write.Now < report.At + ResponseTime)
            World.Report("schedule-conflict", $"{Name} brings its schedule back, but the other may have a replica");
    }

    protected override Task TakePartAsync(CancellationToken stopping)
    {
        ScheduleOptions other = new() { Expression = OtherJobs.Expression, Attempts = 1, KeepErrorMessages = false };
        JobDefinition[] jobs =
        [
            Define(RecordScenario.Election, Job.OptionsFor(Cadence)),
            .. Checker.Others.Names.Select(name => Define(name, other)),
        ];
        _dispatcher.Update(jobs, dropped: []);
        return _dispatcher.RunAsync(stopping);

        JobDefinition Define(string name, ScheduleOptions options) =>
            new(name, options, options.ToPlan(Election), RunAsync);
    }

    private async Task WatchLeadingAsync(Leadership leadership, Task leading)
    {
        JobKnowledge? known = _dispatcher.Find(leadership.Token.Scope)?.Known;
        bool isTakeover = known is { NeedsRaise: true } or { State.Last.Status: RunStatus.Running };
        if (isTakeover && _turns >= Job.Slots) World.Reach("takeover without a slot");
        if (!isTakeover) _turns++;
        if (_turns > Job.Slots && !_hasLookahead) World.Report("run-limit", $"{Name} leads {_turns} jobs at a time");
        if (_turns > Job.Slots) World.Reach("lease ahead of a slot");
        if (_dispatcher.HasWaiting) World.Reach("job waits for a slot");
        if (leadership.Token.Scope == RecordScenario.Election)
        {
            World.Reach("lease on demand");
            WatchLease(leadership, began: World.Scheduler.Now, needed: World.Scheduler.Now);
            _ = CheckLeadingAsync(leadership, leading);
        }

        await leading.SuppressThrowing();
        if (!isTakeover) _turns--;
    }

    private async Task RunAsync(RunContext run, Tick tick, CancellationToken cancelled)
    {
        // Work that ignores its cancellation is given up, and loses its slot.
        if (_runs.Count(run => !run.IsCancellationRequested) >= Job.Slots) World.Report("run-limit", $"{Name} runs a job without a slot");
        _runs.Add(cancelled);
        try
        {
            await (tick.Job == RecordScenario.Election ? WorkAsync(run, tick, cancelled) : RunOtherAsync(tick, cancelled));
        }
        finally
        {
            _runs.Remove(cancelled);
        }
    }

    private Task RunOtherAsync(Tick tick, CancellationToken cancelled)
    {
        Checker.Others.Began(tick, Name);
        return Task.Delay(Random.Between(TimeSpan.Zero, OtherJobs.MaxDuration), Time, cancelled);
    }

    private void WatchLease(Leadership leadership, TimeSpan began, TimeSpan needed)
    {
        if (leadership.Left <= TimeSpan.Zero || !IsUndisturbedSince(began)) return;
        needed = IsJobIdle && !IsWorking ? needed.AtLeast(Checker.LastWrite) : World.Scheduler.Now;
        if (World.Scheduler.Now - needed > MaxIdleTime)
            World.Report("idle-lease", $"{Name} holds the lease, although nothing is due");
        World.Scheduler.After(TimeSpan.FromSeconds(1), () => WatchLease(leadership, began, needed));
    }
}
