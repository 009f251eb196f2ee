namespace Tenure.Jobs;

/// <summary>The schedule of one job, as a read of its source has found it.</summary>
/// <param name="Name">The tenant; empty in a job without tenants.</param>
/// <param name="Expression">See <see cref="ScheduleOptions.Expression"/>.</param>
/// <param name="TimeZone">The id of a time zone; by default that of the job's options.</param>
internal sealed record NamedSchedule(string Name, string Expression, string? TimeZone = null)
{
    /// <summary>Whether it comes from this replica's code, because the application's data has none.</summary>
    public bool IsDeclared { get; init; }

    /// <summary>Why the source's own schedule is not in use. This is then the last valid one, if the job has any.</summary>
    public string? Rejection { get; init; }
}
