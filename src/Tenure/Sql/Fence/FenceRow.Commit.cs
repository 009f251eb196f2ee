using System.Data.Common;

namespace Tenure;

// The end of a fenced transaction.
internal sealed partial class FenceRow
{
    /// <summary>Whether Tenure sees the commit, as it does that of a <see cref="FencedTransaction"/>.</summary>
    public bool OwnsTransaction { get; init; }

    /// <summary>Whether that transaction stores a tick, whose own statements notice an early end.</summary>
    public bool OwnsTick { get; set; }

    /// <summary>Runs a statement that controls the transaction, if the database has one.</summary>
    /// <remarks>It is not cancelled, because nobody would know its outcome.</remarks>
    public async Task ExecuteAsync(string? statement, DbTransaction? transaction)
    {
        if (statement is null) return;
        // A rollback must also run after the lease has ended.
        RunFlow.Exempt();
        await using DbCommand command = connection.CreateCommand();
        command.CommandText = statement;
        command.Transaction = transaction;
        await command.ExecuteNonQueryAsync();
    }

    /// <summary>
    /// Removes the token's marks from a session whose transaction has ended, and that the work no longer uses. Otherwise the next
    /// leader would end the session, which may serve a request by then.
    /// </summary>
    /// <inheritdoc cref="FenceTable.NeedsUnmark"/>
    public async Task UnmarkAsync(FencingToken token, bool willClose)
    {
        CallerContext.Leave();
        if (!table.NeedsUnmark(token, willClose)) return;
        RunFlow.Exempt();
        try
        {
            string statement = (OwnsTransaction ? null : table.UnmarkIfIdle) ?? table.Unmark!;
            await using DbCommand command = Command(statement, transaction: null, token);
            if (await command.ExecuteScalarAsync() is not (0 or 0L)) table.OnUnmarked(connection, token);
        }
        catch (Exception exception) when (exception is DbException or InvalidOperationException)
        {
            // A mark that stays is safe, and this error must not hide the outcome of the transaction.
        }
    }

    /// <summary>Marks the session outside a transaction. Returns whether the row has this token.</summary>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    public async Task<bool> MarkAsync(FencingToken token, CancellationToken cancellationToken)
    {
        string statement = table.OnMarking(connection) + table.MarkSession + table.AfterMark;
        await using DbCommand command = Command(statement, transaction: null, token);
        FenceStatus status = (await ReadAsync(command, cancellationToken)).Status;
        table.OnMarked(connection, token);
        return Has(token, status);
    }

    /// <summary>Undoes <see cref="MarkAsync"/> before the connection closes. Returns whether the server has confirmed that.</summary>
    public async Task<bool> UnmarkSessionAsync(FencingToken token)
    {
        RunFlow.Exempt();
        await UnmarkAsync(token, willClose: true);
        if (table.UnmarkSession is not { } statement) return false;
        try
        {
            await using DbCommand command = Command(statement, transaction: null, token);
            return await command.ExecuteScalarAsync() is true;
        }
        catch (Exception exception) when (exception is DbException or InvalidOperationException)
        {
            return false;
        }
    }

    /// <summary>Runs a step that fails if the transaction of this public method was aborted or has ended.</summary>
    public async Task RequireIntactAsync(string method, Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (Exception exception) when (exception is InvalidOperationException
            || (exception is DbException error && Classify(error) == SqlErrorKind.NotIntact))
        {
            throw new FenceException(
                FenceProblem.TransactionAborted,
                $"The fenced transaction of {Subject} ended before its work did, so {method} could not complete it. The "
                + "work must not catch an error that aborts the transaction, and must not commit or roll back itself.",
                exception);
        }
    }
}
