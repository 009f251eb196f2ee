using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>A <see cref="JobSetWorkload"/> in one container. It checks the application's jobs, and gives them to a dispatcher.</summary>
internal sealed class HostedJobSet
{
    private readonly HostedElection _hosted;
    private readonly JobSetWorkload _workload;

    /// <exception cref="BrokenOptionsException">A job's name or option breaks a rule.</exception>
    public HostedJobSet(HostedElection hosted, JobSetWorkload workload)
    {
        _hosted = hosted;
        _workload = workload;
        JobSetOptions options = hosted.Services.OptionsOf<JobSetOptions>(hosted.Name);
        Dispatcher = new JobDispatcher(hosted.Election, hosted, options, hosted.Clock)
        {
            SetsOfHost = Registration.AllIn(hosted.Services).Count(each => each.Workload is JobSetWorkload),
        };

        Dictionary<string, string> names = NamesOfOtherWork();
        List<JobDefinition> definitions = [];
        foreach (JobRegistration job in workload.Jobs.Values)
        {
            JobDefinition definition = Define(job, workload.OptionsOf(job));
            BrokenOptionsException.ThrowIfAny(job.Name, definition.Options, ClaimNames(definition, workload, names));
            if (hosted.FurtherFences.Contains(job.Name)) definition = WithFixedName(definition);
            bool readsSchedule = workload.Schedules.ContainsKey(job.Name);
            if (readsSchedule || workload.TenantSchedules.ContainsKey(job.Name)) definition = definition with { IsEditable = true };
            if (readsSchedule || definition.HasTenants) Dispatcher.AddSource(definition, token => ListAsync(definition, token));

            Declared.Add(job.Name, definition);

            // Until its schedule has been read, the declared one must not start a tick.
            if (!definition.HasTenants) definitions.Add(readsSchedule ? definition with { Plan = null } : definition);
        }

        Dispatcher.Update(definitions, dropped: []);
        Monitor = new JobSetMonitor(Dispatcher, toleratesFailedJobs: !workload.FailedJobsDegradeHealth);
        hosted.Election.Health.SetMonitor(Monitor);

        Task<IEnumerable<NamedSchedule>> ListAsync(JobDefinition job, CancellationToken abandoned) =>
            SourceScope.ReadAsync(hosted, (scope, token) => workload.ReadSchedulesAsync(job, scope, token), abandoned);
    }

    public JobDispatcher Dispatcher { get; }

    public JobSetMonitor Monitor { get; }

    /// <summary>The jobs of the application's code, also the disabled ones. That of a tenant job is its template.</summary>
    public Dictionary<string, JobDefinition> Declared { get; } = [];

    /// <inheritdoc cref="JobDispatcher.RunAsync"/>
    public Task RunAsync(CancellationToken stopping)
    {
        _ = _hosted.Election.Runtime.Run(() => new JobAlarm(Dispatcher, Monitor).RunAsync(stopping));
        return Dispatcher.RunAsync(stopping);
    }

    /// <summary>Reads all sources, and returns the first job whose schedule has changed, and is not valid.</summary>
    /// <exception cref="InvalidOperationException">A source has failed.</exception>
    public async Task<JobDefinition?> RefreshAsync(CancellationToken cancellationToken) =>
        (await ReadAsync(Dispatcher.Sources, cancellationToken))?.SelectMany(read => read.Rejected).FirstOrDefault();

    /// <summary>Reads only one job's source, so that no other can fail the call. Returns the job, if this host has it.</summary>
    /// <exception cref="InvalidOperationException">The source has failed, or this host has no such job.</exception>
    public async Task<JobDefinition?> RefreshAsync(string job, CancellationToken cancellationToken)
    {
        string name = Dispatcher.Find(job)?.Name ?? job;
        string ofTenants = TenantJobName.Split(name).Source;
        ScheduleList[] sources = [.. Dispatcher.Sources.Where(source => source.Name == name || source.Name == ofTenants)];
        if (await ReadAsync(sources, cancellationToken) is null) return null;
        return sources.FirstOrDefault()?.Find(name) ?? Dispatcher.Find(name)?.Definition ?? throw new InvalidOperationException(
            $"Job set '{_hosted.Name}' has no job '{OneLine.Of(job)}'. Check its name, and that UseTenants lists its tenant.");
    }

    /// <summary>Returns null at once if the host has not started or has stopped. It reads its sources when it starts.</summary>
    private async Task<SourceRead[]?> ReadAsync(IEnumerable<ScheduleList> sources, CancellationToken cancellationToken)
    {
        if (_hosted.Services.GetService<IHostApplicationLifetime>()?.ApplicationStarted.IsCancellationRequested == false) return null;
        Task<SourceRead[]> reads = Task.WhenAll(sources.Select(source => source.ReadNowAsync()));
        if (await Task.WhenAny(reads, Dispatcher.Stopping).WaitAsync(cancellationToken) != reads) return null;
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
