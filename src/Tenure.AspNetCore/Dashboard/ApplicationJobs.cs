using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using Tenure.Dashboard;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Replicas;

namespace Tenure.AspNetCore;

/// <summary>Lists, finds and reads the jobs of a host's applications.</summary>
internal sealed class ApplicationJobs(IReadOnlyList<HostedElection> applications, ApplicationReplicas replicas, ReadCache cache)
{
    private readonly Lazy<Dictionary<HostedElection, JobMirror>> _mirrors =
        new(() => applications.ToDictionary(owner => owner, owner => new JobMirror(owner, LocalReplica.JobsOf(owner), cache)));

    public async Task<JobPage> ReadAsync(PageQuery query, Task<ReplicaPage> reports, Action<ProblemRow> report) =>
        await (await ListAsync(reports, report)).Directory.PageAsync(query);

    /// <summary>Finds only listed jobs, so that nobody reaches those of another application at the same store.</summary>
    /// <exception cref="RefusalException">No single job has the name.</exception>
    public async Task<ScheduledJob> OpenAsync(string name, string? set)
    {
        (JobSnapshot job, ApplicationSet owner, _) = await FindAsync(name, set);
        ScheduledJob opened = ApplicationSet.Open(owner.Owner).GetJob(job.Id);
        return job.HasTenants ? opened.AsWhole() : opened;
    }

    /// <summary>Returns the job with this name or its tenants, or without a name all jobs, as far as the search finds them.</summary>
    /// <exception cref="RefusalException">The list may be incomplete, or no job matches.</exception>
    public async Task<ILookup<HostedElection, JobSnapshot>> FindAllAsync(string? name, string? set, string search)
    {
        ConcurrentQueue<ProblemRow> problems = [];
        (JobDirectory directory, var sets) = await ListAsync(replicas.ReadAsync(), problems.Enqueue);
        ThrowIfIncomplete(problems);
        JobSnapshot[] found = name is null
            ? [.. sets.Values.SelectMany(each => each.Jobs).Where(job => set is null || job.Set == set)]
            : [.. directory.Find(name, set).SelectMany(job => job.HasTenants ? directory.TenantsOf(job) : [job])];
        if (found is []) throw RefusalException.NotFound("This application has no such job.");
        return found.IntersectBy(directory.Search(search).Select(job => job.Id), job => job.Id).ToLookup(job => sets[job.Set!].Owner);
    }

    /// <inheritdoc cref="OpenAsync"/>
    public async Task<JobDetails> ReadDetailsAsync(string name, string? setName)
    {
        (JobSnapshot job, ApplicationSet set, JobDirectory directory) = await FindAsync(name, setName);
        if (job.HasTenants) return await directory.DetailsOfWholeAsync(job);
        job = await set.ReadAsync(job, ReadCache.Live, report: _ => { });
        JobDetails details = JobDetails.Of(set.ToRow(job), job.State, Timetable.TicksOf);
        if (job.State is not null && new JobStatus(job).SkippedByPause(cache.Now) is { } paused)
            details = details with { PausedTicks = JobDetails.ToRow(paused) };
        if (job.State?.Last is not { } last) return details;

        // A long history is many records, so it is read again only if it may have changed.
        (HostedElection, string, RunState) key = (set.Owner, job.Id, last);
        ScheduledJob opened = ApplicationSet.Open(set.Owner).GetJob(job.Id);
        DateTimeOffset began = cache.Now;
        Reading<IReadOnlyList<JobRun>> history = await cache.GetAsync(key, ReadCache.Lasting, opened.GetHistoryAsync);
        bool wasCached = history.At <= began;
        if (wasCached) history = await cache.GetAsync(key, MaxAgeOf(history, last), opened.GetHistoryAsync);

        return history.Value is { } runs
            ? details with { Runs = [.. runs.Select(ToRow)] }
            : details with { Job = details.Job with { Note = $"The history is unreadable: {history.Error!.Message}" } };
    }

    /// <summary>
    /// Returns how long a cached history is valid. The output changes during a run, and is stored after its result, as the message is.
    /// </summary>
    private static TimeSpan MaxAgeOf(Reading<IReadOnlyList<JobRun>> history, RunState last)
    {
        bool isRecent = history.At.ToUnixTimeMilliseconds() - (last.Ended ?? last.Started) < ReadCache.Recent.TotalMilliseconds;
        if (isRecent) return ReadCache.Live;
        if (last.Status != RunStatus.Running) return ReadCache.Lasting;
        return history.Value is [{ Output: not null }, ..] ? ReadCache.Live : ReadCache.Recent;
    }

    private static RunRow ToRow(JobRun run)
    {
        RunRow row = RunRow.Of(run.State, run.ErrorMessage);
        if (run.Output is not { } output) return row;
        LogLineRow[] lines = [.. output.Lines.Select(line => new LogLineRow(line.Time, $"{line.Level}", line.Category, line.Message))];
        OutputRow kept = new(output.StackTrace, lines, output.OmittedLines, output.Progress, output.ProgressText, output.TraceId);
        return row with { Output = kept };
    }

    private static void ThrowIfIncomplete(IEnumerable<ProblemRow> problems)
    {
        if (problems.FirstOrDefault(problem => problem.Kind != ApplicationSet.Unread) is { } failure)
            throw new RefusalException(StatusCodes.Status503ServiceUnavailable, failure.Message);
    }

    private async Task<(JobSnapshot Job, ApplicationSet Set, JobDirectory Directory)> FindAsync(string name, string? set)
    {
        ConcurrentQueue<ProblemRow> problems = [];
        (JobDirectory directory, var sets) = await ListAsync(replicas.ReadAsync(), problems.Enqueue);
        JobSnapshot[] found = directory.Find(name, set);
        if (found.DistinctBy(job => job.Set).Count() > 1)
            throw RefusalException.BadRequest($"Several sets have a job '{name}'. Add 'set'.");
        if (found.OrderByDescending(job => sets[job.Set!].CodeOf(job).Any()).FirstOrDefault() is { } first)
            return (first, sets[first.Set!], directory);
        ThrowIfIncomplete(problems);
        throw RefusalException.NotFound($"This application has no job '{name}'.");
    }

    private async Task<(JobDirectory Directory, Dictionary<string, ApplicationSet> Sets)> ListAsync(
        Task<ReplicaPage> reports, Action<ProblemRow> report)
    {
        ApplicationSet[] all = await Task.WhenAll(
            _mirrors.Value.Select(mirror => ApplicationSet.ReadAsync(mirror.Key, mirror.Value, reports, cache, report)));
        Dictionary<string, ApplicationSet> sets = all.ToDictionary(set => set.Owner.Name);

        // It needs no disposal, because nobody uses its wait handle.
        SemaphoreSlim slots = new(ReadCache.MaxConcurrentReads);
        JobSnapshot[] tenantJobs = [.. all.SelectMany(set => set.TenantJobs)];
        return (new([.. all.SelectMany(set => set.Jobs)], tenantJobs, ReadRowAsync, Timetable.TicksOf), sets);

        async Task<JobRow> ReadRowAsync(JobSnapshot job)
        {
            await slots.WaitAsync();
            ApplicationSet set = sets[job.Set!];
            job = await set.ReadAsync(job, ReadCache.Lasting, report);
            slots.Release();
            return set.ToRow(job);
        }
    }
}
