using Tenure.Cli.Parsing;

namespace Tenure.Cli.Backends;

/// <summary>
/// Reads the environment variables of Consul's own command, with the same meaning. Some of them would change the server
/// or the security of the connection, and are not supported here. These are refused.
/// </summary>
/// <param name="variable">Returns the value of an environment variable; null if it is not set or empty.</param>
internal sealed class ConsulVariables(Func<string, string?> variable)
{
    private const string DefaultAddress = "http://127.0.0.1:8500";

    /// <summary>Returns the options that the variables describe.</summary>
    /// <param name="addresses">The agents' addresses from the command line or CONSUL_HTTP_ADDR; null if neither is set.</param>
    public ConsulOptions Read(string[]? addresses)
    {
        RefuseOtherPlace("CONSUL_NAMESPACE");
        RefuseOtherPlace("CONSUL_PARTITION");
        ConsulOptions consul = new() { Token = Token() };
        bool isTlsRequired = Flag("CONSUL_HTTP_SSL") == true;
        foreach (string address in addresses ?? [DefaultAddress])
            consul.Addresses.Add(isTlsRequired ? Secure(address) : address);
        if (variable("CONSUL_HTTP_AUTH")?.Split(':', 2) is [var user, .. var rest])
            (consul.UserName, consul.Password) = (user, rest.FirstOrDefault() ?? "");
        // Without encryption, Consul's command ignores the other TLS variables, too.
        if (consul.Addresses.Any(address => address.StartsWith("https://", StringComparison.OrdinalIgnoreCase))) ReadTls(consul);
        ((IRotatingCredentials<ConsulOptions>)consul).Follow(() => ReadAgain(addresses) ?? consul);
        return consul;
    }

    /// <summary>The token's file may have changed. Returns null while it has no usable token.</summary>
    private ConsulOptions? ReadAgain(string[]? addresses)
    {
        try
        {
            return Read(addresses) is { Token: not null } latest && !latest.Problems().Any() ? latest : null;
        }
        catch (CommandFailedException)
        {
            return null;
        }
    }

    private void ReadTls(ConsulOptions consul)
    {
        if (Flag("CONSUL_HTTP_SSL_VERIFY") == false)
            throw Refused(
                "CONSUL_HTTP_SSL_VERIFY",
                "the agents' certificates are always verified; set CONSUL_CACERT to the certificate of the authority that signed them");
        consul.TrustedCaFile = variable("CONSUL_CACERT") ?? variable("CONSUL_CAPATH");
        consul.CertificateFile = variable("CONSUL_CLIENT_CERT");
        consul.KeyFile = variable("CONSUL_CLIENT_KEY");
        consul.TlsServerName = variable("CONSUL_TLS_SERVER_NAME");
    }

    /// <summary>Changes an address to https. A variable that requires TLS has priority over an address with http.</summary>
    private static string Secure(string address)
    {
        if (address.StartsWith("unix:", StringComparison.OrdinalIgnoreCase))
            throw Refused("CONSUL_HTTP_SSL", $"TLS does not work over a Unix domain socket such as '{address}'");
        int scheme = address.IndexOf("://", StringComparison.Ordinal);
        return scheme < 0 || address.StartsWith("http://", StringComparison.OrdinalIgnoreCase)
            ? "https://" + address[(scheme < 0 ? 0 : scheme + 3)..]
            : address;
    }

    /// <summary>The token in the file has priority over the other variable, unless the file is blank.</summary>
    private string? Token()
    {
        if (variable("CONSUL_HTTP_TOKEN_FILE") is not { } file) return variable("CONSUL_HTTP_TOKEN");
        try
        {
            return File.ReadAllText(file).Trim() is { Length: > 0 } token ? token : variable("CONSUL_HTTP_TOKEN");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Refused("CONSUL_HTTP_TOKEN_FILE", exception.Message);
        }
    }

    private bool? Flag(string name) => variable(name) is not { } value ? null
        : CommonOptions.ParseSwitch(value) ?? throw Refused(name, $"'{value}' must be true or false");

    private void RefuseOtherPlace(string name)
    {
        if (variable(name) is { } place && place != "default")
            throw Refused(name, $"elections work only in 'default', but not in '{place}'");
    }

    private static UsageException Refused(string name, string why) => new($"--backend consul: {name}: {why}");
}
