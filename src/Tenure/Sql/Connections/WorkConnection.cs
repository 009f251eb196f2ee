using System.Data;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>
/// What a work of <c>AddTenure</c> gets in place of the container's connection, and what the contexts of an atomic run have. In
/// such a run, it stands for the run's transaction. Elsewhere each of its transactions is fenced, and so is each single command.
/// </summary>
internal class WorkConnection : DbConnection
{
    private readonly RunOrigin _origin;
    private WorkTransaction? _transaction;
    private (AtomicTransaction With, bool CanJoin)? _compared;

    /// <param name="driver">The application's own connection.</param>
    /// <param name="origin">Finds the run of each command. Without a run, a command goes to the driver as it is.</param>
    public WorkConnection(DbConnection driver, RunOrigin origin)
    {
        Driver = driver;
        _origin = origin;
        AppearsOpen = driver.State == ConnectionState.Open;

        // Nobody disposes of a context's wrapper. Its inherited finalizer would keep the whole run alive through a garbage collection.
#pragma warning disable CA1816 // The drivers do the same in their constructors.
        GC.SuppressFinalize(this);
#pragma warning restore CA1816
    }

    /// <summary>The application's own connection. It stays closed while this one stands for an atomic transaction.</summary>
    public DbConnection Driver { get; }

    /// <summary>The atomic transaction that this connection stands for, if any.</summary>
    public AtomicTransaction? Atomic
    {
        get
        {
            if (AtomicTransaction.Of(Run?.Effect) is not { IsOpen: true } atomic) return null;
            if (_compared?.With != atomic) _compared = (atomic, atomic.CanJoin(Driver, Driver.ConnectionString));
            return _compared.Value.CanJoin ? atomic : null;
        }
    }

    /// <summary>What the application sees in an atomic run. So EF Core still lets its interceptors prepare each session.</summary>
    public bool AppearsOpen { get; set; }

    public bool HasRolledBack => _transaction is { HasEnded: true, HasCommitted: false };

    /// <summary>The rows of the last command that has a transaction of its own.</summary>
    public CommittingReader? LastReader { get; set; }

    [AllowNull]
    public override string ConnectionString
    {
        get => Driver.ConnectionString;
        set
        {
            if (Atomic is not { } atomic || atomic.Connection != Driver) (Driver.ConnectionString, _compared) = (value, null);
            else if (!atomic.CanJoin(Driver, value ?? "")) throw atomic.Refuse("move its own context to another database");
        }
    }

    public override string Database => Driver.Database;

    public override string DataSource => Driver.DataSource;

    public override string ServerVersion => (Atomic?.Connection ?? Driver).ServerVersion;

    public override ConnectionState State =>
        Atomic is null ? Driver.State : AppearsOpen ? ConnectionState.Open : ConnectionState.Closed;

    public RunContext? Run => _origin.Find(static run => run.Services?.FencesConnections == true);

    public static WorkConnection Over(DbConnection driver, RunOrigin origin) =>
        driver.GetType().Name == "NpgsqlConnection" ? new NpgSqlConnection(driver, origin) : new WorkConnection(driver, origin);

    public static SqlFence FenceOf(RunContext run) =>
        run.Services!.Features.Find<SqlFence>()
        ?? run.Services.Features.GetOrAdd(run.Services.Host.GetRequiredKeyedService<SqlFence>(run.Services.Election));

    /// <summary>Returns the driver's own connection, for a <see cref="SqlFence"/> that the work calls itself.</summary>
    public static DbConnection Unwrap(DbConnection connection) => connection switch
    {
        WorkConnection { Atomic: { } atomic } => throw atomic.Refuse($"call {nameof(SqlFence)}"),
        WorkConnection wrapper => wrapper.Driver,
        _ => connection,
    };

    /// <summary>The same for a transaction that has not ended.</summary>
    public static (DbConnection Connection, DbTransaction Transaction) Unwrap(DbTransaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        DbConnection connection = transaction.Connection ?? throw new InvalidOperationException("The transaction has already ended.");
        return (Unwrap(connection), (transaction as WorkTransaction)?.Driver ?? transaction);
    }

    public override void Open()
    {
        if (Atomic is null) Driver.Open();
        AppearsOpen = true;
    }

    public override Task OpenAsync(CancellationToken cancellationToken)
    {
        AppearsOpen = true;
        return Atomic is null ? Driver.OpenAsync(cancellationToken) : Task.CompletedTask;
    }

    /// <summary>Without Tenure, the write of a reader that is still open would have been committed.</summary>
    public override void Close()
    {
        LastReader?.Close();
        _transaction?.Dispose();
        AppearsOpen = false;
        if (Driver.State != ConnectionState.Closed && Atomic is null) Driver.Close();
    }

    public override async Task CloseAsync()
    {
        CallerContext.Leave();
        if (LastReader is not null) await LastReader.CloseAsync();
        if (_transaction is not null) await _transaction.DisposeAsync();
        AppearsOpen = false;
        if (Driver.State != ConnectionState.Closed && Atomic is null) await Driver.CloseAsync();
    }

    public override async ValueTask DisposeAsync()
    {
        CallerContext.Leave();
        await CloseAsync();
        await base.DisposeAsync();
    }

    public override void ChangeDatabase(string databaseName)
    {
        if (Atomic is { } atomic) throw atomic.Refuse("change the database of its connection");
        Driver.ChangeDatabase(databaseName);
    }

    public override void EnlistTransaction(System.Transactions.Transaction? transaction)
    {
        if (Atomic is not { } atomic) Driver.EnlistTransaction(transaction);
        else if (transaction is not null) throw atomic.Refuse("use a TransactionScope");
    }

    /// <summary>In an atomic run, a statement about a savepoint follows the rules of its transaction. Returns null for any other.</summary>
    public Task? TryRunSavepointAsync(string text) => (_transaction, TransactionStatements.FindSavepoint(text)) switch
    {
        (NestedTransaction { HasEnded: false } open, ("SAVEPOINT", string name)) => open.SaveAsync(name),
        (NestedTransaction { HasEnded: false } open, ("ROLLBACK", string name)) => open.RollbackAsync(name),
        (NestedTransaction { HasEnded: false } open, ("RELEASE", string name)) => open.ReleaseAsync(name),
        _ => null,
    };

    /// <summary>Makes the driver's command safe to run. Returns the transaction to commit after it, if it has got its own.</summary>
    /// <param name="command">The driver's command.</param>
    /// <param name="isInScope">Whether the application's thread has a <c>TransactionScope</c>.</param>
    /// <param name="inline">May run the command at once; null if the caller needs its rows.</param>
    /// <param name="afterwards">Follows the end of the returned transaction.</param>
    /// <param name="cancellationToken">Cancels the check.</param>
    public async Task<CommandTransaction?> PrepareAsync(
        DbCommand command, bool isInScope, InlineCheck? inline, Func<Task>? afterwards, CancellationToken cancellationToken)
    {
        if (Run is not { } run)
        {
            if (command.Connection != Driver) command.Connection = Driver;
            command.Transaction = _transaction is OwnTransaction { HasEnded: false } open ? open.Driver : null;
            return null;
        }

        SqlFence fence = FenceOf(run);
        SqlProvider provider = fence.Row(Driver, run.Token).Provider;
        bool isRelease = Releases.Admit(command, run);
        if (!isRelease) run.ThrowIfOver("The DbConnection cannot run a command");
        string text = command.CommandText;
        string code = StatementText.CodeOf(text, provider.HasBackslashEscapes);
        bool writes = command.CommandType != CommandType.Text || StatementText.Writes(text, provider.HasBackslashEscapes);
        if (Atomic is { } atomic)
        {
            if (isInScope) throw atomic.Refuse("use a TransactionScope");
            // The default would follow the connection.
            int timeout = command.CommandTimeout;
            if (command.Connection != atomic.Connection) command.Connection = atomic.Connection;
            command.CommandTimeout = timeout;
            await atomic.EnterAsync(command, code, Driver, writes);
            return null;
        }

        if (command.Connection != Driver) command.Connection = Driver;
        command.Transaction = CheckedTransaction.OpenOn(Driver);
        if (writes) AtomicTransaction.Of(run.Effect)?.OnWriteBeside("a connection");
        if (command.Transaction is not null)
            return TransactionStatements.FindControl(code) is { } verb ? throw CannotRun($"{verb} in a transaction") : null;
        if (_transaction is { HasEnded: false }) throw CannotRun("a command after its transaction has lost its connection");
        if (isRelease || SessionStatements.ChangesNoData(text)) return null;
        // An atomic run may read a second database. On SQLite, a fenced read would wait for every writer.
        if (!writes && (!provider.FunctionsCanWrite || AtomicTransaction.Of(run.Effect) is not null))
        {
            RunFlow.Exempt();
            if (!fence.HasRaised(Driver, run.Token)) await fence.TryRaiseAsync(Driver, run.Token, cancellationToken);
            return null;
        }

        if (isInScope && provider.Enlists)
        {
            bool isChecked = provider.AfterEnlistedWrite is not null
                && await fence.TryCheckEnlistedAsync(Driver, run.Token, cancellationToken);
            command.CommandText += isChecked ? provider.AfterEnlistedWrite : throw CannotRun("a command in this TransactionScope");
            return null;
        }

        if (TransactionStatements.LeavesOpen(code)) throw CannotRun("a BEGIN without its end");
        if (TransactionStatements.TurnsOffForeignKeys(code)) throw CannotRun("PRAGMA foreign_keys together with other statements");
        if (inline is not null && await inline.TryRunAsync(fence, command, code, run.Token)) return null;
        command.Transaction = await BeginAsync(run, SessionStatements.LevelOf(text), TransactionKind.Implicit, cancellationToken);
        return new CommandTransaction(command.Transaction, Driver)
        {
            MayEndItself = TransactionStatements.FindControl(code) is not null,
            OnEndedAsync = async () =>
            {
                await OnEndedAsync(run);
                if (afterwards is not null) await afterwards();
            },
        };
    }

    protected override DbCommand CreateDbCommand() => new WorkCommand(this, ownsConnection: false);

    protected override DbTransaction BeginDbTransaction(IsolationLevel isolationLevel) =>
        Synchronously.Run(() => BeginDbTransactionAsync(isolationLevel, CancellationToken.None).AsTask());

    protected override async ValueTask<DbTransaction> BeginDbTransactionAsync(
        IsolationLevel isolationLevel, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        if (_transaction is { HasEnded: false }) throw new InvalidOperationException("The connection already has a transaction.");
        if (Atomic is { } atomic) return _transaction = await atomic.Savepoints.BeginAsync(this, isolationLevel);
        RunContext? run = Run;
        return _transaction = new OwnTransaction(this, run, run is null
            ? await Driver.BeginTransactionAsync(isolationLevel, cancellationToken)
            : await BeginAsync(run, isolationLevel, TransactionKind.Explicit, cancellationToken));
    }

    /// <summary>A closed connection has nothing else to release, and may be one that the container disposes of later.</summary>
    protected override void Dispose(bool disposing)
    {
        if (disposing) Close();
        base.Dispose(disposing);
    }

    private static InvalidOperationException CannotRun(string what) =>
        new($"A fenced DbConnection cannot run {what}: begin and end each transaction with BeginTransaction and its methods.");

    private Task<DbTransaction> BeginAsync(RunContext run, IsolationLevel level, TransactionKind kind, CancellationToken cancellationToken)
    {
        run.ThrowIfOver("The DbConnection cannot begin a transaction");
        return FenceOf(run).BeginAndWatchAsync(Driver, run.Token, level, kind, isHeld: () => Run == run, cancellationToken);
    }

    private Task OnEndedAsync(RunContext? run)
    {
        CheckedTransaction.OnEnded(Driver);
        ReopenCheck.Stop(Driver);
        if (run is null || Driver.State != ConnectionState.Open) return Task.CompletedTask;
        return FenceOf(run).Row(Driver, run.Token).UnmarkAsync(run.Token, willClose: true);
    }

    private sealed class OwnTransaction(WorkConnection owner, RunContext? run, DbTransaction begun) : WorkTransaction(owner, begun)
    {
        public override Task SaveAsync(string savepointName, CancellationToken cancellationToken = default) =>
            Driver.SaveAsync(savepointName, cancellationToken);

        public override Task RollbackAsync(string savepointName, CancellationToken cancellationToken = default) =>
            Driver.RollbackAsync(savepointName, cancellationToken);

        public override Task ReleaseAsync(string savepointName, CancellationToken cancellationToken = default) =>
            Driver.ReleaseAsync(savepointName, cancellationToken);

        protected override async Task EndAsync(bool commits)
        {
            await using CommandTransaction ending = new(Driver, owner.Driver) { OnEndedAsync = () => owner.OnEndedAsync(run) };
            if (!commits) return;
            TickClaim? claim = CheckedTransaction.Find(owner.Driver, Driver)?.Claim;
            claim?.ThrowIfCannotCommit();
            await ending.CommitAsync();
            claim?.OnCommitted();
        }
    }
}

/// <summary>
/// Dapper passes a list as an array only if the class of a command's connection has Npgsql's name, in any case. The case differs, so
/// that nobody else takes it for the driver's.
/// </summary>
internal sealed class NpgSqlConnection(DbConnection driver, RunOrigin origin) : WorkConnection(driver, origin);
