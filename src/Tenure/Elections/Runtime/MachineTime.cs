using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Tenure;

/// <summary>
/// The system's clock, but its timestamp also counts the time in which the machine was suspended. The framework's
/// timestamp stops during a suspension on Linux (CLOCK_MONOTONIC) and on macOS (CLOCK_UPTIME_RAW), and a leader that
/// slept longer than its lease must not still consider itself leader. This class returns the larger of the two, so it is
/// never behind the framework's clock, whatever a container does to one of them.
/// </summary>
internal sealed partial class MachineTime : TimeProvider
{
    private const int NanosecondsPerTick = 100;

    private readonly long _elapsedOrigin = ReadElapsed();
    private readonly long _runningOrigin = Stopwatch.GetTimestamp();

    private MachineTime()
    {
    }

    public static MachineTime Instance { get; } = new();

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp()
    {
        long running = Stopwatch.GetElapsedTime(_runningOrigin).Ticks;
        return Math.Max(running, ReadElapsed() - _elapsedOrigin);
    }

    /// <summary>Creates a timer whose callback runs on the library's scheduler, without the caller's context.</summary>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        DedicatedTimer timer = new(() => Task.Factory.StartNew(
            callback.Invoke, state, CancellationToken.None, TaskCreationOptions.DenyChildAttach, DedicatedScheduler.Elections));
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>
    /// The elapsed time in ticks, from a start that stays the same while the process lives. Zero on a system without
    /// such a clock.
    /// </summary>
    internal static long ReadElapsed()
    {
        if (OperatingSystem.IsLinux()) return Linux.ReadBootTime();
        if (OperatingSystem.IsMacOS()) return Darwin.ReadContinuousTime();
        return OperatingSystem.IsWindows() ? Windows.ReadInterruptTime() : 0;
    }

    private static partial class Linux
    {
        private const int BootTime = 7; // CLOCK_BOOTTIME, <linux/time.h>

        public static long ReadBootTime() =>
            ReadClock(BootTime, out TimeSpec read) == 0
                ? (read.Seconds * TimeSpan.TicksPerSecond) + (read.Nanoseconds / NanosecondsPerTick)
                : 0;

        // This call neither blocks nor calls back: the kernel serves it from the caller's own memory.
        [SuppressGCTransition]
        [LibraryImport("libc", EntryPoint = "clock_gettime")]
        private static partial int ReadClock(int clock, out TimeSpec read);

        [StructLayout(LayoutKind.Sequential)]
        private readonly struct TimeSpec
        {
            public readonly nint Seconds;
            public readonly nint Nanoseconds;
        }
    }

    private static partial class Darwin
    {
        private const int MonotonicRaw = 4; // CLOCK_MONOTONIC_RAW, <time.h>: it goes on while the system sleeps.

        public static long ReadContinuousTime() => (long)(ReadClock(MonotonicRaw) / NanosecondsPerTick);

        [SuppressGCTransition]
        [LibraryImport("libc", EntryPoint = "clock_gettime_nsec_np")]
        private static partial ulong ReadClock(int clock);
    }

    private static partial class Windows
    {
        private static readonly bool HasInterruptTime = TryQuery();

        /// <summary>
        /// Use the biased interrupt time, because the unbiased one leaves out the time spent asleep. Wine 8 does not have
        /// it. The tick count is the same clock in milliseconds.
        /// </summary>
        public static long ReadInterruptTime()
        {
            if (!HasInterruptTime) return (long)GetTickCount64() * TimeSpan.TicksPerMillisecond;
            QueryInterruptTime(out ulong read);
            return (long)read;
        }

        private static bool TryQuery()
        {
            try
            {
                QueryInterruptTime(out _);
                return true;
            }
            catch (EntryPointNotFoundException)
            {
                return false;
            }
        }

        [LibraryImport("kernelbase")]
        private static partial void QueryInterruptTime(out ulong read);

        [LibraryImport("kernel32")]
        private static partial ulong GetTickCount64();
    }
}
