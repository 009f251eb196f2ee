namespace Tenure;

internal static class TimeSpanExtensions
{
    public static TimeSpan AtLeast(this TimeSpan duration, TimeSpan min) => duration < min ? min : duration;

    public static TimeSpan AtMost(this TimeSpan duration, TimeSpan max) => duration > max ? max : duration;

    /// <summary>Timers count whole milliseconds. If we rounded down, a timer would fire before anything is due.</summary>
    public static TimeSpan RoundUpToMilliseconds(this TimeSpan duration) =>
        TimeSpan.FromMilliseconds(Math.Ceiling(duration.TotalMilliseconds));
}
