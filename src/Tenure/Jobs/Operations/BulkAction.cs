using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>Applies one action to many jobs, and collects what it has left out. One job's error does not stop the others.</summary>
/// <param name="action">What to do with each record.</param>
/// <param name="now">The clock of the ticks.</param>
internal sealed class BulkAction(TickAction action, long now)
{
    private const int MaxOmissions = 10;

    /// <summary>It leaves connections for the work.</summary>
    private const int BatchSize = 8;

    /// <summary>After so many transient errors, the backend counts as down, and the remaining jobs are left out.</summary>
    private const int MaxTransientErrors = 2 * BatchSize;

    private readonly List<Visit> _visits = [];
    private int _transientErrors;

    /// <summary>Whether it only finds out what it would do.</summary>
    public bool IsCount { get; init; }

    /// <summary>
    /// The <see cref="SeenUntil"/> of the count that the operator has confirmed. What has failed or run since is left out, so a repeated
    /// request starts nothing twice.
    /// </summary>
    public long? Confirmed { get; init; }

    public bool LeavesOutPaused { get; init; }

    /// <summary>The newest instant in the records. It is by the runners' clocks, like the runs that it is compared with.</summary>
    public long SeenUntil => _visits.Max(visit => (long?)visit.SeenUntil) ?? 0;

    public int OmittedJobs => _visits.Count(visit => visit.Omission is not null);

    /// <summary>The first error of a job or of the announcement.</summary>
    public LeaderElectionException? Error { get; private set; }

    public TickActionResult Result => new(
        _visits.Sum(visit => visit.Ticks),
        _visits.Count(visit => visit.Ticks > 0),
        _visits.Sum(visit => visit.InDoubt),
        [
            .. _visits.Where(visit => visit.Omission is not null).GroupBy(visit => visit.Omission!)
                .Select(alike => new TickOmission(alike.Key, alike.Count(), alike.First().Job.Label))
                .OrderByDescending(omission => omission.Jobs).Take(MaxOmissions),
        ]);

    /// <summary>It reads each record, so the jobs need only their ids and sources.</summary>
    public async Task ApplyAsync(ILeaderElection owner, JobCatalog catalog, IEnumerable<JobSnapshot> jobs, CancellationToken timeout)
    {
        List<Visit> visits = [];
        foreach (IGrouping<string, JobSnapshot> tenants in jobs.GroupBy(job => job.Source ?? ""))
        {
            ScheduleState? whole = await WholeJob.FindAsync(owner, tenants.Key, timeout);
            foreach (JobSnapshot[] batch in tenants.Chunk(BatchSize))
                visits.AddRange(await Task.WhenAll(batch.Select(job => VisitAsync(owner, job, whole, timeout))));
        }

        _visits.AddRange(visits);
        if (!IsCount) await AnnounceAsync(catalog, [.. visits.Where(visit => visit.IsNews)], timeout);
    }

    private static long InstantOf(RunState? run) => Math.Max(run?.Started ?? 0, run?.Ended ?? 0);

    /// <summary>An announcement for each job would make thousands of writes compete for one record.</summary>
    private async Task AnnounceAsync(JobCatalog catalog, Visit[] changed, CancellationToken timeout)
    {
        try
        {
            if (changed is not []) await catalog.AnnounceAsync([.. changed.Select(visit => visit.Election)], timeout);
        }
        catch (LeaderElectionException exception)
        {
            Error ??= exception;
            foreach (Visit visit in changed)
                visit.Omission = $"the change is stored, but the replicas may notice it late: {OneLine.Of(exception.Message)}";
        }
    }

    private async Task<Visit> VisitAsync(ILeaderElection owner, JobSnapshot listed, ScheduleState? whole, CancellationToken timeout)
    {
        Visit visit = new(listed, listed.Id);
        if (Volatile.Read(ref _transientErrors) >= MaxTransientErrors) return visit with { Omission = "the backend does not respond" };
        try
        {
            using JobHandle job = await JobAlias.OpenAsync(owner, listed.Id, formerName: null, timeout);
            Change(job.State);
            if (!IsCount && visit.Ticks > 0) await job.UpdateAsync(Change, timeout);
            return visit;

            ScheduleState? Change(ScheduleState? stored)
            {
                visit = new(listed, job.Name);
                if (stored is not { IsRemoved: false }) return stored;
                TickOutcome outcome = Apply(SharedPause.Follow(stored, whole));
                ScheduleState next = outcome.State;
                visit = visit with { Ticks = outcome.Ticks, InDoubt = outcome.InDoubt, Omission = outcome.Omission };
                visit.SeenUntil = Math.Max(Math.Min(next.Cursor, now), InstantOf(next.Last));

                // The announcement of an earlier request may have failed.
                visit.IsNews = outcome.Ticks > 0 || next.HasOpenRange || next.IsRequested;
                return outcome.Ticks > 0 ? next : stored;
            }
        }
        catch (LeaderElectionException exception)
        {
            Error ??= exception;
            if (exception.IsTransient) Interlocked.Increment(ref _transientErrors);

            // A write without a response may have been applied, so the job is still announced.
            return visit with { Ticks = 0, Omission = OneLine.Of(exception.SharedCause ?? exception.Message) };
        }
    }

    private TickOutcome Apply(ScheduleState state)
    {
        TickOutcome all = action.Apply(state, now);
        if (all.Ticks == 0) return all;
        if (LeavesOutPaused && state.IsPaused) return Omit("the job is paused");
        if (Confirmed is not { } seen) return all;

        RunState[] unseen = [.. state.Runs.TakeWhile(run => InstantOf(run) > seen)];
        if (unseen.Length == ScheduleState.MaxRuns) return Omit("too many runs have started since the count, so repeat this");
        long end = unseen.Where(run => run.Status != RunStatus.Succeeded && action.Span.Contains(run.Tick))
            .Select(run => run.Tick - 1).Append(seen).Append(action.Span.To).Min();
        TickOutcome counted = (action with { Span = action.Span with { To = end } }).Apply(state, now);
        return counted.Ticks < all.Ticks ? counted with { Omission = "a tick has failed after the count" } : counted;

        TickOutcome Omit(string reason) => new(state, Ticks: 0, InDoubt: 0, reason);
    }

    private sealed record Visit(JobSnapshot Job, string Election)
    {
        public long Ticks { get; init; }

        public long InDoubt { get; init; }

        public long SeenUntil { get; set; }

        public bool IsNews { get; set; }

        public string? Omission { get; set; }
    }
}
