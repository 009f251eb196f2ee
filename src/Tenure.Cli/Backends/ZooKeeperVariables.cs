namespace Tenure.Cli.Backends;

/// <summary>
/// Reads the client's ZooKeeper credentials from the environment, because everybody on the machine can read a command
/// line. ZooKeeper's own command has no such variables, so the names begin with TENURE.
/// </summary>
/// <param name="variable">Returns the value of an environment variable; null if it is not set or empty.</param>
internal sealed class ZooKeeperVariables(Func<string, string?> variable)
{
    private const string Auth = "TENURE_ZOOKEEPER_AUTH", Access = "TENURE_ZOOKEEPER_ACCESS", Tls = "TENURE_ZOOKEEPER_TLS";

    /// <summary>The variables in which users of ZooKeeper's own command pass settings to Java.</summary>
    private static readonly string[] JavaFlags = ["CLIENT_JVMFLAGS", "JVMFLAGS"];

    public ZooKeeperOptions Read(string connectString)
    {
        ZooKeeperOptions zooKeeper = new()
        {
            ConnectString = connectString,
            TrustedCaFile = variable("TENURE_ZOOKEEPER_CACERT"),
            CertificateFile = variable("TENURE_ZOOKEEPER_CERT"),
            KeyFile = variable("TENURE_ZOOKEEPER_KEY"),
            Access = variable(Access) switch
            {
                null or "anyone" => ZooKeeperAccess.Anyone,
                "creator" => ZooKeeperAccess.Creator,
                var other => throw Refused(Access, $"'{other}' must be anyone or creator"),
            },
        };
        zooKeeper.UseTls = variable(Tls) switch
        {
            null => zooKeeper.TlsFiles.AreGiven,
            "true" => true,
            "false" => false,
            var other => throw Refused(Tls, $"'{other}' must be true or false"),
        };
        if (!zooKeeper.UseTls && JavaFlags.FirstOrDefault(RequiresTls) is { } flags)
            throw Refused(
                flags, $"it asks for TLS with zookeeper.client.secure, which only the Java client supports; set {Tls}=true instead");
        if (variable(Auth) is { } shown)
        {
            // The message does not repeat the value, because it is a secret.
            if (shown.Split(':', 2) is not [{ Length: > 0 } scheme, { Length: > 0 } data])
                throw Refused(Auth, "it must be a scheme and its credentials, such as digest:user:password");
            (zooKeeper.AuthScheme, zooKeeper.AuthData) = (scheme, data);
        }

        return zooKeeper;
    }

    private bool RequiresTls(string flags) =>
        variable(flags)?.Contains("-Dzookeeper.client.secure=true", StringComparison.OrdinalIgnoreCase) == true;

    private static UsageException Refused(string name, string why) => new($"--backend zookeeper: {name}: {why}");
}
