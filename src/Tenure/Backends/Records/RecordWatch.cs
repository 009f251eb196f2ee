using Tenure.Leases;

namespace Tenure.Records;

/// <summary>Waits for a record's notification or for the next poll. One subscription lasts until the version changes.</summary>
/// <param name="disposed">Cancelled when the candidate is disposed of. The caller's next read reports that.</param>
internal sealed class RecordWatch(ElectionContext context, RecordClient client, TimeSpan pollInterval, CancellationToken disposed)
    : ILeaseWatch<RecordSnapshot>
{
    private readonly Backoff _backoff = new(context.Runtime);

    /// <summary>A subscription that keeps failing is tried about as often as the record is polled.</summary>
    private readonly Backoff _retries = new(pollInterval, context.Runtime);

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
            _subscription = new CancellationTokenSource();
            _version = last.Version;
            _notified = SubscribeAsync(_version, _subscription.Token);
        }

        // The random part keeps candidates that started together from polling together.
        TimeSpan poll = pollInterval * (1 - (context.Runtime.Random.NextDouble() / 4));
        TimeSpan delay = poll.AtMost(timeout ?? TimeSpan.MaxValue).RoundUpToMilliseconds();
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, disposed);
        // WhenAny on a plain delay would need the thread pool after a cancellation.
        Task due = context.Runtime.TryDelayAsync(delay, over.Token);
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
        if (_subscription is not null) _ = context.Runtime.CancelAsync(_subscription);
    }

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
                    context.Log.NotificationsFailed(context.Name, exception.Message);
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
