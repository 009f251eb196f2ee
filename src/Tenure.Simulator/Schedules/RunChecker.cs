using Tenure.Protocols.Schedules;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Schedules;

/// <summary>Checks the calls of the job's work on all replicas, and that the record reports them truthfully.</summary>
internal sealed class RunChecker(RecordWorld world, ScheduleScenario job)
{
    /// <summary>Several slow turns of a process, and the drift of its clock.</summary>
    private static readonly TimeSpan ReactionTime = TimeSpan.FromSeconds(1);

    private readonly Dictionary<(long Tick, int Attempt), List<JobRun>> _runs = [];
    private readonly HashSet<(long Tick, int Attempt)> _stored = [];
    private readonly List<JobRun> _active = [];
    private (long Tick, int Attempt) _latest;

    /// <summary>The attempts whose start or result the store has lost. They may run again, and out of order.</summary>
    private HashSet<(long Tick, int Attempt)> _forgotten = [];

    public OnceResource Database { get; } = new();

    public bool HasRun(RunState run) => _runs.ContainsKey((run.Tick, run.Attempt));

    public void Began(JobRun run)
    {
        world.Narrate($"{run} begins");
        (long Tick, int Attempt) id = (run.Tick, run.Attempt);
        if (!_runs.TryAdd(id, [run])) Repeated(run);
        if (!_stored.Contains(id)) world.Report("tick-attempts", $"{run} runs, but its start was not stored");
        if (run.Leadership.Left <= TimeSpan.Zero) world.Report("run-overlap", $"{run} begins after the end of its leadership");
        // A deposed leader does not know it yet. Only the fence separates it from its successor.
        if (IsDeposed(run)) return;
        if (!_forgotten.Contains(id))
        {
            if (id.CompareTo(_latest) < 0) world.Report("tick-order", $"{run} begins after {_runs[_latest][0]}");
            _latest = id;
        }

        _active.RemoveAll(other => !other.IsActive || IsDeposed(other));
        foreach (JobRun other in _active)
        {
            if (other.Leadership.Left > TimeSpan.Zero) world.Report("run-overlap", $"{run} begins during {other}");
            world.Reach("run outlives its leadership");
            ExpectCancellation(other, TimeSpan.Zero, "loss-signal");
        }

        _active.Add(run);
    }

    /// <inheritdoc cref="OnceResource.Commit"/>
    public void Commit(FencingToken token, Tick tick)
    {
        Database.Commit(token, tick);
        long time = tick.Time.ToUnixTimeMilliseconds();
        if (Database.EffectsOf(time) > 1) world.Report("one-effect", $"tick {ScheduleScenario.Format(time)} has a second effect");
    }

    /// <summary>The record has gone back to a state with this last run.</summary>
    public void Restored(RunState? last)
    {
        (long, int) kept = last is null ? default : (last.Tick, last.Status == RunStatus.Running ? last.Attempt - 1 : last.Attempt);
        (_forgotten, _latest) = ([.. _stored.Where(id => id.CompareTo(kept) > 0)], default);
    }

    /// <summary>Demands that the run has ended or is cancelled after the time, unless its process is paused meanwhile.</summary>
    public void ExpectCancellation(JobRun run, TimeSpan within, string checker)
    {
        TimeSpan since = world.Scheduler.Now;
        world.Scheduler.After(within + ReactionTime, () =>
        {
            if (run.IsActive && !run.Cancelled.IsCancellationRequested && run.Runner.PausedUntil < since)
                world.Report(checker, $"{run} is still not cancelled");
        });
    }

    /// <summary>The record has a new last run, or a new status of it.</summary>
    public void Stored(RunState stored)
    {
        _stored.Add((stored.Tick, stored.Attempt));
        if (stored.Status is RunStatus.Running or RunStatus.Interrupted) return;
        string tick = ScheduleScenario.Format(stored.Tick);
        if (_runs.GetValueOrDefault((stored.Tick, stored.Attempt))?.Exists(run => run.Status == stored.Status) != true)
            world.Report("run-result", $"attempt {stored.Attempt} of tick {tick} is stored as {stored.Status}, which it is not");
        // The database remembers a later tick that the record has lost, and skips all before it.
        bool isOvertaken = _forgotten.Any(id => id.Tick > stored.Tick && Database.EffectsOf(id.Tick) > 0);
        if (stored.Status == RunStatus.Succeeded && Database.EffectsOf(stored.Tick) == 0 && !isOvertaken)
            world.Report("one-effect", $"tick {tick} has succeeded without an effect");
    }

    /// <summary>A later tick starts, so this run was the last attempt of its tick.</summary>
    public void Closed(RunState last)
    {
        if (last.Status == RunStatus.Succeeded || last.Attempt == job.Attempts) return;
        world.Report(
            "one-effect", $"tick {ScheduleScenario.Format(last.Tick)} is given up after {last.Attempt} of {job.Attempts} attempts");
    }

    private void Repeated(JobRun run)
    {
        List<JobRun> earlier = _runs[(run.Tick, run.Attempt)];
        if (_forgotten.Contains((run.Tick, run.Attempt))) world.Reach("attempt repeated after a data loss");
        else world.Report("tick-attempts", $"{run} repeats {earlier[0]}");
        earlier.Add(run);
    }

    private bool IsDeposed(JobRun run) => world.Store.Deposed.Contains(run.Leadership.Token.Number);
}
