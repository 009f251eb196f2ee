using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// Compares the list of a source with the set's catalog. A replica that has just started remembers no earlier list, so only the
/// catalog shows that a source has lost its names.
/// </summary>
/// <param name="dispatcher">Has the jobs of the list.</param>
/// <param name="template">Has the names of the source's job.</param>
internal sealed class StoredNames(JobDispatcher dispatcher, JobDefinition template)
{
    /// <summary>How many records stand for the others of their source, and how many unknown sources are examined.</summary>
    private const int MaxSamples = 10;

    private readonly JobCatalog _catalog = new(dispatcher.Set);
    private readonly Mailbox<object> _reads = new(capacity: 1);

    /// <summary>The catalog has each job under the name that its source had when the job was created.</summary>
    private readonly HashSet<string?> _sources = [template.Name, template.Options.FormerName];

    /// <summary>The names that were stored at the start or at the last empty list, for as long as the list has none of them.</summary>
    private IReadOnlyCollection<string>? _missing;

    private string? _logged;
    private volatile bool _isListEmpty;
    private volatile string? _problem;

    /// <summary>Completes "the source …" if it has lost all of its stored names.</summary>
    public string? Problem => _problem;

    private ElectionContext Context => dispatcher.Set.Context;

    /// <summary>The source has been read, and the dispatcher has its jobs.</summary>
    public void Listed(int count)
    {
        if (_isListEmpty && count > 0) _problem = null;
        _isListEmpty = count == 0;
        _reads.Post(this);
    }

    /// <summary>It ends only with the cancellation.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        // The first list adds its own names to the catalog.
        await TryAsync(async () => _missing = await _catalog.ReadNamesAsync(stopping));
        while (true)
        {
            if (await _reads.ReceiveAsync(OptionRules.OneDay, Context.Runtime.Time, stopping) is null) continue;
            if (_isListEmpty || _missing is not { Count: 0 }) await TryAsync(() => CompareAsync(_isListEmpty, stopping));
        }
    }

    private static string SourceOf(string job) => TenantJobName.Split(job).Source;

    /// <summary>
    /// Whether a job belongs to this source, under any of the source's names. A job that this replica has may have been renamed into the
    /// source, or out of it.
    /// </summary>
    private bool IsOfSource(string job) =>
        dispatcher.Find(job) is { } declared ? SourceOf(declared.Name) == template.Name : _sources.Contains(SourceOf(job));

    private bool IsListed(string job) =>
        (dispatcher.Find(job) ?? dispatcher.Find($"{template.Name}:{TenantJobName.Split(job).Tenant}")) is not null;

    private async Task CompareAsync(bool isListEmpty, CancellationToken stopping)
    {
        HashSet<string> catalog = await _catalog.ReadNamesAsync(stopping);
        if (!isListEmpty && _missing is not null) catalog.IntersectWith(_missing);
        await FindFormerSourcesAsync(catalog, stopping);
        string[] stored = [.. catalog.Where(IsOfSource).Order(StringComparer.Ordinal)];
        string[] lost = [.. stored.Where(job => !IsListed(job))];
        bool lacksAll = lost.Length == stored.Length;

        // A crash can leave a removed job in the catalog, and a renamed tenant is there under its first name.
        bool lacksOverHalf = 2 * lost.Length > stored.Length;
        IReadOnlyList<JobSnapshot> samples = lacksOverHalf ? await SampleAsync(lost, stopping) : [];
        samples = [.. samples.Where(job => !IsListed(job.Name))];
        bool isSuspect = samples.Count > 0 || (lacksOverHalf && lost.Length > MaxSamples);
        string? message = isSuspect ? Describe(lost.Length, stored.Length, samples is [var first, ..] ? first.Name : lost[^1]) : null;
        if (message is not null && message != _logged) Context.Log.SourceSuspect(Context.Name, template.Name, message);
        _logged = message;
        _missing = lacksAll && isSuspect ? lost : [];

        // A list with only other names may be right for this replica, as long as another one runs the rest.
        _problem = lacksAll && (isListEmpty || samples.Any(IsUnattended)) ? message : null;
    }

    private static string Describe(int lost, int stored, string example) =>
        $"lacks {lost} of the {stored} names whose jobs are stored, such as '{example}', so these get no run on this replica. "
        + "Correct the source. Remove a job only if its name has left for good, because that skips its ticks";

    private bool IsUnattended(JobSnapshot job) => JobVerdict.Of(job.State, dispatcher.Now, dispatcher.Grace).IsUnattended;

    /// <summary>
    /// Finds this source's former names in a sample of the unknown jobs' records. Once the application has dropped its <c>FormerName</c>,
    /// only the records show that a source was renamed.
    /// </summary>
    private async Task FindFormerSourcesAsync(HashSet<string> catalog, CancellationToken stopping)
    {
        IEnumerable<IGrouping<string, string>> unknown = catalog.Where(job => dispatcher.Find(job) is null).GroupBy(SourceOf)
            .Where(jobs => jobs.Key.Length > 0 && !_sources.Contains(jobs.Key))
            .OrderByDescending(jobs => jobs.Count());
        foreach (IGrouping<string, string> jobs in unknown.Take(MaxSamples))
        {
            if ((await SampleAsync(jobs, stopping)).Any(job => _sources.Contains(SourceOf(job.Name)))) _sources.Add(jobs.Key);
        }
    }

    private async Task<IReadOnlyList<JobSnapshot>> SampleAsync(IEnumerable<string> jobs, CancellationToken stopping) =>
        (await JobListing.OfAsync(dispatcher.Set, jobs.Take(MaxSamples), stopping)).Jobs;

    private async Task TryAsync(Func<Task> requests)
    {
        try
        {
            await requests();
        }
        catch (LeaderElectionException exception)
        {
            dispatcher.Journal.CatalogFailed(exception);
        }
    }
}
