using Microsoft.Extensions.Logging;
using Tenure.Leases;

namespace Tenure.Records;

/// <summary>Waits for a record's notification or for the next poll. One subscription lasts until the version changes.</summary>
/// <param name="disposed">Cancelled when the candidate is disposed of. The caller's next read reports that.</param>
internal sealed class RecordWatch(
    string election,
    RecordClient client,
    TimeSpan pollInterval,
    ElectionRuntime runtime,
    ILogger logger,
    CancellationToken disposed) : ILeaseWatch<RecordSnapshot>
{
    private readonly Backoff _backoff = new(runtime);

    /// <summary>A subscription that keeps failing is tried about as often as the record is polled.</summary>
    private readonly Backoff _retries = new(pollInterval, runtime);

    private CancellationTokenSource? _subscription;
    private Task<bool>? _notified;
    private string? _version;

    /// <summary>Only a notification wakes all candidates together. Polls are spread out by themselves.</summary>
    public bool NeedsJitter { get; private set; }

    /// <summary>A notification has no content, so the result is always null.</summary>
    public async Task<RecordSnapshot?> WaitAsync(
        RecordSnapshot last, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        // An adapter that reports changes which have not happened must not cause a flood of reads.
        if (NeedsJitter && _version == last.Version) await _backoff.PauseAsync(cancellationToken);
        else _backoff.Reset();
        if (_notified is null || _version != last.Version)
        {
            Dispose();
            (_subscription, _version) = (new CancellationTokenSource(), last.Version);
            _notified = SubscribeAsync(_version, _subscription.Token);
        }

        // The random part keeps candidates that started together from polling together.
        TimeSpan poll = pollInterval * (1 - (runtime.Random.NextDouble() / 4));
        // Timers count whole milliseconds. Rounding down would end the wait before the lease has expired.
        TimeSpan delay = TimeSpan.FromMilliseconds(Math.Ceiling((timeout < poll ? timeout.Value : poll).TotalMilliseconds));
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, disposed);
        Task due = DelayAsync(delay, over.Token);
        bool isNotified = await Task.WhenAny(_notified, due) == _notified && await _notified;
        if (!isNotified) await due;
        if (_notified.IsCompleted) _notified = null;
        over.Cancel();
        cancellationToken.ThrowIfCancellationRequested();
        NeedsJitter = isNotified;
        return null;
    }

    public void Dispose()
    {
        if (_subscription is not null) _ = runtime.CancelAsync(_subscription);
    }

    /// <summary><c>WhenAny</c> on the delay itself would need the thread pool after a cancellation.</summary>
    private async Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken) =>
        await Task.Delay(delay, runtime.Time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Returns false if the subscription has failed for good. The caller then relies on its next poll.</summary>
    private async Task<bool> SubscribeAsync(string? version, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                try
                {
                    await client.WaitForChangeAsync(version, cancellationToken);
                    return true;
                }
                catch (LeaderElectionException exception)
                {
                    logger.NotificationsFailed(election, exception.Message);
                    if (!exception.IsTransient) return false;
                    await _retries.PauseAsync(cancellationToken);
                }
            }
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
