using System.Data.Common;

namespace Tenure;

/// <summary>The statements that let a table refuse changes without the present token, in one kind of database.</summary>
internal abstract class SqlGuards
{
    /// <summary>Lets the open transaction pass all guards, until <see cref="EndBypass"/>.</summary>
    public abstract string BeginBypass { get; }

    public abstract string EndBypass { get; }

    /// <summary>Creates the guard, in place of the one that the table has. One command can run the text.</summary>
    public abstract string Create(TableGuard guard);

    /// <summary><see cref="Create"/>, for the database's own command-line client.</summary>
    public virtual string CreateInClient(TableGuard guard) => Create(guard);

    /// <summary>Removes the table's guard, if it has one.</summary>
    public abstract string Drop(string table);

    /// <summary>A query that returns a row if the guard has a trigger for the event, which is switched on.</summary>
    public abstract string Find(TableGuard guard, string change);

    public async Task<bool> ExistsAsync(DbConnection connection, TableGuard guard, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        foreach (string change in guard.Events)
        {
            await using DbCommand command = connection.CreateCommand();
            command.CommandText = Find(guard, change);
            if (!await IsFoundAsync(command, guard, cancellationToken)) return false;
        }

        return true;
    }

    protected virtual async Task<bool> IsFoundAsync(DbCommand find, TableGuard guard, CancellationToken cancellationToken) =>
        await find.ExecuteScalarAsync(cancellationToken) is not null;

    protected static string Quote(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    protected static string Lines(IEnumerable<string> lines) => string.Join('\n', lines);
}
