using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure;

// The actions on ticks that have failed or were skipped.
public sealed partial class ScheduledJob
{
    /// <inheritdoc cref="RunAgainAsync(DateTimeOffset, CancellationToken)"/>
    public Task RunAgainAsync(Tick tick, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(tick);
        return RunAgainAsync(tick.Time, cancellationToken);
    }

    /// <summary>
    /// Requests another run of a past tick, with its own time and new attempts, also if the job is paused. It does not
    /// wait for the run. If the tick still waits for a retry, that starts instead.
    /// </summary>
    /// <exception cref="LeaderElectionException">
    /// It is not a past tick of this job, ten others already wait, or it needs <see cref="AllowRepeats"/>.
    /// </exception>
    public async Task RunAgainAsync(DateTimeOffset tick, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        long instant = tick.ToUnixTimeMilliseconds();
        // The history also has requested ticks, and those of former schedules.
        bool isKnown = (await ReadStatusAsync(withTenants: false, cancellationToken))?.HasTick(instant) == true
            || (await GetHistoryAsync(cancellationToken)).Any(run => run.Tick.Time == tick);
        await ChangeAsync(Request, (seen, state) => seen.CheckRerun(state, instant), ActionTraces.OfRerun(instant), cancellationToken);

        ScheduleState Request(ScheduleState state)
        {
            // This call may be the first to store the job.
            bool isTick = isKnown || new JobStatus(JobSnapshot.Of(Name, state)).HasTick(instant);
            string refusal = $"Job '{Name}': cannot run {Tick.Format(tick)} again";
            if (RunRequests.RerunProblem(state, instant, isTick, Timetable.TicksOf) is { } problem)
                throw new LeaderElectionException($"{refusal}: {problem}", isTransient: false);
            if (!_allowsRepeats && RepeatedEffects.IsPossible(state, instant, Timetable.TicksOf))
                throw new ConsentNeededException($"{refusal}: {RunText.InDoubt}");
            if (RunRequests.PresentTick(state) != instant)
                state = RepeatedEffects.Prepare(state, instant, _allowsRepeats, Timetable.TicksOf);
            return RunRequests.RunAgain(state, instant, Now);
        }
    }

    /// <summary>
    /// Requests another run of each failed tick in a range of time, the oldest first, and starts a retry that waits. They take turns with
    /// the planned ticks, and a pause holds them back. Ticks that are <see cref="FailedTickRange.IsInDoubt"/> stay listed.
    /// </summary>
    /// <remarks>It does not wait for the runs. Under the name of a tenant job, it applies to all tenants.</remarks>
    /// <param name="from">The earliest tick; by default the oldest.</param>
    /// <param name="to">The latest tick; by default the newest.</param>
    /// <param name="cancellationToken">Ends the requests.</param>
    /// <exception cref="LeaderElectionException">
    /// It would leave out all ticks of the range. Or a tenant's record has failed, after the others have been changed.
    /// </exception>
    public Task<TickActionResult> RunFailedTicksAsync(
        DateTimeOffset? from = null, DateTimeOffset? to = null, CancellationToken cancellationToken = default) =>
        ApplyAsync(TickAction.Of(TickVerb.RunFailed, from, to, _allowsRepeats), cancellationToken);

    /// <summary>
    /// Requests a run of each tick that an ended pause has skipped in a range of time. They are listed as failed until they have succeeded.
    /// </summary>
    /// <inheritdoc cref="RunFailedTicksAsync"/>
    public Task<TickActionResult> RunPausedTicksAsync(
        DateTimeOffset? from = null, DateTimeOffset? to = null, CancellationToken cancellationToken = default) =>
        ApplyAsync(TickAction.Of(TickVerb.RunPaused, from, to, _allowsRepeats), cancellationToken);

    /// <summary>
    /// Empties <see cref="JobStatus.FailedTicks"/> and <see cref="JobStatus.LostTicks"/>, and ends the health check's report of the
    /// failures so far. The history stays. After <see cref="IfUnchanged"/>, later failures stay too.
    /// </summary>
    public Task DismissFailuresAsync(CancellationToken cancellationToken = default) => DismissFailuresAsync(null, null, cancellationToken);

    /// <summary>Takes the failed and the lost ticks in a range of time off their lists. They stay undone.</summary>
    /// <remarks>Under the name of a tenant job, it applies to all tenants.</remarks>
    /// <inheritdoc cref="RunFailedTicksAsync"/>
    public Task<TickActionResult> DismissFailuresAsync(
        DateTimeOffset? from, DateTimeOffset? to, CancellationToken cancellationToken = default) =>
        ApplyAsync(TickAction.Of(TickVerb.Dismiss, from, to, _allowsRepeats), cancellationToken);

    private async Task<TickActionResult> ApplyAsync(TickAction action, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        using JobHandle job = await OpenToChangeAsync(cancellationToken);
        if (job.IsWhole) return await ApplyToTenantsAsync(action, job, cancellationToken);

        TickActionResult result = null!;
        ActionTrace trace = action.Verb != TickVerb.Dismiss ? ActionTraces.OfRange(action.Span)
            : _expected is null ? ActionTraces.OfDismissal(action.Span)
            : (_, after) => _expected.CheckDismissal(after) is null ? false : null;
        await ChangeAsync(job, Change, (seen, state) => seen.CheckDismissal(state), trace, cancellationToken);
        return result;

        ScheduleState Change(ScheduleState state, ScheduleState? whole)
        {
            (ScheduleState next, long ticks, long inDoubt, string? omission) = action.Apply(state, Now, _expected);
            result = UnlessAllLeftOut(new(ticks, ticks > 0 ? 1 : 0, inDoubt, omission is null ? [] : [new(omission, Jobs: 1, Name)]));
            return next;
        }
    }

    private async Task<TickActionResult> ApplyToTenantsAsync(TickAction action, JobHandle whole, CancellationToken cancellationToken)
    {
        if (_expected is not null) throw Refusal("has a version only for its pause; for its tenants' ticks, limit the range instead");
        List<string> names = await WholeJob.ListTenantsAsync(_owner, whole, _set?.Registered ?? [], cancellationToken);
        IEnumerable<JobSnapshot> tenants =
            names.Select(name => JobSnapshot.Of(name, state: null) with { Source = TenantJobName.Split(name).Source });
        BulkAction bulk = new(action, Now);
        await whole.UseCatalogAsync(catalog => bulk.ApplyAsync(_owner, catalog, tenants, cancellationToken));
        if (bulk.Error is not { } error) return UnlessAllLeftOut(bulk.Result);
        string done = $"{bulk.Result.Ticks} ticks were changed, and {bulk.OmittedJobs} tenants may have more, so repeat this";
        throw new LeaderElectionException($"Job '{Name}': {done}: {error.Message}", error.IsTransient, error);
    }

    private TickActionResult UnlessAllLeftOut(TickActionResult result)
    {
        if (result is not { Ticks: 0, Omissions: [var omission, ..] }) return result;
        string refusal = $"Job '{Name}' would leave out all of these ticks";
        throw result.TicksInDoubt > 0
            ? new ConsentNeededException($"{refusal}: {RunText.InDoubt}")
            : new LeaderElectionException($"{refusal}: {omission.Reason}", isTransient: false);
    }
}
