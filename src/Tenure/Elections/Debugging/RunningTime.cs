namespace Tenure;

/// <summary>A clock whose timestamps and timers leave out the pauses of the whole process, as at a breakpoint.</summary>
internal sealed class RunningTime : TimeProvider
{
    private static readonly TimeSpan ReadInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>A longer time between two reads was a pause.</summary>
    private static readonly TimeSpan MaxGap = 4 * ReadInterval;

    private static readonly Lazy<RunningTime> Shared = new(() => new());

    private readonly Lock _gate = new();
    private long _lastRead = MachineTime.Instance.GetTimestamp();
    private long _running;
    private long _resumed;

    private RunningTime() => new DedicatedTimer(() => GetTimestamp()).Change(ReadInterval, ReadInterval);

    public static RunningTime Instance => Shared.Value;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>How long the process has run since its last pause.</summary>
    public TimeSpan SincePause => TimeSpan.FromTicks(GetTimestamp() - Volatile.Read(ref _resumed));

    public override long GetTimestamp()
    {
        lock (_gate)
        {
            long gap = MachineTime.Instance.GetTimestamp() - _lastRead;
            _lastRead += gap;
            if (gap <= MaxGap.Ticks) _running += gap;
            else _resumed = _running;
            return _running;
        }
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        RunningTimer timer = new(() => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class RunningTimer : ITimer
    {
        private readonly Lock _gate = new();
        private readonly Action _elapsed;
        private readonly ITimer _timer;
        private long? _due;

        public RunningTimer(Action elapsed)
        {
            _elapsed = elapsed;
            _timer = MachineTime.Instance.CreateTimer(_ => Check(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(period, TimeSpan.Zero);
            lock (_gate)
            {
                _due = dueTime == Timeout.InfiniteTimeSpan ? null : Instance.GetTimestamp() + dueTime.Ticks;
                return _timer.Change(dueTime, period);
            }
        }

        public void Dispose() => _timer.Dispose();

        public ValueTask DisposeAsync() => _timer.DisposeAsync();

        private void Check()
        {
            lock (_gate)
            {
                if (_due - Instance.GetTimestamp() is not { } left) return;
                if (left > 0)
                {
                    _timer.Change(TimeSpan.FromTicks(left), Timeout.InfiniteTimeSpan);
                    return;
                }

                _due = null;
            }

            _elapsed();
        }
    }
}
