using Tenure.Protocols.Schedules;
using Tenure.Records;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;
using static Tenure.Simulator.Schedules.ScheduleScenario;

namespace Tenure.Simulator.Schedules;

/// <summary>Checks each change of the job's record against the manual, and passes it to the other checkers.</summary>
internal sealed class ScheduleChecker
{
    private readonly RecordWorld _world;
    private readonly ScheduleScenario _job;
    private readonly AttemptChecker _attempts;
    private readonly Dictionary<string, ScheduleWrite> _sent = [];

    /// <summary>Each content of the record, with what this checker knew then.</summary>
    private readonly List<(VersionedContent? Content, KnownPauses Pauses)> _history = [];

    private KnownPauses _pauses;
    private readonly List<(bool IsPaused, long? Version)> _pauseChanges = [];
    private bool _mayRepeatPause;
    private TimeSpan _lastCancellation;

    public ScheduleChecker(RecordWorld world, ScheduleScenario job)
    {
        _world = world;
        _job = job;
        Runs = new RunChecker(world, job);
        Skips = new SkipChecker(world, job);
        Others = new OtherJobs(world, job.OtherJobs);
        _attempts = new AttemptChecker(world, job, Runs);
        if (job.HasMoved || job.HasOldRecord) StoreFirstRecord();
        world.Store.Data.Changed = OnWritten;
    }

    public RunChecker Runs { get; }

    public SkipChecker Skips { get; }

    public OtherJobs Others { get; }

    /// <summary>When the record last changed, in true time.</summary>
    public TimeSpan LastWrite { get; private set; }

    /// <summary>The content of the job's record.</summary>
    public ScheduleState? State { get; private set; }

    /// <summary>When the record last got a success, in true time.</summary>
    public TimeSpan LastSuccess { get; private set; }

    /// <summary>When the record was deleted, in true time. An operator's command then rightly finds no job.</summary>
    public TimeSpan? DeletedAt { get; private set; }

    /// <summary>Called with the runner when a start has been stored. The runner has not received the response yet.</summary>
    public Action<ScheduleCandidate>? Started { get; set; }

    public void Sent(ReadOnlyMemory<byte> content, ScheduleWrite write) =>
        _sent.Add(SimulatedObject.VersionOf(content), write);

    /// <summary>Deletes the job's record, or takes back some writes. All rules then apply from the state that is left.</summary>
    public void LoseData(DataLoss loss, int writes)
    {
        if (_history.Count < 2) return;
        _world.CountFault(loss == DataLoss.Deletion ? "deletion" : "rollback", "the job's record");
        var kept = loss == DataLoss.Deletion ? default : _history[Math.Max(0, _history.Count - 1 - writes)];
        if (kept.Content is null) DeletedAt = _world.Scheduler.Now;
        _pauses = kept.Pauses;
        _mayRepeatPause = true;
        Replace(kept.Content);
        Runs.Restored(State);
    }

    /// <summary>Whether only fields differ that a replica may write without the lease.</summary>
    private static bool IsAnnotation(ScheduleState before, ScheduleState after) =>
        before.Token == after.Token && before.Last == after.Last && ScheduleFormat.Write(before)
            .SequenceEqual(ScheduleFormat.Write(after with { Set = before.Set, Rival = before.Rival }));

    /// <summary>The record has only the fields that each release knows. A job that has moved has also missed some ticks.</summary>
    private void StoreFirstRecord()
    {
        Cadence cadence = _job.Cadence ?? Cadence.All[0];
        long cursor = SimulatedTime.Origin.ToUnixTimeMilliseconds() - (_job.HasMoved ? Grace + (3 * cadence.Period) : 0);
        long token = _job.HasMoved ? ForeignToken : 1;
        State = new(cadence.Expression, "UTC", token, cursor, cadence.After(cursor), 0, null, false, null, false, []);
        _world.Store.Data.TryWrite(RecordEnvelope.Wrap(ScheduleFormat.Write(State), Guid.Empty), expected: null);
        if (_job.HasOldRecord) Runs.CommittedEarlier(cadence.After(cursor - cadence.Period));
    }

    private void Replace(VersionedContent? content)
    {
        State = content is null ? null : ScheduleWrite.Parse(content.Content);
        LastWrite = _world.Scheduler.Now;
        Skips.Forget();
        _world.Store.Data.Changed = null;
        _world.Store.Data.Replace(content);
        _world.Store.Data.Changed = OnWritten;
    }

    private void OnWritten()
    {
        VersionedContent content = _world.Store.Data.Content!;
        ScheduleWrite write = _sent[content.Version];
        _world.Narrate(write.ToString());
        ScheduleState? before = State;
        State = write.State;
        LastWrite = _world.Scheduler.Now;
        if (before is null) Skips.Created(write);
        else if (write.Sender is not ScheduleCandidate replica) OperatorWrote(before, write);
        else if (RepeatsOperator(before, State)) OperatorRepeated(State);
        else if (!IsAnnotation(before, State)) LeaderWrote(before, write, replica);
        if (State.Rival is { IsAcknowledged: true }) _world.Reach("conflict acknowledged");
        _history.Add((content, _pauses));
    }

    /// <summary>After a loss, a replica may repeat a pause or a resumption, unless the operator has decided anew.</summary>
    private bool RepeatsOperator(ScheduleState before, ScheduleState after)
    {
        if (!_mayRepeatPause || before.IsPaused == after.IsPaused) return false;
        bool isOperators =
            _pauseChanges.Any(change => change.IsPaused == after.IsPaused && change.Version == (after.PauseVersion ?? change.Version));
        return isOperators && IsAnnotation(before, after with
        {
            IsPaused = before.IsPaused,
            Pauses = before.Pauses,
            ResumedAt = before.ResumedAt,
            PauseVersion = before.PauseVersion,
        });
    }

    private void OperatorRepeated(ScheduleState state) => _pauses = state.IsPaused
        ? _pauses with { Began = state.Pauses![^1].From }
        : _pauses with { From = _pauses.Began, To = state.ResumedAt!.Value };

    private void OperatorWrote(ScheduleState before, ScheduleWrite write)
    {
        ScheduleState after = write.State;
        if (before.IsPaused != after.IsPaused)
        {
            _pauseChanges.Add((after.IsPaused, after.PauseVersion));
            _mayRepeatPause = false;
        }

        bool resumes = before.IsPaused && !after.IsPaused;
        if (after.IsPaused && !before.IsPaused) _pauses = _pauses with { Began = write.Now };
        if (resumes) _pauses = _pauses with { From = _pauses.Began, To = write.Now };
        if (after.ResumedAt != (resumes ? write.Now : before.ResumedAt))
            _world.Report("operator", "the end of the pause is not stored as it was");
        if (after.Cursor != before.Cursor) _world.Report("operator", "the operator has moved the cursor");
        if (after.Last is not { IsCancelled: true } run || before.Last!.IsCancelled) return;

        // If the cancellation is lost and then repeated, only the later one counts.
        TimeSpan stored = _lastCancellation = _world.Scheduler.Now;
        Runs.Cancelled(
            RunId.Of(run), () => run.Status == RunStatus.Running && State?.Last == run && _lastCancellation == stored);
    }

    private void LeaderWrote(ScheduleState before, ScheduleWrite write, ScheduleCandidate leader)
    {
        ScheduleState after = write.State;
        bool isSameRun =
            before.Last is not null && after.Last is not null && RunId.Of(before.Last) == RunId.Of(after.Last);
        RunState? started = isSameRun ? null : after.Last;
        _pauses = _pauses with { To = Math.Min(_pauses.To, write.Now) };
        CheckLeader(before, write, leader, started);
        (leader as OnDemandReplica)?.CheckChange(before, write);
        if (started is not null) CheckStart(before, started, write.Now);
        _attempts.Written(before, write, started);
        Skips.Written(before, write, started);

        if (after.Last is { Status: not RunStatus.Running } last && last != before.Last)
        {
            Runs.Ended(last);
            if (last.Status == RunStatus.Succeeded) LastSuccess = _world.Scheduler.Now;
            if (last.Status == RunStatus.Interrupted) _world.Reach(Runs.HasRun(last) ? "run interrupted" : "start never ran");
        }

        if (started is null) return;
        Runs.Started(after.Token, started);
        Started?.Invoke(leader);
    }

    private void CheckLeader(ScheduleState before, ScheduleWrite write, ScheduleCandidate sender, RunState? started)
    {
        ScheduleState after = write.State;
        if (after.NextDelay > _job.Jitter) _world.Report("jitter", $"the next tick is delayed by {after.NextDelay} ms");
        if (after.Token < before.Token && before.Token != ForeignToken)
            _world.Report("stale-claim", $"{sender.Name} takes the job back from its successor");
        if (after.Token < before.Token) _world.Reach("foreign token outlasted");
        bool dropsRequest = before.IsRequested && !after.IsRequested && started is not { IsRerun: false };
        if (after.IsPaused != before.IsPaused || dropsRequest)
            _world.Report("operator", $"{sender.Name} has undone a change of the operator");
        if (after.Cursor < before.Cursor) _world.Report("tick-order", $"{sender.Name} moves the cursor back");
        if (after.Cursor > Math.Max(write.Now, before.Cursor + 1))
            _world.Report("early-tick", $"{sender.Name} moves the cursor ahead of its own clock");
        if (after.Expression != sender.Cadence.Expression && (started is not null || after.Expression != before.Expression))
            _world.Report("early-tick", $"{sender.Name} follows another schedule than its own");
        if (before.Last is { Status: not RunStatus.Running } && started is null && after.Last != before.Last)
            _world.Report("run-result", $"{sender.Name} changes a stored result");
    }

    private void CheckStart(ScheduleState before, RunState run, long now)
    {
        string tick = $"tick {Format(run.Tick)}";
        if (before.Last is { Status: RunStatus.Running })
            _world.Report("lost-tick", $"{tick} starts, but the run before it has no result and is not reported as interrupted");
        if (run.IsRerun)
        {
            if (State!.Reruns?.Any(rerun => rerun.Tick == run.Tick) == true)
                _world.Report("rerun", $"{tick} runs again, and its request remains");
            return;
        }

        if (before.IsPaused && !before.IsRequested) _world.Report("operator", $"{tick} starts although the job is paused");
        if (run.Attempt > 1) return;

        if (run.Tick <= before.Cursor || run.Tick <= before.Last?.Tick || run.Tick > State!.Cursor)
            _world.Report("tick-order", $"{tick} does not start between the old and the new cursor");
        if (run.IsManual)
        {
            _world.Reach("run on request");
            if (!before.IsRequested || State!.IsRequested) _world.Report("operator", $"{tick} starts without a request of its own");
            return;
        }

        if (!Cadence.Waiting(before, now).Contains(run.Tick))
            _world.Report("early-tick", $"{tick} starts at {Format(now)}, but is not due");
        if (run.Tick > _pauses.From && run.Tick <= _pauses.To) _world.Report("operator", $"{tick} starts although it fell into a pause");
        if (run.Tick != before.Next || before.NextDelay == 0 || before.IsRequested) return;
        _world.Reach("start delayed by jitter");
        if (now < run.Tick + before.NextDelay) _world.Report("jitter", $"{tick} starts before its announced delay");
    }

    /// <param name="Began">The start of the last pause.</param>
    /// <param name="From">The start of the last one that has ended.</param>
    /// <param name="To">Its end, by the slowest clock of the operator and the leaders since.</param>
    private readonly record struct KnownPauses(long Began, long From, long To);
}
