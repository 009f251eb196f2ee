using System.Diagnostics.CodeAnalysis;
using Tenure.Jobs;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Tenure;

// Scheduled jobs.
public sealed partial class TenureBuilder
{
    /// <summary>
    /// Adds a job that is safe to repeat, such as a cleanup or a batch. It keeps its own transactions, runs on one replica at a time,
    /// and runs again after a failure or a crash. No write of a former leader lands.
    /// </summary>
    /// <typeparam name="T">The class of the job. Each attempt gets a new object, in its own scope.</typeparam>
    /// <param name="name">Identifies the job in the database.</param>
    /// <param name="schedule">A cron expression such as <c>30 2 * * *</c>, in UTC by default, or an interval: <c>@every 10s</c>.</param>
    /// <param name="run">Calls the job.</param>
    /// <param name="configure">Sets the time zone, the timeout and other options. A tick that fails is retried by default.</param>
    public TenureBuilder AddJob<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string name, string schedule, Func<T, CancellationToken, Task> run, Action<ScheduleOptions>? configure = null)
        where T : class => AddJob(name, schedule, IgnoringTick(run), configure);

    /// <inheritdoc cref="AddJob{T}(string, string, Func{T, CancellationToken, Task}, Action{ScheduleOptions})"/>
    public TenureBuilder AddJob<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string name, string schedule, Func<T, Tick, CancellationToken, Task> run, Action<ScheduleOptions>? configure = null)
        where T : class => Add(CreateJob(name, schedule, run, configure, isAtomic: false), perTenant: false);

    /// <summary>
    /// Adds a job with exactly one whole effect for each tick, such as billing. It runs in one transaction, which all of its scopes
    /// join. It must save its changes, and Tenure commits when it returns. Mail and other effects outside the database can repeat.
    /// After an outage, a job that takes its tick runs the missed ticks, and one that does not lists them as failed.
    /// </summary>
    /// <inheritdoc cref="AddJob{T}(string, string, Func{T, CancellationToken, Task}, Action{ScheduleOptions})"/>
    public TenureBuilder AddAtomicJob<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string name, string schedule, Func<T, CancellationToken, Task> run, Action<ScheduleOptions>? configure = null)
        where T : class => Add(CreateJob(name, schedule, IgnoringTick(run), configure, isAtomic: true), perTenant: false);

    /// <inheritdoc cref="AddAtomicJob{T}(string, string, Func{T, CancellationToken, Task}, Action{ScheduleOptions})"/>
    public TenureBuilder AddAtomicJob<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string name, string schedule, Func<T, Tick, CancellationToken, Task> run, Action<ScheduleOptions>? configure = null)
        where T : class => Add(CreateJob(name, schedule, run, configure, isAtomic: true) with { TakesTick = true }, perTenant: false);

    /// <summary>
    /// Reads a job's schedule from your data, so that it can change while the service runs. Each replica reads it every ten seconds, and
    /// after <see cref="ScheduledJob.RefreshAsync"/>. While it is not valid, or cannot be read, the last valid one stays in use.
    /// </summary>
    /// <typeparam name="T">The class that knows the schedule. Each read gets a new object, in its own scope.</typeparam>
    /// <param name="job">The job's name. In a job with tenants, the schedule is for all that have none of their own.</param>
    /// <param name="read">Returns the schedule, or null for the one that the job was added with.</param>
    /// <exception cref="InvalidOperationException">This was called for the job before.</exception>
    public TenureBuilder UseSchedule<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string job, Func<T, CancellationToken, Task<Schedule?>> read)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(read);
        return AddReader(Application.Options.Jobs.Schedules, nameof(UseSchedule), job, read);
    }

    private TenureBuilder AddReader<[DynamicallyAccessedMembers(PublicConstructors)] T, TResult>(
        Dictionary<string, ScheduleReader<TResult>> readers, string method, string job, Func<T, CancellationToken, Task<TResult>> read)
        where T : class
    {
        if (!readers.TryAdd(job, new((services, token) => read(WorkActivator.Get<T>(services), token), WorkActivator.MissingService<T>)))
            throw new InvalidOperationException($"{Application} has two calls of {method} for '{job}': keep one.");
        Application.Require(() => Application.Options.Jobs.Jobs.ContainsKey(job)
            ? null
            : $"{method} names '{job}', which is no job of this application.");
        return this;
    }

    private static Func<T, Tick, CancellationToken, Task> IgnoringTick<T>(Func<T, CancellationToken, Task> run)
    {
        ArgumentNullException.ThrowIfNull(run);
        return (job, _, token) => run(job, token);
    }

    private JobRegistration CreateJob<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string name, string schedule, Func<T, Tick, CancellationToken, Task> run, Action<ScheduleOptions>? configure, bool isAtomic)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(run);
        return new(name, schedule, configure, RunAsync) { Problem = WorkActivator.Check<T>, IsAtomic = isAtomic };

        Task RunAsync(RunContext context, Tick tick, CancellationToken lost)
        {
            return isAtomic ? Application.Database.RunAtomicAsync(context.Scope!, tick, step: null, CallAsync, lost) : CallAsync();

            Task CallAsync() => run(WorkActivator.Get<T>(context.Scope!), tick, lost);
        }
    }

    private TenureBuilder Add(JobRegistration job, bool perTenant)
    {
        Application.Add(perTenant ? ForEachTenant(job) : job);
        string plain = perTenant ? nameof(AddTenantJob) : nameof(AddJob);
        if (job.IsAtomic) Application.Require(() => Application.ProblemOfDatabase($"the atomic job '{job.Name}'", plain));
        return this;
    }
}
