using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Records;

namespace Tenure.Startup;

/// <summary>
/// Precedes all steps and work of an application. It refuses a developer's host on a deployment's database, and an application with
/// another one's name for a job or a work. Otherwise it stores the environment and the names.
/// </summary>
/// <param name="own">The registration with the application's name.</param>
/// <param name="names">All that the application's jobs and works have.</param>
internal sealed class ApplicationCheck(HostedElection own, IReadOnlyCollection<string> names)
{
    private const int MaxReads = 64;

    /// <summary>A database that is down must not delay the host for long.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();

    /// <summary>Elections in a test's memory belong to nobody else, and a build runs nothing.</summary>
    private Task? _attempt = DocumentTool.IsRunning || own.Services.GetService<BackendOverride>() is not null ? Task.CompletedTask : null;

    public required bool AllowsDevelopment { get; init; }

    public required ICollection<string> FormerApplications { get; init; }

    public bool HasPassed => _attempt is { IsCompletedSuccessfully: true };

    /// <summary>Refuses the start if the backend responds. Each step and workload makes up for a check that has failed here.</summary>
    /// <exception cref="BrokenOptionsException">An application is refused, and none has written.</exception>
    public static async Task TryAllAsync(ApplicationCheck[] checks, CancellationToken stopping)
    {
        try
        {
            await AllAsync().WaitAsync(Timeout, stopping);
        }
        catch (Exception exception) when (exception is LeaderElectionException or NotSupportedException or TimeoutException)
        {
            // The database may be down, or a step may have to create it.
        }

        async Task AllAsync()
        {
            foreach (ApplicationCheck check in checks.Skip(1).Where(check => !check.HasPassed)) await check.RunAsync(writes: false);
            foreach (ApplicationCheck check in checks) await check.AttemptAsync();
        }
    }

    /// <exception cref="BrokenOptionsException">The application is refused.</exception>
    /// <exception cref="LeaderElectionException">The backend cannot be reached for now.</exception>
    public async Task PassAsync(CancellationToken cancellationToken)
    {
        try
        {
            await AttemptAsync().WaitAsync(cancellationToken);
        }
        catch (Exception exception) when (exception is LeaderElectionException { IsTransient: false } or NotSupportedException)
        {
            // A backend's user may be limited to its own names. If it is refused altogether, the work's first request stops the host.
            lock (_gate)
            {
                if (!HasPassed) own.Logger.ApplicationUnchecked(own.Name, OneLine.Of(exception.Message));
                _attempt = Task.CompletedTask;
            }
        }
    }

    /// <summary>Returns when a workload may begin. An exception stops the host.</summary>
    public async Task WaitAsync(HostedElection hosted, CancellationToken stopping)
    {
        ElectionJournal journal = hosted.Election.Journal;
        RetryPolicy retries = new()
        {
            MaxPause = hosted.Election.Options.RetryDelay,
            OnRetry = error => journal.CampaignFailed(error, isFatal: false),
        };
        try
        {
            await hosted.Election.Runtime.RetryAsync(PassAsync, retries, stopping);
        }
        catch (BrokenOptionsException refusal)
        {
            throw new LeaderElectionException(refusal.Message, isTransient: false);
        }
    }

    private static string SourceOf(string job) => TenantJobName.Split(job).Source;

    private Task AttemptAsync()
    {
        lock (_gate) return _attempt is { IsFaulted: false, IsCanceled: false } ? _attempt : _attempt = RunAsync(writes: true);
    }

    private async Task RunAsync(bool writes)
    {
        using LeaderElection candidate = own.Election.OpenJob(ApplicationsRecord.Election);
        await new ApplicationsRecord(candidate).UpdateAsync(
            async seen => await JoinAsync(seen.State) is { } next && writes ? next : null, CancellationToken.None);

        // The application's own initializer may yet replace the database with an empty one.
        SeenTables.Of(candidate.Context).Clear();
    }

    /// <summary>Returns null if nothing is new. A name that this host lacks stays: other replicas or versions may have it.</summary>
    private async Task<Applications?> JoinAsync(Applications stored)
    {
        string name = OneLine.Of(own.Services.GetService<IHostEnvironment>()?.EnvironmentName ?? "");
        bool isDevelopment = own.Services.IsDevelopment() || name.Equals("Local", StringComparison.OrdinalIgnoreCase);
        if (isDevelopment && stored.Environment != "" && !AllowsDevelopment)
        {
            throw Refusal(
                $"this host runs in {name}, but a host in {stored.Environment} has used its database, so connect to another "
                + "one, or set TenureOptions.AllowDevelopment if this one is your own or a copy.");
        }

        Dictionary<string, NameOwner> owners = new(stored.Owners);
        foreach (string[] batch in (await ListJobsAsync([.. names.Except(owners.Keys)])).Chunk(MaxReads))
        {
            foreach ((string job, string? set) in batch.Zip(await Task.WhenAll(batch.Select(ReadSetAsync))))
            {
                if (set is not null) owners.TryAdd(names.Contains(job) ? job : SourceOf(job), new(set));
            }
        }

        foreach (string used in names) owners[used] = Take(used, owners.GetValueOrDefault(used) ?? new(own.Name));

        // Integration tests often use the developer's own database.
        bool marks = stored.Environment == "" && !isDevelopment && !name.Contains("Test", StringComparison.OrdinalIgnoreCase);
        string environment = marks ? name : stored.Environment;
        return environment == stored.Environment && !owners.Except(stored.Owners).Any() ? null : new(environment, owners);
    }

    private NameOwner Take(string name, NameOwner owner)
    {
        if (owner.Application == own.Name) return FormerApplications.Contains(owner.Former) ? owner : new(own.Name);
        if (FormerApplications.Contains(owner.Application)) return new(own.Name, owner.Application);
        return owner.Former == own.Name ? owner : throw Refusal(
            $"the name '{name}' belongs to the application '{owner.Application}' in the same database, so choose another name, "
            + $"or add \"{owner.Application}\" to TenureOptions.FormerApplications if its work has moved here.");
    }

    /// <summary>
    /// Returns the jobs whose records may show an owner of these names, because the job sets of earlier versions store none. One
    /// tenant of each other set stands for all.
    /// </summary>
    private async Task<List<string>> ListJobsAsync(HashSet<string> unowned)
    {
        List<string> jobs = [.. unowned];
        if (own.Registration.Workload is not JobSetWorkload set) return jobs;
        if (!set.Jobs.Values.Any(job => job.Source is not null && unowned.Contains(job.Name))) return jobs;
        try
        {
            ServiceRecord catalog = (ServiceRecord)own.Election.OpenRecord(CatalogFormat.PageKey(0));
            foreach (string other in (await catalog.ListElectionsAsync(CancellationToken.None)).OfType<string>().Except([own.Name]))
            {
                using LeaderElection candidate = own.Election.OpenJob(other);
                HashSet<string> listed = await new JobCatalog(candidate).ReadNamesAsync(CancellationToken.None);
                jobs.AddRange(listed.DistinctBy(SourceOf).Where(job => unowned.Contains(SourceOf(job))));
            }
        }
        catch (LeaderElectionException exception) when (!exception.IsTransient)
        {
            // Not every backend can be listed, and the permission is optional.
        }

        return jobs;
    }

    private async Task<string?> ReadSetAsync(string name)
    {
        try
        {
            using JobHandle job = await JobAlias.OpenAsync(own.Election, name, formerName: null, CancellationToken.None);
            return job.State is { IsRemoved: false } state ? state.Set : null;
        }
        catch (LeaderElectionException exception) when (!exception.IsTransient)
        {
            // A job reports its damaged record itself, and a work needs no permission for one.
            return null;
        }
    }

    private BrokenOptionsException Refusal(string problem) =>
        new(own.Name, typeof(ApplicationCheck), [$"AddTenure(\"{own.Name}\"): {problem}"]);
}
