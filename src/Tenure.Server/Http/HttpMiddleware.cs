using System.Buffers;
using System.Net;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;

namespace Tenure.Server.Http;

/// <summary>
/// Lets two servers share one port. Without encryption, Kestrel supports only one protocol on a port, but etcd's
/// clients need two: gRPC with HTTP/2, and HTTP/1.1. The server for HTTP/2 listens. If a connection does not begin like
/// HTTP/2, this class passes it to the server for HTTP/1.1, which uses this class as its listener.
/// </summary>
internal sealed class HttpMiddleware(TimeProvider time) : IConnectionListenerFactory, IConnectionListener
{
    private readonly Channel<ConnectionContext> _handed = Channel.CreateUnbounded<ConnectionContext>();

    /// <summary>The whole preface, so that a client that stops in the middle of it is noticed here.</summary>
    private static ReadOnlySpan<byte> Http2Preface => "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8;

    /// <summary>The address for the HTTP/1.1 server, which it does not really use.</summary>
    public EndPoint EndPoint { get; private set; } = new IPEndPoint(IPAddress.Loopback, 0);

    /// <summary>The first step for every connection. When the protocol is known, this step causes no more work.</summary>
    public ConnectionDelegate Wrap(ConnectionDelegate http2) => async connection =>
    {
        if (await FirstBytes.JudgeAsync(connection, Judge, time) is not { } isHttp2) return;
        if (isHttp2) await http2(connection);
        else await HandOverAsync(connection);
    };

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        EndPoint = endpoint;
        return ValueTask.FromResult<IConnectionListener>(this);
    }

    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) =>
        await _handed.Reader.WaitToReadAsync(cancellationToken) && _handed.Reader.TryRead(out ConnectionContext? next) ? next : null;

    public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        _handed.Writer.TryComplete();
        return ValueTask.CompletedTask;
    }

    public ValueTask DisposeAsync() => UnbindAsync();

    /// <summary>Returns null if the bytes may still become either protocol.</summary>
    private static bool? Judge(ReadOnlySequence<byte> begin)
    {
        Span<byte> bytes = stackalloc byte[Http2Preface.Length];
        int length = (int)Math.Min(begin.Length, bytes.Length);
        begin.Slice(0, length).CopyTo(bytes);
        if (!Http2Preface.StartsWith(bytes[..length])) return false;
        return length == Http2Preface.Length ? true : null;
    }

    private async Task HandOverAsync(ConnectionContext connection)
    {
        HandedConnection handed = new(connection);
        if (_handed.Writer.TryWrite(handed)) await handed.Served;
    }
}
