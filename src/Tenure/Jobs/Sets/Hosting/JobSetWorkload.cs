using Microsoft.Extensions.Configuration;

namespace Tenure.Jobs;

/// <summary>One call of <c>Add</c> or <c>AddForEach</c>.</summary>
/// <param name="Name">The job's name.</param>
/// <param name="Expression">Its schedule.</param>
/// <param name="Configure">Sets its other options.</param>
/// <param name="Work">Runs one tick.</param>
internal sealed record JobRegistration(
    string Name,
    string Expression,
    Action<ScheduleOptions>? Configure,
    Func<IServiceProvider, Tick, Leadership, CancellationToken, Task> Work)
{
    /// <summary>Returns why the job could never run in this host, or null.</summary>
    public Func<HostedElection, string?>? Problem { get; init; }

    public Func<IServiceProvider, CancellationToken, Task<IEnumerable<NamedSchedule>>>? Source { get; init; }

    public bool IsAtomic { get; init; }

    /// <inheritdoc cref="ScheduleOptions.TakesTick"/>
    public bool TakesTick { get; init; }
}

/// <summary>What the application has declared with <c>AddJobs</c>.</summary>
internal sealed class JobSetWorkload : IWorkload
{
    public OrderedDictionary<string, JobRegistration> Jobs { get; } = [];

    public Action<ScheduleOptions>? Defaults { get; set; }

    /// <summary>Each has a section for some of the jobs.</summary>
    public List<IConfiguration> Configurations { get; } = [];

    public string Description => "a job set";

    public bool HasManyElections => true;

    public string HealthCheckPrefix => "jobs";

    public string? ProblemOf(IFence fence) => fence is IMultiElectionFence
        ? null
        : $"{fence.GetType().DisplayName()} keeps one token, but each job has its own. Use FenceDbContext or WithSqlFence, "
            + "or register the job that needs this fence by itself, with AddLeaderElection and RunOnSchedule.";

    public IEnumerable<string> StartupProblems(HostedElection hosted)
    {
        IEnumerable<string?> ofWorks = Jobs.Values.Select(job => job.Problem).Distinct().Select(problem => problem?.Invoke(hosted));
        string? preference = hosted.Election.Options.Preference == Preference.None
            ? null
            : $"{nameof(Preference)}: the replicas of a job set are equal; leave it out.";
        string?[] problems = [.. ofWorks, .. UnknownSections(), preference, hosted.CheckRecords<HostedJobSet>("A job set")];
        return problems.OfType<string>();
    }

    public Task RunAsync(HostedElection hosted, CancellationToken stopping) => AccessCheck.RunBesideAsync(
        hosted.Election,
        token => JobSetAccess.RequestAsync(hosted.Election, this, token),
        hosted.GetService<HostedJobSet>().RunAsync,
        stopping);

    /// <exception cref="BrokenOptionsException">An option breaks a rule.</exception>
    public ScheduleOptions OptionsOf(JobRegistration job)
    {
        ScheduleOptions options = new() { IsAtomic = job.IsAtomic, TakesTick = job.TakesTick };
        Defaults?.Invoke(options);
        options.Expression = job.Expression;
        job.Configure?.Invoke(options);
        foreach (IConfigurationSection section in Configurations.Select(all => all.GetSection(job.Name)).Where(own => own.Exists()))
            options.Read(job.Name, section);

        IEnumerable<string> problems = options.Problems();
        if (job is { Source: not null, Expression: Schedule.Never } && options.Expression != job.Expression)
            problems = problems.Append($"{nameof(options.Expression)}: the job's source has the expressions; leave it out.");
        BrokenOptionsException.ThrowIfAny(job.Name, options, problems);
        return options;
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
