using Tenure.Protocols.Schedules;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Schedules;

/// <summary>
/// One run of a scheduled job on the election on a record. After the faults, all clocks are set right, and the run
/// lasts until the job has caught up.
/// </summary>
internal sealed class ScheduleSimulation
{
    /// <summary>A minute until the runner notices a corrected clock, and a margin for a takeover and a retry.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(80);

    /// <summary>In a set, the schedule of a replica that is gone lasts until a report has had no response.</summary>
    private static readonly TimeSpan ConflictDelay = TimeSpan.FromSeconds(80);

    private static readonly TimeSpan MaxTimeToCatchUp = TimeSpan.FromMinutes(10);

    private static readonly string[] PlannedStops = ["stop", "handover", "handover"];
    private static readonly string[] RunnerFaults = ["kill", "pause", "partition", "deposition", "stop", "handover"];
    private static readonly string[] AllFaults = [.. RunnerFaults, "outage", "clock jump", "clock jump"];

    private readonly RecordWorld _world;
    private readonly ScheduleScenario _job;
    private readonly RandomStream _random;
    private readonly ScheduleChecker _checker;
    private readonly List<ScheduleProcess> _processes = [];
    private readonly RecordFleet<ScheduleCandidate> _fleet;
    private readonly TakeoverChecker _takeovers;
    private bool _hasOtherJobs = true;

    private ScheduleSimulation(ulong seed, Action<string>? story)
    {
        _random = RandomStream.Of(seed, "schedule");
        RecordScenario store = ScheduleScenario.DrawStore(_random).SometimesWithFastTakeover(seed);
        _job = ScheduleScenario.Draw(_random);
        if (TakeoverChecker.IsFocusOf(seed)) (store, _job) = TakeoverChecker.Focus(store, _job);
        _world = new RecordWorld(seed, store, story);
        _world.Narrate(_job.ToString());
        _checker = new ScheduleChecker(_world, _job) { Started = Ambush };
        _fleet = new(_world, _random, (name, clock) => Add(CreateReplica(name, Skew(clock))));
        _takeovers = new TakeoverChecker(_world, _checker, () => _fleet.Current);
        if (TakeoverChecker.AppliesTo(_job, seed)) _world.Store.Lease.Changed += _takeovers.OnLeaseChanged;
        if (_job.HasOperator) Add(new ScheduleOperator(_world, _checker, Skew(new ProcessClock(default))));
    }

    private TimeSpan Unrest => _world.Scenario.Unrest;

    private IEnumerable<OnDemandReplica> SetReplicas => _fleet.Current.OfType<OnDemandReplica>();

    private bool HasCaughtUp =>
        !_hasOtherJobs
        && _checker.State is { Reruns: null, Last: { Status: RunStatus.Succeeded, IsManual: false } last }
        && _checker.LastSuccess > Unrest && ScheduleScenario.TimeOf(last.Tick) > Unrest;

    /// <param name="seed">It decides everything.</param>
    /// <param name="story">Receives a line for each write, fault, leadership and run.</param>
    public static SimulationResult Run(ulong seed, Action<string>? story = null) => new ScheduleSimulation(seed, story).Run();

    private SimulationResult Run()
    {
        for (int left = _random.Below(14); left > 0; left--)
        {
            TimeSpan time = _random.Between(TimeSpan.Zero, Unrest);
            _world.Scheduler.At(time, () => Inject(_random.Pick(AllFaults), _random.Pick(_fleet.Current)));
        }

        if (_job.Cadence is null && _random.Chance(600))
            _world.Scheduler.At(_random.Between(Unrest / 2, Unrest), ScaleIn);
        if (ScheduleScenario.LossOf(_world.Seed) is not DataLoss.None and var loss)
            _world.Scheduler.At(_random.Between(TimeSpan.Zero, Unrest), () => LoseData(loss));
        _world.Scheduler.At(Unrest, () => _processes.ForEach(process => SetClock(process, TimeSpan.Zero)));
        _world.Scheduler.At(Unrest, CheckProgress);
        _world.Scheduler.At(Unrest, CheckStarvation);
        while (_world.Observations.Violation is null && !HasCaughtUp && _world.Scheduler.RunNext(TimeSpan.MaxValue))
        {
        }

        return _world.Result();
    }

    /// <summary>If the lease is lost too, a second leader can begin beside the first, as after a deposition.</summary>
    private void LoseData(DataLoss loss)
    {
        _checker.LoseData(loss, writes: 1 + _random.Below(8));
        if (_random.Chance(500)) Inject("deposition", _random.Pick(_fleet.Current));
    }

    /// <summary>Leaves the stored schedule without its replica. A successor would replace it at once.</summary>
    private void ScaleIn()
    {
        string? stored = _checker.State?.Expression;
        if (_fleet.Current.FirstOrDefault(replica => replica.Cadence.Expression == stored) is not { } owner) return;
        _fleet.Remove(owner);
        Inject(_random.Pick(["kill", "stop"]), owner);
    }

    /// <summary>A clock that was ahead has moved the cursor into the future, and the job rightly waits until then.</summary>
    private void CheckProgress()
    {
        TimeSpan cursor = _checker.State is { } state ? ScheduleScenario.TimeOf(state.Cursor) : TimeSpan.Zero;
        TimeSpan since = new[] { Unrest, _checker.LastSuccess, cursor < Unrest + (_job.MaxSkew * 2) ? cursor : Unrest }.Max();
        TimeSpan period = TimeSpan.FromMilliseconds(_fleet.Current.Max(candidate => candidate.Cadence.Period));
        TimeSpan deadline = since + period + TimeSpan.FromMilliseconds(_job.Jitter) + MaxDelay;
        if (_job.Cadence is null && _fleet.Current.All(replica => replica is OnDemandReplica))
            deadline += ConflictDelay;
        if (_world.Scheduler.Now > deadline || _world.Scheduler.Now > Unrest + MaxTimeToCatchUp)
            _world.Report("progress", $"the job has not caught up, {(_world.Scheduler.Now - Unrest).TotalSeconds:0} s after the faults");
        _world.Scheduler.After(TimeSpan.FromSeconds(1), CheckProgress);
    }

    /// <summary>The other jobs overload the set until each job has run. Only then can the job catch up.</summary>
    private void CheckStarvation()
    {
        bool isOverloaded = _job.OtherJobs > 0 && SetReplicas.Any();
        string? waiting = _checker.Others.Waiting;
        if (isOverloaded && (waiting is not null || _checker.LastSuccess <= Unrest))
        {
            if (waiting is not null && _world.Scheduler.Now > Unrest + _job.MaxSkew + MaxDelay)
                _world.Report("starvation", $"the job {waiting} has not run since the faults");
            _world.Scheduler.After(TimeSpan.FromSeconds(1), CheckStarvation);
            return;
        }

        foreach (OnDemandReplica replica in SetReplicas) replica.DropOtherJobs();
        _hasOtherJobs = false;
    }

    /// <summary>Faults at random times would seldom hit the moment between a stored start and its run.</summary>
    private void Ambush(ScheduleCandidate runner)
    {
        if (!_job.IsDeploying && !_random.Chance(_job.AmbushPermille)) return;
        TimeSpan delay = _random.Chance(500) ? TimeSpan.Zero : _random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(500));
        _world.Scheduler.After(delay, () => Inject(_random.Pick(_job.IsDeploying ? PlannedStops : RunnerFaults), runner));
    }

    private void Inject(string kind, ScheduleCandidate candidate)
    {
        if (_world.IsCalm || candidate.IsDead || (kind == "clock jump" && _job.MaxSkew == TimeSpan.Zero)) return;
        _takeovers.OnFault(candidate);
        switch (kind)
        {
            case "stop":
                _world.CountFault(kind, candidate.Name);
                candidate.Stop();
                _fleet.Replace(candidate);

                // A platform may not wait for the drain.
                if (!_random.Chance(150)) break;
                TimeSpan allowed = _random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(5));
                _world.Scheduler.After(allowed, () => Inject("kill", candidate));
                break;
            case "handover":
                _world.CountFault(kind, candidate.Name);
                candidate.HandOver();
                break;
            case "clock jump":
                TimeSpan skew = DrawSkew();
                _world.CountFault(kind, $"{candidate.Name}, to {skew.TotalSeconds:+0.000;-0.000} s");
                SetClock(candidate, skew);
                break;
            default:
                TimeSpan max = TimeSpan.FromSeconds(_random.Chance(150) ? 150 : 10);
                _fleet.Inject(kind, candidate, _world.UntilCalm(_random.Between(TimeSpan.FromMilliseconds(50), max)));
                break;
        }
    }

    private ScheduleCandidate CreateReplica(string name, ProcessClock clock) => _random.Chance(_job.OnDemandPermille)
        ? new OnDemandReplica(_world, _job, _checker, name, clock)
        : new PermanentReplica(_world, _job, _checker, name, clock);

    private T Add<T>(T process)
        where T : ScheduleProcess
    {
        _processes.Add(process);
        return process;
    }

    private ProcessClock Skew(ProcessClock clock)
    {
        Set(clock, DrawSkew());
        return clock;
    }

    private TimeSpan DrawSkew() => _random.Chance(400) ? TimeSpan.Zero : _random.Between(TimeSpan.Zero, _job.MaxSkew * 2) - _job.MaxSkew;

    private void SetClock(ScheduleProcess process, TimeSpan skew)
    {
        Set(process.Clock, skew);
        process.Disturb();
    }

    private void Set(ProcessClock clock, TimeSpan skew) =>
        clock.SetWall(_world.Scheduler.Now + skew - clock.ReadWall(_world.Scheduler.Now));
}
