using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// A job as one reader knows it. It is the only model of a job's state: <c>JobStatus</c>, the health check, the gauges, both dashboards
/// and the command only present it.
/// </summary>
/// <param name="Id">A name of the job that an operator's rename does not change.</param>
/// <param name="State">The record, perhaps with only its newest runs; null if it does not exist, or was not read.</param>
/// <param name="Verdict">Follows from the record and the time.</param>
internal sealed record JobSnapshot(string Id, ScheduleState? State, JobVerdict Verdict)
{
    public string Name => State?.Name ?? Id;

    public string? Set { get; init; } = State?.Set;

    /// <summary>Whether it stands for all tenants of a job. Its record then has only the pause, or see <see cref="TenantTicks"/>.</summary>
    public bool HasTenants { get; init; }

    /// <summary>The job that this is one tenant's part of; null for any other job, and if the reader does not know.</summary>
    public string? Source { get; init; }

    /// <summary>As the application has written it.</summary>
    public string? Tenant => Source is null ? null : TenantJobName.TenantOf(TenantJobName.Split(Name).Source == Source ? Name : Id);

    /// <summary>The name for people, in which the tenant is not encoded.</summary>
    public string Label => Source is not null && TenantJobName.Split(Name).Source == Source ? $"{Source}:{Tenant}" : Name;

    /// <summary>This replica's configuration, if it runs the job.</summary>
    public SchedulePlan? Plan { get; init; }

    /// <summary>The problems that the record does not show, such as a schedule that a replica has rejected.</summary>
    public IReadOnlyList<JobFinding> OtherFindings { get; init; } = [];

    public string? Version => State is null ? null : JobVersion.Of(State).ToString();

    public long FailedTickCount => FailedTicks.CountIn(State);

    /// <summary>The error of the last run, or else that of the newest failed tick.</summary>
    public string? Error =>
        State?.Last?.Error ?? State?.Runs.FirstOrDefault(run => FailedTicks.Find(State, run.Tick) is not null)?.Error;

    /// <summary>Zero if runs have ended and none has succeeded, so that an alert on its age also fires for such a job.</summary>
    public long? LastSuccess => State?.SucceededAt ?? (State?.Runs.Any(run => run.Status != RunStatus.Running) == true ? 0 : null);

    /// <summary>The most serious problem, for a view that shows only one.</summary>
    public JobProblem? Problem =>
        OtherFindings is [] ? Verdict.Problem : OtherFindings.Select(other => (JobProblem?)other.Problem).Append(Verdict.Problem).Min();

    public bool NeedsAttention => Problem is not null || FailedTickCount > 0;

    /// <summary>More about the problem, or else about a conflict or a change of the schedule that is none.</summary>
    public string? Note => Findings().FirstOrDefault(finding => finding.Problem == Problem)?.Message ?? this switch
    {
        { Verdict.HasRival: true, State.Rival: { } rival } => $"'{rival.Runner}' has the schedule '{rival.Expression}' ({rival.TimeZone})",
        { State.DroppedTick: not null } => "the new schedule has left a period without a tick; run the skipped one to make up",
        { State.RepeatedTick: not null } => "the new schedule's next tick repeats a period; an atomic job skips it",
        _ => null,
    };

    /// <inheritdoc cref="JobVerdict.Of"/>
    public static JobSnapshot Of(string id, ScheduleState? state, long now = 0, long grace = JobVerdict.MinGrace) =>
        new(id, state, JobVerdict.Of(state, now, grace));

    /// <summary>A job whose record cannot be used. Nothing that was known before passes for the present.</summary>
    public static JobSnapshot Unknown(string id, JobProblem problem, string reason) =>
        Of(id, state: null) with { OtherFindings = [new(problem, reason)] };

    /// <inheritdoc cref="JobVerdict.At"/>
    public JobSnapshot At(DateTimeOffset now) => this with { Verdict = Verdict.At(now.ToUnixTimeMilliseconds()) };

    public JobSnapshot WithLeader(KnownLeader? leader) => this with { Verdict = Verdict with { Leader = leader } };

    /// <summary>The newest is first. Of a range whose schedule cannot be evaluated, it has only the ends.</summary>
    public IEnumerable<DateTimeOffset> ListFailedTicks(ScheduleParser parse) => (State?.FailedRanges ?? []).Reverse()
        .SelectMany(range => range.TicksBy(parse)?.NewestFirst(range.First - 1, range.Last) ?? new[] { range.Last, range.First }.Distinct())
        .Select(DateTimeOffset.FromUnixTimeMilliseconds);

    public IEnumerable<JobFinding> Findings() => State is null ? OtherFindings : FindingsOf(State).Concat(OtherFindings);

    private IEnumerable<JobFinding> FindingsOf(ScheduleState state)
    {
        if (Verdict.HasConflict) yield return new(JobProblem.Conflict, $"two jobs have this name: {ConflictText.Of(Plan, state)}");
        if (Verdict.Lateness is { } late)
        {
            string cause = late.Explanation is { } explanation ? $", because {explanation}" : "";
            yield return new(JobProblem.Overdue, $"the job is overdue since {RunText.Instant(late.Since)}{cause}");
        }

        if (Verdict.IsFailing)
        {
            string success = state.SucceededAt is { } at ? $"its last success was at {RunText.Instant(at)}" : "it has never succeeded";
            yield return new(JobProblem.Failing, $"the job is failing, and {success}");
        }

        // No later tick makes up for these.
        if (!Verdict.IsFailing && Plan is { IsAtomic: true } && state.FailedRanges is [var oldest, ..] undone)
        {
            string advice = undone.All(range => range.IsWaiting) ? "and waiting to run again"
                : undone.All(range => range.IsInDoubt) ? "but other runs may have done the work, so check the data before you dismiss"
                : "so run the list again or dismiss it";
            string since = RunText.Instant(oldest.First);
            string ticks = FailedTickCount == 1 ? $"the tick {since} is" : $"{FailedTickCount} ticks since {since} are";
            yield return new(JobProblem.Failing, $"{ticks} undone, {advice}");
        }

        if (state.Lost is { } lost)
        {
            string outlook = lost.IsRequested ? "They wait to run again" : JobFinding.AdviceForLostTicks;
            yield return new(JobProblem.EffectsLost, $"{RunText.Lost(lost)}. {outlook}");
        }

        if (Verdict.IsInFuture)
        {
            yield return new(
                JobProblem.InFuture,
                $"the job's last tick, {RunText.Instant(state.Cursor)}, lies in the future, and no tick starts before then. "
                + "If this clock is right, run `tenure repair`. "
                + $"Without a SQL fence, you can also use ScheduledJob.ResetAsync or: tenure schedule {Id} --reset");
        }
    }
}
