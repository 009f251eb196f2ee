using Tenure.Protocols.Schedules;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Schedules;

/// <summary>Checks the calls of the job's work on all replicas, and that the record reports them truthfully.</summary>
internal sealed class RunChecker(RecordWorld world, ScheduleScenario job)
{
    /// <summary>Several slow turns of a process, and the drift of its clock.</summary>
    private static readonly TimeSpan ReactionTime = TimeSpan.FromSeconds(1);

    /// <summary>The delay before a run watches its record, a poll, and the requests.</summary>
    private static readonly TimeSpan NoticeTime = TimeSpan.FromSeconds(5);

    private readonly Dictionary<RunId, List<JobRun>> _runs = [];
    private readonly List<(long Token, RunState Run)> _starts = [];
    private readonly HashSet<RunId> _cancelled = [];
    private readonly List<JobRun> _active = [];
    private JobRun? _latest;

    /// <summary>The attempts whose start or result the store has lost. They may run again, and out of order.</summary>
    private HashSet<RunId> _forgotten = [];

    /// <summary>The tick that an earlier release has committed, and whether the store has lost the record of it.</summary>
    private (long Tick, bool IsForgotten) _old;

    public OnceResource Database { get; } = new();

    /// <summary>The leaderships in which a stop or a handover has begun.</summary>
    public HashSet<long> StoppedTokens { get; } = [];

    public bool HasRun(RunState run) => _runs.ContainsKey(RunId.Of(run));

    public bool IsStored(RunState run) => _starts.FindLastIndex(start => start.Run.IsSameRun(run)) >= 0;

    public bool IsCancelled(RunId id) => _cancelled.Contains(id);

    public bool WasStopped(RunId id) => CallsOf(id) is [{ WasStopped: true }] && !_forgotten.Contains(id);

    public void Started(long token, RunState run) => _starts.Add((token, run));

    /// <summary>An earlier release has committed this tick, before the simulation began.</summary>
    public void CommittedEarlier(long tick)
    {
        Database.AdvanceWithoutHistory(tick);
        _old = (tick, IsForgotten: false);
    }

    /// <summary>Finds the stored start of what the work was called with.</summary>
    public RunId Identify(Tick tick, long token)
    {
        long time = tick.Time.ToUnixTimeMilliseconds();
        if (_starts.FindLast(start => start.Token == token && Matches(start.Run)).Run is { } stored)
            return RunId.Of(stored);

        RunId unknown = new(time, tick.Attempt, RerunStart: null);
        world.Report("tick-attempts", $"{unknown} runs, but its leadership has stored no such start");
        return unknown;

        bool Matches(RunState run) => run.Tick == time && run.Attempt == tick.Attempt
            && run.IsManual == tick.IsManual && run.IsRerun == tick.IsRerun;
    }

    public void Began(JobRun run)
    {
        world.Narrate($"{run} begins");
        RunId id = run.Id;
        if (!_runs.TryAdd(id, [run])) Repeated(run);
        if (job.Timeout is { } timeout) ExpectCancellation(run, timeout, "timeout");
        if (run.Leadership.Left <= TimeSpan.Zero) world.Report("run-overlap", $"{run} begins after the end of its leadership");
        // A deposed leader does not know it yet. Only the fence separates it from its successor.
        if (IsDeposed(run)) return;
        if (!_forgotten.Contains(id) && !id.IsRerun)
        {
            if (_latest?.Id is { } latest && (id.Tick, id.Attempt).CompareTo((latest.Tick, latest.Attempt)) < 0)
                world.Report("tick-order", $"{run} begins after {_latest}");
            _latest = run;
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

    /// <summary>The transaction of the work. It throws what the library would.</summary>
    public void Commit(JobRun run, Tick tick)
    {
        TickEffect found = Database.Commit(run.Leadership.Token, tick);
        if (Database.EffectsOf(run.Id.Tick) > 1) world.Report("one-effect", $"{run} has a second effect");
        if (tick.IsRerun) world.Reach($"rerun finds its effect {found}");
        if (found != TickEffect.Unknown) return;
        if (!job.HasOldRecord) world.Report("rerun", $"{run} is refused, although the commit history has each commit");
        throw new InvalidOperationException("The database does not know whether the tick has had its effect.");
    }

    /// <summary>The record has gone back to this state.</summary>
    public void Restored(ScheduleState? state)
    {
        int kept = state?.Last is { } last ? _starts.FindIndex(start => RunId.Of(start.Run) == RunId.Of(last)) + 1 : 0;
        if (state?.Last is { Status: RunStatus.Running } running) Started(state.Token, running);
        _forgotten = [.. _starts.Skip(kept).Select(start => RunId.Of(start.Run))];
        _old.IsForgotten = job.HasOldRecord && state is null;
        _latest = null;
    }

    /// <summary>An operator has cancelled the attempt. Its work must notice that, unless a fault prevents it.</summary>
    public void Cancelled(RunId id, Func<bool> isStillStored)
    {
        _cancelled.Add(id);
        world.Scheduler.After(NoticeTime, () =>
        {
            if (CallsOf(id) is not [{ IsActive: true, IsCancelled: false } run] || !isStillStored()) return;

            // After a failed request, the runner waits for up to one lease.
            if (run.Runner.IsUndisturbedSince(world.Scheduler.Now - (3 * NoticeTime)))
                world.Report("cancel", $"{run} is still not cancelled");
        });
    }

    /// <summary>Demands that the run has ended or is cancelled after the time, unless its process is paused meanwhile.</summary>
    public void ExpectCancellation(JobRun run, TimeSpan within, string checker)
    {
        TimeSpan since = world.Scheduler.Now;
        world.Scheduler.After(within + ReactionTime, () =>
        {
            if (run.IsActive && !run.IsCancelled && run.Runner.PausedUntil < since)
                world.Report(checker, $"{run} is still not cancelled");
        });
    }

    /// <summary>A leader has stored the result of the last run.</summary>
    public void Ended(RunState stored)
    {
        RunId id = RunId.Of(stored);
        List<JobRun> calls = CallsOf(id);
        bool isTrue = stored.Status switch
        {
            RunStatus.Succeeded => calls.Exists(run => run.Status == RunStatus.Succeeded),
            RunStatus.Failed =>
                IsCancelled(id) || calls.Exists(run => run.Status == RunStatus.Failed || run.HasTimedOut),
            _ => stored.Ended is null || _forgotten.Contains(id) || !calls.Exists(run => run.MustFail),
        };
        if (!isTrue) world.Report("run-result", $"{id} is stored as {stored.Status}, which it is not");
        if (stored.IsCancelled && !IsCancelled(id)) world.Report("cancel", $"nobody has cancelled {id}");
        if (stored.Status == RunStatus.Failed && calls.Exists(run => run.IsActive)) world.Reach("hung work given up");

        // The database remembers a later tick that the record has lost, and skips all before it.
        bool isOvertaken = !id.IsRerun && ((_old.IsForgotten && _old.Tick > id.Tick)
            || _forgotten.Any(lost => lost.Tick > id.Tick && Database.EffectsOf(lost.Tick) > 0));
        if (stored.Status == RunStatus.Succeeded && Database.EffectsOf(id.Tick) == 0 && !isOvertaken)
            world.Report("one-effect", $"{id} has succeeded without an effect");
    }

    private List<JobRun> CallsOf(RunId id) => _runs.GetValueOrDefault(id) ?? [];

    private void Repeated(JobRun run)
    {
        List<JobRun> earlier = _runs[run.Id];
        if (_forgotten.Contains(run.Id)) world.Reach("attempt repeated after a data loss");
        else world.Report("tick-attempts", $"{run} repeats {earlier[0]}");
        earlier.Add(run);
    }

    private bool IsDeposed(JobRun run) => world.Store.Deposed.Contains(run.Leadership.Token.Number);
}
