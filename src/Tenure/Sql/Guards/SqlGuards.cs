using System.Data.Common;

namespace Tenure;

/// <summary>The statements that let a table refuse changes without the present token, in one kind of database.</summary>
internal abstract class SqlGuards
{
    /// <summary>Lets the open transaction pass all guards, until <see cref="EndBypass"/>.</summary>
    public abstract string BeginBypass { get; }

    public abstract string EndBypass { get; }

    /// <summary>
    /// Selects a statement that gives a transaction of another session the schemas of this one. Null if a session can
    /// choose only its database.
    /// </summary>
    public virtual string? ReadSchemaChoice => null;

    /// <summary>
    /// Selects one text with the tables of the session's database whose guards spoil its dumps, or NULL. Null if no
    /// version has created such a guard.
    /// </summary>
    public virtual string? ListSpoiled => null;

    /// <summary>Creates the guard, in place of the one that the table has. One command can run the text.</summary>
    public abstract string Create(TableGuard guard);

    /// <summary><see cref="Create"/>, for the database's own command-line client.</summary>
    public virtual string CreateInClient(TableGuard guard) => Create(guard);

    /// <summary>Removes the table's guard, if it has one.</summary>
    public abstract string Drop(string table);

    /// <summary>
    /// Removes the triggers that keep a partition column from being changed, and leaves the check of the token. Null if
    /// no trigger does that.
    /// </summary>
    public virtual string? ReleaseColumns(string table) => null;

    /// <summary>Creates the guard if it is missing and its table fits; null if a script cannot decide that.</summary>
    public virtual string? Restore(TableGuard guard) => null;

    /// <summary>A query that returns a row if the table exists, and has the guard's partition columns.</summary>
    public abstract string FindTable(TableGuard guard);

    /// <summary>A query that returns a row if the table has no transactions; null if all tables have them.</summary>
    public virtual string? FindWithoutRollback(string table) => null;

    /// <summary>A query that returns a row if the guard has a trigger for the event, which is switched on.</summary>
    public abstract string Find(TableGuard guard, string change);

    /// <summary>A query that returns a row if the user as whom the guard runs is gone; null if guards outlive their creator.</summary>
    public virtual string? FindLostCreator(TableGuard guard) => null;

    /// <summary>Precedes a migration that no rollback would undo, and that could not be repeated after a refusal half way.</summary>
    /// <exception cref="FenceException">The user lacks a right that the plan needs.</exception>
    public virtual Task RequireRightsAsync(
        DbConnection connection, DbTransaction? transaction, GuardPlan plan, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary><see cref="RequireRightsAsync"/> for the database's own client; null if a failed script is rolled back.</summary>
    public virtual string? RequireRightsInScript(bool createsGuards, bool isIdempotent) => null;

    public async Task<GuardState> ReadStateAsync(
        DbConnection connection, DbTransaction? transaction, TableGuard guard, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        GuardState state = GuardState.Present;
        foreach (string change in guard.Events)
        {
            if (await HasRowAsync(Find(guard, change))) continue;
            if (!await IsHiddenAsync(guard, change, HasRowAsync)) return GuardState.Missing;
            state = GuardState.Hidden;
        }

        return state;

        async Task<bool> HasRowAsync(string query) =>
            await connection.ReadValueAsync(query, transaction, cancellationToken) is not null;
    }

    /// <summary>Whether a trigger that <see cref="Find"/> did not return may be on the table nevertheless.</summary>
    protected virtual Task<bool> IsHiddenAsync(TableGuard guard, string change, Func<string, Task<bool>> hasRow) =>
        Task.FromResult(false);

    protected static string Quote(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    protected static string Lines(IEnumerable<string> lines) => string.Join('\n', lines);
}
