using Microsoft.Extensions.Logging;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>Reports what happens to one candidate's job to the log, the metrics and the traces.</summary>
internal sealed class ScheduleJournal(LeaderElection election, ILogger logger)
{
    private readonly ILogger _log = logger == election.Logger ? election.Context.Log : new BackgroundLogger(logger, election.Runtime);
    private readonly string _job = election.Name;
    private ScheduleState? _last;

    private FailureLog Failures => field ??= new FailureLog(_job, _log, election.Runtime.Time);

    private JobInstruments Instruments { get; } = JobInstruments.Default;

    private KeyValuePair<string, object?>[] Tags => election.Journal.Tags;

    private string Next => _last is { IsPaused: false, Next: { } next } ? RunText.Instant(next) : "none (paused)";

    /// <summary>
    /// The leader has read or written the record. Changes are reported from the difference to the last call, because the
    /// response to a write can be lost.
    /// </summary>
    public void Observed(ScheduleState? state, long token)
    {
        ScheduleState? before = _last;
        _last = state;
        if (state?.Token != token) return;
        if (before?.Token != token)
        {
            if (before?.Last is { Status: RunStatus.Running } && state.Last is { Status: RunStatus.Interrupted, Ended: null } abandoned)
                Abandoned(abandoned, isRepeated: state.RetryAt is not null);
            _log.JobClaimed(_job, state.Expression, state.TimeZone, Next);
        }
        else if (state.Skipped - before.Skipped is > 0 and var skipped)
        {
            _log.TicksSkipped(_job, skipped, RunText.Instant(before.Next ?? before.Cursor));
            Instruments.SkippedTicks.Add(skipped, Tags);
        }
    }

    /// <summary>The caller runs the work within the returned scope.</summary>
    public RunScope Started(RunState run, long token)
    {
        _log.RunStarted(_job, RunText.Instant(run.Tick), run.Attempt, token);
        // The tick of a requested run is its start, and a later attempt is delayed on purpose.
        if (run is { Attempt: 1, IsManual: false }) Instruments.StartDelay.Record((run.Started - run.Tick) / 1000.0, Tags);
        return new RunScope(election, logger, run, token);
    }

    /// <param name="scope">What <see cref="Started"/> has returned.</param>
    /// <param name="run">The run with its result.</param>
    /// <param name="failure">What the work threw.</param>
    /// <param name="isRepeated">Whether the tick has another attempt if this one did not succeed.</param>
    public void Ended(RunScope scope, RunState run, Exception? failure, bool isRepeated)
    {
        string tick = RunText.Instant(run.Tick);
        string result = RunText.Result(run);
        string next = Next;
        string outlook = Outlook(isRepeated);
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

    public void RequestFailed(Exception exception) => Failures.For(exception).ScheduleUnreachable(_job, exception.Message);

    /// <summary>All reads and writes of a step have succeeded, so the next failure begins a new outage.</summary>
    public void Settled() => Failures.Recovered();

    private static string Outlook(bool isRepeated) => isRepeated ? "will be retried" : "will not be retried";

    private void Abandoned(RunState run, bool isRepeated)
    {
        _log.RunAbandoned(
            _job, RunText.Instant(run.Tick), RunText.Result(run), run.Attempt, run.Runner, Outlook(isRepeated));
        Instruments.Runs.Add(1, TagsOf(run));
    }

    private KeyValuePair<string, object?>[] TagsOf(RunState run) => [.. Tags, new(TenureDiagnostics.ResultTag, RunText.Result(run))];
}
