using System.Globalization;
using System.Net;
using StackExchange.Redis;

namespace Tenure.Redis;

/// <summary>Reads a connection string of StackExchange.Redis, or a URL as redis-cli accepts it.</summary>
internal static class RedisConnectionString
{
    private const string UrlForm = "redis[s]://[[USER]:PASSWORD@]HOST[:PORT][/DATABASE]";
    private const int DefaultPort = 6379;
    private const int DefaultTlsPort = 6380;
    private const int DefaultSentinelPort = 26379;

    public static bool IsUrl(string text) =>
        text.StartsWith("redis://", StringComparison.OrdinalIgnoreCase)
        || text.StartsWith("rediss://", StringComparison.OrdinalIgnoreCase);

    /// <exception cref="FormatException">The text is not valid. The message contains no secret.</exception>
    public static ConfigurationOptions Parse(string text)
    {
        if (string.IsNullOrWhiteSpace(text)) throw new FormatException("it must not be empty");
        ConfigurationOptions options = IsUrl(text.Trim()) ? ParseUrl(text.Trim()) : ParseKeywords(text);
        // The client accepts these values, and then fails every command.
        if (options.DefaultDatabase < 0) throw new FormatException("defaultDatabase must not be negative");
        if (options.ConnectTimeout < 0) throw new FormatException("connectTimeout must not be negative");
        // The client takes any text for a host name, and would show a password in it in its messages.
        return options.EndPoints.Count == 0
            || options.EndPoints.OfType<DnsEndPoint>().Any(server => server.Host.AsSpan().ContainsAny("@/; "))
            ? throw new FormatException($"it must name its servers as HOST:PORT, or be a URL {UrlForm}")
            : options;
    }

    /// <summary>Returns what is wrong with the text, or null.</summary>
    public static string? Problem(string text)
    {
        try
        {
            _ = Parse(text);
            return null;
        }
        catch (FormatException exception)
        {
            return exception.Message;
        }
    }

    /// <summary>
    /// Texts that are equal for two connection strings that reach the same keys. They hold no secret.
    /// </summary>
    public static IEnumerable<string> Address(string text)
    {
        ConfigurationOptions options = Parse(text);
        int port = options.ServiceName is { Length: > 0 } ? DefaultSentinelPort
            : options.Ssl ? DefaultTlsPort : DefaultPort;
        IEnumerable<string> servers = options.EndPoints.Select(server => server switch
        {
            DnsEndPoint named => $"{named.Host}:{(named.Port == 0 ? port : named.Port)}",
            IPEndPoint { Port: 0 } address => $"{new IPEndPoint(address.Address, port)}",
            _ => $"{server}",
        });
        foreach (string server in servers.Order(StringComparer.Ordinal)) yield return server;
        if (options.ServiceName is { Length: > 0 } service) yield return $"service {service}";
        yield return $"database {options.DefaultDatabase ?? 0}";
        if ((string?)options.KeyPrefix is { Length: > 0 } prefix) yield return $"prefix {prefix}";
    }

    private static ConfigurationOptions ParseKeywords(string text)
    {
        try
        {
            return ConfigurationOptions.Parse(text);
        }
        catch (Exception exception) when (exception is ArgumentException or FormatException)
        {
            // The client's message quotes the value. A keyword after a password may be the rest of that password.
            string? keyword = (exception as ArgumentException)?.ParamName;
            int at = keyword is null ? -1 : text.IndexOf(keyword, StringComparison.Ordinal);
            throw new FormatException(
                exception is ArgumentOutOfRangeException ? $"the value of '{keyword}' is not valid"
                : at >= 0 && !text.AsSpan(0, at + keyword!.Length).ContainsAny("@/")
                    && !text.AsSpan(0, at).Contains("password", StringComparison.OrdinalIgnoreCase)
                    ? $"StackExchange.Redis has no keyword '{keyword}'"
                : "StackExchange.Redis does not accept one of its keywords; a password with a comma needs a URL");
        }
    }

    private static ConfigurationOptions ParseUrl(string text)
    {
        int database = 0;
        if (!Uri.TryCreate(text, UriKind.Absolute, out Uri? url) || url is not { Query: "", Fragment: "", Host: not "" }
            || (url.AbsolutePath is not ("" or "/")
                && !int.TryParse(url.AbsolutePath[1..], NumberStyles.None, CultureInfo.InvariantCulture, out database)))
        {
            throw new FormatException($"a URL must be {UrlForm}, with special characters percent-encoded");
        }

        ConfigurationOptions options = new() { Ssl = url.Scheme == "rediss", DefaultDatabase = database };
        options.EndPoints.Add($"{url.Host}:{(url.IsDefaultPort ? DefaultPort : url.Port)}");
        if (options.Ssl) options.SslHost = url.IdnHost;
        string[] login = [.. url.UserInfo.Split(':', 2).Select(Uri.UnescapeDataString)];
        if (login is [{ Length: > 0 } user, _]) options.User = user;
        if (login[^1].Length > 0) options.Password = login[^1];
        return options;
    }
}
