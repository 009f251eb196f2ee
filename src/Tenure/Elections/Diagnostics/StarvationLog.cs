namespace Tenure;

/// <summary>
/// Logs that the thread pool is starved when a renewal has failed or a deadline has passed. A backend that needs the
/// pool reports only a timeout, which looks like a fault of the service.
/// </summary>
internal sealed class StarvationLog(ElectionContext context)
{
    private static readonly TimeSpan LongestPoolDelay = TimeSpan.FromMilliseconds(250);

    private int _isChecking;

    /// <summary>Checks in the background. It logs once for each time that the pool is starved.</summary>
    public void Check()
    {
        // The delay is real time, which a simulated or a caller's own clock cannot measure.
        if (context.Runtime.Time == MachineTime.Instance && Interlocked.Exchange(ref _isChecking, 1) == 0)
            _ = context.Runtime.Run(CheckAsync);
    }

    private async Task CheckAsync()
    {
        ThreadPoolProbe probe = ThreadPoolProbe.Start();
        await context.Runtime.DelayAsync(LongestPoolDelay, CancellationToken.None);
        long waiting = ThreadPool.PendingWorkItemCount;
        if (!probe.HasRun) context.Log.ThreadPoolStarved(context.Name, waiting);
        while (!probe.HasRun) await context.Runtime.DelayAsync(LongestPoolDelay, CancellationToken.None);
        Volatile.Write(ref _isChecking, 0);
    }
}
