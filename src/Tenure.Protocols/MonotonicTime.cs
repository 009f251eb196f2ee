namespace Tenure.Protocols;

/// <summary>
/// A time on a monotonic clock, in ticks of 100 ns since an origin that only the driver knows. State machines get the
/// time from their caller, so production and simulation run the same code. This time is never sent to another machine.
/// </summary>
internal readonly record struct MonotonicTime(long Ticks) : IComparable<MonotonicTime>
{
    public static readonly MonotonicTime Zero;

    /// <summary>A deadline that is always in the past.</summary>
    public static readonly MonotonicTime LongAgo = new(long.MinValue);

    /// <summary>A deadline that never comes.</summary>
    public static readonly MonotonicTime Never = new(long.MaxValue);

    public static MonotonicTime operator +(MonotonicTime time, TimeSpan span) =>
        time == Never ? Never : new(checked(time.Ticks + span.Ticks));

    public static MonotonicTime operator -(MonotonicTime time, TimeSpan span) => time + -span;

    public static TimeSpan operator -(MonotonicTime later, MonotonicTime earlier) => new(later.Ticks - earlier.Ticks);

    public static bool operator <(MonotonicTime left, MonotonicTime right) => left.Ticks < right.Ticks;

    public static bool operator >(MonotonicTime left, MonotonicTime right) => left.Ticks > right.Ticks;

    public static bool operator <=(MonotonicTime left, MonotonicTime right) => left.Ticks <= right.Ticks;

    public static bool operator >=(MonotonicTime left, MonotonicTime right) => left.Ticks >= right.Ticks;

    public static MonotonicTime Earlier(MonotonicTime left, MonotonicTime right) => left < right ? left : right;

    public static MonotonicTime Later(MonotonicTime left, MonotonicTime right) => left > right ? left : right;

    public int CompareTo(MonotonicTime other) => Ticks.CompareTo(other.Ticks);

    public override string ToString() =>
        this == Never ? "never" : this == LongAgo ? "long ago" : $"{Ticks / (double)TimeSpan.TicksPerMillisecond:0.###}ms";
}
