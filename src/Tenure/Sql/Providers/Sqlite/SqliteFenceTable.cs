using System.Data.Common;

namespace Tenure;

/// <summary>The table of fences on SQLite. One transaction at a time can write, so nothing else needs a lock.</summary>
internal sealed class SqliteFenceTable(string name) : FenceTable(SqliteProvider.Instance, name)
{
    public override string Create =>
        $"CREATE TABLE IF NOT EXISTS {Name} (scope TEXT PRIMARY KEY, format INTEGER NOT NULL, number INTEGER NOT NULL, token TEXT)";

    public override string Add(string scope) =>
        $"INSERT OR IGNORE INTO {Name} (scope, format, number) VALUES ('{scope}', {FenceRow.CurrentFormat}, 0)";

    /// <remarks>
    /// A deferred transaction does not have the lock for writing yet. An update takes it, even if it changes nothing.
    /// </remarks>
    public override string Lock { get; } =
        $"UPDATE {name} SET number = number WHERE 0; SELECT format, number, token, 0 FROM {name} WHERE scope = @scope";

    public override string AddJob => $"INSERT OR IGNORE INTO {Name} {JobRows}";

    public override string Raise => $"UPDATE {Name} SET number = @number, token = @token WHERE scope = @scope AND number < @number";

    /// <summary>The driver has to commit, because it keeps track of the transaction.</summary>
    public override bool RaiseCommits => false;

    public override string Condition(string scope, FencingToken token) => $"EXISTS (SELECT 1 FROM {Name} WHERE {Has(scope, token)})";

    public override void Show(DbConnection connection, DbTransaction? transaction, FencingToken token) =>
        SqliteSession.Show(connection, transaction, token);
}
