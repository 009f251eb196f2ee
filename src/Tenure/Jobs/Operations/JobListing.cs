using Microsoft.Extensions.Logging;
using Tenure.Protocols.Schedules;
using Tenure.Records;

namespace Tenure.Jobs;

/// <summary>The jobs of a store or of a set, in the order of their names, without aliases and removed jobs.</summary>
/// <remarks>The methods throw <see cref="LeaderElectionException"/> if the service does not respond.</remarks>
/// <param name="Jobs">Also has those whose record cannot be used.</param>
/// <param name="Unnamed">How many further records may be jobs, but have only a digest as their name.</param>
internal sealed record JobListing(IReadOnlyList<ListedJob> Jobs, int Unnamed = 0)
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
        HashSet<string> names = [.. NamesIn(found)];
        int expected = names.Count + found.Count(name => name is null);
        if (expected > MaxJobs) throw Refusal($"the store has more than {MaxJobs}");
        if (names.Count < expected)
        {
            foreach (string set in NamesIn(await ListAsync(CatalogFormat.PageKey(0))))
                names.UnionWith(await ReadCatalogAsync(owner, set, cancellationToken));
        }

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

    /// <summary>Reads each job that runs again, together with its leader.</summary>
    public async Task<JobListing> WithLeadersAsync(LeaderElection owner, CancellationToken cancellationToken)
    {
        ILookup<bool, ListedJob> byRun = Jobs.ToLookup(job => job.Status?.State.Last is { Status: RunStatus.Running });
        IEnumerable<string> running = byRun[true].Select(job => job.Status!.Election);
        ListedJob[] read = await ReadAsync(owner, running, readsLeaders: true, cancellationToken);
        return this with { Jobs = [.. byRun[false].Concat(read).OrderBy(job => job.Name, StringComparer.Ordinal)] };
    }

    /// <summary>Returns the jobs that could be read, and logs the others.</summary>
    public IReadOnlyList<JobStatus> ToStatuses(ILogger logger)
    {
        if (Jobs.Where(job => job.Status is null).ToArray() is [var first, ..] unreadable)
            logger.JobsNotListed(unreadable.Length, first.Name, first.Error!);
        return [.. Jobs.Select(job => job.Status).OfType<JobStatus>()];
    }

    /// <summary>Anybody may have written a key.</summary>
    private static IEnumerable<string> NamesIn(IEnumerable<string?> found) =>
        found.OfType<string>().Where(name => FencingToken.IsName(name) && OptionRules.IsUnicode(name));

    private static async Task<HashSet<string>> ReadCatalogAsync(
        LeaderElection owner, string set, CancellationToken cancellationToken)
    {
        using LeaderElection election = owner.OpenJob(set);
        try
        {
            return await new JobCatalog(election).ReadNamesAsync(cancellationToken);
        }
        catch (LeaderElectionException exception) when (!exception.IsTransient)
        {
            return []; // Its jobs are reported as unnamed.
        }
    }

    private static async Task<ListedJob[]> ReadAsync(
        LeaderElection owner, IEnumerable<string> names, bool readsLeaders, CancellationToken cancellationToken)
    {
        List<ListedJob?> jobs = [];
        foreach (string[] batch in names.Chunk(MaxReads)) jobs.AddRange(await Task.WhenAll(batch.Select(ReadOneAsync)));
        return [.. jobs.OfType<ListedJob>().OrderBy(job => job.Name, StringComparer.Ordinal)];

        async Task<ListedJob?> ReadOneAsync(string name)
        {
            try
            {
                using JobHandle job = await JobHandle.OpenAsync(owner, name, cancellationToken);
                KnownLeader? leader = readsLeaders ? await job.ReadLeaderOfRunAsync(cancellationToken) : null;
                if (job.State is not { AliasOf: null, IsRemoved: false } state) return null;
                JobStatus status = new(name, state);
                return new ListedJob(status.Name, status, Error: null, leader);
            }
            catch (LeaderElectionException exception) when (!exception.IsTransient)
            {
                return new ListedJob(name, Status: null, exception.Message);
            }
        }
    }
}

/// <summary>A job with either its status, or the reason why its record cannot be used.</summary>
internal sealed record ListedJob(string Name, JobStatus? Status, string? Error, KnownLeader? Leader = null);
