namespace Tenure.Jobs;

/// <summary>
/// Compares the list of a source with the set's catalog. A replica that has just started remembers no earlier list, so only the
/// catalog shows that a source has lost its names.
/// </summary>
/// <param name="dispatcher">Has the jobs of the list.</param>
/// <param name="template">Has the names of the source's job.</param>
internal sealed class StoredNames(JobDispatcher dispatcher, JobDefinition template)
{
    private readonly Mailbox<object> _reads = new(capacity: 1);
    private volatile bool _isListEmpty;
    private volatile string? _problem;

    /// <summary>Completes "the source …" if the list is empty, although the catalog has jobs of the source.</summary>
    public string? Problem => _isListEmpty ? _problem : null;

    private ElectionContext Context => dispatcher.Set.Context;

    /// <summary>The source has been read, and the dispatcher has its jobs.</summary>
    public void Listed(int count)
    {
        _isListEmpty = count == 0;
        _reads.Post(this);
    }

    /// <summary>Reads the catalog after the first list, and after each empty one. It ends only with the cancellation.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        for (bool isFirst = true; ;)
        {
            if (await _reads.ReceiveAsync(OptionRules.OneDay, Context.Runtime.Time, stopping) is null) continue;
            try
            {
                if (isFirst || _isListEmpty) Compare(await new JobCatalog(dispatcher.Set).ReadNamesAsync(stopping));
                else _problem = null;
                isFirst = false;
            }
            catch (LeaderElectionException exception)
            {
                dispatcher.Journal.CatalogFailed(exception);
            }
        }
    }

    private void Compare(HashSet<string> catalog)
    {
        string[] prefixes = [.. new[] { template.Name, template.Options.FormerName }.OfType<string>().Select(name => $"{name}:")];
        string[] stored = [.. catalog.Where(name => prefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal)))];
        IEnumerable<string> listed = dispatcher.GetJobs().Select(job => job.Election ?? job.Definition.FormerName!);
        string[] lost = [.. stored.Except(listed).Order(StringComparer.Ordinal)];
        bool lacksOverHalf = 2 * lost.Length > stored.Length;
        string? problem = lacksOverHalf
            ? $"lacks {lost.Length} of the {stored.Length} names whose jobs are stored, such as '{lost[0]}', so these get no run "
                + "on this replica. Correct the source. Remove a job only if its name has left for good, because that skips its ticks"
            : null;
        if (problem is not null && problem != _problem) Context.Log.SourceSuspect(Context.Name, template.Name, problem);
        _problem = problem;
    }
}
