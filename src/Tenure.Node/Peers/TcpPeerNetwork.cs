using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using System.Text;
using Microsoft.Extensions.Logging;
using Tenure.Node.Members;
using Tenure.Node.Tls;
using Tenure.Raft;

namespace Tenure.Node.Peers;

/// <summary>
/// The members' connections over TCP. Each member connects to every other one, and sends only on the connections that
/// it opened. So two members that start at the same moment never have to choose between two connections. The set of
/// connections changes with the configuration.
/// </summary>
internal sealed class TcpPeerNetwork : IPeerNetwork, IAsyncDisposable
{
    /// <summary>Each connection may have a thread. Further ones wait in the listener's backlog.</summary>
    private const int MaxConnectionsPerListener = 512;

    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);

    private readonly PeerContext _context;
    private readonly Func<MemberTable> _members;

    /// <summary>Guards the changes of the senders and guests, and the incoming connections.</summary>
    private readonly Lock _gate = new();

    /// <summary>A peer has one or two, and also those that have died and are not closed yet.</summary>
    private readonly List<IncomingConnection> _incoming = [];

    /// <summary>
    /// Members that have connected to this one, but that it does not know, or does not know yet. They may belong to a
    /// newer configuration. They get responses as long as they stay connected.
    /// </summary>
    private readonly ConcurrentDictionary<NodeId, PeerSender> _guests = [];

    /// <summary>How many bytes came from each peer.</summary>
    private readonly ConcurrentDictionary<NodeId, StrongBox<long>> _received = [];

    private readonly IReadOnlyList<Socket> _listeners;
    private readonly ILogger _logger;

    /// <summary>Null without a node. No member is welcome then.</summary>
    private readonly IPeerSink? _sink;

    private readonly RecentWords _refusals;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _accepting;

    /// <summary>The connections to known members. <see cref="ConnectTo"/> replaces the whole dictionary.</summary>
    private volatile Dictionary<NodeId, PeerSender> _senders = [];

    /// <summary>The members to connect to, as the configuration has them.</summary>
    private IReadOnlyList<PeerAddress> _peers = [];

    /// <summary>Where some of them were found instead.</summary>
    private Dictionary<NodeId, PeerAddress> _found = [];

    private volatile bool _isCut;

    private TcpPeerNetwork(PeerContext context, IReadOnlyList<Socket> listeners, Func<MemberTable> members, IPeerSink? sink)
    {
        (_context, _listeners, _members, _sink) = (context, listeners, members, sink);
        (_logger, _refusals) = (context.Logger, new RecentWords(context.Time));
        _accepting = Task.WhenAll(listeners.Select(listener => context.Sockets.Start(() => AcceptAsync(listener))));
    }

    /// <summary>
    /// A switch for tests. While it is set, frames in both directions are lost, but connections stay open. This is how
    /// a network partition looks to a member.
    /// </summary>
    public bool IsCut
    {
        get => _isCut;
        set => _isCut = value;
    }

    /// <summary>The peers to which this member is connected now.</summary>
    public IEnumerable<NodeId> Connected => _senders.Where(sender => sender.Value.IsConnected).Select(sender => sender.Key);

    /// <inheritdoc cref="PeerSender.PassesOnlyUrgentFrames"/>
    public bool PassesOnlyUrgentFrames(NodeId peer) => _senders.GetValueOrDefault(peer) is { PassesOnlyUrgentFrames: true };

    /// <summary>How much was sent to and received from each peer since this member has started.</summary>
    public IEnumerable<PeerTraffic> Traffic => _senders.Select(sender => new PeerTraffic(
        sender.Key,
        sender.Value.SentBytes,
        _received.GetValueOrDefault(sender.Key)?.Value ?? 0,
        sender.Value.Failures,
        sender.Value.DropsLargePackets));

    /// <summary>Opens the port first, so that a port that is in use is noticed before anything else begins.</summary>
    /// <exception cref="NodeStartException">The node cannot listen on the address.</exception>
    public static Socket Listen(IPEndPoint endpoint)
    {
        var listener = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (endpoint.Address.Equals(IPAddress.IPv6Any)) listener.DualMode = true;
            listener.Bind(endpoint);
            listener.Listen(128);
            return listener;
        }
        catch (SocketException exception)
        {
            listener.Dispose();
            throw new NodeStartException($"cannot listen for peers on {endpoint}: {exception.Message}");
        }
    }

    /// <param name="ownUrl">The URL where the others reach this member; empty if all of them know it.</param>
    /// <param name="members">The present and former members, as far as this member knows.</param>
    /// <param name="versions">The versions to use; by default all supported ones.</param>
    /// <param name="streams">The certificates; by default connections are not encrypted.</param>
    /// <param name="electionTimeout">The longest election timeout; by default connections have their shortest timeouts.</param>
    public static TcpPeerNetwork Start(
        ulong clusterId,
        NodeId self,
        string ownUrl,
        IReadOnlyList<Socket> listeners,
        Func<MemberTable> members,
        IPeerSink sink,
        TimeProvider time,
        ILogger logger,
        PeerVersions? versions = null, PeerStreams? streams = null, TimeSpan electionTimeout = default, PeerHooks? hooks = null)
    {
        streams ??= PeerStreams.Plain;
        PeerContext context = new(
            clusterId,
            self,
            ownUrl,
            streams,
            versions ?? PeerVersions.Known,
            electionTimeout,
            streams.Sockets.TimersOf(time),
            logger);
        return new TcpPeerNetwork(context with { Hooks = hooks }, listeners, members, sink);
    }

    /// <summary>Opens the port of an embedded replica that has no node yet. It serves only introductions.</summary>
    /// <exception cref="NodeStartException">The replica cannot listen on the address.</exception>
    public static TcpPeerNetwork StartWithoutNode(
        IPEndPoint endpoint, PeerStreams streams, PeerHooks hooks, TimeProvider time, ILogger logger)
    {
        PeerContext context = new(0, NodeId.None, "", streams, PeerVersions.Known, TimeSpan.Zero, streams.Sockets.TimersOf(time), logger);
        return new TcpPeerNetwork(context with { Hooks = hooks }, [Listen(endpoint)], () => MemberTable.OfFirst([]), sink: null);
    }

    public void Send(NodeId to, PeerFrame frame)
    {
        if (_isCut) return;
        if (_senders.TryGetValue(to, out PeerSender? sender) || _guests.TryGetValue(to, out sender)) sender.Send(frame);
    }

    public void Flush()
    {
        foreach (PeerSender sender in _senders.Values) sender.Flush();
        foreach ((_, PeerSender guest) in _guests) guest.Flush();
    }

    /// <summary>Dials members where they were found. If most of them move, no majority could store the new addresses first.</summary>
    public void Relocate(IEnumerable<PeerAddress> found)
    {
        lock (_gate)
        {
            PeerAddress[] moved = [.. found.Where(peer => _senders.GetValueOrDefault(peer.Id)?.Urls.Contains(peer) is false)];
            if (moved.Length == 0) return;
            _found = _found.Where(known => _senders.ContainsKey(known.Key)).ToDictionary();
            foreach (PeerAddress peer in moved) _found[peer.Id] = peer;
            ConnectTo(_peers);
        }
    }

    public void ConnectTo(IReadOnlyList<PeerAddress> peers)
    {
        lock (_gate)
        {
            Dictionary<NodeId, PeerSender> before = _senders;
            // An address that the cluster has stored since is the newer one.
            foreach (PeerAddress changed in peers.Except(_peers)) _found.Remove(changed.Id);
            _peers = peers;
            _senders = peers.Select(peer => _found.GetValueOrDefault(peer.Id, peer)).GroupBy(peer => peer.Id).ToDictionary(
                urls => urls.Key,
                urls => (before.GetValueOrDefault(urls.Key) ?? _guests.GetValueOrDefault(urls.Key)) is { } known
                    && known.Urls.SequenceEqual(urls) ? known : Dial([.. urls]));
            foreach (PeerSender sender in before.Values.Except(_senders.Values)) sender.Stop();
            foreach ((NodeId peer, PeerSender sender) in _senders)
                if (_guests.TryRemove(peer, out PeerSender? guest) && guest != sender) guest.Stop();

            // A removed member learns of its removal when it connects again.
            foreach (IncomingConnection connection in _incoming.FindAll(connection => _members().Removed.Contains(connection.Peer)))
                connection.Close();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        foreach (Socket listener in _listeners) listener.Dispose();
        ConnectTo([]);
        await _accepting;
        _stop.Dispose();
    }

    private PeerSender Dial(IReadOnlyList<PeerAddress> urls)
    {
        NodeId peer = urls[0].Id;
        var log = new ReachabilityLog(peer, () => NameOf(peer), _context.Time, _logger);
        var main = new PeerDialer(urls, new PeerConnector(urls, _context, log, () => RefusedAsync(peer), _sink!.Removed), log, _context);
        return new PeerSender(urls, main, log, _context);
    }

    private string NameOf(NodeId peer) =>
        _members().Members.FirstOrDefault(member => member.Id == peer) is { Name.Length: > 0 } named ? named.Name : "unnamed";

    private async Task AcceptAsync(Socket listener)
    {
        var connections = new List<Task>();
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                Socket accepted = await _context.Sockets.AcceptAsync(listener, _stop.Token);
                connections.Add(_context.Sockets.Start(() => ServeAsync(accepted)));
            }
            catch (Exception exception) when (_stop.IsCancellationRequested
                && exception is SocketException or OperationCanceledException or ObjectDisposedException)
            {
                break;
            }
            catch (SocketException exception)
            {
                // If a connection died before it was accepted, continue at once. If there are too few file handles,
                // wait a little.
                LogMessages.AcceptFailed(_logger, exception);
                await Task.Delay(AcceptPause, _context.Time, _stop.Token).ConfigureAwait(PeerSockets.SuppressThrowing);
            }

            connections.RemoveAll(connection => connection.IsCompleted);
            if (connections.Count >= MaxConnectionsPerListener) await Task.WhenAny(connections);
        }

        await Task.WhenAll(connections);
    }

    private async Task ServeAsync(Socket socket)
    {
        using Socket closed = socket;
        EndPoint? remote = null;
        try
        {
            (socket.NoDelay, remote) = (true, IPEndPoints.Unmapped(socket.RemoteEndPoint));
            using CancellationTokenSource late = new(_context.HandshakeTimeout, _context.Time);
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token, late.Token);
            await using Stream stream = await _context.Streams.AcceptAsync(socket, deadline.Token);
            if (await WelcomeAsync(stream, remote, deadline.Token) is { } peer)
                await ReadAsync(peer, new IncomingConnection(peer.Id, remote, socket, stream, _context));
        }
        catch (AuthenticationException exception)
        {
            string reason = exception.GetBaseException().Message.TrimEnd('.');
            if (_refusals.IsNew($"{(remote as IPEndPoint)?.Address} {reason}")) LogMessages.CallerRefused(_logger, remote, reason);
        }
        catch (InvalidDataException exception)
        {
            if (_refusals.IsNew($"{(remote as IPEndPoint)?.Address}")) LogMessages.PeerSentGarbage(_logger, remote, exception.Message);
        }
        catch (Exception exception)
            when (exception is IOException or SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // The other side notices the end of the connection and reports it. This side only stops reading.
        }
    }

    private async Task ReadAsync(PeerAddress peer, IncomingConnection connection)
    {
        StrongBox<long> received = _received.GetOrAdd(peer.Id, _ => new StrongBox<long>());
        Register(peer, connection);
        try
        {
            await connection.ReadAsync(
                (frame, cancellationToken) => ArrivedAsync(peer.Id, frame, cancellationToken),
                bytes =>
                {
                    Interlocked.Add(ref received.Value, bytes);
                    _sink!.FramesRead();
                },
                _stop.Token);
        }
        finally
        {
            Unregister(connection);
        }
    }

    private void Register(PeerAddress peer, IncomingConnection connection)
    {
        PeerSender? sender;
        lock (_gate)
        {
            _incoming.Add(connection);
            if (!_senders.TryGetValue(peer.Id, out sender) && !_guests.TryGetValue(peer.Id, out sender) && peer.Host.Length > 0)
                _guests[peer.Id] = Dial([peer]);
        }

        sender?.Hint(peer);
    }

    private void Unregister(IncomingConnection connection)
    {
        lock (_gate)
        {
            _incoming.Remove(connection);
            if (!_incoming.Exists(other => other.Peer == connection.Peer) && _guests.TryRemove(connection.Peer, out PeerSender? guest))
                guest.Stop();
        }
    }

    /// <summary>
    /// Reports the death of a peer, after all its frames were read. A frame from before its death that was read after
    /// the report would look like a sign of life.
    /// </summary>
    private async Task RefusedAsync(NodeId peer)
    {
        if (_isCut) return;
        Task read;
        lock (_gate)
            read = Task.WhenAll(
                _incoming.Where(connection => connection.Peer == peer && !connection.IsSilent).Select(connection => connection.Ended));
        await read.WaitAsync(DrainTimeout, _context.Time).ConfigureAwait(PeerSockets.SuppressThrowing);
        _sink!.PeerRefused(peer);
    }

    private ValueTask ArrivedAsync(NodeId peer, PeerFrame frame, CancellationToken cancellationToken) =>
        _isCut ? ValueTask.CompletedTask : _sink!.FrameArrivedAsync(peer, frame, cancellationToken);

    /// <summary>Responds to the hello. Returns null if the connection is not from a member.</summary>
    private async Task<PeerAddress?> WelcomeAsync(Stream stream, EndPoint? remote, CancellationToken deadline)
    {
        byte[] words = new byte[Handshake.HelloSize];
        if (!await PeerConnection.TryReadExactlyAsync(stream, words, deadline)) return null;
        if (Discovery.IsMeeting(words) && _context.Hooks is { } hooks)
        {
            await hooks.MeetAsync(stream, remote, _stop.Token);
            return null;
        }

        if (Discovery.IsQuestion(words))
        {
            await stream.WriteAsync(Discovery.EncodeResponse(_context.ClusterId, _members()), deadline);
            return null;
        }

        if (!Handshake.TryRead(words, out Handshake hello))
        {
            if (_refusals.IsNew($"{(remote as IPEndPoint)?.Address}"))
                LogMessages.PeerSentGarbage(_logger, remote, "the first bytes are not a handshake");
            return null;
        }

        byte[] url = new byte[hello.UrlLength];
        if (!await PeerConnection.TryReadExactlyAsync(stream, url, deadline) || _sink is null) return null;

        HandshakeVerdict verdict = hello.JudgedBy(_context.Versions, _context.ClusterId, _context.Self, _members().Removed);
        if (verdict == HandshakeVerdict.Welcome && _context.Streams.MemberCheck is { } check)
            await check.VerifyAsync(stream, _senders.Values.SelectMany(sender => sender.Urls).Select(peer => peer.Url), _context, deadline);
        Handshake.WriteReply(words, _context.Versions.Newest, verdict);
        await stream.WriteAsync(words.AsMemory(0, Handshake.ReplySize), deadline);
        if (verdict == HandshakeVerdict.Welcome)
        {
            string announced = Encoding.UTF8.GetString(url);
            _context.Hooks?.Welcomed(hello.From, announced);
            return PeerAddress.TryParse(hello.From, announced) ?? new PeerAddress(hello.From, "", 0);
        }

        if (_refusals.IsNew($"{hello.From} {verdict}")) LogMessages.PeerTurnedAway(_logger, remote, hello.From, hello.ClusterId, verdict);
        return null;
    }
}

/// <summary>What went over the connections to a peer.</summary>
/// <param name="Failures">How many frames could not be sent, because there was no connection.</param>
internal readonly record struct PeerTraffic(NodeId Peer, long SentBytes, long ReceivedBytes, long Failures, bool DropsLargePackets);
