using System.Net;

namespace Tenure.Connections;

/// <summary>
/// Chooses the proxy of a request from <c>HTTP_PROXY</c>, <c>HTTPS_PROXY</c> and <c>NO_PROXY</c>, by the rules of Go's
/// clients such as kubectl and consul. .NET's own rules support no networks in <c>NO_PROXY</c>, and send requests for
/// this machine through the proxy.
/// </summary>
internal sealed class EnvironmentProxy : IWebProxy, ICredentials
{
    private readonly ProxyAddress? _http;
    private readonly ProxyAddress? _https;
    private readonly NoProxyEntry[] _exceptions;

    /// <param name="variable">The value of an environment variable, or null.</param>
    public EnvironmentProxy(Func<string, string?> variable)
    {
        _http = Parse("HTTP_PROXY");
        _https = Parse("HTTPS_PROXY");
        _exceptions = [.. (Value("NO_PROXY") ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Select(text => new NoProxyEntry(text))];

        string? Value(string name) =>
            variable(name) is { Length: > 0 } large ? large : variable(name.ToLowerInvariant()) is { Length: > 0 } small ? small : null;
        ProxyAddress? Parse(string name) => Value(name) is { } text ? ParseProxy(name, text) : null;
    }

    /// <summary>What is wrong with the variables; null if nothing is. The text begins with the variable's name.</summary>
    public static string? Problem(Func<string, string?> variable)
    {
        try
        {
            _ = new EnvironmentProxy(variable);
            return null;
        }
        catch (FormatException exception)
        {
            return exception.Message;
        }
    }

    /// <summary>Each proxy has its own credentials.</summary>
    public ICredentials? Credentials { get => this; set => throw new NotSupportedException("the credentials come from the environment"); }

    public NetworkCredential? GetCredential(Uri uri, string authType) =>
        new[] { _https, _http }.FirstOrDefault(proxy => proxy?.Uri == uri)?.Credential;

    public Uri? GetProxy(Uri destination) =>
        IsLocal(destination) || _exceptions.Any(exception => exception.Covers(destination)) ? null
        : destination.Scheme is "https" or "wss" ? _https?.Uri
        : _http?.Uri;

    public bool IsBypassed(Uri host) => GetProxy(host) is null;

    private static bool IsLocal(Uri destination) => destination.IdnHost.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(destination.IdnHost, out IPAddress? address) && IPAddress.IsLoopback(address));

    private static ProxyAddress ParseProxy(string name, string text)
    {
        try
        {
            return ProxyAddress.Parse(text);
        }
        catch (FormatException exception)
        {
            throw new FormatException($"{name}: {exception.Message}", exception);
        }
    }
}
