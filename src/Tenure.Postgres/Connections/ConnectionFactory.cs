using System.Diagnostics;
using System.Runtime.ExceptionServices;
using Npgsql;
using Tenure.Sql;

namespace Tenure.Postgres;

/// <summary>Opens physical connections with blocking I/O and the newest credentials. They belong to no pool of Npgsql.</summary>
/// <param name="connectionStrings">The connection string as each election knows it now. They differ only in credentials.</param>
/// <param name="application">The application's data source, if the connection string is its own.</param>
/// <param name="keepAlive">The interval of keep-alive messages in seconds, unless the connection string sets one.</param>
internal sealed class ConnectionFactory(IEnumerable<string> connectionStrings, ApplicationDataSource? application, int keepAlive = 0)
{
    private const string ApplicationName = "tenure";

    /// <summary>Timers have a limit, and <c>Connection Lifetime</c> has none.</summary>
    private static readonly TimeSpan MaxLifetime = TimeSpan.FromDays(20);

    /// <summary>The time after which the application would use another server if its database has moved; null for never.</summary>
    public static TimeSpan? LifetimeOf(string connectionString)
    {
        NpgsqlConnectionStringBuilder settings = new(connectionString);
        List<TimeSpan?> limits = [];
        if (settings.ConnectionLifetime > 0) limits.AddRange(TimeSpan.FromSeconds(settings.ConnectionLifetime), MaxLifetime);
        if (!settings.Pooling) limits.Add(ConnectionReplacement.RecheckInterval);
        if (settings.Host?.Contains(',', StringComparison.Ordinal) == true)
            limits.AddRange(TimeSpan.FromSeconds(Math.Max(1, settings.HostRecheckSeconds)), MaxLifetime);
        return limits.Min();
    }

    /// <summary>Opens a connection. If the server refuses one election's credentials, those of the others are tried.</summary>
    /// <param name="firstHost">Of several hosts, the position of the one to try first. It lets an attempt skip a host that hangs.</param>
    /// <param name="isReplacement">Whether the caller has a connection that still works.</param>
    public NpgsqlConnection Open(int firstHost = 0, bool isReplacement = false)
    {
        // A connection from the application's pool follows the application's tracing options.
        using Activity untraced = Untraced.Start();
        NpgsqlConnection connection = LogIn(firstHost, isReplacement);
        return isReplacement ? HostChoice.RequirePrimary(connection) : connection;
    }

    private NpgsqlConnection LogIn(int firstHost, bool isReplacement)
    {
        if (application is { MustLendConnections: true }) return application.Borrow(isReplacement);

        ExceptionDispatchInfo? refusal = null;
        foreach (string connectionString in connectionStrings.Distinct())
        {
            try
            {
                string[] hosts = new NpgsqlConnectionStringBuilder(connectionString).Host!.Split(',', StringSplitOptions.TrimEntries);
                if (hosts is [var only]) return Open(Settings(connectionString, only));
                int first = firstHost % hosts.Length;
                return HostChoice.Open(
                    hosts[first..].Concat(hosts[..first]), host => Open(Settings(connectionString, host)), isReplacement);
            }
            catch (PostgresException exception) when (exception.SqlState is ['2', '8', ..] or PostgresErrorCodes.ProtocolViolation)
            {
                refusal = ExceptionDispatchInfo.Capture(exception);
            }
        }

        refusal?.Throw();
        throw new ObjectDisposedException(nameof(LeaderElection));
    }

    /// <summary>
    /// Each connection gets a new data source, because a data source keeps its credentials. The connection outlives it.
    /// </summary>
    private NpgsqlConnection Open(NpgsqlConnectionStringBuilder settings)
    {
        NpgsqlDataSourceBuilder builder = new(settings.ConnectionString);
        builder.ConfigureTypeLoading(loading => loading.EnableTypeLoading(false)); // We use only built-in types.
        builder.ConfigureTracing(
            tracing => tracing.ConfigureCommandFilter(_ => false).ConfigureBatchFilter(_ => false).EnablePhysicalOpenTracing(false));
        application?.ShareCredentialsWith(builder);
        using NpgsqlDataSource source = builder.Build();
        return source.OpenConnection();
    }

    /// <summary>
    /// A connection may go through a pooler in transaction mode, so nothing may be stored in its session. It must not join
    /// an ambient transaction either.
    /// </summary>
    private NpgsqlConnectionStringBuilder Settings(string connectionString, string host)
    {
        NpgsqlConnectionStringBuilder settings = new(ConnectionText.WithoutMultiplexing(connectionString))
        {
            Host = host,
            TargetSessionAttributes = null,
            Pooling = false,
            MaxAutoPrepare = 0,
            Enlist = false,
            CancellationTimeout = -1,
            TcpKeepAlive = true,
        };
        settings.ApplicationName ??= Environment.GetEnvironmentVariable("PGAPPNAME") ?? ApplicationName;
        if (settings.KeepAlive == 0) settings.KeepAlive = keepAlive;
        return settings;
    }
}
