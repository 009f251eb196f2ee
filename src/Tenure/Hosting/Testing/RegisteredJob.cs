using Tenure.Jobs;

namespace Tenure;

/// <summary>A job as a <see cref="WorkTester"/> needs it.</summary>
internal sealed record RegisteredJob(HostedElection Hosted, JobSetWorkload Set, JobRegistration Declared)
{
    public string Name => Declared.Name;

    private bool HasTenants => Declared.Source is not null;

    public static IEnumerable<RegisteredJob> In(HostedElection hosted) =>
        hosted.Registration.Workload is JobSetWorkload set ? set.Jobs.Values.Select(job => new RegisteredJob(hosted, set, job)) : [];

    /// <summary>A test may name a tenant's job as it was registered, or as its runs see it.</summary>
    public bool Has(Tick tick) => tick.Job == Name || tick.Job == NameOf(tick);

    /// <summary>Returns the tick as a host would pass it. It is a new object, because each object stands for one run.</summary>
    /// <exception cref="ArgumentException">The tenant is missing, or the job has none.</exception>
    public Tick ForRun(Tick tick)
    {
        if (HasTenants ? string.IsNullOrWhiteSpace(tick.ScheduleName) : tick.ScheduleName is not null)
        {
            throw new ArgumentException(HasTenants
                ? $"The job '{Name}' runs for each tenant. Pass a tenant, or set {nameof(Tick.ScheduleName)} in its tick."
                : $"The job '{Name}' has no tenants, because it was not added with AddTenantJob.");
        }

        return new Tick(NameOf(tick), tick.Time, tick.Attempt)
        {
            ScheduleName = tick.ScheduleName,
            IsManual = tick.IsManual,
            IsRerun = tick.IsRerun,
        };
    }

    private string NameOf(Tick tick) => tick.ScheduleName is { } tenant ? TenantJobName.Of(Name, tenant) : Name;
}
