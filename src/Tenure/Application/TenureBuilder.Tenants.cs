using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Application;
using Tenure.Jobs;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Tenure;

// Jobs and work for each tenant.
public sealed partial class TenureBuilder
{
    /// <summary>Names the application's tenants, for its tenants' jobs and work. Each replica reads the list every ten seconds.</summary>
    /// <typeparam name="T">The class that knows the tenants. Each read gets a new object, in its own scope.</typeparam>
    /// <param name="list">Returns the ids of all tenants.</param>
    /// <param name="enter">Makes a tenant the current one in the scope of its work, before the work's class and contexts are created.</param>
    public TenureBuilder UseTenants<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        Func<T, CancellationToken, Task<IEnumerable<string>>> list, Action<IServiceProvider, string>? enter = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(list);
        Application.Tenants = new Tenants((services, token) => list(WorkActivator.Get<T>(services), token), enter);
        return this;
    }

    /// <summary>Adds a job that is safe to repeat for each tenant of <c>UseTenants</c>. A failure affects no other tenant.</summary>
    /// <inheritdoc cref="AddJob{T}(string, string, Func{T, CancellationToken, Task}, Action{ScheduleOptions})" path="/*[not(self::summary)]"/>
    public TenureBuilder AddTenantJob<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string name, string schedule, Func<T, string, CancellationToken, Task> run, Action<ScheduleOptions>? configure = null)
        where T : class => AddTenantJob(name, schedule, IgnoringTick(run), configure);

    /// <inheritdoc cref="AddTenantJob{T}(string, string, Func{T, string, CancellationToken, Task}, Action{ScheduleOptions})"/>
    public TenureBuilder AddTenantJob<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string name, string schedule, Func<T, string, Tick, CancellationToken, Task> run, Action<ScheduleOptions>? configure = null)
        where T : class => Add(CreateJob(name, schedule, ForTenant(run), configure, isAtomic: false), perTenant: true);

    /// <summary>Adds an atomic job for each tenant of <c>UseTenants</c>. Each has a transaction in its tenant's database.</summary>
    /// <inheritdoc cref="AddJob{T}(string, string, Func{T, CancellationToken, Task}, Action{ScheduleOptions})" path="/*[not(self::summary)]"/>
    public TenureBuilder AddAtomicTenantJob<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string name, string schedule, Func<T, string, CancellationToken, Task> run, Action<ScheduleOptions>? configure = null)
        where T : class => AddAtomicTenantJob(name, schedule, IgnoringTick(run), configure);

    /// <inheritdoc cref="AddAtomicTenantJob{T}(string, string, Func{T, string, CancellationToken, Task}, Action{ScheduleOptions})"/>
    public TenureBuilder AddAtomicTenantJob<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string name, string schedule, Func<T, string, Tick, CancellationToken, Task> run, Action<ScheduleOptions>? configure = null)
        where T : class => Add(CreateJob(name, schedule, ForTenant(run), configure, isAtomic: true), perTenant: true);

    /// <summary>Runs work for each tenant of <c>UseTenants</c>, on one replica at a time. The tenants spread over the replicas.</summary>
    /// <typeparam name="T">The class of the work. Each tenant gets a new object, in its own scope.</typeparam>
    /// <param name="name">Identifies the group of replicas in the database.</param>
    /// <param name="run">Calls the work. Its token is cancelled when the tenant moves to another replica.</param>
    /// <param name="configure">Sets the group's options.</param>
    public TenureBuilder RunForEachTenant<[DynamicallyAccessedMembers(PublicConstructors)] T>(
        string name, Func<T, string, CancellationToken, Task> run, Action<GroupOptions>? configure = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(run);
        Application.Election(name).RunForEachName(ListTenantsAsync, RunAsync, configure);
        return this;

        Task RunAsync(IServiceProvider services, Partition tenant, Leadership leadership, CancellationToken lost)
        {
            Application.Tenants!.Enter?.Invoke(services, tenant.Name);
            return run(WorkActivator.Get<T>(services), tenant.Name, lost);
        }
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

    private Task<IEnumerable<string>> ListTenantsAsync(IServiceProvider services, CancellationToken cancellationToken) =>
        Application.Tenants!.ListAsync(services, cancellationToken);

    private JobRegistration ForEachTenant(JobRegistration job) => job with
    {
        Source = async (services, token) =>
            (await ListTenantsAsync(services, token).ConfigureAwait(false)).Select(tenant => new NamedSchedule(tenant, job.Expression)),
    };
}
