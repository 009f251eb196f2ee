using System.CommandLine;
using System.CommandLine.Parsing;
using System.Data.Common;
using Npgsql;
using Tenure.Cli.Parsing;
using Tenure.Postgres;

namespace Tenure.Cli.Backends;

/// <summary>
/// Elections in a PostgreSQL database. Settings that are missing in the connection string come from the environment, as
/// for PostgreSQL's own programs. Npgsql reads some of them, such as <c>PGPASSWORD</c> and the file in
/// <c>PGPASSFILE</c>, and <see cref="PostgresVariables"/> reads the others.
/// </summary>
internal sealed class PostgresService()
    : ElectionService<PostgresOptions>("postgres", PostgresElection.Create, Connection, Schema, Table, FenceTable), ISqlService
{
    private static readonly Option<string?> Schema = CommonOptions.Value(
        "--schema",
        "NAME",
        "The schema of PostgreSQL's table of elections; by default public, or for a new table the connection's Search Path.",
        Identifier);

    public static readonly Option<string?> Table = CommonOptions.Value(
        "--table", "NAME", "The table of elections; by default tenure_election on PostgreSQL, and otherwise tenure_record.", Identifier);

    public static readonly Option<string?> FenceTable = CommonOptions.Value(
        "--fence-table",
        "TABLE",
        "The table of fences in the database, usually tenure_fence. "
            + "With elections in the same PostgreSQL, each new leader raises its fence there.",
        CommonOptions.FenceTableName);

    public Func<DbConnection> Connector(ParseResult parsed, string? text)
    {
        NpgsqlConnectionStringBuilder settings = new(text is null ? Read(parsed, null).ConnectionString : PostgresVariables.Complete(text));
        ArgumentException.ThrowIfNullOrEmpty(settings.Host);
        if (settings.Host.Contains(',', StringComparison.Ordinal)) settings.TargetSessionAttributes = "read-write";
        return () => new NpgsqlConnection(settings.ConnectionString);
    }

    protected override PostgresOptions Read(ParseResult parsed, LeaderElectionOptions? options)
    {
        PostgresOptions postgres = new()
        {
            ConnectionString = PostgresVariables.Complete(parsed.GetValue(Connection) ?? PlaceVariable.Read("TENURE_POSTGRES"))
                ?? throw new UsageException("set --connection or TENURE_POSTGRES to the connection string of PostgreSQL"),
            // Only a candidate raises a fence. Other commands may name a table that is in another database.
            FenceTable = options is null ? null : parsed.GetValue(FenceTable),
        };
        if (parsed.GetValue(Schema) is { } schema) postgres.Schema = schema;
        if (parsed.GetValue(Table) is { } table) postgres.Table = table;
        if (options is null) postgres.AttemptTimeout = OneShotTimeout;
        return postgres;
    }

    /// <summary>The user and the password do not matter here.</summary>
    protected override IEnumerable<string> Address(PostgresOptions service) =>
        [ConnectionText.Place(new NpgsqlConnectionStringBuilder(service.ConnectionString)), $"{service.Schema}.{service.Table}"];

    /// <summary>The name that messages show is unqualified if the search path may choose the schema.</summary>
    public override string Place(ParseResult parsed) => Read(parsed, null) is { FollowsSearchPath: true } service
        ? $"on {Name} at {Address(service).First()}, {service.Table}"
        : base.Place(parsed);

    private static string Identifier(ArgumentResult result, string option) => CommonOptions.Check(
        result, option, PostgresName.IsValid, $"it must have 1 to {PostgresName.MaxBytes} bytes and no control characters");
}
