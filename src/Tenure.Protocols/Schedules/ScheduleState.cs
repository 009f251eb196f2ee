using System.Text.Json.Serialization;

namespace Tenure.Protocols.Schedules;

/// <summary>The content of a job's record. All instants are milliseconds of Unix time.</summary>
/// <param name="Expression">The schedule of the last leader.</param>
/// <param name="TimeZone">The id of its time zone.</param>
/// <param name="Token">The last leadership that has claimed the job.</param>
/// <param name="Cursor">No new tick starts at or before this instant. Only a reset moves it back.</param>
/// <param name="Next">The first tick after the cursor, for readers that cannot evaluate the expression.</param>
/// <param name="Skipped">How many ticks were missed and not run.</param>
/// <param name="RetryAt">When the last run's tick starts again; null if it does not.</param>
/// <param name="IsPaused">Whether an operator has suspended the planned ticks.</param>
/// <param name="ResumedAt">When an operator ended a pause, until the leader has moved the cursor past the pause.</param>
/// <param name="IsRequested">Whether an operator has requested a run that has not started yet.</param>
/// <param name="Runs">The last runs, the newest first. Only the first can still be running.</param>
/// <param name="SucceededAt">When the last successful run ended, also if it is no longer among the last runs.</param>
internal sealed record ScheduleState(
    string Expression,
    string TimeZone,
    long Token,
    long Cursor,
    long? Next,
    long Skipped,
    long? RetryAt,
    bool IsPaused,
    long? ResumedAt,
    bool IsRequested,
    IReadOnlyList<RunState> Runs,
    long? SucceededAt = null)
{
    public const int MaxRuns = 20;

    // An earlier version ignores the fields that it lacks, and drops them when it writes. So no tick is lost without them.

    /// <summary>No tick before this instant was owed. Null in the records of earlier versions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long? CreatedAt { get; init; }

    /// <inheritdoc cref="SchedulePlan.IsAtomic"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAtomic { get; init; }

    /// <summary>Whether the job is atomic, and its code does not get the tick. Each run then serves the present period.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IgnoresTick { get; init; }

    /// <summary>The job set in whose catalog an operator announces a change.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Set { get; init; }

    /// <summary>The name of a job that was renamed. Its election keeps the first name.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Name { get; init; }

    /// <summary>If this record is only the new name of a job: the election that has the job's record.</summary>
    [JsonIgnore]
    public string? AliasOf { get; init; }

    /// <summary>Whether lists leave the job out. A replica that has the job adds it again.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRemoved { get; init; }

    /// <summary>When the job was removed, if it is.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long? RemovedAt { get; init; }

    /// <summary>When a set with a retention period first found the job removed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long? RetainedSince { get; init; }

    /// <summary>Whether the runs and the history of this removed job were cleared.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsForgotten { get; init; }

    /// <summary>Whether the last leader has a fence that could not serve the job under another name.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasFixedName { get; init; }

    /// <summary>The last replica that has reported another schedule for this name.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public RivalState? Rival { get; init; }

    /// <summary>The jitter of the next tick.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long NextDelay { get; init; }

    /// <summary>What is left of the former schedule.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public Backlog? Backlog { get; init; }

    /// <summary>The time before the schedule was given to the replica that has stored it. Another one may have had it then.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public UncountedSpan? Uncounted { get; init; }

    /// <summary>The last change of the schedule.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public LastChange? Change { get; init; }

    /// <summary>The pauses that the cursor has not passed, the oldest first. Read them with <see cref="Schedules.Pauses.Of"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyList<PauseSpan>? Pauses { get; init; }

    /// <summary>The counts of skipped ticks, except the missed ones.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyDictionary<SkipReason, long>? SkipCounts { get; init; }

    /// <summary>The last skips, the newest first.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyList<SkippedRange>? SkippedRanges { get; init; }

    /// <summary>The reruns that wait. Their retries wait here too.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyList<RerunState>? Reruns { get; init; }

    /// <summary>See <see cref="FailedTicks"/>. The oldest is first, and no two overlap.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyList<FailedRange>? FailedRanges { get; init; }

    /// <summary>Null except in the stored form: see <see cref="FailedTicksFormat"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    [JsonPropertyName("failedTicks")]
    public IReadOnlyList<long>? SingleFailedTicks { get; init; }

    /// <summary>Rises with each pause and resumption: see <see cref="RestoredRecord"/>. It begins at 0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long? PauseVersion { get; init; }

    /// <summary>Null unless it is a tenant's job whose whole job has been paused, or that has had a pause of its own.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public SharedPause? SharedPause { get; init; }

    /// <summary>How far the job has committed in each database, the last used first: see <see cref="LostEffects"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyList<CommitMark>? Commits { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public LostTicks? Lost { get; init; }

    /// <summary>See <see cref="Schedules.EarlyTicks"/>. The oldest is first.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyList<long>? EarlyTicks { get; init; }

    /// <summary>The count of <see cref="SkipReason.RanEarly"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long SkippedEarly { get; init; }

    [JsonIgnore]
    public RunState? Last => Runs.Count > 0 ? Runs[0] : null;

    [JsonIgnore]
    public ScheduleText Schedule => new(Expression, TimeZone);

    /// <summary>The present schedule, and the one before it.</summary>
    [JsonIgnore]
    public ScheduleText[] KnownSchedules => Change is { } last ? [Schedule, new(last.FormerExpression, last.FormerTimeZone)] : [Schedule];

    /// <summary>Whether a requested range has a tick that can start. A pause holds it back, and so do ten retries that wait.</summary>
    [JsonIgnore]
    public bool HasOpenRange =>
        FailedRanges?.Any(range => range.IsWaiting) == true && !IsPaused && !(Reruns?.Count >= RunRequests.MaxReruns);

    /// <summary>The tick that stands for a period which a change has dropped, until a planned tick starts or it is run.</summary>
    /// <remarks>A tick in a pause would not have run anyway.</remarks>
    [JsonIgnore]
    public long? DroppedTick =>
        Change?.Expected is { IsLastDropped: true, Last: { } tick } && !Runs.Any(run => run.Tick == tick)
        && SkippedRanges?.Any(range => range.Reason == SkipReason.Paused && range.Last == tick) != true
            ? tick
            : null;

    /// <summary>The tick whose period the next one repeats, because of a change.</summary>
    [JsonIgnore]
    public long? RepeatedTick => Change?.Repeats is { } period && period.Later == Next ? period.Earlier : null;

    /// <summary>Whether a pause holds back a retry, and with it all reruns.</summary>
    [JsonIgnore]
    public bool IsRetryPaused => RetryAt is not null && IsPaused && !IsRequested;

    /// <summary>The reruns that can start. A pause holds back their retries, as it does those of other ticks.</summary>
    [JsonIgnore]
    public IEnumerable<RerunState> OpenReruns => (Reruns ?? []).Where(rerun => !IsPaused || rerun.Attempt == 1);

    /// <summary>When the next attempt, rerun or tick is due; null if none comes, or a pause holds it back.</summary>
    [JsonIgnore]
    public long? NextStart
    {
        get
        {
            if (RetryAt is not null) return IsRetryPaused ? null : RetryAt;
            if (HasOpenRange) return Last?.Ended ?? Last?.Started ?? Cursor;
            long? tick = IsPaused ? null : Next + NextDelay;
            return Reruns is null ? tick : OpenReruns.Select(rerun => (long?)rerun.DueAt).Append(tick).Min();
        }
    }

    /// <summary>The record of an alias. Only <see cref="AliasOf"/> is stored.</summary>
    public static ScheduleState PointerTo(string election) => new(
        Expression: "", TimeZone: "", Token: 0, Cursor: 0, Next: null, Skipped: 0, RetryAt: null,
        IsPaused: true, ResumedAt: null, IsRequested: false, Runs: [])
    {
        AliasOf = election,
    };

    public ScheduleState Rename(string name) => Name == name ? this : this with { Name = name };

    public ScheduleState Remove(long now) => IsRemoved ? this : this with { IsRemoved = true, RemovedAt = now };

    /// <summary>
    /// Keeps only what a name that returns needs: the token refuses a former leader, and the cursor, the schedule and the pause
    /// decide which ticks may still start. It changes only a removed job.
    /// </summary>
    public ScheduleState Forget()
    {
        if (!IsRemoved || IsForgotten) return this;
        ScheduleState kept = new(
            Expression, TimeZone, Token, Cursor, Next, Skipped: 0, RetryAt: null, IsPaused, ResumedAt, IsRequested: false, Runs: [])
        {
            Set = Set,
            Name = Name,
            HasFixedName = HasFixedName,
            Backlog = Backlog,
            Pauses = Pauses,
            PauseVersion = PauseVersion,
            SharedPause = SharedPause,
            EarlyTicks = EarlyTicks,
            CreatedAt = CreatedAt,
            IsRemoved = true,
            RemovedAt = RemovedAt,
            IsForgotten = true,
        };

        // After a rollback, a tick that has lost its retry must not be missing from the account.
        bool isLastOpen = RetryAt is not null || Last is { Status: RunStatus.Running, IsRerun: false };
        return isLastOpen ? Skips.Add(kept, new SkippedRange(SkipReason.Removed, Last!.Tick, Last.Tick, Count: 1)) : kept;
    }

    public long CountSkipped(SkipReason reason) => reason switch
    {
        SkipReason.Missed => Skipped,
        SkipReason.RanEarly => SkippedEarly,
        _ => SkipCounts?.GetValueOrDefault(reason) ?? 0,
    };

    /// <summary>
    /// Whether this is the rerun of an older tick, whose result says nothing about the job's last one.
    /// </summary>
    public bool IsBackfill(RunState run) =>
        run.IsRerun && run.Tick < Runs.FirstOrDefault(other => other is { IsRerun: false, Status: not RunStatus.Running })?.Tick;

    /// <summary>Whether it is a planned run of a job that has since got the schedule <c>@never</c>.</summary>
    public bool IsSwitchedOff(RunState run) => Next is null && Change is not null && !run.IsManual;

    /// <summary>Keeps only the runs that a <see cref="JobVerdict"/> depends on, for a reader of thousands of records.</summary>
    public ScheduleState WithNewestRuns()
    {
        int needed = Runs.TakeWhile(run => run.IsRerun || run.Status != RunStatus.Succeeded).Count() + 1;
        return needed < Runs.Count ? this with { Runs = [.. Runs.Take(needed)] } : this;
    }

    public ScheduleState WithLast(RunState run) => this with { Runs = [run, .. Runs.Skip(1)] };

    public ScheduleState Pause(long now) => Schedules.Pauses.Begin(this, now);

    public ScheduleState Resume(long now) => Schedules.Pauses.End(this, now);

    public ScheduleState Request() => IsRequested ? this : this with { IsRequested = true };

    /// <summary>Brings back a cursor that a wrong clock has moved into the future. Those ticks can start again.</summary>
    public ScheduleState Reset(long now) =>
        NeedsReset(now) ? this with { Cursor = now, RetryAt = null, Backlog = null, Reruns = null, Commits = null } : this;

    /// <summary>An operator's clock that is a few seconds behind must not make the last ticks of a sound job start again.</summary>
    public bool NeedsReset(long now) => Cursor - now > JobVerdict.MinGrace;
}

/// <summary>One attempt of one tick.</summary>
/// <param name="Tick">The planned instant.</param>
/// <param name="Attempt">Counts from 1.</param>
/// <param name="IsManual">Whether the tick was requested by an operator, and not planned.</param>
/// <param name="Runner">The candidate that started the run.</param>
/// <param name="Started">By the runner's clock.</param>
/// <param name="Ended">By the runner's clock; null if the runner has not reported the end.</param>
/// <param name="Status">How the run ended.</param>
/// <param name="Error">A short description of a failure, without the application's data.</param>
internal sealed record RunState(
    long Tick, int Attempt, bool IsManual, string Runner, long Started, long? Ended, RunStatus Status, string? Error)
{
    /// <summary>So many planned stops of one tick use no attempt.</summary>
    public const int MaxStops = 10;

    /// <summary>How often a runner stores <see cref="AliveAt"/>.</summary>
    public const long HeartbeatInterval = 20 * TimeSpan.MillisecondsPerSecond;

    /// <summary>Whether this is a past tick that an operator runs again.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRerun { get; init; }

    /// <summary>Whether an operator has cancelled the run or its retry. No further attempt follows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsCancelled { get; init; }

    /// <summary>Whether a planned stop interrupts this run, so that it uses no attempt.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStopped { get; init; }

    /// <summary>Whether an operator has dismissed the failures up to this run.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDismissed { get; init; }

    /// <summary>How many earlier starts of this tick have used no attempt.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Stops { get; init; }

    /// <summary>The timeout of a run during which ticks are skipped. Until then, they are not overdue.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long? SkipsUntil { get; init; }

    /// <summary>When the run was last known to be in progress: see <see cref="SchedulePlan.NeedsHeartbeat"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long? AliveAt { get; init; }

    /// <summary>What a run that has ended has found in its databases, until its result is stored.</summary>
    [JsonIgnore]
    public IReadOnlyList<FoundPosition>? Positions { get; init; }

    /// <summary>Whether the application has ended the retries of a failed run. Only the missing retry is stored.</summary>
    [JsonIgnore]
    public bool IsFinal { get; init; }

    /// <summary>When a run that is over has ended, at the latest; null if it has neither a result nor a heartbeat.</summary>
    [JsonIgnore]
    public long? EndedBy => Ended ?? (AliveAt + HeartbeatInterval);

    /// <summary>The <see cref="Stops"/> of the next attempt.</summary>
    [JsonIgnore]
    public int StopsAfter => IsStopped ? Stops + 1 : Stops;

    [JsonIgnore]
    public int UsedAttempts => Attempt - StopsAfter;

    public bool IsSameRun(RunState other) => (Tick, Attempt, Started) == (other.Tick, other.Attempt, other.Started);
}

/// <summary>The names are stored. The numbers are those of the library's public <c>RunResult</c>.</summary>
internal enum RunStatus
{
    Running,
    Succeeded,
    Failed,
    Interrupted,
}
