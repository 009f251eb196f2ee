namespace Tenure.Jobs;

/// <summary>One declared job.</summary>
/// <param name="Name">The job's name.</param>
/// <param name="Expression">Its schedule.</param>
/// <param name="Configure">Sets its other options.</param>
/// <param name="Work">Runs one tick.</param>
internal sealed record JobRegistration(
    string Name,
    string Expression,
    Action<ScheduleOptions>? Configure,
    JobWork Work)
{
    /// <summary>Returns why the job could never run in this host, or null.</summary>
    public Func<HostedElection, string?>? Problem { get; init; }

    /// <summary>Lists the tenants; null for a job without any.</summary>
    public Func<IServiceProvider, CancellationToken, Task<IEnumerable<string>>>? Source { get; init; }

    public bool IsAtomic { get; init; }

    /// <inheritdoc cref="ScheduleOptions.TakesTick"/>
    public bool TakesTick { get; init; }
}

/// <summary>Reads schedules with a class of the application.</summary>
/// <param name="ReadAsync">Gets the services of a scope of its own.</param>
/// <param name="Problem">Returns why the host cannot create the class, or null.</param>
internal sealed record ScheduleReader<T>(
    Func<IServiceProvider, CancellationToken, Task<T>> ReadAsync, Func<IServiceProvider, string?> Problem);
