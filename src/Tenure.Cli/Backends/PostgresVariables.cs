using System.Runtime.InteropServices;
using Npgsql;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Backends;

/// <summary>
/// Reads those variables of PostgreSQL's own programs that Npgsql does not read. Variables that name the server count
/// only if the connection string has no host, because they belong together. Variables that would make the connection
/// safer, but are not supported, are refused.
/// </summary>
internal static class PostgresVariables
{
    private static readonly string[] Places = ["PGSERVICE", "PGHOSTADDR"];

    private static readonly string[] Safeguards =
        ["PGSSLCRL", "PGSSLCRLDIR", "PGSSLMINPROTOCOLVERSION", "PGSSLCERTMODE", "PGREQUIREPEER", "PGREQUIRESSL"];

    /// <summary>
    /// The file of trusted certificates for PostgreSQL's programs and Npgsql, unless PGSSLROOTCERT names another.
    /// </summary>
    private static string DefaultRoots => Path.Combine(Variable("HOME") ?? "/", ".postgresql", "root.crt");

    /// <summary>Adds the variables' settings to the connection string. Returns null if neither names a server.</summary>
    public static string? Complete(string? text)
    {
        NpgsqlConnectionStringBuilder connection;
        try
        {
            connection = new NpgsqlConnectionStringBuilder(text);
        }
        catch (Exception exception) when (exception is ArgumentException or FormatException or KeyNotFoundException or InvalidCastException)
        {
            return text; // Npgsql or our own check reports the error later.
        }

        string given = connection.ConnectionString;
        if (string.IsNullOrEmpty(connection.Host))
        {
            Refuse(Places, "name the server in --connection");
            if (PlaceVariable.Read("PGHOST") is not { } hosts) return text;
            SetPlace(connection, hosts.Split(','), Variable("PGPORT")?.Split(',') ?? []);
        }

        Refuse(Safeguards, "set the security of the connection in the connection string");
        if (Variable("PGSSLROOTCERT") == "system")
            throw new UsageException("PGSSLROOTCERT 'system': it must be a file of certificates; "
                + "to trust the system's certificates, unset it and set PGSSLMODE=verify-full");
        if (!connection.ShouldSerialize("SSL Mode") && Variable("PGSSLMODE") is { } mode) connection.SslMode = Mode(mode);
        if (!connection.ShouldSerialize("Channel Binding") && Variable("PGCHANNELBINDING") is { } binding)
            connection.ChannelBinding = Parse<ChannelBinding>("PGCHANNELBINDING", binding, "disable, prefer, require");
        if (!connection.ShouldSerialize("GSS Encryption Mode") && Variable("PGGSSENCMODE") is null && LacksKerberos())
            connection.GssEncryptionMode = GssEncryptionMode.Disable;
        return connection.ConnectionString == given ? text : connection.ConnectionString;
    }

    /// <summary>Npgsql tries GSS first. Without this library it goes on, but the runtime prints two lines that read as errors.</summary>
    private static bool LacksKerberos() => OperatingSystem.IsLinux() && !NativeLibrary.TryLoad("libgssapi_krb5.so.2", out _);

    /// <summary>Sets the hosts and ports. There are as many ports as hosts, or one port for all.</summary>
    private static void SetPlace(NpgsqlConnectionStringBuilder connection, string[] hosts, string[] ports)
    {
        if (ports.Any(port => !ushort.TryParse(port, out ushort number) || number == 0)
            || (ports.Length > 1 && ports.Length != hosts.Length))
            throw new UsageException(
                $"PGPORT '{string.Join(',', ports)}': it must be one port from 1 to 65535, or one for each host of PGHOST");
        if (ports.Length == 1) connection.Port = ushort.Parse(ports[0]);
        connection.Host = string.Join(',', ports.Length > 1 ? hosts.Zip(ports, (host, port) => $"{host}:{port}") : hosts);
        if (Variable("PGDATABASE") is { } database) connection.Database ??= database;
    }

    /// <summary>
    /// With "require", PostgreSQL's programs also verify the server's certificate if the user has a file of trusted
    /// certificates.
    /// </summary>
    private static SslMode Mode(string text)
    {
        SslMode mode = Parse<SslMode>("PGSSLMODE", text, "disable, allow, prefer, require, verify-ca, verify-full");
        return mode == SslMode.Require && (Variable("PGSSLROOTCERT") is not null || File.Exists(DefaultRoots)) ? SslMode.VerifyCA : mode;
    }

    private static T Parse<T>(string name, string text, string choices)
        where T : struct, Enum =>
        text.All(letter => char.IsAsciiLetterLower(letter) || letter == '-')
            && Enum.TryParse(text.Replace("-", "", StringComparison.Ordinal), ignoreCase: true, out T value)
            ? value
            : throw new UsageException($"{name} '{text}': it must be one of {choices}");

    private static void Refuse(string[] names, string instead)
    {
        if (names.FirstOrDefault(name => Variable(name) is not null) is { } set)
            throw new UsageException($"{set} is set, but it is not supported here; unset it and {instead}");
    }

    private static string? Variable(string name) => ElectionService.Variable(name);
}
