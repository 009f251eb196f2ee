using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Application;
using Tenure.Jobs;
using Tenure.Protocols.Groups;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Tenure;

// Jobs and work for each tenant.
public sealed partial class TenureBuilder
{
    /// <summary>Lists the tenants for the application's jobs and work. Each replica reads the list every ten seconds.</summary>
    /// <typeparam name="T">The class that knows the tenants. Each read gets a new object, in its own scope.</typeparam>
    /// <param name="list">Returns the ids of all tenants.</param>
    /// <param name="enter">Makes a tenant the current one in each scope of its work, before any class or context is created.</param>
    /// <exception cref="InvalidOperationException">Another module has called this.</exception>
    [OverloadResolutionPriority(1)] // An async lambda fits several overloads.
    public TenureBuilder UseTenants<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        Func<T, CancellationToken, Task<IEnumerable<string>>> list, Action<IServiceProvider, string>? enter = null)
        where T : class => SetTenants(list, enter);

    /// <inheritdoc cref="UseTenants{T}(Func{T, CancellationToken, Task{IEnumerable{string}}}, Action{IServiceProvider, string})"/>
    public TenureBuilder UseTenants<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        Func<T, CancellationToken, Task<List<string>>> list, Action<IServiceProvider, string>? enter = null)
        where T : class => SetTenants(list, enter);

    /// <inheritdoc cref="UseTenants{T}(Func{T, CancellationToken, Task{IEnumerable{string}}}, Action{IServiceProvider, string})"/>
    public TenureBuilder UseTenants<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        Func<T, CancellationToken, Task<string[]>> list, Action<IServiceProvider, string>? enter = null)
        where T : class => SetTenants(list, enter);

    /// <inheritdoc cref="UseTenants{T}(Func{T, CancellationToken, Task{IEnumerable{string}}}, Action{IServiceProvider, string})"/>
    public TenureBuilder UseTenants<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        Func<T, CancellationToken, Task<IReadOnlyList<string>>> list, Action<IServiceProvider, string>? enter = null)
        where T : class => SetTenants(list, enter);

    /// <summary>Adds a job that is safe to repeat for each tenant of <c>UseTenants</c>. A failure affects no other tenant.</summary>
    /// <inheritdoc cref="AddJob{T}(string, string, Func{T, CancellationToken, Task}, Action{ScheduleOptions})"/>
    public TenureBuilder AddTenantJob<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string name, string schedule, Func<T, string, CancellationToken, Task> run, Action<ScheduleOptions>? configure = null)
        where T : class => AddTenantJob(name, schedule, IgnoringTick(run), configure);

    /// <inheritdoc cref="AddTenantJob{T}(string, string, Func{T, string, CancellationToken, Task}, Action{ScheduleOptions})"/>
    public TenureBuilder AddTenantJob<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string name, string schedule, Func<T, string, Tick, CancellationToken, Task> run, Action<ScheduleOptions>? configure = null)
        where T : class => Add(CreateJob(name, schedule, ForTenant(run), configure, isAtomic: false), perTenant: true);

    /// <summary>Adds an atomic job for each tenant of <c>UseTenants</c>. Each has a transaction in its tenant's database.</summary>
    /// <inheritdoc cref="AddJob{T}(string, string, Func{T, CancellationToken, Task}, Action{ScheduleOptions})"/>
    public TenureBuilder AddAtomicTenantJob<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string name, string schedule, Func<T, string, CancellationToken, Task> run, Action<ScheduleOptions>? configure = null)
        where T : class => Add(CreateJob(name, schedule, ForTenant(IgnoringTick(run)), configure, isAtomic: true), perTenant: true);

    /// <inheritdoc cref="AddAtomicTenantJob{T}(string, string, Func{T, string, CancellationToken, Task}, Action{ScheduleOptions})"/>
    public TenureBuilder AddAtomicTenantJob<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string name, string schedule, Func<T, string, Tick, CancellationToken, Task> run, Action<ScheduleOptions>? configure = null)
        where T : class =>
        Add(CreateJob(name, schedule, ForTenant(run), configure, isAtomic: true) with { TakesTick = true }, perTenant: true);

    /// <summary>
    /// Reads the tenants' own schedules for a job, as <see cref="UseSchedule"/> does for a whole job. The tenants remain those of
    /// <c>UseTenants</c>, and one without an entry has the job's schedule.
    /// </summary>
    /// <typeparam name="T">The class that knows the schedules. Each read gets a new object, in its own scope.</typeparam>
    /// <param name="job">The name of a job with tenants.</param>
    /// <param name="read">Returns the schedules, by the ids of their tenants.</param>
    /// <exception cref="InvalidOperationException">This was called for the job before.</exception>
    [OverloadResolutionPriority(1)] // An async lambda fits both overloads.
    public TenureBuilder UseTenantSchedules<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string job, Func<T, CancellationToken, Task<IReadOnlyDictionary<string, Schedule>>> read)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(read);
        Application.Require(() => Application.Options.Jobs.Jobs.GetValueOrDefault(job) is { Source: null }
            ? $"the job '{job}' has no tenants, so call {nameof(UseSchedule)} for it, not {nameof(UseTenantSchedules)}."
            : null);
        return AddReader(Application.Options.Jobs.TenantSchedules, nameof(UseTenantSchedules), job, read);
    }

    /// <inheritdoc cref="UseTenantSchedules{T}(string, Func{T, CancellationToken, Task{IReadOnlyDictionary{string, Schedule}}})"/>
    public TenureBuilder UseTenantSchedules<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string job, Func<T, CancellationToken, Task<Dictionary<string, Schedule>>> read)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(read);
        return UseTenantSchedules<T>(job, async (source, token) => await read(source, token));
    }

    /// <summary>Runs work for each tenant of <c>UseTenants</c>, on one replica at a time. The tenants spread over the replicas.</summary>
    /// <typeparam name="T">The class of the work. Each tenant gets a new object, in its own scope.</typeparam>
    /// <param name="name">Identifies the group of replicas in the database.</param>
    /// <param name="run">Calls the work. Its token is cancelled when the tenant moves. Once it has returned, only the
    /// tenant's next owner runs it.</param>
    /// <param name="configure">Sets the group's options.</param>
    public TenureBuilder RunForEachTenant<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string name, Func<T, string, CancellationToken, Task> run, Action<GroupOptions>? configure = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(run);
        LeaderElectionBuilder group = Application.Election(name, "work for each tenant", isShared: false);
        group.AddMember(GroupLayout.Names, configure, RunAsync, ListTenantsAsync, WorkActivator.Check<T>);
        RequireTenants(name);
        return this;

        Task RunAsync(IServiceProvider services, Partition tenant, Leadership leadership, CancellationToken lost) =>
            run(WorkActivator.Get<T>(services), tenant.Name, lost);
    }

    private static Func<T, string, Tick, CancellationToken, Task> IgnoringTick<T>(Func<T, string, CancellationToken, Task> run)
    {
        ArgumentNullException.ThrowIfNull(run);
        return (job, tenant, _, token) => run(job, tenant, token);
    }

    private static Func<T, Tick, CancellationToken, Task> ForTenant<T>(Func<T, string, Tick, CancellationToken, Task> run)
    {
        ArgumentNullException.ThrowIfNull(run);
        return (job, tick, token) => run(job, tick.ScheduleName!, tick, token);
    }

    private void RequireTenants(string name) => Application.Require(
        () => Application.Tenants is null ? $"'{name}' runs for each tenant, so list the tenants with UseTenants in one module." : null);

    private Task<IEnumerable<string>> ListTenantsAsync(IServiceProvider services, CancellationToken cancellationToken) =>
        Application.Tenants!.ListAsync(services, cancellationToken);

    private TenureBuilder SetTenants<[DynamicallyAccessedMembers(PublicConstructors)] T, TList>(
        Func<T, CancellationToken, Task<TList>> list, Action<IServiceProvider, string>? enter)
        where T : class
        where TList : IEnumerable<string>
    {
        ArgumentNullException.ThrowIfNull(list);
        if (Application.Tenants is not null)
            throw new InvalidOperationException($"{Application} has two calls of UseTenants: keep one, which serves all modules.");
        AlikeTenants alike = new(Application);
        Application.ForEachElection(election => election.AddRunFilter(alike.FilterAsync));
        Application.Tenants = new(
            async (services, token) => alike.Remember(services, await list(WorkActivator.Get<T>(services), token)),
            enter,
            WorkActivator.MissingService<T>);
        return this;
    }

    private JobRegistration ForEachTenant(JobRegistration job)
    {
        RequireTenants(job.Name);
        return job with { Source = ListTenantsAsync, Work = RunAsync };

        Task RunAsync(RunContext run, Tick tick, CancellationToken lost)
        {
            if (Application.Tenants!.Enter is not null) run.Scope!.Own(new TenantPools(Application.Database, run.Scope));
            return job.Work(run, tick, lost);
        }
    }
}
