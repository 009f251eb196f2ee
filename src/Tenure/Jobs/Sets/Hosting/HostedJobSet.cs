using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>A <see cref="JobSetWorkload"/> in one container. It checks the application's jobs, and gives them to a dispatcher.</summary>
internal sealed class HostedJobSet
{
    /// <summary>How many jobs a host that is taken out reads in each lease duration.</summary>
    private const int ObservedJobs = 20;

    private readonly HostedElection _hosted;
    private readonly JobSetWorkload _workload;

    /// <exception cref="BrokenOptionsException">A job's name or option breaks a rule.</exception>
    public HostedJobSet(HostedElection hosted, JobSetWorkload workload)
    {
        _hosted = hosted;
        _workload = workload;
        Dictionary<string, string> names = NamesOfOtherWork();
        foreach (JobRegistration job in workload.Jobs.Values)
        {
            JobDefinition definition = Define(job, workload.OptionsOf(job));
            BrokenOptionsException.ThrowIfAny(job.Name, definition.Options, ClaimNames(definition, workload, names));
            if (hosted.FurtherFences.Contains(job.Name)) definition = WithFixedName(definition);
            bool isEditable = workload.Schedules.ContainsKey(job.Name) || workload.TenantSchedules.ContainsKey(job.Name);
            Declared.Add(job.Name, isEditable ? definition with { IsEditable = true } : definition);
        }

        CreateDispatcher();
    }

    public JobDispatcher Dispatcher { get; private set; }

    public JobSetMonitor Monitor { get; private set; }

    /// <summary>The jobs of the application's code, also the disabled ones. That of a tenant job is its template.</summary>
    public Dictionary<string, JobDefinition> Declared { get; } = [];

    /// <inheritdoc cref="JobDispatcher.RunAsync"/>
    public Task RunAsync(CancellationToken stopping)
    {
        if (Dispatcher.Stopping.IsCompleted) CreateDispatcher();
        JobAlarm alarm = new(Dispatcher, Monitor);
        _ = _hosted.Election.Runtime.Run(() => alarm.RunAsync(stopping));
        return Dispatcher.RunAsync(stopping);
    }

    /// <summary>Reads the jobs in turn, and reports overdue ones. A dispatcher would also store this host's schedules.</summary>
    public async Task ObserveAsync(CancellationToken over)
    {
        Dispatcher.MarkStopped();
        CreateDispatcher();
        Dispatcher.MarkStopped();
        LeaderElection set = _hosted.Election;
        long began = Dispatcher.Now;
        await set.Runtime.RepeatAsync<LeaderElectionException>(ReadAllAsync, FailedAsync, set.Options.RetryDelay, over);

        async Task ReadAllAsync()
        {
            foreach (string[] names in (await new JobCatalog(set).ReadNamesAsync(over)).Chunk(ObservedJobs).DefaultIfEmpty([]))
            {
                do
                {
                    IEnumerable<JobSnapshot> jobs = (await JobListing.OfAsync(set, names, over)).Jobs.Where(IsEnabled);
                    Monitor.Observed(names is [] ? Unstored() : jobs.Where(IsUnattended).Select(job => job.Name));
                    Dispatcher.Journal.StoreResponded();
                    await set.Runtime.DelayAsync(set.Options.LeaseDuration, over);
                }
                while (Monitor.Unattended is not null && names is not []);
            }
        }

        // If all replicas have started taken out, none has stored a job that could be late.
        IEnumerable<string> Unstored() => Declared.Values
            .Where(job => job is { Plan: not null, HasTenants: false } && Dispatcher.Now - began > Dispatcher.Grace)
            .Select(job => job.Name);

        bool IsUnattended(JobSnapshot job) => JobVerdict.Of(job.State, Dispatcher.Now, Dispatcher.Grace).IsUnattended;

        bool IsEnabled(JobSnapshot job) =>
            (Declared.GetValueOrDefault(job.Name) ?? Declared.GetValueOrDefault(TenantJobName.Split(job.Name).Source))?.Plan is not null;

        Task FailedAsync(LeaderElectionException exception)
        {
            Dispatcher.Journal.CatalogFailed(exception);
            return Task.CompletedTask;
        }
    }

    /// <summary>Reads all sources, and returns the first job whose schedule has changed, and is not valid.</summary>
    /// <exception cref="InvalidOperationException">A source has failed.</exception>
    public async Task<JobDefinition?> RefreshAsync(CancellationToken cancellationToken) =>
        (await ReadAsync(_ => true, cancellationToken))?.SelectMany(read => read.Rejected).FirstOrDefault();

    /// <summary>Reads only one job's source, so that no other can fail the call. Returns the job, if this host has it.</summary>
    /// <exception cref="InvalidOperationException">The source has failed, or this host has no such job.</exception>
    public async Task<JobDefinition?> RefreshAsync(string job, CancellationToken cancellationToken)
    {
        string name = Dispatcher.Find(job)?.Name ?? job;
        string ofTenants = TenantJobName.Split(name).Source;
        ScheduleList[] sources = [.. Dispatcher.Sources.Where(source => source.Name == name || source.Name == ofTenants)];
        if (await ReadAsync(sources.Contains, cancellationToken) is null) return null;
        return sources.FirstOrDefault()?.Find(name) ?? Dispatcher.Find(name)?.Definition ?? throw new InvalidOperationException(
            $"Job set '{_hosted.Name}' has no job '{OneLine.Of(job)}'. Check its name, and that UseTenants lists its tenant.");
    }

    /// <summary>Each run gets a new dispatcher, because the tenants and schedules of an earlier one may be days old.</summary>
    [MemberNotNull(nameof(Dispatcher), nameof(Monitor))]
    private void CreateDispatcher()
    {
        JobDispatcher dispatcher = new(_hosted.Election, _hosted, _hosted.Services.OptionsOf<JobSetOptions>(_hosted.Name), _hosted.Clock)
        {
            SetsOfHost = Registration.AllIn(_hosted.Services).Count(each => each.Workload is JobSetWorkload),
        };
        List<JobDefinition> definitions = [];
        foreach (JobDefinition job in Declared.Values)
        {
            bool readsSchedule = _workload.Schedules.ContainsKey(job.Name);
            if (readsSchedule || job.HasTenants) dispatcher.AddSource(job, token => ListAsync(job, token));

            // Until its schedule has been read, the declared one must not start a tick.
            if (!job.HasTenants) definitions.Add(readsSchedule ? job with { Plan = null } : job);
        }

        dispatcher.Update(definitions, dropped: []);
        Dispatcher = dispatcher;
        Monitor = new JobSetMonitor(dispatcher, toleratesFailedJobs: !_workload.FailedJobsDegradeHealth);
        _hosted.Election.Health.SetMonitor(Monitor);

        Task<IEnumerable<NamedSchedule>> ListAsync(JobDefinition job, CancellationToken abandoned) =>
            SourceScope.ReadAsync(_hosted, (scope, token) => _workload.ReadSchedulesAsync(job, scope, token), abandoned);
    }

    /// <summary>Returns null at once unless the set runs. It reads its sources when it starts.</summary>
    private async Task<SourceRead[]?> ReadAsync(Func<ScheduleList, bool> isChosen, CancellationToken cancellationToken)
    {
        JobDispatcher dispatcher = Dispatcher;
        if (_hosted.Services.GetService<IHostApplicationLifetime>()?.ApplicationStarted.IsCancellationRequested == false) return null;
        Task<SourceRead[]> reads = Task.WhenAll(dispatcher.Sources.Where(isChosen).Select(source => source.ReadNowAsync()));
        if (await Task.WhenAny(reads, dispatcher.Stopping).WaitAsync(cancellationToken) != reads) return null;
        if (Array.Find(await reads, read => read.Failure is not null) is not { Failure: { } failure } failed) return await reads;
        throw new InvalidOperationException(
            $"Job set '{_hosted.Name}': the source of '{failed.Job}' has failed: {failure.Message}", failure);
    }

    /// <summary>A renamed job has the tokens of its first name, which a fence for the new one would refuse.</summary>
    private static JobDefinition WithFixedName(JobDefinition job)
    {
        const string Problem = "FormerName: a job with a fence outside SQL cannot be renamed, so keep its first name.";
        BrokenOptionsException.ThrowIfAny(job.Name, job.Options, job.FormerName is null ? [] : [Problem]);
        return job.Plan is { } plan ? job with { Plan = plan with { HasFixedName = true } } : job;
    }

    /// <summary>
    /// Adds a job's names to those in use, and returns an error for each that is taken. Two works under one name would share one lease,
    /// so each tick would run in only one of them.
    /// </summary>
    private static IEnumerable<string> ClaimNames(JobDefinition job, JobSetWorkload workload, Dictionary<string, string> names)
    {
        foreach (string name in new[] { job.Name, job.FormerName }.OfType<string>().Distinct())
        {
            if (!names.TryAdd(name, $"the job '{job.Name}'")) yield return $"the name '{name}' is also used by {names[name]}.";
            string prefix = TenantJobName.Split(name).Source;
            if (workload.Jobs.GetValueOrDefault(prefix)?.Source is not null)
                yield return $"the names that begin with '{prefix}:' belong to the source of that job.";
        }
    }

    /// <summary>Returns who uses each name in this host.</summary>
    private Dictionary<string, string> NamesOfOtherWork()
    {
        Dictionary<string, string> names = [];
        foreach (Registration other in Registration.AllIn(_hosted.Services))
        {
            if (other.Workload is not null) names[other.Name] = $"{other.Workload.Description} of this host";
            if (other.Workload is not JobSetWorkload set || other.Name == _hosted.Name) continue;
            foreach (string job in set.Jobs.Keys) names[job] = $"a job of the set '{other.Name}'";
        }

        return names;
    }

    private JobDefinition Define(JobRegistration job, ScheduleOptions options)
    {
        _hosted.Services.GetRequiredService<BoundDurations>().Check(options);
        SchedulePlan? plan = options.Enabled ? options.ToPlan(_hosted.Election) : null;
        return new(job.Name, options, plan, job.Work) { HasTenants = job.Source is not null };
    }
}
