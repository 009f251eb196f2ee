namespace Tenure;

/// <summary>The changing list of <c>AddForEach</c>, such as the tenants in a database with their schedules.</summary>
public interface IScheduleSource
{
    /// <summary>
    /// Returns all schedules. Each replica calls it at its start and once in each <see cref="JobSetOptions.SourceInterval"/>.
    /// If it throws or hangs, the replica keeps the last list. If a list has lost over half of its names, their jobs stay
    /// until further reads confirm that. Added names and changed schedules apply meanwhile. An empty list then stops the
    /// jobs, but does not remove them, and the health check reports that.
    /// </summary>
    Task<IEnumerable<NamedSchedule>> GetSchedulesAsync(CancellationToken cancellationToken);
}

/// <summary>One schedule of an <see cref="IScheduleSource"/>. It becomes the job <c>JOB:NAME</c>.</summary>
/// <param name="Name">Case-sensitive, with 1 to 128 characters. The work gets it as <see cref="Tick.ScheduleName"/>.</param>
/// <param name="Expression">See <see cref="ScheduleOptions.Expression"/>.</param>
/// <param name="TimeZone">The id of a time zone; by default that of the job's options.</param>
public sealed record NamedSchedule(string Name, string Expression, string? TimeZone = null);
