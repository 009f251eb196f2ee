using System.Data.Common;

namespace Tenure;

/// <summary>The list of SQL databases. No other code outside a database's folder names one.</summary>
/// <remarks>Each fenced write searches the list, so the searches allocate nothing.</remarks>
internal static class SqlProviders
{
    /// <summary>In the order in which help and error messages list them.</summary>
    public static readonly SqlProvider[] All =
    [
        PostgresProvider.Instance,
        MySqlProvider.Instance,
        SqliteProvider.Instance,
        SqlServerProvider.Instance,
    ];

    public static SqlProvider Of(SqlDialect dialect)
    {
        foreach (SqlProvider provider in All)
        {
            if (provider.Dialect == dialect) return provider;
        }

        throw new ArgumentOutOfRangeException(nameof(dialect), dialect, $"Use a member of {nameof(SqlDialect)}.");
    }

    /// <summary>Returns null for an unknown driver, and for a profiler's wrapper.</summary>
    public static SqlProvider? Find(DbConnection connection)
    {
        string type = connection.GetType().Name;
        foreach (SqlProvider provider in All)
        {
            if (provider.MatchesConnection(type)) return provider;
        }

        return null;
    }

    /// <param name="connection">A connection, which need not be open.</param>
    /// <param name="options">The type of the options that can name the dialect instead.</param>
    /// <exception cref="ArgumentException">The database is unknown or experimental.</exception>
    public static SqlProvider Detect(DbConnection connection, string options) => Find(connection) switch
    {
        null => throw new ArgumentException(
            $"A connection of the type {connection.GetType().Name} does not identify its database: set {options}.Dialect.",
            nameof(connection)),
        { IsExperimental: true } provider => throw new ArgumentException(
            $"Support for {provider.Products[0]} is experimental: to use it, set {options}.Dialect to SqlDialect.{provider.Dialect}.",
            nameof(connection)),
        var provider => provider,
    };
}
