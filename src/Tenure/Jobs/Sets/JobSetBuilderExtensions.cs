using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Tenure;
using Tenure.Jobs;
using static Microsoft.Extensions.DependencyInjection.ScheduleLeaderElectionBuilderExtensions;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds jobs to the set that <c>AddJobs</c> returns.</summary>
public static class JobSetBuilderExtensions
{
    /// <summary>The longest name of a schedule still fits after it.</summary>
    private const int MaxSourceNameLength = 64;

    /// <summary>Adds a job. Each tick runs on one replica that has the job, and its runs do not overlap.</summary>
    /// <typeparam name="TWork">The type of the job. Each run gets a new object, in its own scope.</typeparam>
    /// <param name="builder">The result of <c>AddJobs</c>.</param>
    /// <param name="name">Identifies the job at the store, so no other application there may use it.</param>
    /// <param name="expression">A cron expression such as <c>30 2 * * *</c>: see <see cref="ScheduleOptions.Expression"/>.</param>
    /// <param name="configure">Sets the time zone, the attempts and other options.</param>
    /// <exception cref="ArgumentException">The name is not valid, or was added before.</exception>
    public static LeaderElectionBuilder Add<[DynamicallyAccessedMembers(PublicConstructors)] TWork>(
        this LeaderElectionBuilder builder, string name, string expression, Action<ScheduleOptions>? configure = null)
        where TWork : class, IScheduledWork =>
        Register(builder, name, new(name, expression, configure, RunAsync<TWork>) { Problem = WorkActivator.Check<TWork> });

    /// <summary>Adds a job with a fixed interval.</summary>
    /// <typeparam name="TWork">The type of the job. Each run gets a new object, in its own scope.</typeparam>
    /// <param name="builder">The result of <c>AddJobs</c>.</param>
    /// <param name="name">Identifies the job at the store, so no other application there may use it.</param>
    /// <param name="interval">Whole seconds. The ticks are its multiples in Unix time, so each hour means at each full hour.</param>
    /// <param name="configure">Sets the time zone, the attempts and other options.</param>
    public static LeaderElectionBuilder Add<[DynamicallyAccessedMembers(PublicConstructors)] TWork>(
        this LeaderElectionBuilder builder, string name, TimeSpan interval, Action<ScheduleOptions>? configure = null)
        where TWork : class, IScheduledWork =>
        builder.Add<TWork>(name, Timetable.ExpressionOf(interval), configure);

    /// <summary>Adds a function as a job.</summary>
    /// <param name="builder">The result of <c>AddJobs</c>.</param>
    /// <param name="name">Identifies the job at the store, so no other application there may use it.</param>
    /// <param name="expression">A cron expression such as <c>30 2 * * *</c>: see <see cref="ScheduleOptions.Expression"/>.</param>
    /// <param name="work">Gets the services of the run's own scope, and the arguments of <see cref="IScheduledWork.RunAsync"/>.</param>
    /// <param name="configure">Sets the time zone, the attempts and other options.</param>
    public static LeaderElectionBuilder Add(
        this LeaderElectionBuilder builder,
        string name,
        string expression,
        Func<IServiceProvider, Tick, Leadership, CancellationToken, Task> work,
        Action<ScheduleOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(work);
        return Register(builder, name, new(name, expression, configure, work));
    }

    /// <summary>Adds a function as a job with a fixed interval.</summary>
    /// <param name="builder">The result of <c>AddJobs</c>.</param>
    /// <param name="name">Identifies the job at the store, so no other application there may use it.</param>
    /// <param name="interval">Whole seconds. The ticks are its multiples in Unix time, so each hour means at each full hour.</param>
    /// <param name="work">Gets the services of the run's own scope, and the arguments of <see cref="IScheduledWork.RunAsync"/>.</param>
    /// <param name="configure">Sets the time zone, the attempts and other options.</param>
    public static LeaderElectionBuilder Add(
        this LeaderElectionBuilder builder,
        string name,
        TimeSpan interval,
        Func<IServiceProvider, Tick, Leadership, CancellationToken, Task> work,
        Action<ScheduleOptions>? configure = null) =>
        builder.Add(name, Timetable.ExpressionOf(interval), work, configure);

    /// <summary>
    /// Adds a job for each schedule of a source, such as for each tenant. Each has its own ticks, and the list may change while
    /// the host runs. The work gets the schedule's name as <see cref="Tick.ScheduleName"/>.
    /// </summary>
    /// <typeparam name="TWork">The type of the job. Each run gets a new object, in its own scope.</typeparam>
    /// <typeparam name="TSource">The type that lists the schedules. Each call gets a new object, in its own scope.</typeparam>
    /// <param name="builder">The result of <c>AddJobs</c>.</param>
    /// <param name="name">Identifies the job at the store, so no other application there may use it.</param>
    /// <param name="configure">Sets the time zone, the attempts and other options.</param>
    public static LeaderElectionBuilder AddForEach<
        [DynamicallyAccessedMembers(PublicConstructors)] TWork, [DynamicallyAccessedMembers(PublicConstructors)] TSource>(
        this LeaderElectionBuilder builder, string name, Action<ScheduleOptions>? configure = null)
        where TWork : class, IScheduledWork
        where TSource : class, IScheduleSource =>
        Register(ReadSchedules(builder, name, ReadAsync<TSource>), name, new(name, Schedule.Never, configure, RunAsync<TWork>)
        {
            Source = async (services, token) => (await ReadAsync<TSource>(services, token)).Select(each => each.Name),
            Problem = hosted => WorkActivator.Check<TWork>(hosted) ?? WorkActivator.MissingService<TSource>(hosted.Services),
        });

    /// <inheritdoc cref="AddForEach{TWork, TSource}" path="/summary"/>
    /// <param name="builder">The result of <c>AddJobs</c>.</param>
    /// <param name="name">Identifies the job at the store, so no other application there may use it.</param>
    /// <param name="source">Gets the services of its own scope, and works like <see cref="IScheduleSource.GetSchedulesAsync"/>.</param>
    /// <param name="work">Gets the services of the run's own scope, and the arguments of <see cref="IScheduledWork.RunAsync"/>.</param>
    /// <param name="configure">Sets the time zone, the attempts and other options.</param>
    public static LeaderElectionBuilder AddForEach(
        this LeaderElectionBuilder builder,
        string name,
        Func<IServiceProvider, CancellationToken, Task<IEnumerable<NamedSchedule>>> source,
        Func<IServiceProvider, Tick, Leadership, CancellationToken, Task> work,
        Action<ScheduleOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(source);
        ArgumentNullException.ThrowIfNull(work);
        return Register(ReadSchedules(builder, name, source), name, new(name, Schedule.Never, configure, work)
        {
            Source = async (services, token) => (await source(services, token)).Select(each => each.Name),
        });
    }

    private static LeaderElectionBuilder ReadSchedules(
        LeaderElectionBuilder builder, string name, Func<IServiceProvider, CancellationToken, Task<IEnumerable<NamedSchedule>>> source)
    {
        WorkloadOf(builder).TenantSchedules[name] = new(
            async (services, token) => (await source(services, token)).DistinctBy(each => each.Name)
                .ToDictionary(each => each.Name, each => new Schedule(each.Expression, each.TimeZone)),
            _ => null);
        return builder;
    }

    /// <summary>Sets options for all jobs of the set, also for those that were added before. A job's own options override them.</summary>
    public static LeaderElectionBuilder ConfigureDefaults(this LeaderElectionBuilder builder, Action<ScheduleOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        WorkloadOf(builder).Defaults += configure;
        return builder;
    }

    /// <summary>Lets a configuration override the jobs' options in code. It is read once, at the startup.</summary>
    /// <param name="builder">The result of <c>AddJobs</c>.</param>
    /// <param name="configuration">Has a section for each job that differs, with the keys of <see cref="ScheduleOptions"/> or
    /// the expression as its value. It may be missing. The host does not start if it has an unknown job or key.</param>
    public static LeaderElectionBuilder ConfigureJobs(this LeaderElectionBuilder builder, IConfiguration configuration)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        WorkloadOf(builder).Configurations.Add(configuration);
        return builder;
    }

    internal static LeaderElectionBuilder RunJobs(
        this LeaderElectionBuilder builder, Action<JobSetOptions>? configure, JobSetWorkload? workload = null)
    {
        workload ??= new();
        builder.AddOptions(configure);
        builder.Services
            .AddKeyedSingleton(builder.Name, (provider, name) =>
                new HostedJobSet(provider.GetRequiredKeyedService<HostedElection>(name), workload))
            .AddKeyedSingleton(builder.Name, (provider, name) => new JobSet(provider.GetRequiredKeyedService<HostedJobSet>(name)));
        builder.Services.TryAddSingleton(provider => AmbiguousService.Single<JobSet>(provider, "job sets", set => set.Name));
        return builder.Run(workload);
    }

    private static JobSetWorkload WorkloadOf(LeaderElectionBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (builder.Services.IsReadOnly)
        {
            throw new InvalidOperationException(
                $"Job set '{builder.Name}': the host has been built. For jobs that change later, use AddForEach.");
        }

        return builder.Registration.Workload as JobSetWorkload
            ?? throw new InvalidOperationException($"'{builder.Name}' is not a job set. Call AddJobs instead of AddLeaderElection.");
    }

    internal static LeaderElectionBuilder Register(LeaderElectionBuilder builder, string name, JobRegistration job)
    {
        OrderedDictionary<string, JobRegistration> jobs = WorkloadOf(builder).Jobs;
        string set = builder.Name;
        int maxLength = job.Source is null ? JobDefinition.MaxNameLength : MaxSourceNameLength;
        FencingToken.ThrowIfNotName(name, nameof(name));
        if (name.Length > maxLength || !OptionRules.IsUnicode(name))
            throw new ArgumentException($"Job set '{set}': the name may have {maxLength} characters of valid Unicode.", nameof(name));
        if (jobs.Count == JobSetOptions.MaxJobs)
            throw new InvalidOperationException($"Job set '{set}' may have {JobSetOptions.MaxJobs} jobs. Add the others to a second set.");
        if (!jobs.TryAdd(name, job)) throw new ArgumentException($"Job set '{set}': the job '{name}' was added before.", nameof(name));
        if (job.Source is not null) return builder;

        // Code that gets the job of RunOnSchedule from the container keeps working when the job moves to a set.
        builder.Services.AddKeyedSingleton(name, (provider, _) => provider.GetRequiredKeyedService<JobSet>(set).GetJob(name));
        builder.Services.TryAddSingleton(provider => AmbiguousService.Single<ScheduledJob>(provider, "jobs", each => each.Name));
        return builder;
    }

    private static Task<IEnumerable<NamedSchedule>> ReadAsync<[DynamicallyAccessedMembers(PublicConstructors)] TSource>(
        IServiceProvider services, CancellationToken cancellationToken)
        where TSource : class, IScheduleSource =>
        WorkActivator.Get<TSource>(services).GetSchedulesAsync(cancellationToken);
}
