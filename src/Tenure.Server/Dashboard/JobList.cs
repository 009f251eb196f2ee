using System.Text;
using Tenure.Dashboard;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Store;

namespace Tenure.Server.Dashboard;

/// <summary>Finds the scheduled jobs in the store. It works only when a page is requested. Any thread may use it.</summary>
internal sealed class JobList
{
    /// <summary>So many jobs, and so many groups, are found. The page says when there are more.</summary>
    public const int MaxRecords = 10_000;

    /// <summary>The keys of other elections can lie below a job's name, so only this many are searched for its leader.</summary>
    private const int MaxCandidateKeys = 200;

    private readonly RecordIndex<JobSnapshot?> _summaries = new(ScheduleFormat.Key, Summarize);

    /// <summary>Returns the jobs that match the query, and the elections of all jobs that need no leader while idle.</summary>
    public async Task<(JobPage Page, HashSet<string> OnDemand)> ReadAsync(StoreRoot root, PageQuery query, DateTimeOffset now)
    {
        var (records, isTruncated) = _summaries.Read(root);
        JobPage page = await DirectoryOf(root, records, now).PageAsync(query);
        HashSet<string> onDemand = [.. records.Where(record => record.Summary is null or { Set: not null }).Select(record => record.Name)];
        return (page with { IsTruncated = isTruncated }, onDemand);
    }

    /// <summary>Returns null if there is no such job. Error messages are left out, because the page has no login.</summary>
    public async Task<JobDetails?> FindAsync(StoreRoot root, string name, DateTimeOffset now)
    {
        var records = _summaries.Read(root).Records;
        JobDirectory jobs = DirectoryOf(root, records, now);
        if (jobs.Find(name, set: null) is not [var job, ..]) return null;
        if (job.HasTenants) return await jobs.DetailsOfWholeAsync(job);
        ScheduleState? state = ScheduleFormat.ReadStored(records.First(record => record.Name == job.Id).Value.Span);
        return JobDetails.Of(JobRow.Of(job with { State = state }, NoParser), state, NoParser);
    }

    /// <summary>The server evaluates no schedule, so it shows the ranges as they are stored.</summary>
    private static TickSequence? NoParser(string expression, string timeZone) => null;

    private static JobDirectory DirectoryOf(
        StoreRoot root, List<(string Name, Bytes Value, JobSnapshot? Summary)> records, DateTimeOffset now)
    {
        JobSnapshot[] stored = [.. records.Select(record => record.Summary).OfType<JobSnapshot>()];
        HashSet<string> sources = [.. JobDirectory.GuessSources(stored.Select(job => job.Name))];
        JobSnapshot[] jobs = [.. stored.Select(AsOfNow)];
        JobSnapshot[] wholes = [.. jobs.Where(job => job.Source is not null).DistinctBy(job => (job.Set, job.Source))
            .Select(job => JobSnapshot.Of(job.Source!, state: null) with { Set = job.Set, HasTenants = true })];
        Dictionary<string, Bytes> values = records.ToDictionary(record => record.Name, record => record.Value);
        return new(jobs, wholes, job => Task.FromResult(RowOf(job)), NoParser);

        JobRow RowOf(JobSnapshot job) => JobRow.Of(job with { State = ScheduleFormat.ReadStored(values[job.Id].Span) }, NoParser);

        JobSnapshot AsOfNow(JobSnapshot job) => job.At(now).WithLeader(job.Verdict.IsRunning ? LeaderOf(root, job.Id) : null) with
        {
            Source = JobDirectory.SourceOf(job.Id, job.State, sources.Contains),
        };
    }

    /// <summary>Uses the same revision as the records, so that a run that has just ended never seems abandoned.</summary>
    private static KnownLeader? LeaderOf(StoreRoot root, string election)
    {
        RangeQuery keys = new(KeyRange.Prefix(Bytes.Utf8($"{election}/"))) { Limit = MaxCandidateKeys };
        if (root.Range(keys) is not RangeResult { More: false } found) return null;
        KeyValue? first = found.KeyValues
            .Where(key => ElectionNames.ElectionOf(key.Key) == election)
            .MinBy(key => key.CreateRevision.Value);
        return new KnownLeader(first is null ? null : Encoding.UTF8.GetString(first.Value.Span));
    }

    /// <summary>Returns null for a removed job, and for a record that is only another name of a job.</summary>
    private static JobSnapshot? Summarize(string election, Bytes value) => ScheduleFormat.ReadStored(value.Span) switch
    {
        null => JobSnapshot.Unknown(election, JobProblem.Unreadable, "its record is damaged, or from a later version"),
        { IsRemoved: true } or { AliasOf: not null } => null,
        var state => JobSnapshot.Of(election, state) with { State = state.WithNewestRuns() },
    };
}
