using System.Text.Json.Serialization;
using Tenure.Protocols.Schedules;
using Tenure.Jobs;

namespace Tenure;

/// <summary>A job as its record shows it. It is the same on every replica.</summary>
public sealed class JobStatus
{
    private const int MaxFailedTicks = 1000;

    internal JobStatus(JobSnapshot job)
    {
        Snapshot = job;
        Runs = [.. State.Runs.Select(run => new JobRun(job.Id, run))];
    }

    /// <summary>The job's newest name.</summary>
    public string Name => Snapshot.Name;

    /// <summary>Stands for this state in <see cref="ScheduledJob.IfUnchanged"/>. A form or a script can keep it.</summary>
    public string Version => Snapshot.Version!;

    /// <summary>The schedule of the present or last leader.</summary>
    public string Expression => State.Expression;

    /// <summary>The id of the schedule's time zone.</summary>
    public string TimeZone => State.TimeZone;

    /// <summary>Whether the planned ticks are suspended.</summary>
    public bool IsPaused => State.IsPaused;

    /// <summary>Whether a run was requested, and has not started yet.</summary>
    public bool IsRunRequested => State.IsRequested;

    /// <summary>The first planned tick that has not started; null while the job is paused. If it is past, the job is late.</summary>
    public DateTimeOffset? NextTick => InstantOf(First);

    /// <summary>When a tick is due for its next attempt; null if none waits for one.</summary>
    public DateTimeOffset? NextAttempt =>
        InstantOf(State.RetryAt ?? State.Reruns?.FirstOrDefault(rerun => rerun.Attempt > 1)?.DueAt);

    /// <summary>How many ticks were missed and not run. More than 100,000 in a row count as 100,000.</summary>
    public long SkippedTicks => State.Skipped;

    /// <summary>
    /// How many ticks were skipped, for each reason that has occurred. A pause is counted when it ends.
    /// </summary>
    public IReadOnlyDictionary<TickSkipReason, long> SkippedByReason => Enum.GetValues<SkipReason>()
        .Where(reason => State.CountSkipped(reason) > 0)
        .ToDictionary(reason => (TickSkipReason)reason, State.CountSkipped);

    /// <summary>The last ten ranges of skipped ticks, the newest first.</summary>
    public IReadOnlyList<JobSkip> Skips => [.. (State.SkippedRanges ?? []).Select(range => new JobSkip(range))];

    /// <summary>
    /// All ticks that have failed, or that an atomic job has missed, the newest range first. A tick stays here until it succeeds in a
    /// rerun, or until <c>DismissFailuresAsync</c>.
    /// </summary>
    public IReadOnlyList<FailedTickRange> FailedRanges =>
        field ??= [.. TenantTicks.Summarize(State, Timetable.TicksOf).Select(range => new FailedTickRange(range)).Reverse()];

    /// <summary>The number of ticks in <see cref="FailedRanges"/>.</summary>
    public long FailedTickCount => Snapshot.FailedTickCount;

    /// <summary>The newest 1,000 ticks of <see cref="FailedRanges"/>, the newest first.</summary>
    public IReadOnlyList<DateTimeOffset> FailedTicks => field ??= [.. Snapshot.ListFailedTicks(Timetable.TicksOf).Take(MaxFailedTicks)];

    /// <summary>
    /// The last 500 ticks whose commits the database has lost in a restore or a failover, the newest first. A tick stays here
    /// until it is run again or dismissed.
    /// </summary>
    public IReadOnlyList<DateTimeOffset> LostTicks =>
        [.. (State.Lost?.Ticks ?? []).Reverse().Select(DateTimeOffset.FromUnixTimeMilliseconds)];

    /// <summary>The past ticks that wait to be run again.</summary>
    public IReadOnlyList<DateTimeOffset> PendingReruns =>
        [.. (State.Reruns ?? []).Select(rerun => DateTimeOffset.FromUnixTimeMilliseconds(rerun.Tick))];

    /// <summary>The last 20 runs, the newest first. Each attempt is a run.</summary>
    public IReadOnlyList<JobRun> Runs { get; }

    internal JobSnapshot Snapshot { get; }

    internal ScheduleState State => Snapshot.State!;

    /// <summary>The name of the job's election, which a rename does not change.</summary>
    internal string Election => Snapshot.Id;

    /// <summary>Until a leader has seen the end of a pause, the record still has the first tick of the pause.</summary>
    private long? First =>
        IsPaused ? null : Pauses.Of(State).Any(pause => pause.Contains(State.Next ?? 0)) ? Parse()?.NextAfter(State.Cursor) : State.Next;

    /// <summary>
    /// Returns <see cref="NextTick"/> and the ticks after it, lazily and without end. If this machine does not know the
    /// time zone, it returns only the first.
    /// </summary>
    public IEnumerable<DateTimeOffset> GetNextTicks()
    {
        TickSequence? ticks = Parse();
        for (long? next = First; next is { } tick; next = ticks?.NextAfter(tick))
            yield return DateTimeOffset.FromUnixTimeMilliseconds(tick);
    }

    internal static DateTimeOffset? InstantOf(long? instant) =>
        instant is { } known ? DateTimeOffset.FromUnixTimeMilliseconds(known) : null;

    /// <summary>Returns the ticks that the present pause has skipped so far. The record lists them only when it ends.</summary>
    internal SkippedRange? SkippedByPause(DateTimeOffset now)
    {
        if (!IsPaused || Snapshot.HasTenants || Timetable.TicksOf(Expression, TimeZone) is not { } ticks) return null;
        long began = Math.Max(State.Cursor, Pauses.Of(State).First(pause => pause.To is null).From);
        return SkippedRange.Of(ticks, began, now.ToUnixTimeMilliseconds(), SkipReason.Paused);
    }

    /// <summary>Whether the schedule has this tick, or the last change has skipped it.</summary>
    internal bool HasTick(long instant)
    {
        bool isSkipped = State.SkippedRanges?.Any(range => range.First <= instant && instant <= range.Last) == true;
        return Has(Expression, TimeZone) || (isSkipped && State.Change is { } last && Has(last.FormerExpression, last.FormerTimeZone));

        bool Has(string expression, string timeZone) => Timetable.TicksOf(expression, timeZone)?.Has(instant) == true;
    }

    private TickSequence? Parse() => Timetable.TicksOf(Expression, TimeZone)?.With(State.Backlog).Without(Pauses.Of(State));
}

/// <summary>One attempt of one tick.</summary>
public sealed class JobRun
{
    private readonly RunState _run;

    internal JobRun(string job, RunState run)
    {
        Tick = Tick.Of(job, run);
        _run = run;
    }

    /// <summary>The planned instant, and the number of the attempt.</summary>
    public Tick Tick { get; }

    /// <summary>Whether the tick was requested, and not planned: see <see cref="ScheduledJob.RunNowAsync"/>.</summary>
    public bool IsManual => _run.IsManual;

    /// <summary>Whether an operator has cancelled the run or its retry. The run may not have ended yet.</summary>
    public bool IsCancellationRequested => _run.IsCancelled;

    /// <summary>The candidate that started the run.</summary>
    public string CandidateId => _run.Runner;

    /// <summary>When the run started, by that candidate's clock.</summary>
    public DateTimeOffset Started => DateTimeOffset.FromUnixTimeMilliseconds(_run.Started);

    /// <summary>How long the run took; null if it still runs, or if its process ended without a result.</summary>
    public TimeSpan? Duration => RunText.Duration(_run);

    /// <summary>How the run ended.</summary>
    public RunResult Result => (RunResult)_run.Status;

    /// <summary>The type of a failed run's exception, or a command's exit code. The runner's log has the details.</summary>
    public string? Error => _run.Error;

    /// <summary>
    /// The messages of a failed run's exception and of its inner exceptions, in one line. Only
    /// <see cref="ScheduledJob.GetHistoryAsync"/> returns them, and only with <see cref="ScheduleOptions.KeepErrorMessages"/>.
    /// </summary>
    public string? ErrorMessage { get; internal init; }

    /// <summary>
    /// The run's stack trace, last log lines and progress. Only <see cref="ScheduledJob.GetHistoryAsync"/> returns it, for the last
    /// runs and failures of a job with <see cref="ScheduleOptions.KeepOutput"/>.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RunOutput? Output { get; internal init; }

    internal RunState State => _run;
}

/// <summary>How a run of a job ended.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<RunResult>))]
public enum RunResult
{
    /// <summary>The run has not ended. If its process has died, the next leader changes this to <see cref="Interrupted"/>.</summary>
    Running,

    /// <summary>The work has returned before any cancellation.</summary>
    Succeeded,

    /// <summary>The work has thrown an exception or timed out, or an operator has cancelled it.</summary>
    Failed,

    /// <summary>The leadership or its process ended during the run. The work may have done all, some or nothing.</summary>
    Interrupted,
}
