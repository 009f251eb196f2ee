using System.Data;
using System.Data.Common;

namespace Tenure;

/// <summary>The fenced transaction of one command. Disposing of it rolls back what would not be committed without Tenure.</summary>
internal sealed class CommandTransaction(DbTransaction transaction, DbConnection connection) : IDisposable, IAsyncDisposable
{
    private const string Savepoint = "SAVEPOINT tenure_command";

    /// <summary>Whether the statements before a failed one have to commit.</summary>
    private bool _keepsEarlierStatements;

    public DbTransaction Inner => transaction;

    /// <summary>Whether the command's own SQL may commit or roll back.</summary>
    public bool MayEndItself { get; set; }

    /// <summary>Whether the command commits when its last row has been read, although its reader stays open.</summary>
    public bool EndsWithRows { get; private set; }

    /// <summary>Whether the command may have more than one statement.</summary>
    public bool HasSeveral { get; private set; }

    /// <summary>Follows the commit or the rollback.</summary>
    public Func<Task>? OnEndedAsync { get; init; }

    /// <summary>Returns the isolation level that the command would have without Tenure, as far as the application has set it.</summary>
    public static IsolationLevel LevelOf(DbConnection connection, string code) =>
        SessionStatements.LevelOf(code) is not IsolationLevel.Unspecified and var own
            ? own
            : FencedConnection.Find(connection)?.Level ?? IsolationLevel.Unspecified;

    /// <summary>Returns the error for a statement that the database has refused only because of this transaction.</summary>
    public static InvalidOperationException Refuse(string code, DbException cause) => new(
        $"A job or a work cannot run {StatementText.Quote(code)} in its fenced transaction: {OneLine.Of(cause.Message).TrimEnd('.')}. "
        + "Run it inside Leadership.Suppress(), where it is not fenced.",
        cause);

    /// <summary>Npgsql allows none after a positional parameter, or one for output.</summary>
    public static bool AllowsSecondStatement(DbParameter parameter) =>
        parameter is { ParameterName: not "", Direction: ParameterDirection.Input };

    /// <summary>Puts the command into this transaction, and lets its statements commit when they would without it.</summary>
    /// <param name="command">It is about to run.</param>
    /// <param name="table">The fence's table.</param>
    /// <param name="code">Its text as from <see cref="StatementText.CodeOf"/>, if the application has written it.</param>
    /// <param name="returnsRows">Whether the application gets a reader.</param>
    public async Task AdmitAsync(DbCommand command, FenceTable table, string code, bool returnsRows)
    {
        CallerContext.Leave();
        command.Transaction = transaction;
        if (MayEndItself) return;
        bool isProcedure = command.CommandType != CommandType.Text || TransactionStatements.CallsProcedure(code);
        HasSeveral = isProcedure || command.CommandText.AsSpan().TrimEnd("; \r\n").Contains(';');
        // A loop over the claimed rows would otherwise hold their locks, and a crash in it would undo the claim.
        if (returnsRows && !isProcedure && table.CommitAfterEffect is { } commit && StatementText.Writes(code)
            && command.Parameters.Cast<DbParameter>().All(AllowsSecondStatement))
        {
            command.CommandText += code.TrimEnd().EndsWith(';') ? $"\n{commit}" : $"\n;{commit}";
            MayEndItself = true;
        }

        EndsWithRows = table.Provider.Server is null;
        // On SQLite, even one statement can keep some of its rows.
        if (!table.Provider.CommitsEachStatement || !(HasSeveral || table.Provider.Server is null)) return;
        // A procedure may begin a transaction of its own, which must not commit after an error. That removes this savepoint.
        // If the connection is lost here, the command reports that.
        await ((Task)connection.ReadValueAsync(Savepoint, transaction, CancellationToken.None)).SuppressThrowing();
        _keepsEarlierStatements = true;
    }

    public void Commit()
    {
        try
        {
            _keepsEarlierStatements = false;
            transaction.Commit();
        }
        catch (InvalidOperationException) when (MayEndItself && connection.State == ConnectionState.Open)
        {
            // The driver has noticed the end. An error would make the application repeat what has committed.
        }
    }

    public async Task CommitAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        try
        {
            _keepsEarlierStatements = false;
            await transaction.CommitAsync(cancellationToken);
        }
        catch (InvalidOperationException) when (MayEndItself && connection.State == ConnectionState.Open)
        {
            // As in Commit.
        }
    }

    public void Dispose()
    {
        try
        {
            if (_keepsEarlierStatements) Synchronously.Run(TryKeepAsync);
            transaction.Dispose();
        }
        finally
        {
            ReopenCheck.EndImplicit(connection);
            if (OnEndedAsync is not null) Synchronously.Run(OnEndedAsync);
        }
    }

    public async ValueTask DisposeAsync()
    {
        CallerContext.Leave();
        if (_keepsEarlierStatements) await TryKeepAsync();
        await Rollback.OrCloseAsync(transaction, connection);
        ReopenCheck.EndImplicit(connection);
        if (OnEndedAsync is not null) await OnEndedAsync();
    }

    /// <summary>The caller gets the command's own error.</summary>
    private async Task TryKeepAsync()
    {
        await KeepAsync().SuppressThrowing();

        async Task KeepAsync()
        {
            await connection.ReadValueAsync($"RELEASE {Savepoint}", transaction, CancellationToken.None);
            await CommitAsync();
        }
    }
}
