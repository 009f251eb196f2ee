using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Tenure.Node.Tls;

namespace Tenure.Node.Peers;

/// <summary>
/// Opens connections to one peer, one at a time. It tries the peer's URLs in turn until a handshake succeeds.
/// </summary>
/// <param name="urls">At least one.</param>
/// <param name="refused">Called when the peer has died: its connection has closed, and its port refuses new ones.</param>
/// <param name="removed">Called when the peer says that the cluster has removed this member.</param>
internal sealed class PeerConnector(
    IReadOnlyList<PeerAddress> urls, PeerContext context, ReachabilityLog log, Func<Task> refused, Action removed)
{
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(40);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// While a process dies, the kernel may still accept connections on its port for a moment. So after a closed
    /// connection we connect again and again with short pauses, until the port refuses or the peer responds.
    /// </summary>
    private static readonly TimeSpan SuspicionPause = TimeSpan.FromMilliseconds(1);

    private const int SuspicionAttempts = 100;

    private readonly HostConnector _hosts = new(context.Sockets, context.ConnectTimeout, context.Time);
    private readonly RecentWords _verdicts = new(context.Time);

    /// <summary>Canceled by a hint. It has no timer, so it needs no disposal, which could race with the hint.</summary>
    private volatile CancellationTokenSource _hint = new();

    /// <summary>The peer's own idea of its URL, if that differs from ours. At most one.</summary>
    private volatile PeerAddress[] _announced = [];

    /// <summary>Failed attempts. This number selects the URL and its first address, so that each gets its turn.</summary>
    private uint _failures;

    /// <summary>Why the last attempt had no TLS connection. The same reason is logged once.</summary>
    private string? _distrust;

    /// <summary>The peer has just connected to this member, so it runs. Resolves its name and connects again at once.</summary>
    /// <param name="announced">The URL in the peer's hello. Its host is empty if there was none.</param>
    public void Hint(PeerAddress announced)
    {
        bool isUsable = announced.Host.Length > 0 && !urls.Contains(announced) && (announced.IsSecure || !urls.Any(url => url.IsSecure));
        _announced = isUsable ? [announced] : [];
        _hint.Cancel();
    }

    /// <summary>Returns null only if it is canceled.</summary>
    /// <param name="closed">The previous connection, if the peer's side has closed it while it was alive.</param>
    public async Task<OutgoingConnection?> ConnectAsync(OutgoingConnection? closed, CancellationToken cancellationToken)
    {
        if (closed is not null && await CheckForDeathAsync(closed, cancellationToken) is { } again) return again;
        for (TimeSpan pause = MinPause; !cancellationToken.IsCancellationRequested; pause = pause * 2 < MaxPause ? pause * 2 : MaxPause)
        {
            using CancellationTokenSource interrupted = UntilHint(cancellationToken);

            // A member that has missed a 'member update' can learn of it only if it can respond to the leader that moved.
            // The operator learns of the wrong URL first.
            IReadOnlyList<PeerAddress> all = log.IsUnreachable ? [.. urls, .. _announced] : urls;
            (uint round, uint index) = Math.DivRem(_failures, (uint)all.Count);
            PeerAddress url = all[(int)index];
            try
            {
                return await DialAsync(url, () => _hosts.ConnectAsync(url.Host, url.Port, round, interrupted.Token), cancellationToken);
            }
            catch (ConnectException exception)
            {
                _failures++;
                log.Failed(url.Url, exception.Message);
            }
            catch (OperationCanceledException)
            {
                // After a hint, the next attempt begins at once.
            }

            // The jitter keeps two peers that lost each other from always connecting at the same moment.
            await Task.Delay(pause * (0.75 + Random.Shared.NextDouble() / 2), context.Time, interrupted.Token)
                .ConfigureAwait(PeerSockets.SuppressThrowing);
        }

        return null;
    }

    /// <summary>
    /// Connects to the very address of the closed connection, because a refusal at another one says nothing about the
    /// process. Returns the new connection if the peer lives.
    /// </summary>
    private async Task<OutgoingConnection?> CheckForDeathAsync(OutgoingConnection closed, CancellationToken cancellationToken)
    {
        using CancellationTokenSource interrupted = UntilHint(cancellationToken);
        long start = context.Time.GetTimestamp();
        for (int attempt = 0; attempt < SuspicionAttempts && context.Time.GetElapsedTime(start) < context.ConnectTimeout; attempt++)
        {
            try
            {
                return await DialAsync(closed.Peer, () => _hosts.ConnectAsync([closed.Remote], interrupted.Token), cancellationToken);
            }
            catch (ConnectException exception) when (exception.IsRefused)
            {
                await refused();
                break;
            }
            catch (ConnectException)
            {
                await Task.Delay(SuspicionPause, context.Time, interrupted.Token).ConfigureAwait(PeerSockets.SuppressThrowing);
            }
            catch (OperationCanceledException)
            {
                break;
            }
        }

        return null;
    }

    private CancellationTokenSource UntilHint(CancellationToken cancellationToken)
    {
        CancellationTokenSource hint = _hint = new CancellationTokenSource();
        return CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, hint.Token);
    }

    /// <summary>
    /// Connects in the newest version that both support. A hint does not interrupt the handshake, because two members that
    /// dial each other at the same moment would interrupt each other again and again.
    /// </summary>
    /// <exception cref="ConnectException">The attempt has failed.</exception>
    private async Task<OutgoingConnection> DialAsync(
        PeerAddress url, Func<Task<(Socket, IPEndPoint)>> connect, CancellationToken cancellationToken)
    {
        for (ushort version = context.Versions.Newest; ;)
        {
            (Socket socket, IPEndPoint remote) = await connect();
            (Stream stream, ushort newest, HandshakeVerdict verdict) =
                await HandshakeAsync(url, socket, remote, version, cancellationToken);
            if (verdict == HandshakeVerdict.Welcome) return new OutgoingConnection(url, remote, socket, stream, context);
            await stream.DisposeAsync();
            if (verdict != HandshakeVerdict.OtherVersion || context.Versions.InCommonWith(newest) is not { } common || common >= version)
                throw Declined(url, remote, verdict, newest);
            version = common;
            LogMessages.PeerIsOlder(context.Logger, url.Id, common);
        }
    }

    private ConnectException Declined(PeerAddress url, IPEndPoint remote, HandshakeVerdict verdict, ushort newest)
    {
        if (_verdicts.IsNew($"{verdict}")) LogMessages.PeerDeclined(context.Logger, url.Id, url.Host, url.Port, verdict);
        if (verdict == HandshakeVerdict.Removed) removed();
        string advice = verdict switch
        {
            // The cluster's id is stored at the first start, so correcting the flags alone changes nothing.
            HandshakeVerdict.OtherCluster when context.Hooks is null =>
                ". If one of the two began with a mistyped --initial-cluster or token, correct it, and start that member "
                + "with an empty data directory",
            HandshakeVerdict.OtherVersion =>
                $". It speaks version {newest} of the members' protocol, and this member {context.Versions.Newest}. "
                + "Only consecutive releases run together: see docs/upgrading.md",
            _ => "",
        };
        return new ConnectException($"the server at {remote} declined the connection ({verdict}){advice}");
    }

    /// <summary>Starts TLS if the URL says so, sends the hello, and returns the reply. A failure closes the socket.</summary>
    private async Task<(Stream Stream, ushort Newest, HandshakeVerdict Verdict)> HandshakeAsync(
        PeerAddress url, Socket socket, IPEndPoint remote, ushort version, CancellationToken cancellationToken)
    {
        using CancellationTokenSource late = new(context.HandshakeTimeout, context.Time);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
        Stream? stream = null;
        try
        {
            stream = await context.Streams.ConnectAsync(socket, url.Host, url.IsSecure, deadline.Token);
            _distrust = null;
            byte[] ownUrl = Encoding.UTF8.GetBytes(context.OwnUrl + context.Hooks?.UrlFragment);
            byte[] words = [.. new byte[Handshake.HelloSize], .. ownUrl];
            new Handshake(version, context.ClusterId, context.Self, url.Id, (ushort)ownUrl.Length).Write(words);
            await stream.WriteAsync(words, deadline.Token);
            if (!await PeerConnection.TryReadExactlyAsync(stream, words.AsMemory(0, Handshake.ReplySize), deadline.Token))
                throw new IOException("the other side closed the connection");
            return Handshake.TryReadReply(words, out ushort newest, out HandshakeVerdict verdict)
                ? (stream, newest, verdict)
                : throw new IOException("the response is not from a member's peer port");
        }
        catch (Exception exception)
            when (exception is AuthenticationException or IOException or SocketException or OperationCanceledException
                or ObjectDisposedException)
        {
            stream?.Dispose();
            socket.Dispose();
            cancellationToken.ThrowIfCancellationRequested();
            string reason = ConnectException.Describe(exception);
            if (exception is AuthenticationException && Interlocked.Exchange(ref _distrust, reason) != reason)
                LogMessages.PeerNotTrusted(context.Logger, url.Id, url.Host, url.Port, reason);
            throw ConnectException.OfHandshake(remote, exception);
        }
    }
}
