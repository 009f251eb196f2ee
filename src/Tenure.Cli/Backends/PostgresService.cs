using System.CommandLine;
using Npgsql;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Backends;

/// <summary>
/// Elections in a PostgreSQL database. Settings that are missing in the connection string come from the environment, as
/// for PostgreSQL's own programs. Npgsql reads some of them, such as <c>PGPASSWORD</c> and the file in
/// <c>PGPASSFILE</c>, and <see cref="PostgresVariables"/> reads the others.
/// </summary>
internal sealed class PostgresService() : ElectionService<PostgresOptions>("postgres", Connection, FenceTable)
{
    private static readonly Option<string?> Connection = new("--connection")
    {
        Description = "The connection to PostgreSQL, such as Host=db;Database=app;Username=app; by default $TENURE_POSTGRES, or $PGHOST.",
        HelpName = "TEXT",
        CustomParser = result => CommonOptions.NotEmpty(result, "--connection"),
    };

    private static readonly Option<string?> FenceTable = new("--fence-table")
    {
        Description = "The table of fences in the same PostgreSQL, usually tenure_fence. Whoever wins the election raises its fence there.",
        HelpName = "TABLE",
        CustomParser = result => CommonOptions.FenceTableName(result, "--fence-table"),
    };

    protected override PostgresOptions Read(ParseResult parsed, LeaderElectionOptions? options) => new()
    {
        ConnectionString = PostgresVariables.Complete(parsed.GetValue(Connection) ?? PlaceVariable.Read("TENURE_POSTGRES"))
            ?? throw new CommandFailedException("set --connection or TENURE_POSTGRES to the connection string of PostgreSQL", ExitCode.WrongUsage),
        FenceTable = parsed.GetValue(FenceTable),
    };

    /// <summary>The user and the password do not matter here.</summary>
    protected override IEnumerable<string> Address(PostgresOptions service)
    {
        var connection = new NpgsqlConnectionStringBuilder(service.ConnectionString);
        return [$"{connection.Host}:{connection.Port}/{connection.Database ?? connection.Username}", $"{service.Schema}.{service.Table}"];
    }
}
