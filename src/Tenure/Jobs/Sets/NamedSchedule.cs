namespace Tenure.Jobs;

/// <summary>The schedule of one job, as a read of its source has found it.</summary>
/// <param name="Name">The tenant; empty in a job without tenants.</param>
/// <param name="Expression">See <see cref="ScheduleOptions.Expression"/>.</param>
/// <param name="TimeZone">The id of a time zone; by default that of the job's options.</param>
internal sealed record NamedSchedule(string Name, string Expression, string? TimeZone = null)
{
    /// <summary>What a job gets instead of an invalid schedule if it has never had another; by default the declared one.</summary>
    public Schedule? Fallback { get; init; }

    /// <summary>Why the source's own schedule is not in use. This is then the last valid one.</summary>
    public string? Rejection { get; init; }
}
