namespace Tenure.Raft;

/// <summary>
/// Derives an election timeout from measured delays: six times their recent peak, within a minimum and a maximum (ADR 39).
/// It follows the peak, not a mean and a variance, because a single long delay is enough for a false election.
/// </summary>
internal sealed class TimeoutTuner(TimeoutTuning limits, MonotonicTime started)
{
    /// <summary>The shortest wait is three fifths of the timeout, so it outlasts a delay of about three times the peak.</summary>
    private const int DelaysPerTimeout = 6;

    /// <summary>The most that one update multiplies the timeout by, so that an isolated pause does not reach the ceiling.</summary>
    private const int MaxGrowth = 4;

    /// <summary>
    /// In this time, the peak falls to 1/e. In a younger member it falls sooner, so that the delays of its own start are
    /// forgotten within seconds.
    /// </summary>
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(1);

    private readonly MonotonicTime _started = started;
    private MonotonicTime _updated = started;

    /// <summary>The timeout in ticks. A whole number would not fall in steps as short as a busy loop takes.</summary>
    private double _ticks = limits.Min.Ticks;

    /// <summary>The timeout that the delays since the last update require.</summary>
    private long _wantedTicks;

    public TimeSpan Timeout => new((long)_ticks);

    /// <summary>Notes a delay. One that not even the ceiling would outlast is an outage, and is ignored.</summary>
    public void Observe(TimeSpan delay)
    {
        if (delay <= limits.Max * 3 / 5) _wantedTicks = Math.Max(_wantedTicks, DelaysPerTimeout * delay.Ticks);
    }

    /// <summary>An election was not decided within this timeout, so the voters may be further away than any measurement shows.</summary>
    public void BackOff(TimeSpan timeout) => _wantedTicks = Math.Max(_wantedTicks, 2 * timeout.Ticks);

    /// <summary>Applies the passed time and the noted delays.</summary>
    public void Update(MonotonicTime now)
    {
        if (now > _updated)
        {
            double memory = Math.Min((_updated - _started).Ticks, Memory.Ticks);
            _ticks = Math.Max(limits.Min.Ticks, _ticks * memory / (memory + (now - _updated).Ticks));
            _updated = now;
        }

        _ticks = Math.Clamp(_wantedTicks, _ticks, Math.Min(MaxGrowth * _ticks, limits.Max.Ticks));
        _wantedTicks = 0;
    }
}
