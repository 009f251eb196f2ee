namespace Tenure.Jobs;

/// <summary>
/// Cancels one run of a job. A loss of the leadership cancels it at once. If the leader only wants to resign, the run
/// may go on for the drain timeout, because by default nobody would repeat it.
/// </summary>
internal sealed class RunDeadline : IDisposable
{
    private readonly CancellationTokenSource _cancelled = new();
    private readonly CancellationTokenRegistration _stopped;
    private readonly CancellationTokenRegistration _lost;
    private readonly ElectionRuntime _runtime;

    public RunDeadline(Leadership leadership, LeaderElectionOptions options, ElectionRuntime runtime, CancellationToken stop)
    {
        _runtime = runtime;
        _lost = leadership.Lost.Register(() =>
        {
            if (leadership.LossReason != LossReason.HandedOver) _cancelled.Cancel();
        });
        _stopped = stop.Register(() => runtime.Run(() => DrainAsync(leadership, options)));
    }

    public CancellationToken Token => _cancelled.Token;

    /// <summary>Also cancels the token, because the run may have left tasks running that watch it.</summary>
    public void Dispose()
    {
        _stopped.Unregister();
        _lost.Unregister();
        _ = _runtime.CancelAsync(_cancelled);
    }

    /// <summary>After a handover, no signal announces the end of the lease, so the remaining time is checked.</summary>
    private async Task DrainAsync(Leadership leadership, LeaderElectionOptions options)
    {
        long began = _runtime.Time.GetTimestamp();
        while (true)
        {
            TimeSpan lease = leadership.Left - (options.LeaseDuration / 10);
            TimeSpan drain = options.DrainTimeout - _runtime.Time.GetElapsedTime(began);
            TimeSpan left = lease < drain ? lease : drain;
            if (left.TotalMilliseconds < 1 || Token.IsCancellationRequested) break;
            await Task.Delay(left, _runtime.Time, Token)
                .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        }

        await _runtime.CancelAsync(_cancelled);
    }
}
