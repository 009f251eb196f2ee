using System.Net;
using Tenure.Kubernetes.Api;
using Tenure.Leases;

namespace Tenure.Kubernetes;

/// <summary>
/// Watches one Lease. It only saves time. Candidates also measure the time themselves, and read the Lease before they
/// act. So the watch may be late, fail or be forbidden.
/// </summary>
internal sealed class LeaseWatch(ElectionContext context, Leases leases, LeaseObservation observation, TimeSpan pollInterval)
    : ILeaseWatch<LeaseSnapshot>
{
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(10);

    /// <summary>A watch is short, because a server that has forgotten it cannot report that.</summary>
    private static readonly TimeSpan MaxDuration = TimeSpan.FromMinutes(1);

    /// <summary>The Lease after each change; null if it must be read.</summary>
    private readonly Mailbox<LeaseObject> _changes = new(capacity: 16);

    private readonly CancellationTokenSource _over = new();
    private Task? _watching;
    private volatile bool _isLive;
    private bool _isRefused;
    private string? _version;

    /// <summary>The first call starts the watch, and requests a read as soon as that works.</summary>
    public async Task<LeaseSnapshot?> WaitAsync(
        LeaseSnapshot last, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        _watching ??= context.Runtime.Run(WatchAsync);
        TimeSpan poll = _isLive ? TimeSpan.FromHours(1) : pollInterval * (0.5 + (context.Runtime.Random.NextDouble() / 2));
        TimeSpan maxWait = timeout is null ? poll : poll.AtMost(timeout.Value);
        LeaseObject? lease = await _changes.ReceiveAsync(maxWait, context.Runtime.Time, cancellationToken);
        return lease is null ? null : observation.SnapshotOf(lease);
    }

    /// <summary>Closes the connection, in the background.</summary>
    public void Dispose() => _ = context.Runtime.CancelAsync(_over);

    private async Task WatchAsync()
    {
        try
        {
            for (Backoff backoff = new(MaxPause, context.Runtime); ; await backoff.PauseAsync(_over.Token))
                await WatchOnceAsync();
        }
        catch (OperationCanceledException) when (_over.IsCancellationRequested)
        {
            // The caller no longer listens.
        }
    }

    private async Task WatchOnceAsync()
    {
        try
        {
            TimeSpan length = MaxDuration * (0.5 + (context.Runtime.Random.NextDouble() / 2));
            using TimeoutScope timeout = context.Runtime.StartTimeout(length + MaxPause, _over.Token);
            await foreach (LeaseEvent received in leases.WatchAsync(_version, length, timeout.Token)) Receive(received);
        }
        catch (Exception exception) when (!_over.IsCancellationRequested)
        {
            _version = null; // The version may be too old now, or it may be the reason for the failure (410 Gone).
            LogFailure(exception);
        }
        finally
        {
            if (_isLive) Announce(isLive: false);
        }
    }

    private void Receive(LeaseEvent received)
    {
        if (received == LeaseEvent.Begun)
        {
            _isRefused = false;
            Announce(isLive: true);
            return;
        }

        _version = received.Lease!.ResourceVersion;
        if (received.IsBookmark) return;
        _changes.Post(received.IsChange ? received.Lease : null);
    }

    private void Announce(bool isLive)
    {
        _isLive = isLive;
        _changes.Post(null);
    }

    private void LogFailure(Exception failed)
    {
        if (failed is KubernetesException { Code: HttpStatusCode.Forbidden, IsTransient: false })
        {
            if (!_isRefused) context.OncePerHost(context.Logger).WatchRefused(context.Name, failed.Message);
            _isRefused = true;
            return;
        }

        context.Logger.WatchFailed(context.Name, failed.Message);
    }
}
