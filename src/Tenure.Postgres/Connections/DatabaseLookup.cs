using System.Data.Common;
using Npgsql;

namespace Tenure.Postgres;

/// <summary>Finds the database that the application has registered, for options that do not name one themselves.</summary>
internal static class DatabaseLookup
{
    /// <summary>Returns null if the options have a connection string, or the host has no database.</summary>
    public static DbDataSource? Only(ApplicationClients clients, PostgresOptions postgres) =>
        postgres.HasConnectionString ? null : RequireNpgsql(clients.OnlyDatabase<NpgsqlDataSource>("UsePostgres"));

    public static DbDataSource? OfContext(ApplicationClients clients, Type context) => RequireNpgsql(clients.DatabaseOf(context));

    /// <summary>
    /// Replaces a connection's name in the options, and returns its data source if it has one. That comes first, because it
    /// may have credentials that the connection string of the same name lacks.
    /// </summary>
    public static DbDataSource? Named(ApplicationClients clients, PostgresOptions postgres)
    {
        string name = postgres.ConnectionString;
        if (string.IsNullOrWhiteSpace(name) || name.Contains('=', StringComparison.Ordinal)) return null;
        string? configured = clients.ConnectionString(name);
        NpgsqlDataSource? source = clients.Keyed<NpgsqlDataSource>(name) ?? SourceWithCredentials(clients, configured);
        if (source is not null) postgres.ConnectionString = "";
        else if (configured is not null) postgres.ConnectionString = configured;
        else if (ApplicationClients.IsName(name)) throw clients.Missing<NpgsqlDataSource>(name, orConnectionString: true);
        return source;
    }

    /// <summary>A connection string without a password may rely on the provider of the data source that was made from it.</summary>
    private static NpgsqlDataSource? SourceWithCredentials(ApplicationClients clients, string? configured)
    {
        if (ConnectionText.Problem(configured) is not null) return null;
        NpgsqlConnectionStringBuilder named = new(configured);
        if (named.Password is not null || clients.Keyed<NpgsqlDataSource>(key: null) is not { } source) return null;
        NpgsqlConnectionStringBuilder own = new(source.ConnectionString);
        bool hasSameUser = named.Username is null || named.Username == own.Username;
        bool hasSameTables = ConnectionText.Place(named) == ConnectionText.Place(own) && named.SearchPath == own.SearchPath;
        return hasSameUser && hasSameTables ? source : null;
    }

    public static DbDataSource? RequireNpgsql(DbDataSource? source)
    {
        if (source is null or NpgsqlDataSource) return source;
        using DbConnection connection = source.CreateConnection();
        if (connection is not NpgsqlConnection)
            throw new UnknownClientException(
                $"the context connects with {connection.GetType().DisplayName()}; call UseSql instead of UsePostgres");
        // Only a data source can be asked for a connection to the primary.
        NpgsqlConnectionStringBuilder settings = new(source.ConnectionString);
        bool mayReachStandby = settings.Host?.Contains(',', StringComparison.Ordinal) == true
            && settings.TargetSessionAttributes?.ToUpperInvariant() is not ("PRIMARY" or "READ-WRITE");
        return mayReachStandby && new ApplicationDataSource(source).MustLendConnections
            ? throw new UnknownClientException("the context may connect to a standby; set Target Session Attributes=primary for it")
            : source;
    }
}
