using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.AspNetCore;

/// <summary>
/// Counts the failed ticks of many jobs, or requests them again. It reads each record, because the page's copy
/// may be seconds old.
/// </summary>
/// <param name="now">The clock of the ticks.</param>
/// <param name="failedUntil">
/// Null to count. Otherwise it is that of the count, and ticks that have failed since are left out. Each job stores it, so a
/// repeated request starts nothing twice, on whichever replica it arrives.
/// </param>
internal sealed class BulkRerun(DateTimeOffset now, long? failedUntil)
{
    private const int MaxOmissions = 10;
    private const string Paused = "the job is paused";

    /// <summary>After so many transient errors, the backend counts as down, and the remaining jobs are left out.</summary>
    private const int MaxTransientErrors = 2 * ReadCache.MaxConcurrentReads;

    private int _transientErrors;

    public async Task<RerunResult> RunAsync(ILookup<HostedElection, JobSnapshot> jobs, CancellationToken timeout)
    {
        List<Outcome> outcomes = [];
        foreach (IGrouping<HostedElection, JobSnapshot> ofOwner in jobs)
        {
            List<Outcome> visited = [];
            foreach (JobSnapshot[] batch in ofOwner.Chunk(ReadCache.MaxConcurrentReads))
                visited.AddRange(await Task.WhenAll(batch.Select(job => VisitAsync(ofOwner.Key, job, timeout))));
            if (failedUntil is not null) await AnnounceAsync(ofOwner.Key, visited, timeout);
            outcomes.AddRange(visited);
        }

        IEnumerable<RerunOmission> omissions =
            from outcome in outcomes
            from reason in outcome.Reasons
            group outcome.Label by reason into alike
            orderby alike.Count() descending
            select new RerunOmission(alike.Key, alike.Count(), alike.First());
        return new RerunResult(
            outcomes.Sum(outcome => outcome.Ticks),
            outcomes.Count(outcome => outcome.Ticks > 0),
            failedUntil ?? outcomes.Select(outcome => outcome.LastFailure).Append(now.ToUnixTimeMilliseconds()).Max(),
            outcomes.Count(outcome => outcome.Reasons.Count > 0),
            [.. omissions.Take(MaxOmissions)]);
    }

    /// <summary>
    /// Announces all stored reruns in one write to the catalog. An announcement for each job would make thousands of writes compete for
    /// one record.
    /// </summary>
    private static async Task AnnounceAsync(HostedElection set, List<Outcome> visited, CancellationToken timeout)
    {
        Outcome[] waiting = [.. visited.Where(outcome => outcome.HasReruns)];
        if (waiting is []) return;
        try
        {
            await new JobCatalog(set.Election).AnnounceAsync([.. waiting.Select(outcome => outcome.Job)], timeout);
        }
        catch (LeaderElectionException exception)
        {
            string reason = $"the request is stored, but the replicas may notice it late: {OneLine.Of(exception.Message)}";
            foreach (Outcome outcome in waiting) outcome.Reasons.Add(reason);
        }
    }

    private async Task<Outcome> VisitAsync(HostedElection set, JobSnapshot listed, CancellationToken timeout)
    {
        Outcome outcome = new(listed.Id, listed.Label);
        if (Volatile.Read(ref _transientErrors) >= MaxTransientErrors) return outcome with { Reasons = ["the backend does not respond"] };
        try
        {
            using JobHandle job = await JobAlias.OpenAsync(set.Election, outcome.Job, formerName: null, timeout);
            Change(job.State);
            if (failedUntil is not null && outcome.Ticks > 0) await job.UpdateAsync(Change, timeout);
            return outcome;

            ScheduleState? Change(ScheduleState? state)
            {
                outcome = new(job.Name, listed.Label);
                return state is { IsRemoved: false } ? Request(state, outcome, listed) : state;
            }
        }
        catch (LeaderElectionException exception)
        {
            if (exception.IsTransient) Interlocked.Increment(ref _transientErrors);
            // A write without a response may have been applied, so the job is still announced.
            return outcome with { Ticks = 0, Reasons = [OneLine.Of(exception.SharedCause ?? exception.Message)] };
        }
    }

    private ScheduleState Request(ScheduleState state, Outcome outcome, JobSnapshot listed)
    {
        // Ten old ticks that always fail must not block the others.
        long? first = state.BulkRequest?.NextTick;
        long? next = null;
        foreach (long tick in (state.FailedRanges ?? []).Select(range => range.First).OrderBy(tick => tick < first).ThenBy(tick => tick))
        {
            RunState? last = state.Runs.FirstOrDefault(run => run.Tick == tick);
            // The tenant's record may not have the pause of its whole job yet.
            if ((listed.Verdict.IsPaused ? Paused : ObstacleOf(state, tick, last)) is { } obstacle)
            {
                outcome.Reasons.Add(obstacle);
                if (state.Reruns?.Count >= RunRequests.MaxReruns) next ??= tick;
                continue;
            }

            state = RunRequests.RunAgain(state, tick, now.ToUnixTimeMilliseconds());
            outcome.Ticks++;
            outcome.LastFailure = Math.Max(outcome.LastFailure, last?.Ended ?? last?.Started ?? 0);
        }

        outcome.HasReruns = state.Reruns is not null;
        return failedUntil is { } id && outcome.Ticks > 0 ? state with { BulkRequest = new(id, next) } : state;
    }

    private string? ObstacleOf(ScheduleState state, long tick, RunState? last)
    {
        if (RunRequests.IsQueued(state, tick) || RunRequests.PresentTick(state) == tick) return "a tick already waits or runs";
        if (state.IsPaused) return Paused;
        if (state.Reruns?.Count >= RunRequests.MaxReruns)
            return $"only {RunRequests.MaxReruns} ticks of a job can wait; repeat this when they have run";
        if ((last?.Ended ?? last?.Started) > failedUntil) return "a tick has failed after the count";
        if (failedUntil is { } id && state.BulkRequest?.Id == id) return "the job has already received this request";
        return RunRequests.RerunProblem(state, tick, isKnown: true, Timetable.TicksOf);
    }

    private sealed record Outcome(string Job, string Label)
    {
        public int Ticks { get; set; }

        public long LastFailure { get; set; }

        public bool HasReruns { get; set; }

        public HashSet<string> Reasons { get; init; } = [];
    }
}

/// <summary>How many ticks of how many jobs were or would be requested, and how many jobs have ticks that were left out.</summary>
internal sealed record RerunResult(int Ticks, int Jobs, long FailedUntil, int OmittedJobs, IReadOnlyList<RerunOmission> Omissions);

internal sealed record RerunOmission(string Reason, int Jobs, string Example);
