using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Npgsql;

namespace Tenure;

/// <summary>Creates candidates of elections on PostgreSQL, for programs without a service container.</summary>
public static class PostgresElection
{
    /// <summary>Creates a candidate of an election on PostgreSQL. It connects when it sends its first request.</summary>
    /// <param name="name">The election's name.</param>
    /// <param name="postgres">The PostgreSQL database and the table.</param>
    /// <param name="options">How the candidate takes part.</param>
    /// <param name="timeProvider">The clock for all deadlines; by default the system's.</param>
    /// <param name="loggerFactory">Receives the library's log messages; by default nothing is logged.</param>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    [OverloadResolutionPriority(1)] // A target-typed new() for the options would be ambiguous.
    public static LeaderElection Create(
        string name,
        PostgresOptions postgres,
        LeaderElectionOptions? options = null,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null) =>
        LeaderElection.CreateOnService(name, postgres, postgres.Connect, options, timeProvider, loggerFactory);

    /// <summary>Creates a candidate of an election in the database of a data source, with its credentials and its TLS settings.</summary>
    /// <param name="name">The election's name.</param>
    /// <param name="dataSource">The application's data source. The candidate never disposes of it.</param>
    /// <param name="postgres">Further options, except <see cref="PostgresOptions.ConnectionString"/>.</param>
    /// <param name="options">How the candidate takes part.</param>
    /// <param name="timeProvider">The clock for all deadlines; by default the system's.</param>
    /// <param name="loggerFactory">Receives the library's log messages; by default nothing is logged.</param>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    public static LeaderElection Create(
        string name,
        NpgsqlDataSource dataSource,
        PostgresOptions? postgres = null,
        LeaderElectionOptions? options = null,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null)
    {
        ArgumentNullException.ThrowIfNull(dataSource);
        return Create(name, (postgres ?? new PostgresOptions()).With(dataSource), options, timeProvider, loggerFactory);
    }
}
