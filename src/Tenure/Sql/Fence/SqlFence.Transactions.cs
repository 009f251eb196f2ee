using System.Data;
using System.Data.Common;

namespace Tenure;

// Fenced transactions that the caller commits.
public sealed partial class SqlFence
{
    /// <inheritdoc cref="BeginTransactionAsync(DbConnection, FencingToken, IsolationLevel, CancellationToken)"/>
    public Task<DbTransaction> BeginTransactionAsync(
        DbConnection connection, FencingToken token, CancellationToken cancellationToken = default) =>
        BeginTransactionAsync(connection, token, IsolationLevel.Unspecified, cancellationToken);

    /// <summary>
    /// Begins a transaction that can commit only if the token belongs to the present leader. It is the driver's own
    /// transaction. While it is open, no other leader's token can be accepted. The leader's own transactions run beside
    /// each other.
    /// </summary>
    /// <remarks>
    /// <para>Prefer <c>ExecuteAsync</c>, which also notices a transaction that the database has aborted.</para>
    /// <para>
    /// If the transaction loses its connection, reopening the connection checks the token again, and throws a
    /// <see cref="FenceRefusedException"/> for a former leader.
    /// </para>
    /// <para>
    /// On MariaDB and MySQL, a transaction can end before you commit it: <c>TRUNCATE</c> and other changes of tables
    /// commit it, and a deadlock rolls it back. What follows on the connection is fenced only by
    /// <c>RaiseAsync</c> of the next leader, which ends the connection. So after an error, begin again with this
    /// method.
    /// </para>
    /// </remarks>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    /// <exception cref="FenceException">The fence could not check the token.</exception>
    public Task<DbTransaction> BeginTransactionAsync(
        DbConnection connection, FencingToken token, IsolationLevel isolationLevel, CancellationToken cancellationToken = default)
    {
        ReopenCheck.MarkFlow();
        return BeginAndWatchAsync(connection, token, isolationLevel, TransactionKind.Explicit, isHeld: null, cancellationToken);
    }

    /// <summary>
    /// Checks the token in a transaction that somebody else began, for example Entity Framework. Call this before the
    /// transaction's first read, write and savepoint. From then on, the transaction is like one of
    /// <c>BeginTransactionAsync</c>.
    /// </summary>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    /// <exception cref="FenceException">The fence could not check the token.</exception>
    /// <exception cref="InvalidOperationException">The transaction began before the fence was raised to this token.</exception>
    public Task CheckAsync(DbTransaction transaction, FencingToken token, CancellationToken cancellationToken = default)
    {
        ReopenCheck.MarkFlow();
        return CheckAndWatchAsync(transaction, token, isHeld: null, cancellationToken);
    }

    internal async Task<DbTransaction> BeginAndWatchAsync(
        DbConnection connection, FencingToken token, IsolationLevel isolationLevel, TransactionKind kind, Func<bool>? isHeld,
        CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(token);
        FenceRow row = Row(connection, token);
        if (isHeld is null) row.ThrowIfMarksWouldStay(token);
        DbTransaction transaction = await BeginAsync(row, token, isolationLevel, cancellationToken);
        ReopenCheck.Watch(transaction, row, token, kind, isHeld);
        return transaction;
    }

    internal async Task CheckAndWatchAsync(
        DbTransaction transaction, FencingToken token, Func<bool>? isHeld, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(token);
        (DbConnection connection, transaction) = WorkConnection.Unwrap(transaction);
        FenceRow row = Row(connection, token, transaction);
        FencedTransaction? owner = FencedTransaction.On(connection);
        bool isOfContext = isHeld is not null || ReopenCheck.IsOfContext(connection, transaction);
        if (owner is null && !isOfContext) row.ThrowIfMarksWouldStay(token);
        // This comes first, because the next leader may end the session while it is being checked.
        if (owner is null) ReopenCheck.Watch(transaction, Row(connection, token), token, TransactionKind.Borrowed, isHeld);
        CheckedTransaction? known = CheckedTransaction.Find(connection, transaction);
        bool isInOwnTick = owner is not null && known?.Claim?.Covers(row, token) == true;
        if (isInOwnTick && row.Table.Positions.RequireEffect is { } probe)
        {
            // The row is still locked, and the work may have chosen a schema in which the table's name means another.
            await row.RequireIntactAsync(owner!.Method, () => row.ExecuteAsync(probe, transaction));
            return;
        }

        // After the database has ended such a transaction, the next statement would commit by itself.
        if (owner is not null || known?.Claim is not null)
        {
            await row.RequireIntactAsync(
                owner?.Method ?? nameof(ClaimOnceAsync), () => row.ExecuteAsync(row.Table.RequireTransaction, transaction));
        }

        await ReportingAsync(
            row, token, async () => await row.LockAsync(transaction, token, cancellationToken) ? true : throw NotRaised(token));
        await Raiser(token).EndStragglersAsync(row, token, cancellationToken);
        if (known is null) CheckedTransaction.OnBegun(connection, transaction, token);
        OnAccepted(token);
    }

    internal Task<DbTransaction> BeginAsync(FenceRow row, FencingToken token, IsolationLevel level, CancellationToken cancellationToken) =>
        ReopenCheck.WhileWritableAsync(
            row.Connection, () => ReportingAsync(row, token, () => RaiseAndBeginAsync(row, token, level, cancellationToken)));

    internal static void OnAccepted(FencingToken token)
    {
        token.Writes?.Accepted("sql", token);
        FailedWrites.OnAccepted(token);
    }

    /// <summary>Runs the fence's own statements. A lost connection or a conflict would also have failed the write without them.</summary>
    private static async Task<T> ReportingAsync<T>(FenceRow row, FencingToken token, Func<Task<T>> check)
    {
        try
        {
            return await check();
        }
        catch (FenceException exception)
        {
            FailedWrites.Report(token, exception);
            throw;
        }
        catch (Exception exception) when (row.Connection.State == ConnectionState.Open && IsLasting(exception))
        {
            string cause = exception is DbException
                ? exception.Message
                : $"{exception.Message.TrimEnd('.')}. Await each command of a connection before the next. A context joins the "
                    + "connection's open transaction with UseTransaction.";
            FailedWrites.Report(token, $"The token could not be checked in {row.Table.Name}: {cause}");
            throw;
        }

        bool IsLasting(Exception exception) => exception is InvalidOperationException
            || (exception is DbException error && row.Classify(error) is not (SqlErrorKind.Conflict or SqlErrorKind.NotIntact));
    }

    private async Task<DbTransaction> RaiseAndBeginAsync(
        FenceRow row, FencingToken token, IsolationLevel isolationLevel, CancellationToken cancellationToken)
    {
        FenceRaiser raiser = Raiser(token);
        // This comes before the session's first mark. Until the row has our token, the former leader would end a marked session.
        if (!raiser.HasRaised(row, token)) await raiser.RaiseAsync(row, token, cancellationToken);
        else await row.Table.Storage.RunIfDueAsync(row, token, cancellationToken);
        for (bool mayAdd = row.Table.AddsRows; ; mayAdd = false)
        {
            try
            {
                if (await TryBeginAsync(row, token, isolationLevel, cancellationToken) is { } transaction)
                {
                    CheckedTransaction.OnBegun(row.Connection, transaction, token);
                    OnAccepted(token);
                    return transaction;
                }
            }
            catch (FenceException exception) when (mayAdd && exception.Problem == FenceProblem.NotProvisioned)
            {
                // The fence was lost after the raise, or the session has chosen another tenant's schema.
            }

            // The fence is raised in a transaction of its own. Otherwise two transactions of this leader could each wait
            // for the other. And a transaction that began earlier may not see the last writes of the former leader.
            await raiser.RaiseAsync(row, token, cancellationToken);
        }
    }

    /// <summary>Returns null if the fence has to be raised first. Nothing of the caller's is lost then.</summary>
    private static async Task<DbTransaction?> TryBeginAsync(
        FenceRow row, FencingToken token, IsolationLevel isolationLevel, CancellationToken cancellationToken)
    {
        DbTransaction? transaction = null;
        bool isAccepted = false;
        try
        {
            transaction = await row.Connection.BeginTransactionAsync(isolationLevel, cancellationToken);
            isAccepted = await row.LockFirstAsync(transaction, token, cancellationToken);
            return isAccepted ? transaction : null;
        }
        catch (DbException exception) when (row.Classify(exception) == SqlErrorKind.Conflict)
        {
            return null;
        }
        catch (DbException exception) when (row.Classify(exception) == SqlErrorKind.Locked)
        {
            throw FenceRaiser.Busy(row, exception);
        }
        catch (DbException exception) when (
            row.Classify(exception) == SqlErrorKind.Denied && FencedConnection.Find(row.Connection)?.IsRestricted == true)
        {
            throw new FenceException(
                FenceProblem.Denied,
                $"The session's role cannot check the fence of {row.Subject}: grant it SELECT and UPDATE on {row.Table.Name}, or set the "
                + "role after BeginTransaction.",
                exception);
        }
        finally
        {
            if (!isAccepted) await Rollback.OrCloseAsync(transaction, row.Connection);
        }
    }
}
