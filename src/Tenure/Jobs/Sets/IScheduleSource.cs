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

