using System.Net.Security;
using System.Text;
using Tenure.Connections;

namespace Tenure.ZooKeeper.Client;

/// <summary>Starts TLS and sends the client's credentials on every new connection, before any other request.</summary>
/// <remarks>Each connection reads the present certificates and credentials, which may block.</remarks>
/// <param name="tls">The TLS options, or null for a plain connection.</param>
/// <param name="credentials">Returns the scheme and the credentials; those are null if the client has none.</param>
internal sealed class ZooKeeperGreeting(ReloadingTls? tls, Func<(string Scheme, string? Data)> credentials)
{
    /// <summary>The protocol's fixed number for an authentication request.</summary>
    private const int AuthXid = -4;

    public static ZooKeeperGreeting Anonymous { get; } = new(null, () => ("", null));

    /// <param name="options">Valid ones.</param>
    public static ZooKeeperGreeting Of(ZooKeeperOptions options)
    {
        (string, string?) first = (options.AuthScheme, options.AuthData);
        return new(
            options.UseTls ? new ReloadingTls(options.TlsFiles) : null,
            () => options.Latest?.Invoke() is { } latest ? (latest.AuthScheme, latest.AuthData) : first);
    }

    /// <summary>Returns what a new connection would send now. It may block.</summary>
    public (string Scheme, string? Data) ReadCredentials() => credentials();

    /// <summary>Returns the stream for all further data. It is encrypted if the options require TLS.</summary>
    public async Task<Stream> SecureAsync(Stream connection, string host, CancellationToken cancellationToken)
    {
        if (tls is null) return connection;
        SslStream secure = new(connection);
        await secure.AuthenticateAsClientAsync(Tls.ForHost(tls.Reload(), host), cancellationToken);
        return secure;
    }

    /// <summary>Sends the credentials. No other request may be under way on the connection, except that for the session.</summary>
    /// <returns>Waits for the server to accept them.</returns>
    public async Task<Func<Task>> IntroduceAsync(Stream connection, string server, CancellationToken cancellationToken)
    {
        (string authScheme, string? authData) = credentials();
        if (authData is null) return () => Task.CompletedTask;
        byte[] frame = new JuteWriter()
            .Int(AuthXid)
            .Int((int)ZooKeeperOperation.AddAuth)
            .Int(0) // The type; there is only one.
            .Text(authScheme)
            .Buffer(Encoding.UTF8.GetBytes(authData))
            .ToFrame();
        await connection.WriteAsync(frame, cancellationToken);
        return async () => CheckAccepted(await FrameReader.ReadAsync(connection, cancellationToken), server, authScheme);
    }

    private static void CheckAccepted(JuteReader response, string server, string authScheme)
    {
        if (response.Int() != AuthXid)
            throw new InvalidDataException("the server did not respond to addauth as expected; it is probably not ZooKeeper");
        response.Long(); // zxid
        if ((ZooKeeperCode)response.Int() is not ZooKeeperCode.Ok and var refused)
            throw new ZooKeeperException(
                refused,
                server,
                $"addauth {authScheme}: {refused}: the server does not know this scheme or does not accept the credentials");
    }
}
