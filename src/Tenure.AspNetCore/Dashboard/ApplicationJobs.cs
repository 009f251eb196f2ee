using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using Tenure.Dashboard;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Replicas;

namespace Tenure.AspNetCore;

/// <summary>
/// Finds and reads a host's jobs. A set's list comes from memory, and only the rows that show are read, and the
/// disabled jobs that seem overdue.
/// </summary>
internal sealed class ApplicationJobs(IReadOnlyList<HostedElection> hosted, ReadCache cache)
{
    /// <summary>Just after its start, a replica does not know yet which jobs are failing.</summary>
    private const string Unread = "jobs_unread";

    /// <summary>How many disabled jobs of a set one list reads again. It reports the number of further ones.</summary>
    private const int MaxDisabledReads = 50;

    private readonly (HostedElection Owner, Lazy<HashSet<string>> DisabledSources)[] _sets =
        [.. hosted.Where(ApplicationJob.IsSet).Select(set => (set, new Lazy<HashSet<string>>(() => DisabledSourcesOf(set))))];

    private HashSet<string> _failedJobs = [];

    public async Task<JobPage> ReadAsync(PageQuery query, Task<ReplicaPage> replicas, Action<ProblemRow> report)
    {
        SemaphoreSlim slots = CreateSlots();
        List<ApplicationJob> jobs = await ListAsync(report);

        // The result of a run is not announced, so only the reports show which records are worth another read.
        HashSet<string> failed = (await replicas).FailedJobs();
        if (!Interlocked.Exchange(ref _failedJobs, failed).SetEquals(failed)) cache.Remove<JobSnapshot>();
        ILookup<bool, ApplicationJob> byDoubt = jobs.ToLookup(job => job.AwaitsRerun || job.Contradicts(failed));
        ApplicationJob[] read =
            await Task.WhenAll(byDoubt[true].Take(ReplicaReport.MaxItems).Select(job => ReadInTurnAsync(job, slots, report)));
        return await JobPage.OfAsync<ApplicationJob>([.. byDoubt[false], .. read, .. byDoubt[true].Skip(read.Length)], query, ReadRowAsync);

        async Task<JobRow> ReadRowAsync(ApplicationJob job) =>
            (job.Problem == JobProblem.Unreachable ? job : await ReadInTurnAsync(job, slots, report)).ToRow();
    }

    /// <summary>
    /// Finds only listed jobs, so that nobody reaches those of another application at the same store.
    /// </summary>
    /// <exception cref="RefusalException">No single job has the name.</exception>
    public async Task<ApplicationJob> FindAsync(string name, string? set)
    {
        ConcurrentQueue<ProblemRow> problems = [];
        ApplicationJob[] found = [.. (await ListAsync(problems.Enqueue))
            .Where(job => job.Summary.HasName(name) && (set is null || job.Set == set))];
        if (found is [var only]) return only;
        if (found.Length > 0)
            return set is null ? throw RefusalException.BadRequest($"Several sets have a job '{name}'. Add 'set'.") : found[0];
        ThrowIfIncomplete(problems);
        throw RefusalException.NotFound($"This application has no job '{name}'.");
    }

    /// <summary>Returns the job with this name or its tenants, or without a name all jobs.</summary>
    /// <exception cref="RefusalException">The list may be incomplete, or no job matches.</exception>
    public async Task<ApplicationJob[]> FindAllAsync(string? name, string? set)
    {
        ConcurrentQueue<ProblemRow> problems = [];
        ApplicationJob[] found = [.. (await ListAsync(problems.Enqueue))
            .Where(job => name is null || job.Summary.HasName(name) || job.Summary.Source == name)
            .Where(job => set is null || job.Set == set)];
        ThrowIfIncomplete(problems);
        return found.Length > 0 ? found : throw RefusalException.NotFound("This application has no such job.");
    }

    public async Task<JobDetails> ReadDetailsAsync(ApplicationJob job)
    {
        if (job.Problem != JobProblem.Unreachable) job = job.With(await ReadRecordAsync(job, ReadCache.Live));
        JobDetails details = JobDetails.Of(job.ToRow(), job.State);
        if (job.State?.Last is not { } last) return details;

        // A long history is many records, so it is read again only if it may have changed.
        (HostedElection, string, RunState) key = (job.Owner, job.Summary.Name, last);
        DateTimeOffset began = cache.Now;
        Reading<IReadOnlyList<JobRun>> history =
            await cache.GetAsync(key, ReadCache.Lasting, job.Open().GetHistoryAsync);
        bool wasCached = history.At <= began;
        if (wasCached) history = await cache.GetAsync(key, MaxAgeOf(history, last), job.Open().GetHistoryAsync);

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
        if (problems.FirstOrDefault(problem => problem.Kind != Unread) is { } failure)
            throw new RefusalException(StatusCodes.Status503ServiceUnavailable, failure.Message);
    }

    private static ApplicationJob Apply(ApplicationJob job, Reading<JobSnapshot> record, Action<ProblemRow> report)
    {
        job = job.With(record);
        if (job.Problem == JobProblem.Unreachable) report(ProblemRow.Unreachable(job.Owner.Name, record.Error!));
        return job;
    }

    /// <summary>
    /// Creates the limit for concurrent reads. It is not disposed of, because a read that has timed out may release its slot later.
    /// </summary>
    private static SemaphoreSlim CreateSlots() => new(ReadCache.MaxConcurrentReads);

    /// <summary>
    /// Returns the names of the disabled sources, also their former ones, by which the catalog lists a renamed source's tenants.
    /// </summary>
    private static HashSet<string> DisabledSourcesOf(HostedElection set)
    {
        var workload = (JobSetWorkload)set.Registration.Workload!;
        IEnumerable<string?> names =
            from job in workload.Jobs.Values
            where job.Source is not null
            let options = workload.OptionsOf(job)
            where !options.Enabled
            from name in new[] { job.Name, options.FormerName }
            select name;
        return [.. names.OfType<string>()];
    }

    private async Task<ApplicationJob> ReadInTurnAsync(ApplicationJob job, SemaphoreSlim slots, Action<ProblemRow> report)
    {
        bool isWatched = job.State?.Last is not { Status: RunStatus.Running };
        TimeSpan maxAge = isWatched ? ReadCache.Lasting : ReadCache.Recent;
        if (job.AwaitsRerun) maxAge = ReadCache.Live;
        Reading<JobSnapshot> record = await cache.GetAsync(job.Key, maxAge, async timeout =>
        {
            await slots.WaitAsync(timeout);
            try
            {
                return await job.Open().GetSnapshotAsync(timeout);
            }
            finally
            {
                slots.Release();
            }
        });
        return Apply(job, record, report);
    }

    private Task<Reading<JobSnapshot>> ReadRecordAsync(ApplicationJob job, TimeSpan maxAge) =>
        cache.GetAsync(job.Key, maxAge, job.Open().GetSnapshotAsync);

    private async Task<List<ApplicationJob>> ListAsync(Action<ProblemRow> report)
    {
        IEnumerable<ApplicationJob>[] sets =
            await Task.WhenAll(_sets.Select(set => ListSetAsync(set.Owner, set.DisabledSources.Value, report)));
        return [.. sets.SelectMany(jobs => jobs)];
    }

    private async Task<IEnumerable<ApplicationJob>> ListSetAsync(
        HostedElection owner, HashSet<string> disabledSources, Action<ProblemRow> report)
    {
        JobSet set = owner.GetService<JobSet>();
        // An idle set may take long to notice an outage, so one small record is read to show that the store responds.
        IVersionedObject changes = owner.Election.OpenRecord(CatalogFormat.ChangesKey);
        var probe = await cache.GetAsync(owner, ReadCache.Live, changes.ReadAsync);
        if (probe.Error is { } outage)
        {
            report(ProblemRow.Unreachable(set.Name, outage));
            return set.GetOverview().Select(job => ToJob(job).Unknown(JobProblem.Unreachable, outage));
        }

        // Each action changes that record's version, also one on another replica. A source that drops names does not.
        JobOverview[] own = [.. set.GetOverview()];
        var others = await cache.GetAsync(
            (owner, probe.Value?.Version, own.Length), ReadCache.Lasting, timeout => set.ReadUnregisteredAsync(disabledSources, timeout));
        if (others.Error is not null)
            report(new ProblemRow(set.Name, JobSetMonitor.CatalogFailing, others.Error.Message));

        int unread = own.Count(job => job is { State: null, IsEnabled: true, Finding: null });
        if (unread > 0) report(new ProblemRow(set.Name, Unread, $"{unread} of its jobs have not been read yet"));

        ILookup<bool, ApplicationJob> byNeed = own.Select(ToJob).ToLookup(job => job.NeedsRead(probe.At));
        ApplicationJob[] doubtful = [.. byNeed[true].OrderBy(job => job.State is null)];
        SemaphoreSlim slots = CreateSlots();
        ApplicationJob[] read = await Task.WhenAll(doubtful.Take(MaxDisabledReads).Select(job => ReadInTurnAsync(job, slots, report)));

        IReadOnlyList<JobOverview> listed = others.Value ?? [];
        int uncounted = listed.Count(job => job is { State: null, Finding: null }) + doubtful.Length - read.Length;
        if (uncounted > 0)
        {
            int foreign = listed.Count + own.Count(job => !job.IsEnabled);
            report(new ProblemRow(
                set.Name,
                Unread,
                $"this replica does not run {foreign} of its jobs, and the problems of {uncounted} of them are "
                + $"counted only if another replica reports them, up to {ReplicaReport.MaxItems}; "
                + "use the page of a replica that runs them, or tenure schedule"));
        }

        IEnumerable<ApplicationJob> ofCatalog = listed.Select(job => new ApplicationJob(owner, job, others.At));
        return byNeed[false].Concat(read).Concat(doubtful.Skip(read.Length)).Concat(ofCatalog).DistinctBy(job => job.Summary.Name);

        ApplicationJob ToJob(JobOverview job) => new(owner, job, probe.At);
    }
}
