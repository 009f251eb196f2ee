using Tenure.Sql;

namespace Tenure;

/// <summary>
/// The definitions of the tables that the package Tenure.Postgres uses. They are here because a migration of EF Core
/// creates them without that package.
/// </summary>
internal sealed class PostgresElectionTables(string schema, string table) : IElectionTables
{
    public const string DefaultSchema = "public";
    public const string DefaultTable = "tenure_election";
    public const string RecordSuffix = "_record";

    private readonly string _elections = PostgresName.Quote(schema, table);
    private readonly string _records = PostgresName.Quote(schema, table + RecordSuffix);

    public IReadOnlyList<string> Names { get; } = [$"{schema}.{table}", $"{schema}.{table}{RecordSuffix}"];

    public string Create => $"""
        {PostgresSchemaStatements.CreateClosed(CreateElections(_elections), _elections)};
        {PostgresSchemaStatements.CreateClosed(CreateRecords(_records), _records)}
        """;

    public string Grant(string user) => $"GRANT SELECT, INSERT, UPDATE ON {_elections}, {_records} TO {user}";

    public static string CreateElections(string quotedName) => $"""
        CREATE TABLE IF NOT EXISTS {quotedName} (
            election text PRIMARY KEY,
            token bigint NOT NULL,
            holder text,
            lease_id uuid,
            expires timestamptz NOT NULL
        )
        """;

    public static string CreateRecords(string quotedName) => $"""
        CREATE TABLE IF NOT EXISTS {quotedName} (
            election text,
            key text,
            version bigint NOT NULL,
            content bytea NOT NULL,
            PRIMARY KEY (election, key)
        )
        """;
}
