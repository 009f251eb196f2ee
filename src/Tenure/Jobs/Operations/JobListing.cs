using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Tenure.Protocols.Schedules;
using Tenure.Records;

namespace Tenure.Jobs;

/// <summary>The jobs of a store or of a set, in the order of their names, without aliases and removed jobs.</summary>
/// <remarks>The methods throw <see cref="LeaderElectionException"/> if the service does not respond.</remarks>
/// <param name="Jobs">Also has those whose record cannot be used.</param>
/// <param name="Unnamed">How many further records may be jobs, but have only a digest as their name.</param>
internal sealed record JobListing(IReadOnlyList<JobSnapshot> Jobs, int Unnamed = 0)
{
    private const int MaxJobs = 100_000;
    private const int MaxReads = 32;

    /// <param name="owner">Any election at the service.</param>
    /// <param name="advice">What the caller can do if the store cannot be enumerated.</param>
    /// <param name="cancellationToken">Ends the requests.</param>
    public static async Task<JobListing> OfStoreAsync(
        LeaderElection owner, string advice, CancellationToken cancellationToken)
    {
        IReadOnlyList<string?> found = await ListAsync(ScheduleFormat.Key);
        int digests = found.Count(name => name is null);
        FormerTenants former = new(NamesIn(found));

        // Some stores return all elections for each key.
        IEnumerable<string> sets = digests > 0 || former.HasLargeSource
            ? NamesIn(await ListAsync(CatalogFormat.PageKey(0))).Where(name => !former.IsOfLargeSource(name))
            : [];
        Dictionary<string, HashSet<string>> catalogs = await ReadCatalogsAsync(owner, sets, cancellationToken);
        HashSet<string> names = await former.ExcludeAsync(catalogs, name => TryReadAsync(owner, name, cancellationToken));
        int expected = names.Count + digests;
        names.UnionWith(catalogs.Values.SelectMany(listed => listed));
        if (names.Count > MaxJobs) throw Refusal($"the backend has more than {MaxJobs}");
        return new(await ReadAsync(owner, names, readsLeaders: false, cancellationToken), Unnamed: Math.Max(0, expected - names.Count));

        async Task<IReadOnlyList<string?>> ListAsync(string key)
        {
            try
            {
                return await ((ServiceRecord)owner.OpenRecord(key)).ListElectionsAsync(cancellationToken);
            }
            catch (LeaderElectionException exception) when (!exception.IsTransient)
            {
                throw Refusal(exception.Message.TrimEnd('.'), exception);
            }
        }

        LeaderElectionException Refusal(string reason, Exception? inner = null) =>
            new($"Cannot list all jobs: {reason}. {advice}", isTransient: false, inner);
    }

    /// <param name="set">The election with the set's name.</param>
    /// <param name="registered">The elections of jobs that the catalog may not have yet.</param>
    /// <param name="cancellationToken">Ends the requests.</param>
    public static async Task<JobListing> OfSetAsync(
        LeaderElection set, IEnumerable<string> registered, CancellationToken cancellationToken)
    {
        HashSet<string> listed = await new JobCatalog(set).ReadNamesAsync(cancellationToken);
        return await OfAsync(set, listed.Union(registered), cancellationToken);
    }

    /// <summary>Reads the jobs of these elections at the owner's service.</summary>
    public static async Task<JobListing> OfAsync(LeaderElection owner, IEnumerable<string> names, CancellationToken cancellationToken) =>
        new(await ReadAsync(owner, names, readsLeaders: false, cancellationToken));

    /// <summary>Returns a tenant's job as it is once a replica has copied the pauses of its whole job.</summary>
    /// <param name="job">It has a record.</param>
    /// <param name="whole">Null unless it is a tenant's job.</param>
    public static JobSnapshot Follow(JobSnapshot job, ScheduleState? whole) => whole is null
        ? job
        : JobSnapshot.Of(job.Id, SharedPause.Follow(job.State!, whole)).WithLeader(job.Verdict.Leader) with { Source = SourceOf(job) };

    /// <summary>Reads each job that runs again, together with its leader.</summary>
    public async Task<JobListing> WithLeadersAsync(LeaderElection owner, CancellationToken cancellationToken)
    {
        ILookup<bool, JobSnapshot> byRun = Jobs.ToLookup(job => job.Verdict.IsRunning);
        JobSnapshot[] read = await ReadAsync(owner, byRun[true].Select(job => job.Id), readsLeaders: true, cancellationToken);
        return this with { Jobs = [.. byRun[false].Concat(read).OrderBy(job => job.Name, StringComparer.Ordinal)] };
    }

    /// <summary>Returns the jobs that could be read, and logs the others.</summary>
    public IReadOnlyList<JobStatus> ToStatuses(ILogger logger)
    {
        if (Jobs.Where(job => job.State is null).ToArray() is [var first, ..] unreadable)
            logger.JobsNotListed(unreadable.Length, first.Name, first.Note!);
        return [.. Jobs.Where(job => job.State is not null).Select(job => new JobStatus(job))];
    }

    /// <summary>Returns the keys that are valid names. Anybody may have written a key.</summary>
    public static IEnumerable<string> NamesIn(IEnumerable<string?> found) =>
        found.OfType<string>().Where(name => FencingToken.IsName(name) && OptionRules.IsUnicode(name));

    /// <summary>Returns the names that each set lists. It leaves out a catalog that is missing or cannot be used.</summary>
    private static async Task<Dictionary<string, HashSet<string>>> ReadCatalogsAsync(
        LeaderElection owner, IEnumerable<string> sets, CancellationToken cancellationToken)
    {
        Dictionary<string, HashSet<string>> catalogs = [];
        foreach (string set in sets)
        {
            using LeaderElection election = owner.OpenJob(set);
            JobCatalog catalog = new(election);
            try
            {
                if (await catalog.ExistsAsync(cancellationToken)) catalogs[set] = await catalog.ReadNamesAsync(cancellationToken);
            }
            catch (LeaderElectionException exception) when (!exception.IsTransient)
            {
                // Its jobs are read one by one, or reported as unnamed.
            }
        }

        return catalogs;
    }

    private static async Task<ScheduleState?> TryReadAsync(LeaderElection owner, string name, CancellationToken cancellationToken)
    {
        try
        {
            using JobHandle job = await JobHandle.OpenAsync(owner, name, cancellationToken);
            return job.State;
        }
        catch (LeaderElectionException exception) when (!exception.IsTransient)
        {
            return null;
        }
    }

    private static string SourceOf(JobSnapshot job) => job.Set is null ? "" : TenantJobName.Split(job.Name).Source;

    private static async Task<JobSnapshot[]> ReadAsync(
        LeaderElection owner, IEnumerable<string> names, bool readsLeaders, CancellationToken cancellationToken)
    {
        ConcurrentDictionary<string, Lazy<Task<ScheduleState?>>> wholes = [];
        List<JobSnapshot?> jobs = [];
        foreach (string[] batch in names.Chunk(MaxReads)) jobs.AddRange(await Task.WhenAll(batch.Select(ReadOneAsync)));
        return [.. jobs.OfType<JobSnapshot>().OrderBy(job => job.Name, StringComparer.Ordinal)];

        async Task<JobSnapshot?> ReadOneAsync(string name)
        {
            try
            {
                using JobHandle handle = await JobHandle.OpenAsync(owner, name, cancellationToken);
                KnownLeader? leader = readsLeaders ? await handle.ReadLeaderOfRunAsync(cancellationToken) : null;
                if (handle.State is not { AliasOf: null, IsRemoved: false } state) return null;
                JobSnapshot job = JobSnapshot.Of(name, state).WithLeader(leader);
                return Follow(job, await wholes.GetOrAdd(SourceOf(job), source => new(() => ReadWholeAsync(source))).Value);
            }
            catch (LeaderElectionException exception) when (!exception.IsTransient)
            {
                return JobSnapshot.Unknown(name, JobProblem.Unreadable, exception.Message);
            }
        }

        Task<ScheduleState?> ReadWholeAsync(string source) => WholeJob.FindAsync(owner, source, cancellationToken);
    }
}
