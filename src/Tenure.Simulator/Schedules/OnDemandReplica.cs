using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Schedules;

/// <summary>A replica of a job set, as with <c>AddJobs</c>. The library's dispatcher decides when it leads.</summary>
internal sealed class OnDemandReplica : ScheduleCandidate
{
    /// <summary>A lease may be taken this many milliseconds before a tick.</summary>
    private const long LeadTime = 2000;

    /// <summary>A poll that finds the operator's change, and the release of the lease.</summary>
    private static readonly TimeSpan MaxIdleTime = TimeSpan.FromSeconds(5);

    /// <summary>How long another replica has to acknowledge a report of a conflict, in milliseconds.</summary>
    private const long ResponseTime = 20_000;

    private readonly JobDispatcher _dispatcher;
    private int _usedSlots;
    private bool _hasSeenOwnSchedule;

    public OnDemandReplica(
        RecordWorld world, ScheduleScenario job, ScheduleChecker checker, string name, ProcessClock clock)
        : base(world, job, checker, name, clock, election: "set") =>
        _dispatcher = new JobDispatcher(Election, site: this, new JobSetOptions { MaxConcurrentRuns = job.Slots }, Time)
        {
            TurnBegan = (leadership, turn) => _ = UseSlotAsync(leadership, turn),
        };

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
        ScheduleOptions other = new() { Expression = OtherJobs.Expression };
        JobDefinition[] jobs =
        [
            Define(RecordScenario.Election, Job.OptionsFor(Cadence)),
            .. Checker.Others.Names.Select(name => Define(name, other)),
        ];
        _dispatcher.Update(jobs, dropped: []);
        return _dispatcher.RunAsync(stopping);

        JobDefinition Define(string name, ScheduleOptions options) =>
            new(name, options, options.ToPlan(Election.Options), name == RecordScenario.Election ? WorkAsync : RunOtherAsync);
    }

    private async Task UseSlotAsync(Leadership leadership, Task turn)
    {
        if (++_usedSlots > Job.Slots) World.Report("run-limit", $"{Name} leads {_usedSlots} jobs at a time");
        if (_dispatcher.HasWaiting) World.Reach("job waits for a slot");
        if (leadership.Token.Scope == RecordScenario.Election)
        {
            World.Reach("lease on demand");
            WatchLease(leadership, began: World.Scheduler.Now, needed: World.Scheduler.Now);
            _ = CheckTurnAsync(leadership, turn);
        }

        await turn.SuppressThrowing();
        _usedSlots--;
    }

    private Task RunOtherAsync(IServiceProvider services, Tick tick, Leadership leadership, CancellationToken cancelled)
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
