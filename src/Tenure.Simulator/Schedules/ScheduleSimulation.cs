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

    private static readonly TimeSpan MaxTimeToCatchUp = TimeSpan.FromMinutes(10);

    private static readonly string[] RunnerFaults = ["kill", "pause", "partition", "deposition", "stop", "handover"];
    private static readonly string[] AllFaults = [.. RunnerFaults, "outage", "clock jump", "clock jump"];

    private readonly RecordWorld _world;
    private readonly ScheduleScenario _job;
    private readonly RandomStream _random;
    private readonly ScheduleChecker _checker;
    private readonly List<ProcessClock> _clocks = [];
    private readonly RecordFleet<ScheduleCandidate> _fleet;

    private ScheduleSimulation(ulong seed, Action<string>? story)
    {
        _random = RandomStream.Of(seed, "schedule");
        _world = new RecordWorld(seed, ScheduleScenario.DrawStore(_random).SometimesWithFastTakeover(seed), story);
        _job = ScheduleScenario.Draw(_random);
        _world.Narrate(_job.ToString());
        _checker = new ScheduleChecker(_world, _job) { Started = Ambush };
        _fleet = new(_world, _random, (name, clock) => new ScheduleCandidate(_world, _job, _checker, name, Add(clock)));
        if (_job.HasOperator) _ = new ScheduleOperator(_world, _checker, Add(new ProcessClock(default)));
    }

    private TimeSpan Unrest => _world.Scenario.Unrest;

    private bool HasCaughtUp =>
        _checker.State?.Last is { Status: RunStatus.Succeeded, IsManual: false } last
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

        if (ScheduleScenario.LossOf(_world.Seed) is not DataLoss.None and var loss)
            _world.Scheduler.At(_random.Between(TimeSpan.Zero, Unrest), () => LoseData(loss));
        _world.Scheduler.At(Unrest, () => _clocks.ForEach(clock => Set(clock, TimeSpan.Zero)));
        _world.Scheduler.At(Unrest, CheckProgress);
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

    /// <summary>A clock that was ahead has moved the cursor into the future, and the job rightly waits until then.</summary>
    private void CheckProgress()
    {
        TimeSpan cursor = _checker.State is { } state ? ScheduleScenario.TimeOf(state.Cursor) : TimeSpan.Zero;
        TimeSpan since = new[] { Unrest, _checker.LastSuccess, cursor < Unrest + (_job.MaxSkew * 2) ? cursor : Unrest }.Max();
        TimeSpan period = TimeSpan.FromMilliseconds(_fleet.Current.Max(candidate => candidate.Cadence.Period));
        if (_world.Scheduler.Now > since + period + MaxDelay || _world.Scheduler.Now > Unrest + MaxTimeToCatchUp)
            _world.Report("progress", $"the job has not caught up, {(_world.Scheduler.Now - Unrest).TotalSeconds:0} s after the faults");
        _world.Scheduler.After(TimeSpan.FromSeconds(1), CheckProgress);
    }

    /// <summary>Faults at random times would seldom hit the moment between a stored start and its run.</summary>
    private void Ambush(ScheduleCandidate runner)
    {
        if (!_random.Chance(_job.AmbushPermille)) return;
        TimeSpan delay = _random.Chance(500) ? TimeSpan.Zero : _random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(500));
        _world.Scheduler.After(delay, () => Inject(_random.Pick(RunnerFaults), runner));
    }

    private void Inject(string kind, ScheduleCandidate candidate)
    {
        if (_world.IsCalm || candidate.IsDead || (kind == "clock jump" && _job.MaxSkew == TimeSpan.Zero)) return;
        switch (kind)
        {
            case "stop":
                _world.CountFault(kind, candidate.Name);
                candidate.Stop();
                _fleet.Replace(candidate);
                break;
            case "handover":
                _world.CountFault(kind, candidate.Name);
                candidate.HandOver();
                break;
            case "clock jump":
                TimeSpan skew = DrawSkew();
                _world.CountFault(kind, $"{candidate.Name}, to {skew.TotalSeconds:+0.000;-0.000} s");
                Set(candidate.Clock, skew);
                break;
            default:
                TimeSpan max = TimeSpan.FromSeconds(_random.Chance(150) ? 150 : 10);
                _fleet.Inject(kind, candidate, _world.UntilCalm(_random.Between(TimeSpan.FromMilliseconds(50), max)));
                break;
        }
    }

    private ProcessClock Add(ProcessClock clock)
    {
        _clocks.Add(clock);
        Set(clock, DrawSkew());
        return clock;
    }

    private TimeSpan DrawSkew() => _random.Chance(400) ? TimeSpan.Zero : _random.Between(TimeSpan.Zero, _job.MaxSkew * 2) - _job.MaxSkew;

    private void Set(ProcessClock clock, TimeSpan skew) =>
        clock.SetWall(_world.Scheduler.Now + skew - clock.ReadWall(_world.Scheduler.Now));
}
