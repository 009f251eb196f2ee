using Tenure.Protocols.Schedules;
using Tenure.Records;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;
using static Tenure.Simulator.Schedules.ScheduleScenario;

namespace Tenure.Simulator.Schedules;

/// <summary>
/// Checks each change of the job's record against the promises of the manual. It accounts for every planned tick that
/// the cursor passes, and computes those ticks itself.
/// </summary>
internal sealed class ScheduleChecker
{
    /// <summary>A tick that is less late than this must run.</summary>
    private const long Grace = TimeSpan.MillisecondsPerMinute;

    private readonly RecordWorld _world;
    private readonly ScheduleScenario _job;
    private readonly Dictionary<string, ScheduleWrite> _sent = [];

    /// <summary>Each content of the record, with what this checker knew then.</summary>
    private readonly List<(VersionedContent? Content, ScheduleState? State, long Resumed, long SurelyResumed)> _history = [];

    /// <summary>The end of the last pause, by the operator's clock.</summary>
    private long _resumed;

    /// <summary>The end of the last pause, by the slowest clock of the operator and the leaders since.</summary>
    private long _surelyResumed;

    public ScheduleChecker(RecordWorld world, ScheduleScenario job)
    {
        (_world, _job, Runs) = (world, job, new RunChecker(world, job));
        if (job.HasMoved)
        {
            Cadence cadence = job.Cadence ?? Cadence.All[0];
            long cursor = SimulatedTime.Origin.ToUnixTimeMilliseconds() - Grace - (3 * cadence.Period);
            State = new(cadence.Expression, "UTC", ForeignToken, cursor, cadence.After(cursor), 0, null, false, null, false, []);
            world.Store.Data.TryWrite(RecordEnvelope.Wrap(ScheduleFormat.Write(State), Guid.Empty), expected: null);
        }

        world.Store.Data.Changed = OnWritten;
    }

    public RunChecker Runs { get; }

    /// <summary>The content of the job's record.</summary>
    public ScheduleState? State { get; private set; }

    /// <summary>When the record last got a success, in true time.</summary>
    public TimeSpan LastSuccess { get; private set; }

    /// <summary>When the record was deleted, in true time. An operator's command then rightly finds no job.</summary>
    public TimeSpan? DeletedAt { get; private set; }

    /// <summary>Called with the runner when a start has been stored. The runner has not received the response yet.</summary>
    public Action<ScheduleCandidate>? Started { get; set; }

    /// <summary>Returns the state that a process wants to write, or null if the request is a retry.</summary>
    public ScheduleState? Sent(ReadOnlyMemory<byte> content, ScheduleCandidate? sender, long now)
    {
        string version = SimulatedObject.VersionOf(content);
        return _sent.ContainsKey(version) ? null : (_sent[version] = new(ScheduleWrite.Parse(content), sender, now)).State;
    }

    /// <summary>Deletes the job's record, or takes back some writes. All rules then apply from the state that is left.</summary>
    public void LoseData(DataLoss loss, int writes)
    {
        if (_history.Count < 2) return;
        _world.CountFault(loss == DataLoss.Deletion ? "deletion" : "rollback", "the job's record");
        (VersionedContent? content, State, _resumed, _surelyResumed) =
            loss == DataLoss.Deletion ? default : _history[Math.Max(0, _history.Count - 1 - writes)];
        if (content is null) DeletedAt = _world.Scheduler.Now;
        Runs.Restored(State?.Last);
        _world.Store.Data.Changed = null;
        _world.Store.Data.Replace(content);
        _world.Store.Data.Changed = OnWritten;
    }

    private void OnWritten()
    {
        VersionedContent content = _world.Store.Data.Content!;
        Landed(_sent[content.Version]);
        _history.Add((content, State, _resumed, _surelyResumed));
    }

    private void Landed(ScheduleWrite write)
    {
        _world.Narrate(write.ToString());
        (ScheduleState? before, ScheduleState after) = (State, write.State);
        State = after;
        if (before is null)
        {
            if (after.Cursor != write.Now) _world.Report("lost-tick", "a new job does not count from the moment of its creation");
            return;
        }

        if (write.Sender is null)
        {
            if (before.IsPaused && !after.IsPaused) _resumed = _surelyResumed = write.Now;
            if (after.Cursor != before.Cursor) _world.Report("operator", "the operator has moved the cursor");
            return;
        }

        RunState? started = (after.Last?.Tick, after.Last?.Attempt) != (before.Last?.Tick, before.Last?.Attempt) ? after.Last : null;
        _surelyResumed = Math.Min(_surelyResumed, write.Now);
        CheckLeader(before, write, started);
        if (started is not null) CheckStart(before, started, write.Now);
        if (after.Expression == before.Expression) CheckPassedTicks(before, write, started);
        else CheckChange(before, write);

        if (after.Last is { } last && last != before.Last)
        {
            Runs.Stored(last);
            if (last.Status == RunStatus.Succeeded) LastSuccess = _world.Scheduler.Now;
            if (last.Status == RunStatus.Interrupted) _world.Reach(Runs.HasRun(last) ? "run interrupted" : "start never ran");
        }

        if (started is not null) Started?.Invoke(write.Sender);
    }

    private void CheckLeader(ScheduleState before, ScheduleWrite write, RunState? started)
    {
        (ScheduleState after, ScheduleCandidate sender) = (write.State, write.Sender!);
        if (after.Token < before.Token && before.Token != ForeignToken)
            _world.Report("stale-claim", $"{sender.Name} takes the job back from its successor");
        if (after.Token < before.Token) _world.Reach("foreign token outlasted");
        if (after.IsPaused != before.IsPaused || (before.IsRequested && !after.IsRequested && started is null))
            _world.Report("operator", $"{sender.Name} has undone a change of the operator");
        if (after.Cursor < before.Cursor) _world.Report("tick-order", $"{sender.Name} moves the cursor back");
        if (after.Cursor > Math.Max(write.Now, before.Cursor + 1))
            _world.Report("early-tick", $"{sender.Name} moves the cursor ahead of its own clock");
        if (after.Expression != sender.Cadence.Expression)
            _world.Report("early-tick", $"{sender.Name} follows another schedule than its own");
        if (before.Last is { Status: not RunStatus.Running } && started is null && after.Last != before.Last)
            _world.Report("run-result", $"{sender.Name} changes a stored result");
    }

    private void CheckStart(ScheduleState before, RunState run, long now)
    {
        string tick = $"tick {Format(run.Tick)}";
        if (before.Last is { Status: RunStatus.Running })
            _world.Report("lost-tick", $"{tick} starts, but the run before it has no result and is not reported as interrupted");
        if (before.IsPaused && !before.IsRequested && !(run.IsManual && run.Attempt > 1))
            _world.Report("operator", $"{tick} starts although the job is paused");
        if (run.Attempt > 1)
        {
            CheckRetry(before, run, now);
            return;
        }

        if (run.Tick <= before.Cursor || run.Tick <= before.Last?.Tick || run.Tick > State!.Cursor)
            _world.Report("tick-order", $"{tick} does not start between the old and the new cursor");
        if (before.Last is { } last) Runs.Closed(last);
        if (run.IsManual)
        {
            _world.Reach("run on request");
            if (!before.IsRequested || State!.IsRequested) _world.Report("operator", $"{tick} starts without a request of its own");
            return;
        }

        Cadence cadence = Cadence.Of(before.Expression);
        if (run.Tick > now || !cadence.Has(run.Tick)) _world.Report("early-tick", $"{tick} starts at {Format(now)}, but is not due");
        if (run.Tick <= _surelyResumed) _world.Report("operator", $"{tick} starts although it fell into a pause");
        if (run.Tick > now - Grace) return;
        _world.Reach($"missed tick runs with {_job.Missed}");
        if (_job.Missed == MissedTicks.None || (_job.Missed == MissedTicks.Latest && cadence.After(run.Tick) <= now))
            _world.Report("missed-ticks", $"{tick} starts at {Format(now)}, against the policy {_job.Missed}");
    }

    private void CheckRetry(ScheduleState before, RunState run, long now)
    {
        string attempt = $"attempt {run.Attempt} of tick {Format(run.Tick)}";
        if (before.Last is not { Status: not RunStatus.Succeeded } last || (last.Tick, last.Attempt + 1) != (run.Tick, run.Attempt))
        {
            _world.Report("tick-attempts", $"{attempt} does not follow an unsuccessful attempt {run.Attempt - 1}");
            return;
        }

        _world.Reach(last.Runner == run.Runner ? "retry" : "retry at another leader");
        if (run.Attempt > _job.Attempts) _world.Report("tick-attempts", $"{attempt} exceeds the limit of {_job.Attempts}");
        // A clock that shows a time before the failure cannot measure the delay.
        long? waited = now - last.Ended;
        if (last.Status == RunStatus.Failed && !before.IsRequested && waited >= 0 && waited < _job.RetryDelay << (last.Attempt - 1))
            _world.Report("early-tick", $"{attempt} starts only {waited} ms after the failure");
    }

    /// <summary>Each tick that the cursor passes has started, is counted as skipped, or fell into a pause.</summary>
    private void CheckPassedTicks(ScheduleState before, ScheduleWrite write, RunState? started)
    {
        ScheduleState after = write.State;
        long[] passed = [.. Cadence.Of(before.Expression).Between(before.Cursor, after.Cursor).Where(tick => tick != started?.Tick)];
        long counted = after.Skipped - before.Skipped;
        if (counted == 0 && (before.IsPaused || passed.All(tick => tick <= _resumed)))
        {
            if (passed.Length > 0) _world.Reach("ticks fall into a pause");
            return;
        }

        if (counted != passed.Length)
        {
            _world.Report("lost-tick", $"{passed.Length} ticks after {Format(before.Cursor)} did not start, but {counted} are counted");
            return;
        }

        _world.Reach($"ticks skipped with {_job.Missed}");
        if (passed[^1] > write.Now - Grace || _job.Missed == MissedTicks.All || (_job.Missed == MissedTicks.Latest && started is null))
            _world.Report("missed-ticks", $"tick {Format(passed[^1])} is skipped at {Format(write.Now)}, against the policy {_job.Missed}");
    }

    /// <summary>A new expression counts from now, or from the old one's next tick if that is due and in time.</summary>
    private void CheckChange(ScheduleState before, ScheduleWrite write)
    {
        _world.Reach("expression changed");
        long due = Cadence.Of(before.Expression).After(before.Cursor);
        bool isDue = due <= write.Now && due > write.Now - Grace;
        if (write.State.Skipped != before.Skipped) _world.Report("lost-tick", "a change of the expression counts ticks as skipped");
        if (isDue && write.State.Cursor >= due) _world.Report("lost-tick", $"the ticks of the takeover from {Format(due)} are lost");
        if (write.State.Cursor < (isDue ? due - 1 : write.Now)) _world.Report("early-tick", "the new expression counts from the past");
    }
}
