using Tenure.Sql;

namespace Tenure;

/// <summary>
/// All tables that Tenure uses in a SQL database. After their <see cref="Script"/>, a service needs no right to create
/// tables.
/// </summary>
public sealed class TenureTables
{
    /// <summary>
    /// Increases when the script creates or grants something new. The next migration of EF Core then has the new script.
    /// </summary>
    internal const int Version = 1;

    /// <summary>The elections, jobs and job sets that get a fence.</summary>
    public IReadOnlyList<string> Fences { get; init; } = [];

    /// <summary>The groups that get a fence.</summary>
    public IReadOnlyList<string> Groups { get; init; } = [];

    /// <summary>
    /// An existing user or role that gets the privileges which a service needs; by default nobody. Write the name without
    /// quotes, and on MySQL and MariaDB as <c>user</c> or <c>user@host</c>.
    /// </summary>
    public string? GrantTo { get; init; }

    /// <summary>The service's <see cref="SqlFenceOptions.Table"/>; by default <c>tenure_fence</c>.</summary>
    public string FenceTable { get; init; } = SqlFenceOptions.DefaultTable;

    /// <summary>The option <c>Table</c> of <c>UsePostgres</c> or <c>UseSql</c>, if the service sets it.</summary>
    public string? ElectionTable { get; init; }

    /// <summary>The option <c>Schema</c> of <c>UsePostgres</c>, if the service sets it.</summary>
    public string? ElectionSchema { get; init; }

    /// <summary>Returns the names of the tables without their schemas, for a tool that resets all other tables of a test.</summary>
    /// <param name="dialect">The database.</param>
    public IReadOnlyList<string> Names(SqlDialect dialect)
    {
        SqlProvider provider = SqlProviders.Of(dialect);
        IEnumerable<string> all = provider.Elections(ElectionSchema, ElectionTable).Names.Concat(NamesOf(provider.Fences(FenceTable)));
        return [.. all.Select(name => name.Split('.')[^1])];
    }

    /// <summary>
    /// Returns a script that creates the missing tables and fences, and grants the privileges. It changes no existing
    /// row. One command can run the text, and so can the database's own client.
    /// </summary>
    /// <param name="dialect">The database.</param>
    /// <exception cref="ArgumentException">A name is not valid in this database, or two tables have the same name.</exception>
    public string Script(SqlDialect dialect)
    {
        SqlProvider provider = SqlProviders.Of(dialect);
        SqlFenceOptions options = new() { Table = FenceTable };
        options.ThrowIfInvalid();
        IEnumerable<SqlFence> fences =
        [
            .. Fences.Select(name => new SqlFence(name, options)),
            .. Groups.Select(name => SqlFence.ForGroup(name, options)),
        ];
        IElectionTables elections = provider.Elections(ElectionSchema, ElectionTable);
        FenceTable table = provider.Fences(FenceTable);
        ThrowIfShared(elections, table);
        string? user = GrantTo is null ? null : provider.QuoteUser(Checked(GrantTo));

        List<string> statements = [.. provider.PrepareSchemas(this, user), elections.Create, table.Create];
        statements.Add(table.Positions.Create);
        statements.AddRange(fences.Select(fence => table.Add(FenceRow.KeyOf(fence.Scope, fence.IsGroup))).Distinct());
        if (user is not null) statements.AddRange(elections.Grant(user), table.Grant(user), table.Positions.Grant(user));
        return string.Join('\n', statements.Select(statement => $"{statement};")).ReplaceLineEndings("\n");
    }

    private static string[] NamesOf(FenceTable fences) => [fences.Name, fences.Positions.PositionName, fences.Positions.LogName];

    private static void ThrowIfShared(IElectionTables elections, FenceTable fences)
    {
        string[] ofFences = NamesOf(fences);
        if (elections.Names.FirstOrDefault(name => ofFences.Any(other => MayBeSameTable(name, other))) is not { } shared) return;
        throw new ArgumentException(
            $"The table '{shared}' cannot serve both elections and fences: choose another ElectionTable (--election-table).");
    }

    /// <summary>
    /// Whether two names may mean one table. A name without a schema can be in any schema, and whether case matters depends on the
    /// server.
    /// </summary>
    private static bool MayBeSameTable(string one, string other) => one.Split('.').AsEnumerable().Reverse()
        .Zip(other.Split('.').AsEnumerable().Reverse())
        .All(parts => parts.First.Equals(parts.Second, StringComparison.OrdinalIgnoreCase));

    private static string Checked(string user) => string.IsNullOrWhiteSpace(user) || user.Any(char.IsControl)
        ? throw new ArgumentException("The user who gets the privileges must have a name, without control characters.")
        : user;
}
