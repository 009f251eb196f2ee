namespace Tenure;

/// <summary>
/// Logs that the thread pool is starved when a renewal has failed or a deadline has passed. A backend that needs the
/// pool reports only a timeout, which looks like a fault of the service.
/// </summary>
internal sealed class StarvationLog(string election, BackgroundLog log, ElectionRuntime runtime)
{
    private static readonly TimeSpan LongestPoolDelay = TimeSpan.FromMilliseconds(250);

    private int _isChecking;

    /// <summary>Checks in the background. It logs once for each time that the pool is starved.</summary>
    public void Check()
    {
        // The delay is real time, which a simulated or a caller's own clock cannot measure.
        if (runtime.Time == MachineTime.Instance && Interlocked.Exchange(ref _isChecking, 1) == 0) _ = runtime.Run(CheckAsync);
    }

    private async Task CheckAsync()
    {
        ThreadPoolProbe probe = ThreadPoolProbe.Start();
        await Task.Delay(LongestPoolDelay, runtime.Time);
        long waiting = ThreadPool.PendingWorkItemCount;
        if (!probe.HasRun) log.Write(logger => logger.ThreadPoolStarved(election, waiting));
        while (!probe.HasRun) await Task.Delay(LongestPoolDelay, runtime.Time);
        Volatile.Write(ref _isChecking, 0);
    }
}
