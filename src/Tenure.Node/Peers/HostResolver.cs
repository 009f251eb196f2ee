using System.Net;
using System.Net.Sockets;

namespace Tenure.Node.Peers;

/// <summary>
/// Resolves a member's name for each new connection. A lookup cannot be canceled, and the framework's asynchronous one
/// queues behind a lookup of the same name that hangs. So each lookup gets a thread, and a result that comes too late
/// for its caller serves the next one.
/// </summary>
/// <param name="lookUp">Blocks until the name is resolved.</param>
internal sealed class HostResolver(Func<string, IPAddress[]> lookUp)
{
    /// <summary>With this many running lookups of one name, further callers wait for the newest of them.</summary>
    private const int MaxLookups = 4;

    /// <summary>With this many names, all are forgotten.</summary>
    private const int MaxHosts = 256;

    /// <summary>How long a caller waits for a lookup if it can use the previous result instead.</summary>
    private static readonly TimeSpan RefreshTimeout = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan FirstTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Host> _hosts = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns at least one address. While the name server fails, these are the last ones that it returned.</summary>
    /// <exception cref="ConnectException">The name has no known address.</exception>
    public async Task<IPAddress[]> ResolveAsync(string name, TimeProvider time, CancellationToken cancellationToken)
    {
        if (IPEndPoints.ParseHost(name) is { } literal) return [literal];
        (Host host, Task lookup) = Begin(name);
        await lookup.WaitAsync(host.Addresses.Length > 0 ? RefreshTimeout : FirstTimeout, time, cancellationToken)
            .ConfigureAwait(PeerSockets.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return host.Addresses.Union(host.Suggested).ToArray() is [_, ..] addresses
            ? addresses
            : throw new ConnectException(lookup.IsCompleted ? host.Error : "the name lookup timed out");
    }

    /// <summary>
    /// The member with this name has called from this address. A name server can keep a pod's former address, or its absence,
    /// for half a minute. The handshake shows if somebody else is there. Loopback is a proxy on this machine.
    /// </summary>
    public void Suggest(string name, IPAddress address)
    {
        lock (_gate)
        {
            if (!IPAddress.IsLoopback(address) && _hosts.TryGetValue(name, out Host? host)) host.Suggested = [address];
        }
    }

    private (Host Host, Task Lookup) Begin(string name)
    {
        lock (_gate)
        {
            if (!_hosts.TryGetValue(name, out Host? host))
            {
                if (_hosts.Count == MaxHosts) _hosts.Clear();
                _hosts[name] = host = new Host();
            }

            host.Lookups.RemoveAll(lookup => lookup.IsCompleted);
            if (host.Lookups.Count < MaxLookups)
                host.Lookups.Add(Task.Factory.StartNew(
                    () => LookUp(name, host),
                    CancellationToken.None,
                    TaskCreationOptions.LongRunning,
                    TaskScheduler.Default));
            return (host, host.Lookups[^1]);
        }
    }

    private void LookUp(string name, Host host)
    {
        try
        {
            host.Addresses = lookUp(name);
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.TryAgain)
        {
            host.Error = "unknown host (no response from a name server)";
        }
        catch (Exception exception) when (exception is SocketException or ArgumentException)
        {
            (host.Error, host.Addresses) = (Host.Unknown, []);
        }
    }

    private sealed class Host
    {
        public const string Unknown = "unknown host";

        public List<Task> Lookups { get; } = [];

        public IPAddress[] Addresses { get; set; } = [];

        public IPAddress[] Suggested { get; set; } = [];

        public string Error { get; set; } = Unknown;
    }
}
