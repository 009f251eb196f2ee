using System.Net.Security;
using System.Net.Sockets;

namespace Tenure;

/// <summary>
/// Finds the reason why a connection failed. The framework puts it into an inner exception, and the outer message only
/// says that there is one.
/// </summary>
internal static class Reason
{
    /// <summary>
    /// How the framework's messages begin when the server did not respond to the TLS greeting: it closed the connection or
    /// sent something else.
    /// </summary>
    private static readonly string[] NoTls = ["Received an unexpected EOF or 0 bytes", "Cannot determine the frame size"];

    /// <summary>
    /// Whether an exception is the failure of an HTTP request. <c>HttpClient</c> does not wrap the socket's error if a server resets a
    /// connection that it has just accepted.
    /// </summary>
    public static bool IsHttpFailure(Exception failed) => failed is HttpRequestException or SocketException;

    /// <summary>
    /// Describes an exception for the health check by its type, because its message may hold a secret. A busy fence's message is
    /// included, because it says why a takeover waits.
    /// </summary>
    public static string ForHealth(Exception failed) => failed is FenceException { Problem: FenceProblem.Busy }
        ? $"{failed.GetType().DisplayName()}: {OneLine.Of(failed.Message).TrimEnd('.')}"
        : failed.GetType().DisplayName();

    /// <summary>Returns the innermost message, without the full stop at its end.</summary>
    public static string Of(Exception failed)
    {
        while (failed.InnerException is { } inner) failed = inner;
        string reason = failed.Message.TrimEnd('.');
        return NoTls.Any(start => reason.StartsWith(start, StringComparison.Ordinal)) ? reason + "; the server may not speak TLS" : reason;
    }

    /// <summary>
    /// Explains why a server with TLS has closed the connection before its first response; null if it failed in another way.
    /// With TLS 1.3, a server judges the client's certificate after the client has finished its handshake. So the framework
    /// reports a broken pipe or a disposed stream, and no failed handshake.
    /// </summary>
    public static string? OfEarlyClose(Exception failed, SslClientAuthenticationOptions? security)
    {
        // The framework has other errors for whatever goes wrong before the end of the handshake.
        bool isClosed = failed is not HttpRequestException
        {
            HttpRequestError: not (HttpRequestError.Unknown
            or HttpRequestError.InvalidResponse or HttpRequestError.ResponseEnded)
        }
            && failed.GetBaseException() is ObjectDisposedException or SocketException or HttpRequestException
                or (IOException and not HttpProtocolException);
        // A server on .NET refuses a certificate with this alert, which names no cause.
        bool isRefused = failed.GetBaseException().Message.EndsWith("alert internal error", StringComparison.Ordinal);
        return !isClosed && !isRefused ? null
            : security?.ClientCertificateContext is null ? "the server closed the connection; it may need a client certificate"
            : "the server closed the connection; it may not accept the client's certificate";
    }
}
