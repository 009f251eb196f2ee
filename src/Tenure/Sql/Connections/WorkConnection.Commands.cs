using System.Data;
using System.Data.Common;

namespace Tenure;

// Which transaction each command runs in.
internal partial class WorkConnection
{
    private const string UseMethods = "Begin and end each transaction with BeginTransaction and its methods";

    /// <summary>Makes the driver's command safe to run. Returns the transaction to commit after it, if it has got its own.</summary>
    public async Task<CommandTransaction?> PrepareAsync(Execution call, CancellationToken cancellationToken)
    {
        DbCommand command = call.Command;
        AtomicTransaction? atomic = Atomic;
        DbConnection session = atomic?.Connection ?? Driver;
        // The default would follow the connection.
        int timeout = command.CommandTimeout;
        if (command.Connection != session) (command.Connection, command.CommandTimeout) = (session, timeout);
        DbTransaction? foreign = FindForeign(call.Transaction);
        if ((atomic?.Run ?? Run) is not { } run)
        {
            command.Transaction = _transaction is { HasEnded: false } open ? open.Driver : foreign;
            return null;
        }

        SqlFence fence = FenceOf(run);
        SqlProvider provider = fence.Row(Driver, run.Token).Provider;
        bool isRelease = Releases.Admit(command, run);
        if (!isRelease) run.ThrowIfOver("The DbConnection cannot run a command");
        string code = StatementText.CodeOf(command.CommandText, provider.HasBackslashEscapes);
        bool writes = command.CommandType != CommandType.Text || StatementText.Writes(code);
        if (atomic is not null)
        {
            if (!AppearsOpen) throw atomic.Refuse("run a command on a closed connection", fix: "open it first.");
            if (call.IsInScope) throw atomic.Refuse("use a TransactionScope");
            if (foreign is not null && (call.Transaction as NestedTransaction)?.Owner != Driver) throw atomic.RefuseForeign(foreign);
            await atomic.EnterAsync(command, code, this, writes);
            return null;
        }

        AtomicTransaction? beside = AtomicTransaction.Of(run.Effect);
        if (writes) beside?.OnWriteBeside("a connection");
        else beside?.Outside.OnRead(Driver, code);
        FencedConnection.OnCommand(command);
        command.Transaction = CheckedTransaction.OpenOn(Driver);
        if (command.Transaction is not null)
            return TransactionStatements.FindControl(code) is { } verb ? throw CannotRun($"{verb} in a transaction. {UseMethods}") : null;
        if (_transaction is OwnTransaction { HasEnded: false, IsFenced: true })
            throw CannotRun($"a command after its transaction has lost its connection. {UseMethods}");
        command.Transaction = _transaction is { HasEnded: false } unfenced ? unfenced.Driver : foreign;
        // The driver has the better message for a closed connection.
        if (isRelease || SessionStatements.ChangesNoData(code) || Driver.State == ConnectionState.Closed) return null;
        bool isEnlisted = call.IsInScope && provider.Enlists;
        bool isInTransaction = isEnlisted || command.Transaction is not null;
        if (!isInTransaction && TransactionStatements.FindUnfit(code) is { } unfit) throw CannotRun(unfit);
        // An atomic run may read a second database. On SQLite, a fenced read would wait for every writer.
        if (!writes && (await fence.NeedsNoFenceAsync(command, run.Token, isInTransaction, cancellationToken)
            || !provider.FunctionsCanWrite || beside is not null))
        {
            return null;
        }

        if (!isInTransaction) return await BeginCommandAsync(call, code, run, cancellationToken);
        if (TransactionStatements.FindControl(code) is { } control) throw CannotRun($"{control} in a transaction. {UseMethods}");
        if (command.Transaction is { } begun)
        {
            if (begun.Connection != Driver) throw CannotRun($"a command in the {begun.GetType().Name} of another connection. {UseMethods}");
            if (!fence.HasRaised(Driver, run.Token)) await fence.RaiseBesideAsync(Driver, run.Token, cancellationToken);
            await fence.CheckAndWatchAsync(begun, run.Token, isHeld: () => Run == run, cancellationToken);
            // Nobody reports the end of a transaction that began without the fence, so each of its commands is checked.
            CheckedTransaction.OnEnded(Driver);
            return null;
        }

        bool isChecked = provider.AfterEnlistedWrite is not null && await fence.TryCheckEnlistedAsync(Driver, run.Token, cancellationToken);
        if (!isChecked) throw CannotRun($"a command in this TransactionScope. {UseMethods}");
        command.CommandText += provider.AfterEnlistedWrite;
        return null;
    }

    /// <summary>Returns null unless the database has refused a statement only because Tenure has put it into a transaction.</summary>
    public InvalidOperationException? FindRefusal(string text, DbException error, bool hasOwnTransaction)
    {
        if (SqlProviders.Find(Driver) is not { } provider || !provider.FailsInTransaction(error)) return null;
        string code = StatementText.CodeOf(text, provider.HasBackslashEscapes);
        if (Atomic is { } atomic) return atomic.Refuse($"run {StatementText.Quote(code)} in its transaction", cause: error);
        if (hasOwnTransaction) return CommandTransaction.Refuse(code, error);
        bool setsLevel = Run is not null && SessionStatements.LevelOf(code) != IsolationLevel.Unspecified;
        return setsLevel ? CannotRun($"{StatementText.Quote(code)} after the fence's query. Pass the level to BeginTransaction") : null;
    }

    private static InvalidOperationException CannotRun(string whatAndFix) => new($"A fenced DbConnection cannot run {whatAndFix}.");

    /// <summary>Returns the driver's object of an open transaction that this connection has not begun.</summary>
    private DbTransaction? FindForeign(DbTransaction? named)
    {
        try
        {
            return named?.Connection is null || named == _transaction ? null : (named as WorkTransaction)?.Driver ?? named;
        }
        catch (ObjectDisposedException)
        {
            return null;
        }
    }

    /// <summary>Returns null if the command has run together with its check.</summary>
    private async Task<CommandTransaction?> BeginCommandAsync(
        Execution call, string code, RunContext run, CancellationToken cancellationToken)
    {
        if (call.Inline is not null && await call.Inline.TryRunAsync(FenceOf(run), call.Command, code, run.Token)) return null;
        DbTransaction begun = await BeginAsync(run, CommandTransaction.LevelOf(Driver, code), TransactionKind.Implicit, cancellationToken);
        CommandTransaction own = new(begun, Driver)
        {
            MayEndItself = TransactionStatements.FindControl(code) is not null,
            OnEndedAsync = () => OnEndedAsync(run),
        };
        await own.AdmitAsync(call.Command, FenceOf(run).Row(Driver, run.Token).Table, code, call.ReturnsRows);
        return own;
    }
}
