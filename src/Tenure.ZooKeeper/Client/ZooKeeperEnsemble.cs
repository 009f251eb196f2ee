using System.Net;
using Microsoft.Extensions.Logging;
using Tenure.Connections;

namespace Tenure.ZooKeeper.Client;

/// <summary>
/// The servers, and the settings for connections to them. Disposing of the ensemble closes the connections and lets the
/// sessions expire.
/// </summary>
/// <param name="servers">The servers. Any of them can respond.</param>
/// <param name="timeouts">How long to wait for one server.</param>
/// <param name="runtime">The clock for the timeouts, and the random numbers.</param>
/// <param name="logger">Logs servers that failed.</param>
internal sealed class ZooKeeperEnsemble(
    IReadOnlyList<DnsEndPoint> servers, AttemptTimeouts timeouts, ElectionRuntime runtime, ILogger logger) : IDisposable
{
    private readonly CancellationTokenSource _closed = new();

    public IReadOnlyList<DnsEndPoint> Servers => servers;

    public Dictionary<DnsEndPoint, HostAddresses> Addresses { get; } =
        servers.Distinct().ToDictionary(key => key, _ => new HostAddresses());

    public AttemptTimeouts Timeouts => timeouts;

    public ElectionRuntime Runtime => runtime;

    /// <summary>The clock that measures the connections.</summary>
    public ElapsedClock Clock => runtime.Clock;

    public ILogger Logger => logger;

    /// <summary>Prepares each new connection.</summary>
    public ZooKeeperGreeting Greeting { get; init; } = ZooKeeperGreeting.Anonymous;

    public CancellationToken Closed => _closed.Token;

    /// <summary>Returns a random server for a new session, so that many sessions spread over all servers.</summary>
    public int AnyServer() => runtime.Random.Next(servers.Count);

    public void Dispose() => _closed.Cancel();
}
