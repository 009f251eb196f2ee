using Tenure.Jobs;

namespace Tenure;

/// <summary>Schedules that cron cannot express. Each is a value for <see cref="ScheduleOptions.Expression"/>.</summary>
public static class Schedule
{
    /// <summary>The schedule without ticks. The job runs only by <see cref="ScheduledJob.RunNowAsync"/>.</summary>
    public const string Never = "@never";

    /// <summary>Returns the schedule of an interval with a start, such as <c>@every 14d from 2027-01-08T09:00</c>.</summary>
    /// <param name="interval">
    /// Whole seconds, up to 366 days. Whole days keep the start's time of day in the job's time zone, also over a
    /// change of daylight saving time.
    /// </param>
    /// <param name="start">
    /// The first tick, in whole seconds. It is a time in the job's time zone, unless its kind is UTC. Use a constant,
    /// because all replicas need the same schedule.
    /// </param>
    public static string Every(TimeSpan interval, DateTime start) => Intervals.ExpressionOf(interval, start);

    /// <inheritdoc cref="Every(TimeSpan, DateTime)" path="/summary"/>
    /// <param name="interval">As in <see cref="Every(TimeSpan, DateTime)"/>.</param>
    /// <param name="start">The first tick, in whole seconds. Use a constant.</param>
    public static string Every(TimeSpan interval, DateTimeOffset start) => Every(interval, start.UtcDateTime);
}
