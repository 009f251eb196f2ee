namespace Tenure;

/// <summary>
/// Ends a leadership whose work makes no progress. The library renews the lease as long as the process runs, so hung work
/// would otherwise keep every other candidate waiting. Get one from <see cref="Leadership.StartWatchdog"/>.
/// </summary>
public sealed class Watchdog : IDisposable
{
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;
    private readonly Action _expired;
    private readonly ITimer _timer;
    private readonly CancellationTokenRegistration _lost;
    private long _lastProgress;

    internal Watchdog(TimeSpan timeout, TimeProvider time, Action expired, CancellationToken lost)
    {
        _timeout = timeout;
        _time = time;
        _expired = expired;
        _lastProgress = time.GetTimestamp();
        _timer = time.CreateTimer(_ => Check(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(timeout, Timeout.InfiniteTimeSpan);
        _lost = lost.UnsafeRegister(_ => _timer.Dispose(), null);
    }

    /// <summary>Restarts the timeout. The call only reads the clock, so any thread can make it as often as it likes.</summary>
    public void ReportProgress() => Volatile.Write(ref _lastProgress, _time.GetTimestamp());

    /// <summary>Stops watching. The leadership continues.</summary>
    public void Dispose()
    {
        _lost.Unregister();
        _timer.Dispose();
    }

    private void Check()
    {
        TimeSpan left = _timeout - _time.GetElapsedTime(Volatile.Read(ref _lastProgress));
        if (left <= TimeSpan.Zero) _expired();
        else _timer.Change(left.RoundUpToMilliseconds(), Timeout.InfiniteTimeSpan);
    }
}
