using System.Net;

namespace Tenure.Takeover;

/// <summary>
/// Decides from connections to a beacon whether its process has ended. The evidence is an unbroken sequence at one
/// address: the beacon sends its id, the other side closes the connection, and the next connection is refused. A timeout or
/// a foreign id breaks the sequence, so silence is never evidence (ADR 38).
/// </summary>
internal sealed class CrashDetector(BeaconAddress beacon, ElectionRuntime runtime)
{
    /// <summary>The kernel closes the sockets of a process one by one, so the port can accept a connection and then reset it.</summary>
    private const int QuickReconnects = 3;

    /// <summary>Windows reports a refusal only after two seconds.</summary>
    private static readonly TimeSpan GreetingTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Called each time that the beacon has sent its id.</summary>
    public Action<IPEndPoint>? Reached { get; init; }

    /// <summary>Returns the address that gave the evidence, or null if no address leads to the beacon, or does so any longer.</summary>
    public async Task<IPEndPoint?> WatchAsync(CancellationToken cancellationToken)
    {
        foreach (IPEndPoint endpoint in beacon.Endpoints)
        {
            if (await WatchAsync(endpoint, cancellationToken)) return endpoint;
        }

        return null;
    }

    /// <summary>Whether the address that gave the evidence still refuses connections, or belongs to a new process.</summary>
    public async Task<bool> IsStillGoneAsync(IPEndPoint endpoint, CancellationToken cancellationToken)
    {
        (ConnectionEnd end, Guid? id) = await ConnectAsync(endpoint, needsGreeting: true, stays: false, cancellationToken);
        return id is null ? end == ConnectionEnd.Refused : id != beacon.Id;
    }

    private async Task<bool> WatchAsync(IPEndPoint endpoint, CancellationToken cancellationToken)
    {
        Backoff backoff = new(runtime);
        for (int closes = 0; ; closes++)
        {
            // A reconnection needs no greeting: a child process may keep the port open until it has ended too.
            (ConnectionEnd end, Guid? id) = await ConnectAsync(endpoint, needsGreeting: closes == 0, stays: true, cancellationToken);
            if (end == ConnectionEnd.Refused) return closes > 0;
            bool isSameBeacon = id is null ? closes > 0 : id == beacon.Id;
            if (end != ConnectionEnd.Closed || !isSameBeacon) return false;
            if (closes % QuickReconnects == QuickReconnects - 1) await backoff.PauseAsync(cancellationToken);
        }
    }

    private async Task<(ConnectionEnd End, Guid? Id)> ConnectAsync(
        IPEndPoint endpoint, bool needsGreeting, bool stays, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(needsGreeting ? GreetingTimeout : Timeout.InfiniteTimeSpan, runtime.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        Guid? greeting = null;
        ConnectionEnd end = await runtime.Beacons.ConnectAsync(endpoint, Greeted, either.Token);
        cancellationToken.ThrowIfCancellationRequested();
        return (end, greeting);

        void Greeted(Guid id)
        {
            greeting = id;
            bool isWatched = stays && id == beacon.Id;
            timeout.CancelAfter(isWatched ? Timeout.InfiniteTimeSpan : TimeSpan.Zero);
            if (isWatched) Reached?.Invoke(endpoint);
        }
    }
}
