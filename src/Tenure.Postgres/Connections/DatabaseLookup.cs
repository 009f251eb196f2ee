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
        NpgsqlDataSource? keyed = clients.Keyed<NpgsqlDataSource>(name);
        if (keyed is not null) postgres.ConnectionString = "";
        else if (clients.ConnectionString(name) is { } configured) postgres.ConnectionString = configured;
        else if (ApplicationClients.IsName(name)) throw clients.Missing<NpgsqlDataSource>(name, orConnectionString: true);
        return keyed;
    }

    private static DbDataSource? RequireNpgsql(DbDataSource? source)
    {
        if (source is null or NpgsqlDataSource) return source;
        using DbConnection connection = source.CreateConnection();
        if (connection is NpgsqlConnection) return source;
        throw new UnknownClientException($"the context connects with {connection.GetType().Name}; call UseSql instead of UsePostgres");
    }
}
