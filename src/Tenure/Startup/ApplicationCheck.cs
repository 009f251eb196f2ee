using Microsoft.Extensions.DependencyInjection;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Records;

namespace Tenure.Startup;

/// <summary>
/// Precedes all steps and work of an application. It refuses a host of another environment, another application's name for a job or a
/// work, and a step that a rename would repeat. Otherwise it stores the environment and the names.
/// </summary>
/// <param name="own">The registration with the application's name.</param>
/// <param name="names">All that the application's jobs and works have.</param>
internal sealed class ApplicationCheck(HostedElection own, IReadOnlyCollection<string> names, EnvironmentCheck environment)
{
    private const int MaxReads = 64;

    /// <summary>A database that is down must not delay the host for long.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();

    /// <summary>Elections in a test's memory belong to nobody else, and a build runs nothing.</summary>
    private Task? _attempt = DocumentTool.IsRunning || own.Services.GetService<BackendOverride>() is not null ? Task.CompletedTask : null;

    /// <summary>The applications that names are moving to. This one then runs during a deployment, or after a rollback.</summary>
    private string[] _successors = [];

    public string[] FormerApplications => environment.Applications[1..];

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

    public static BrokenOptionsException Refusal(string application, string problem) =>
        new(application, typeof(ApplicationCheck), [$"AddTenure(\"{application}\"): {problem}"]);

    public EnvironmentChange ChangeFrom(string former, CancellationToken cancellationToken) =>
        new(own, environment, former, cancellationToken);

    /// <summary>Only the user knows whether the application was renamed, or another one has a step with the same name.</summary>
    /// <exception cref="BrokenOptionsException">The step's version has succeeded only under another name of the application.</exception>
    public async Task ThrowIfDoneElsewhereAsync(StartupStep step, CancellationToken cancellationToken)
    {
        if (step.Version is null) return;
        foreach (string other in FormerApplications.Union(_successors))
        {
            if (!await IsDoneAsync(step, other, cancellationToken) || await IsDoneAsync(step, own.Name, cancellationToken)) continue;
            throw Refusal(
                own.Name,
                $"the startup step '{step.Name}' has succeeded for version {step.Version} in the application '{other}' and would run "
                + $"again, so leave it in a call of AddTenure(\"{other}\"), or give it another name if it is another step.");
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
        Applications joined = null!;
        await new ApplicationsRecord(candidate).UpdateAsync(
            async seen => (joined = await JoinAsync(seen.State)) != seen.State && writes ? joined : null, CancellationToken.None);
        if (writes) environment.Watch(joined);

        // The application's own initializer may yet replace the database with an empty one.
        SeenTables.Of(candidate.Context).Clear();
    }

    /// <summary>Returns an equal state if nothing is new. A name that this host lacks stays: other replicas may have it.</summary>
    private async Task<Applications> JoinAsync(Applications stored)
    {
        Dictionary<string, NameOwner> owners = new(stored.Owners);
        foreach (string[] batch in (await ListJobsAsync([.. names.Except(owners.Keys)])).Chunk(MaxReads))
        {
            foreach ((string job, string? set) in batch.Zip(await Task.WhenAll(batch.Select(ReadSetAsync))))
            {
                if (set is not null) owners.TryAdd(names.Contains(job) ? job : SourceOf(job), new(set));
            }
        }

        Applications marked = await environment.JoinAsync(stored, hasEarlierJobs: owners.Count > stored.Owners.Count);
        foreach (string used in names) owners[used] = Take(used, owners.GetValueOrDefault(used) ?? new(own.Name));
        _successors = [.. owners.Values.Where(owner => owner.Former == own.Name).Select(owner => owner.Application)];
        foreach (StartupStep step in own.Services.GetServices<StartupStep>().Where(step => step.Owner == own.Name))
            await ThrowIfDoneElsewhereAsync(step, CancellationToken.None);
        return owners.Except(stored.Owners).Any() ? marked with { Owners = owners } : marked;
    }

    private async Task<bool> IsDoneAsync(StartupStep step, string application, CancellationToken cancellationToken)
    {
        using LeaderElection candidate = own.Election.OpenJob(step.ElectionIn(application));
        return (await step.ReadAsync(own, candidate, cancellationToken)).IsDone;
    }

    private NameOwner Take(string name, NameOwner owner)
    {
        if (owner.Application == own.Name) return FormerApplications.Contains(owner.Former) ? owner : new(own.Name);
        if (FormerApplications.Contains(owner.Application)) return new(own.Name, owner.Application);
        return owner.Former == own.Name ? owner : throw Refusal(
            own.Name,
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
}
