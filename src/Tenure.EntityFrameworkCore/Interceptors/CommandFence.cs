using System.Data;
using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Lets a command of leader work that may write run only in a fenced transaction. Every command of a context passes here.
/// One that has no transaction gets its own, which commits when the command has completed.
/// A context that no election fences has this interceptor too, for the <see cref="WriteCheck"/>.
/// </summary>
internal sealed class CommandFence(ContextFences fences) : DbCommandInterceptor
{
    private const string Autocommit = "SET AUTOCOMMIT = 1;";

    public ContextFences Fences => fences;

    public override InterceptionResult<int> NonQueryExecuting(
        DbCommand command, CommandEventData eventData, InterceptionResult<int> result) =>
        Fence(command, eventData, result);

    public override InterceptionResult<object> ScalarExecuting(
        DbCommand command, CommandEventData eventData, InterceptionResult<object> result) =>
        Fence(command, eventData, result);

    public override InterceptionResult<DbDataReader> ReaderExecuting(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result) =>
        Fence(command, eventData, result);

    public override ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default) =>
        FenceAsync(command, eventData, result, cancellationToken);

    public override ValueTask<InterceptionResult<object>> ScalarExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<object> result, CancellationToken cancellationToken = default) =>
        FenceAsync(command, eventData, result, cancellationToken);

    public override ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command,
        CommandEventData eventData,
        InterceptionResult<DbDataReader> result,
        CancellationToken cancellationToken = default) =>
        FenceAsync(command, eventData, result, cancellationToken);

    public override int NonQueryExecuted(DbCommand command, CommandExecutedEventData eventData, int result) => Commit(eventData, result);

    public override object? ScalarExecuted(DbCommand command, CommandExecutedEventData eventData, object? result) =>
        Commit(eventData, result);

    public override DbDataReader ReaderExecuted(DbCommand command, CommandExecutedEventData eventData, DbDataReader result)
    {
        if (ContextState.TakeCommandTransaction(eventData.Context) is not { } transaction) return result;
        CommittingReader rows = ContextState.Find(eventData.Context)!.LastReader = new CommittingReader(result, transaction);
        // Npgsql casts the reader of a save to its own class, so that one commits in DataReaderClosing.
        return eventData.CommandSource == CommandSource.SaveChanges ? result : rows;
    }

    public override InterceptionResult DataReaderClosing(DbCommand command, DataReaderClosingEventData eventData, InterceptionResult result)
    {
        FindUnwrapped(eventData)?.Close();
        return result;
    }

    public override async ValueTask<InterceptionResult> DataReaderClosingAsync(
        DbCommand command, DataReaderClosingEventData eventData, InterceptionResult result)
    {
        CallerContext.Leave();
        if (FindUnwrapped(eventData) is { } rows) await rows.CloseAsync();
        return result;
    }

    public override ValueTask<int> NonQueryExecutedAsync(
        DbCommand command, CommandExecutedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        CommitAsync(eventData, result, cancellationToken);

    public override ValueTask<object?> ScalarExecutedAsync(
        DbCommand command, CommandExecutedEventData eventData, object? result, CancellationToken cancellationToken = default) =>
        CommitAsync(eventData, result, cancellationToken);

    public override ValueTask<DbDataReader> ReaderExecutedAsync(
        DbCommand command, CommandExecutedEventData eventData, DbDataReader result, CancellationToken cancellationToken = default) =>
        new(ReaderExecuted(command, eventData, result));

    private static CommittingReader? FindUnwrapped(DataReaderClosingEventData eventData) =>
        ContextState.Find(eventData.Context)?.LastReader is { } last && last.Wraps(eventData.DataReader) ? last : null;

    private T Fence<T>(DbCommand command, CommandEventData eventData, T result)
    {
        LeaderContext? leader = fences.Find(eventData.Context);
        if (WriteCheck.For(command, eventData, leader) is { } check) Synchronously.Run(() => check.RunAsync(default));
        if (leader is null) return result;
        if (leader.NeedsRaise(command.Connection!, onlyReads: true))
            Synchronously.Run(() => leader.RaiseAsync(command.Connection!, onlyReads: true, CancellationToken.None));
        if (leader.State.Begun?.FindRestart(leader, command, eventData) is { } restart) Synchronously.Run(restart);
        if (!NeedsCheck(leader, command, eventData)) return result;
        // A TransactionScope may belong to this thread alone.
        bool isEnlisted = leader.IsEnlisted;
        Synchronously.Run(() => CheckAsync(leader, command, eventData, isEnlisted, CancellationToken.None));
        return result;
    }

    private async ValueTask<T> FenceAsync<T>(DbCommand command, CommandEventData eventData, T result, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        LeaderContext? leader = fences.Find(eventData.Context);
        if (WriteCheck.For(command, eventData, leader) is { } check) await check.RunAsync(cancellationToken);
        if (leader is null) return result;
        if (leader.NeedsRaise(command.Connection!, onlyReads: true))
            await leader.RaiseAsync(command.Connection!, onlyReads: true, cancellationToken);
        if (leader.State.Begun?.FindRestart(leader, command, eventData) is { } restart) await restart();
        if (NeedsCheck(leader, command, eventData)) await CheckAsync(leader, command, eventData, leader.IsEnlisted, cancellationToken);
        return result;
    }

    private static bool NeedsCheck(LeaderContext leader, DbCommand command, CommandEventData eventData)
    {
        leader.State.MayHaveChangedSchema |= Writes.MayChangeSchema(command, eventData);
        if (Writes.IsRaw(eventData)) FencedConnection.OnCommand(command);
        // With MARS, SqlClient refuses a nested query that does not name the transaction of the outer one.
        if (leader.State.LastReader?.OpenTransaction is { } outer) command.Transaction ??= outer;
        if (!Writes.MayWrite(command, eventData)) return false;
        // Pomelo begins a save of one row with this, which would commit the fenced transaction on a server without autocommit.
        if (eventData.CommandSource == CommandSource.SaveChanges && command.CommandText.StartsWith(Autocommit, StringComparison.Ordinal))
            command.CommandText = command.CommandText[Autocommit.Length..];
        // Some statements of a migration fail in a transaction, and SQLite ignores those that protect a rebuilt table's children.
        if (eventData is { CommandSource: CommandSource.Migrations, ExecuteMethod: DbCommandMethod.ExecuteNonQuery })
            throw leader.CannotMigrate();
        if (!Writes.IsRaw(eventData) || !leader.IsRelease(command))
        {
            leader.ThrowIfCannotWrite();
            EarlyCommits.ThrowIfInTick(command, eventData);
            // Somebody else's transaction is checked before each write. Its owner may have rolled back to a savepoint, or begun another.
            if (!leader.IsInCheckedTransaction(command.Connection!)) return true;
        }

        if (Writes.MayEndTransaction(command, eventData)) leader.State.FencedTransactionId = null;
        return false;
    }

    private static async Task CheckAsync(
        LeaderContext leader, DbCommand command, CommandEventData eventData, bool isEnlisted, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        IDbContextTransaction? transaction = eventData.Context!.Database.CurrentTransaction;
        DbConnection connection = command.Connection!;
        bool isInTransaction = isEnlisted || transaction is not null;
        if (!Writes.SaysWrite(command, eventData)
            && await leader.Fence.NeedsNoFenceAsync(command, leader.Token, isInTransaction, cancellationToken))
        {
            return;
        }

        if (transaction is not null)
        {
            await leader.CheckAsync(transaction, cancellationToken);
            return;
        }

        if (isEnlisted)
        {
            if (TransactionStatements.FindControl(Writes.CodeOf(command, eventData)) is { } verb)
                throw leader.CannotRun($"{verb} in a TransactionScope, which it could end early. Remove one of the two");
            await leader.CheckEnlistedAsync(command, cancellationToken);
            return;
        }

        string code = Writes.CodeOf(command, eventData);
        if (TransactionStatements.FindUnfit(code) is { } unfit) throw leader.CannotRun(unfit);
        IsolationLevel level = CommandTransaction.LevelOf(connection, code);
        DbTransaction own = await leader.BeginAsync(connection, level, TransactionKind.Implicit, cancellationToken);
        leader.State.CommandTransaction = new(own, connection) { MayEndItself = Writes.MayEndTransaction(command, eventData) };
        bool returnsRows = eventData.ExecuteMethod == DbCommandMethod.ExecuteReader;
        await leader.State.CommandTransaction.AdmitAsync(command, leader.Fence.Row(connection, leader.Token).Table, code, returnsRows);
    }

    private static T Commit<T>(CommandEventData eventData, T result)
    {
        using CommandTransaction? transaction = ContextState.TakeCommandTransaction(eventData.Context);
        transaction?.Commit();
        return result;
    }

    private static async ValueTask<T> CommitAsync<T>(CommandEventData eventData, T result, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        await using CommandTransaction? transaction = ContextState.TakeCommandTransaction(eventData.Context);
        if (transaction is not null) await transaction.CommitAsync(cancellationToken);
        return result;
    }
}
