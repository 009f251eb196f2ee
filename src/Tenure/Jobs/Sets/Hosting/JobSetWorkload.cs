using Microsoft.Extensions.Configuration;

namespace Tenure.Jobs;

/// <summary>The jobs that an application has declared.</summary>
internal sealed class JobSetWorkload : IWorkload
{
    public OrderedDictionary<string, JobRegistration> Jobs { get; } = [];

    /// <summary>The calls of <c>UseSchedule</c>, by their jobs.</summary>
    public Dictionary<string, ScheduleReader<Schedule?>> Schedules { get; } = [];

    /// <summary>The calls of <c>UseTenantSchedules</c>, by their jobs.</summary>
    public Dictionary<string, ScheduleReader<IReadOnlyDictionary<string, Schedule>>> TenantSchedules { get; } = [];

    public Action<ScheduleOptions>? Defaults { get; set; }

    public Action<JobSetOptions>? Configure { get; set; }

    /// <inheritdoc cref="TenureOptions.FailedJobsDegradeHealth"/>
    public bool FailedJobsDegradeHealth { get; set; } = true;

    /// <summary>Each has a section for some of the jobs.</summary>
    public List<IConfiguration> Configurations { get; } = [];

    public string Description => "a job set";

    public bool HasManyElections => true;

    public string HealthCheckPrefix => "jobs";

    public IEnumerable<string> NamedElections => Jobs.Values.Where(job => job.Source is null).Select(job => job.Name);

    public string? ProblemOf(IFence fence) => fence is IMultiElectionFence
        ? null
        : $"{fence.GetType().DisplayName()} keeps one token, but each job has its own. Give it to one job, with WithFence(\"JOB\", ...).";

    public IEnumerable<string> StartupProblems(HostedElection hosted)
    {
        IEnumerable<string?> ofWorks = Jobs.Values.Select(job => job.Problem).Distinct().Select(problem => problem?.Invoke(hosted));
        IEnumerable<string?> ofReaders = Schedules.Values.Select(reader => reader.Problem)
            .Concat(TenantSchedules.Values.Select(reader => reader.Problem)).Select(problem => problem(hosted.Services));
        string? preference = hosted.Election.Options.Preference == Preference.None
            ? null
            : $"{nameof(Preference)}: the replicas of a job set are equal; leave it out.";
        string?[] problems = [.. ofWorks, .. ofReaders, .. UnknownSections(), preference, hosted.CheckRecords<HostedJobSet>("A job set")];
        return problems.OfType<string>();
    }

    public Task RunAsync(HostedElection hosted, CancellationToken stopping) => AccessCheck.RunBesideAsync(
        hosted.Election,
        token => JobSetAccess.RequestAsync(hosted.Election, this, token),
        hosted.GetService<HostedJobSet>().RunAsync,
        stopping);

    public Task ObserveAsync(HostedElection hosted, CancellationToken over) => hosted.GetService<HostedJobSet>().ObserveAsync(over);

    /// <exception cref="BrokenOptionsException">An option breaks a rule.</exception>
    public ScheduleOptions OptionsOf(JobRegistration job)
    {
        ScheduleOptions options = new() { IsAtomic = job.IsAtomic, TakesTick = job.TakesTick };
        Defaults?.Invoke(options);
        options.Expression = job.Expression;
        job.Configure?.Invoke(options);
        foreach (IConfigurationSection section in Configurations.Select(all => all.GetSection(job.Name)).Where(own => own.Exists()))
            options.Read(job.Name, section);

        BrokenOptionsException.ThrowIfAny(job.Name, options, options.Problems());
        return options;
    }

    /// <summary>Reads the tenants first, so that one which is stored together with its schedule never gets another.</summary>
    /// <param name="job">Has the declared schedule.</param>
    /// <param name="scope">The services of this read.</param>
    /// <param name="cancellationToken">Ends the read.</param>
    public async Task<NamedSchedule[]> ReadSchedulesAsync(JobDefinition job, IServiceProvider scope, CancellationToken cancellationToken)
    {
        string[] names = Jobs[job.Name].Source is { } list
            ? ListPoller<string>.Collect(await list(scope, cancellationToken), JobSetOptions.MaxJobs)
            : [""];
        Schedule? common = Schedules.TryGetValue(job.Name, out var ofJob) ? await ofJob.ReadAsync(scope, cancellationToken) : null;
        IReadOnlyDictionary<string, Schedule>? own = TenantSchedules.TryGetValue(job.Name, out var ofTenants)
            ? await ofTenants.ReadAsync(scope, cancellationToken) ?? throw new ListRefusedException("The dictionary of schedules is null.")
            : null;
        return
        [
            .. from name in names
               let saved = (name is null ? null : own?.GetValueOrDefault(name)) ?? common
               let schedule = saved ?? new(job.Options.Expression)
               let zone = schedule.TimeZoneOr(job.Options.TimeZone)
               select new NamedSchedule(name, schedule.Expression, zone) { IsDeclared = saved is null },
        ];
    }

    /// <summary>
    /// Returns an error for each section of the configuration that names no job. A mistyped name would leave a job running that was meant
    /// to be off.
    /// </summary>
    private IEnumerable<string> UnknownSections()
    {
        HashSet<string> keys = new(Jobs.Keys.Select(name => name.Split(':')[0]), StringComparer.OrdinalIgnoreCase);
        return Configurations.SelectMany(all => all.GetChildren()).Where(section => !keys.Contains(section.Key))
            .Select(section => $"the configuration has the section {section.Path}, but the set has no job '{section.Key}', "
                + "so rename or remove that section.");
    }
}
