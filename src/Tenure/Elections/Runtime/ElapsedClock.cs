using Tenure.Protocols;
using Tenure.Protocols.Leases;

namespace Tenure;

/// <summary>
/// The clock that measures leaderships: how much time has passed, including the time in which the machine was
/// suspended. <see cref="MachineTime"/> counts suspended time if the system reports it. A virtual machine that was
/// stopped from outside notices at most a jump of its wall clock. So when the wall clock gains on the monotonic clock,
/// the gain counts as time that has passed. If somebody sets the wall clock forward, leaderships end early, which is
/// safe. If somebody sets it back, nothing changes.
/// </summary>
internal sealed class ElapsedClock(TimeProvider time)
{
    /// <summary>
    /// The two clocks cannot be read at the same instant, so smaller gains are ignored. This limit is far below the
    /// safety margin of a lease.
    /// </summary>
    private static readonly TimeSpan Noise = TimeSpan.FromMilliseconds(10);

    /// <summary>Keeps the grids of processes apart that were started together.</summary>
    private static readonly TimeSpan GridOffset = TimeSpan.FromDays(Random.Shared.NextDouble());

    private readonly Lock _gate = new();
    private readonly long _origin = time.GetTimestamp();
    private TimeSpan _gained;
    private TimeSpan _divergence = TimeSpan.MaxValue;

    public TimeProvider Time { get; } = time;

    public MonotonicTime Now
    {
        get
        {
            lock (_gate)
            {
                TimeSpan monotonic = Time.GetElapsedTime(_origin);
                TimeSpan wall = new(Time.GetUtcNow().UtcTicks);
                if (wall - monotonic < _divergence) _divergence = wall - monotonic;
                if (HasGained(wall, monotonic))
                {
                    // A pause between the two reads looks like a gain, and would count twice. So only a gain over a
                    // later read of the monotonic clock is certain.
                    monotonic = Time.GetElapsedTime(_origin);
                    if (HasGained(wall, monotonic))
                    {
                        _gained += wall - monotonic - _divergence;
                        _divergence = wall - monotonic;
                    }
                }

                return new MonotonicTime((monotonic + _gained).Ticks);
            }
        }
    }

    /// <summary>
    /// The grid of this process, as this clock reads it now. Each clock has its own origin and its own gains, so the grid
    /// follows the timestamps, which all of them share. It differs from run to run, so a simulation must not use it.
    /// </summary>
    public TimeGrid Grid
    {
        get
        {
            lock (_gate) return new TimeGrid(MonotonicTime.Zero + _gained - Time.GetElapsedTime(0, _origin) - GridOffset);
        }
    }

    /// <summary>Returns the time until the next instant of the <see cref="Grid"/>.</summary>
    public TimeSpan UntilGrid(TimeSpan interval)
    {
        MonotonicTime now = Now;
        return (Grid.Next(now, interval) - now).RoundUpToMilliseconds();
    }

    private bool HasGained(TimeSpan wall, TimeSpan monotonic) => wall - monotonic - _divergence > Noise;
}
