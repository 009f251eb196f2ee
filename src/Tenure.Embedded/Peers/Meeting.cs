using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Logging;
using Tenure.Node;
using Tenure.Node.Members;
using Tenure.Node.Peers;
using Tenure.Node.Tls;
using Tenure.Protocols;
using Tenure.Raft.Rosters;

namespace Tenure.Embedded;

/// <summary>
/// Fills a <see cref="Roster"/>: it exchanges introductions with each address, and responds to callers. Each address has a
/// connection and a thread of its own, so one that hangs delays no other.
/// </summary>
internal sealed class Meeting(
    Func<Introduction> describe, MemberStreams streams, TimeSpan electionTimeout, ElectionRuntime runtime, ILogger logger)
    : IAsyncDisposable
{
    private static readonly TimeSpan MinTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly Roster _roster = new();
    private readonly Dictionary<string, Task> _polls = [];
    private readonly HashSet<string> _encrypted = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly RecentWords _refusals = new(runtime.Time);
    private string[] _addresses = [];

    /// <summary>Null while this replica has no node.</summary>
    public ClusterNode? Node { private get; set; }

    public Introduction Own => Node is { } node ? describe().With(node.Status, node.Table) : describe();

    /// <summary>A replica that waits for its cluster is in a hurry, and has nothing else to do.</summary>
    public TimeSpan Interval => Node is null ? Roster.PollInterval / 3 : Roster.PollInterval;

    /// <summary>Whether each address has responded or failed at least once.</summary>
    public bool HasPolledAll => Read(roster => roster.Contacts.Count == _addresses.Length);

    private TimeSpan RequestTimeout => electionTimeout > MinTimeout ? electionTimeout : MinTimeout;

    private MonotonicTime Now => runtime.Clock.Now;

    public T Read<T>(Func<Roster, T> query)
    {
        lock (_gate) return query(_roster);
    }

    /// <summary>Whether the last response from an address came with TLS.</summary>
    public bool IsEncrypted(string address) => Read(_ => _encrypted.Contains(address));

    /// <summary>Begins to poll new addresses, and stops with those that nobody names any more.</summary>
    public void Refresh()
    {
        lock (_gate)
        {
            _addresses = _roster.Addresses(Own, Now);
            foreach (string ended in _polls.Keys.Where(address => _polls[address].IsCompleted).ToArray()) _polls.Remove(ended);
            foreach (string address in _addresses.Where(address => !_polls.ContainsKey(address)))
                _polls[address] = streams.Sockets.Start(() => PollAsync(address));
        }
    }

    /// <inheritdoc cref="PeerHooks.MeetAsync"/>
    public async Task ServeAsync(Stream stream, EndPoint? remote, CancellationToken stop)
    {
        await stream.WriteAsync(Discovery.EncodeMeeting(), stop);
        while (true)
        {
            using TimeoutScope idle = runtime.StartTimeout(IdleTimeout, stop);
            if (await IntroductionCodec.ReadAsync(stream, idle.Token) is not { } caller) return;
            Introduction own = Own;
            if (caller.ClusterName != own.ClusterName)
            {
                if (_refusals.IsNew($"{(remote as IPEndPoint)?.Address}"))
                    logger.OtherClusterCalled(remote, caller.Name, caller.ClusterName);
                own = new(own.ClusterName, own.Name, own.Address, own.Id, new Dictionary<string, string> { [own.Name] = own.Address });
            }
            else if (caller.Id != own.Id || caller.Cluster != own.Cluster)
            {
                lock (_gate) _roster.Called(caller, Now);
                if (remote is IPEndPoint from) streams.Sockets.Resolver.Suggest(PeerAddress.HostOf(new Uri(caller.Address)), from.Address);
                own = Node is { } node ? own.InResponseTo(caller, node.Table) : Read(roster => roster.WithSeen(own));
            }

            await IntroductionCodec.WriteAsync(stream, own, idle.Token);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(Read(_ => _polls.Values.ToArray()));
    }

    private async Task PollAsync(string address)
    {
        Stream? stream = null;
        for (uint attempt = 0; !_stop.IsCancellationRequested && Read(_ => _addresses.Contains(address)); attempt++)
        {
            MonotonicTime requestedAt = Now;
            try
            {
                stream ??= await ConnectAsync(new Uri(address), attempt);
                Introduction peer = await ExchangeAsync(stream);
                lock (_gate)
                {
                    _roster.Responded(address, peer, requestedAt, Now);
                    _ = stream is SslStream ? _encrypted.Add(address) : _encrypted.Remove(address);
                }
            }
            catch (Exception exception) when (exception is IOException or SocketException or AuthenticationException
                or InvalidDataException or OperationCanceledException or ObjectDisposedException)
            {
                stream?.Dispose();
                stream = null;
                lock (_gate)
                {
                    string reason = exception is EndOfStreamException ? "connection closed" : ConnectException.Describe(exception);
                    _roster.Failed(address, reason, requestedAt, isOpen: exception is not ConnectException);
                    _encrypted.Remove(address);
                }
            }

            await Task.Delay(Interval, runtime.Time, _stop.Token).ConfigureAwait(PeerSockets.SuppressThrowing);
        }

        stream?.Dispose();
        lock (_gate) _encrypted.Remove(address);
    }

    private async Task<Introduction> ExchangeAsync(Stream stream)
    {
        using TimeoutScope timeout = runtime.StartTimeout(RequestTimeout, _stop.Token);
        Introduction own = Own;
        await IntroductionCodec.WriteAsync(stream, own, timeout.Token);
        Introduction peer = await IntroductionCodec.ReadAsync(stream, timeout.Token) ?? throw new EndOfStreamException();
        if (peer.ClusterName != own.ClusterName) throw new IOException($"it has the Cluster '{peer.ClusterName}'");
        return peer.Id == own.Id && peer.Cluster == own.Cluster ? throw new IOException("that address leads to this replica") : peer;
    }

    private async Task<Stream> ConnectAsync(Uri url, uint attempt)
    {
        string host = PeerAddress.HostOf(url);
        (Socket socket, IPEndPoint remote) = await new HostConnector(streams.Sockets, RequestTimeout, runtime.Time)
            .ConnectAsync(host, url.Port, attempt, _stop.Token);
        using TimeoutScope timeout = runtime.StartTimeout(RequestTimeout, _stop.Token);
        Stream? stream = null;
        try
        {
            stream = await streams.ConnectAsync(socket, host, isSecure: false, timeout.Token);
            byte[] words = Discovery.EncodeMeeting();
            await stream.WriteAsync(words, timeout.Token);
            await stream.ReadExactlyAsync(words, timeout.Token);
            return Discovery.IsMeeting(words)
                ? stream
                : throw new InvalidDataException(Discovery.IsQuestion(words) ? "it runs an earlier version" : "it is no embedded member");
        }
        catch (Exception exception)
        {
            // A server judges a caller's certificate after the caller's handshake has ended.
            if (stream is SslStream) streams.TryNextWay(remote);
            stream?.Dispose();
            socket.Dispose();
            // A member that refuses a caller says why only in its own log.
            if (exception is IOException)
                throw new IOException("it has ended the handshake; compare the Secret or the certificates, and see its log");
            throw;
        }
    }
}
