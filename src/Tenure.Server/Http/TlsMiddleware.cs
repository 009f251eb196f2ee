using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Authentication;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.Extensions.Logging;
using Tenure.Node.Tls;

namespace Tenure.Server.Http;

/// <summary>
/// Decrypts connections before <see cref="HttpMiddleware"/> sees them. Kestrel's own TLS needs the host of a web application,
/// and would not read certificates anew. The first byte of a connection shows whether it begins with a TLS handshake.
/// </summary>
/// <param name="isPlainAllowed">Whether the same port also serves connections without TLS.</param>
internal sealed class TlsMiddleware(TlsPort tls, bool isPlainAllowed, TimeProvider time, ILogger logger)
{
    private const byte HandshakeRecord = 0x16;
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    private readonly RecentWords _refusals = new(time);

    private static ReadOnlySpan<byte> NoTls => "HTTP/1.0 400 Bad Request\r\n\r\nThis port needs https.\n"u8;

    public ConnectionDelegate Wrap(ConnectionDelegate next) => async connection =>
    {
        bool? isTls = await FirstBytes.JudgeAsync(connection, start => start.IsEmpty ? null : start.FirstSpan[0] == HandshakeRecord, time);
        if (isTls is null) return;
        if (isTls.Value) await DecryptAsync(connection, next);
        else if (isPlainAllowed) await next(connection);
        else await connection.Transport.Output.WriteAsync(NoTls.ToArray());
    };

    private async Task DecryptAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        IDuplexPipe encrypted = connection.Transport;
        await using SslStream stream = new(new PipeStream(encrypted), leaveInnerStreamOpen: false);
        if (!await TryShakeHandsAsync(stream, connection)) return;

        await using TlsConnection plain = new(stream);
        connection.Features.Set<ITlsConnectionFeature>(plain);
        connection.Features.Set<ITlsApplicationProtocolFeature>(plain);
        connection.Transport = plain;
        try
        {
            await next(connection);
        }
        finally
        {
            connection.Transport = encrypted;
        }
    }

    private async Task<bool> TryShakeHandsAsync(SslStream stream, ConnectionContext connection)
    {
        using CancellationTokenSource late = new(HandshakeTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, connection.ConnectionClosed);
        try
        {
            await stream.AuthenticateAsServerAsync(
                tls.ForCaller([SslApplicationProtocol.Http2, SslApplicationProtocol.Http11]), either.Token);
            return true;
        }
        catch (AuthenticationException exception)
        {
            string reason = exception.GetBaseException().Message.TrimEnd('.');
            if (_refusals.IsNew(reason)) logger.ClientRefused(connection.RemoteEndPoint, reason);
            return false;
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException or ConnectionAbortedException)
        {
            // The client has closed the connection, or is too slow.
            return false;
        }
    }
}
