using System.Data.Common;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Tenure.Sql;

namespace Tenure;

/// <summary>
/// Elections on MySQL, MariaDB, SQLite and SQL Server, for programs without a service container. With a container, use
/// <c>AddLeaderElection(NAME).UseSql(...)</c>.
/// </summary>
public static class SqlElection
{
    /// <summary>Creates a candidate of an election in the database of a data source. It sends nothing yet.</summary>
    /// <param name="name">The election's name.</param>
    /// <param name="dataSource">The application's data source. The candidate never disposes of it.</param>
    /// <param name="sqlOptions">The table, and how the candidate uses it.</param>
    /// <param name="options">How the candidate takes part.</param>
    /// <param name="timeProvider">The clock for all deadlines; by default the system's.</param>
    /// <param name="loggerFactory">Receives the library's log messages; by default nothing is logged.</param>
    /// <exception cref="ArgumentException">The name is not valid, or the database is not supported.</exception>
    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    public static LeaderElection Create(
        string name,
        DbDataSource dataSource,
        SqlElectionOptions? sqlOptions = null,
        LeaderElectionOptions? options = null,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null)
    {
        ArgumentNullException.ThrowIfNull(dataSource);
        return Create(name, ReservedConnection.Of(dataSource), sqlOptions, options, timeProvider, loggerFactory);
    }

    /// <summary>Creates a candidate of an election in the database that a function connects to.</summary>
    /// <param name="name">The election's name.</param>
    /// <param name="createConnection">Returns a new connection, which the candidate opens and disposes of.</param>
    /// <param name="sqlOptions">The table, and how the candidate uses it.</param>
    /// <param name="options">How the candidate takes part.</param>
    /// <param name="timeProvider">The clock for all deadlines; by default the system's.</param>
    /// <param name="loggerFactory">Receives the library's log messages; by default nothing is logged.</param>
    /// <exception cref="ArgumentException">The name is not valid, or the database is not supported.</exception>
    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    public static LeaderElection Create(
        string name,
        Func<DbConnection> createConnection,
        SqlElectionOptions? sqlOptions = null,
        LeaderElectionOptions? options = null,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null)
    {
        ArgumentNullException.ThrowIfNull(createConnection);
        return Create(name, ReservedConnection.Of(createConnection), sqlOptions, options, timeProvider, loggerFactory);
    }

    private static LeaderElection Create(
        string name,
        ReservedConnection connection,
        SqlElectionOptions? sqlOptions,
        LeaderElectionOptions? options,
        TimeProvider? timeProvider,
        ILoggerFactory? loggerFactory)
    {
        SqlElectionOptions sql = sqlOptions?.Copy() ?? new();
        return LeaderElection.CreateOnService(
            name, sql, context => sql.Connect(context, connection), options, timeProvider, loggerFactory);
    }
}
