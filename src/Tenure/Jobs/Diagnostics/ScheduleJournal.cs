using Microsoft.Extensions.Logging;
using Tenure.Protocols.Schedules;
using Tenure.Records;

namespace Tenure.Jobs;

/// <summary>Reports what happens to one candidate's job to the log, the metrics and the traces.</summary>
internal sealed class ScheduleJournal(LeaderElection election, SchedulePlan plan)
{
    private readonly ILogger _log = election.Context.Log;
    private readonly string _job = plan.Name ?? election.Name;
    private ScheduleState? _last;

    /// <inheritdoc cref="Tick.ScheduleName"/>
    public string? ScheduleName { get; set; }

    /// <summary>Whether each run has an activity even if nothing listens.</summary>
    public bool NeedsTraceId { get; init; }

    private FailureLog Failures => field ??= new FailureLog(_job, _log, election.Runtime.Time);

    private JobInstruments Instruments { get; } = JobInstruments.Default;

    private KeyValuePair<string, object?>[] Tags =>
        plan.Set is null ? election.Journal.Tags : [new(TenureDiagnostics.ElectionTag, Series)];

    private string Series => JobInstruments.SeriesOf(_job, ScheduleName);

    private string OutlookOfRepetition =>
        plan.IsAtomic ? "It will be skipped, and you can then run it by hand" : "To leave it out, pause the job over that instant";

    private string Next => _last switch
    {
        { IsPaused: true } => "none (paused)",
        { Next: { } next } => RunText.Instant(next),
        _ => "none",
    };

    /// <summary>
    /// The leader has read or written the record. Changes are reported from the difference to the last call, because the
    /// response to a write can be lost.
    /// </summary>
    public void Observed(ScheduleState? state, long token)
    {
        ScheduleState? before = _last;
        _last = state;
        if (state?.Token != token) return;
        if (before?.Token != token) Claimed(before, state);

        // A replica that stores another schedule without the lease reports that itself.
        if (!ScheduleChange.IsNeeded(plan, state)) Changed(before?.Token == 0 ? AsReported(before) : before, state);
    }

    /// <summary>Reports the ticks and retries that the later state has given up, and a period that it repeats.</summary>
    public void Changed(ScheduleState? before, ScheduleState state)
    {
        foreach (SkippedRange range in (state.SkippedRanges ?? []).Except(before?.SkippedRanges ?? []).Reverse()) Skipped(range);
        if (before is null) return;
        if (state.DroppedTick is { } dropped && dropped != before.DroppedTick) _log.PeriodDropped(_job, RunText.Instant(dropped));
        if (ScheduleChange.IsNeeded(plan, before) && state.Change?.Repeats is var (earlier, later))
            _log.PeriodRepeated(_job, RunText.Instant(later), RunText.Instant(earlier), OutlookOfRepetition);
        if (state.Last is not { } last || before.Last?.IsSameRun(last) != true) return;

        if (before.RetryAt is not null && state.RetryAt is null) RetryDropped(last);
        foreach (RerunState retry in (before.Reruns ?? []).Where(rerun => rerun.Attempt > 1 && !RunRequests.IsQueued(state, rerun.Tick)))
            _log.RetryDropped(_job, RunText.Instant(retry.Tick), "the retry of its rerun was missed, cancelled or put in doubt");
    }

    /// <summary>The run's tick no longer waits for its retry.</summary>
    public void RetryDropped(RunState last)
    {
        string reason = last.IsCancelled ? "an operator has cancelled it"
            : plan.NextAfter(last.Tick) is null ? "the job has no schedule any more"
            : plan.Missed != MissedPolicy.None || (plan.RetryUntilNextTick && last.Status == RunStatus.Failed)
                ? "the job goes on with its next tick"
            : $"its retry was missed, and {nameof(ScheduleOptions.Missed)} is {nameof(MissedTicks.None)}";
        _log.RetryDropped(_job, RunText.Instant(last.Tick), reason);
    }

    /// <summary>The caller runs the work within the returned scope.</summary>
    public RunScope Started(RunState run, long token)
    {
        _log.RunStarted(_job, RunText.Instant(run.Tick), run.Attempt, token);
        // The tick of a requested run is its start, and a later attempt is delayed on purpose.
        if (run is { Attempt: 1, IsManual: false }) Instruments.StartDelay.Record((run.Started - run.Tick) / 1000.0, Tags);
        return new RunScope(election, _job, run, token, NeedsTraceId);
    }

    /// <param name="scope">What <see cref="Started"/> has returned.</param>
    /// <param name="run">The run with its result.</param>
    /// <param name="failure">What the work threw.</param>
    /// <param name="isRepeated">Whether the tick has another attempt if this one did not succeed.</param>
    /// <param name="isRemoved">Whether the job has left its source during the run.</param>
    public void Ended(RunScope scope, RunState run, Exception? failure, bool isRepeated, bool isRemoved)
    {
        string tick = RunText.Instant(run.Tick);
        string result = RunText.Result(run);
        string next = Next;
        string outlook = isRepeated && isRemoved ? "will not be retried unless the job returns to its source" : Outlook(isRepeated);
        TimeSpan took = RunText.Duration(run)!.Value;
        Exception? thrown = failure is RunFailedException ? null : failure;
        if (run.Status == RunStatus.Succeeded) _log.RunSucceeded(_job, tick, result, took, run.Attempt, next);
        else if (run.Status == RunStatus.Interrupted) _log.RunInterrupted(_job, tick, result, run.Attempt, outlook, took, next);
        else _log.RunFailed(_job, tick, result, run.Attempt, run.Error!, outlook, took, next, thrown);
        Instruments.Runs.Add(1, TagsOf(run));
        Instruments.RunDuration.Record(took.TotalSeconds, TagsOf(run));
        scope.Ended(run, failure);
    }

    public void Draining(Tick tick, TimeSpan limit) => _log.RunDraining(_job, Tick.Format(tick.Time), limit);

    /// <summary>Call it before <see cref="Observed"/>.</summary>
    public void RecordLost(ScheduleState remembered)
    {
        if (_last is not null) _log.JobRecordLost(_job, OutlookAfterLoss(remembered));
    }

    /// <summary>This replica has corrected a record that had gone back.</summary>
    public void Restored(ScheduleState found, ScheduleState corrected)
    {
        StoreLosses.Report(election.Context, "the job's record");
        if (found.IsPaused != corrected.IsPaused) _log.PauseRestored(_job, corrected.IsPaused ? "paused" : "resumed");
    }

    public static string OutlookAfterLoss(ScheduleState remembered) => remembered switch
    {
        { IsPaused: true } => "remains paused",
        { Last.Status: RunStatus.Running } or { RetryAt: not null } =>
            "counts its ticks from now, and lists its unfinished tick as failed instead of retrying it",
        _ => "counts its ticks from now",
    };

    /// <summary>Reports work that was given up, for as long as it runs.</summary>
    public async Task ReportHungAsync(RunState run, Task work, ElectionHealth health)
    {
        string tick = RunText.Instant(run.Tick);
        _log.RunHangs(_job, tick);
        health.WorkHangs($"tick {tick} of job '{_job}' was cancelled, but its work still runs");
        await work.SuppressThrowing();
        health.HungWorkEnded();
    }

    public void RequestFailed(Exception exception) => Failures.For(exception).ScheduleUnreachable(_job, exception.Message);

    /// <summary>All reads and writes of a step have succeeded, so the next failure begins a new outage.</summary>
    public void Settled() => Failures.Recovered();

    private static string Outlook(bool isRepeated) => isRepeated ? "will be retried" : "will not be retried";

    /// <summary>Whoever restores a lost record does not report its skips, so its first leader does.</summary>
    private static ScheduleState AsReported(ScheduleState unled) => unled with
    {
        SkippedRanges = [.. (unled.SkippedRanges ?? []).Where(range => range.Reason is SkipReason.ScheduleChanged or SkipReason.Removed)],
    };

    private void Claimed(ScheduleState? before, ScheduleState state)
    {
        bool wasRunning = before?.Last is { Status: RunStatus.Running };
        if (wasRunning && state.Last is { Status: RunStatus.Interrupted, Ended: null } abandoned)
            Abandoned(abandoned, isRepeated: state.RetryAt is not null || RunRequests.IsQueued(state, abandoned.Tick));

        // A set claims its jobs for each tick.
        ILogger log = plan.Set is null ? _log : new DetailLog(_log);
        log.JobClaimed(_job, state.Expression, state.TimeZone, Next);
    }

    private void Skipped(SkippedRange range)
    {
        string first = RunText.Instant(range.First);
        if (range.Reason == SkipReason.Missed)
        {
            _log.TicksSkipped(_job, range.Count, first);
            Instruments.SkippedTicks.Add(range.Count, Tags);
            return;
        }

        string last = RunText.Instant(range.Last);
        string reason = RunText.Reason(range.Reason);
        if (range.Reason is SkipReason.Paused or SkipReason.StillRunning)
            _log.TicksOmitted(_job, range.Count, first, last, reason);
        else _log.TicksDropped(_job, range.Count, first, last, reason);
    }

    private void Abandoned(RunState run, bool isRepeated)
    {
        _log.RunAbandoned(
            _job, RunText.Instant(run.Tick), RunText.Result(run), run.Attempt, run.Runner, Outlook(isRepeated));
        Instruments.Runs.Add(1, TagsOf(run));
    }

    private KeyValuePair<string, object?>[] TagsOf(RunState run) => [.. Tags, new(TenureDiagnostics.ResultTag, RunText.Result(run))];
}
