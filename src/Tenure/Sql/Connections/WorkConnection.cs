using System.Data;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>
/// What a work of <c>AddTenure</c> gets in place of the container's connection, and what the contexts of an atomic run have. In
/// such a run, it stands for the run's transaction. Elsewhere each of its transactions is fenced, and so is each single command.
/// </summary>
internal partial class WorkConnection : DbConnection
{
    private readonly RunOrigin _origin;
    private WorkTransaction? _transaction;
    private (AtomicTransaction With, bool CanJoin)? _compared;
    private StateChangeEventHandler? _handlers;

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

    /// <remarks>The driver's connection may serve a request later, and must then call these handlers itself.</remarks>
    public override event StateChangeEventHandler? StateChange
    {
        add
        {
            Driver.StateChange += value;
            _handlers += value;
        }
        remove
        {
            Driver.StateChange -= value;
            _handlers -= value;
        }
    }

    /// <summary>The application's own connection. It stays closed while this one stands for an atomic transaction.</summary>
    public DbConnection Driver { get; }

    /// <summary>The atomic transaction that this connection stands for, if any.</summary>
    public AtomicTransaction? Atomic
    {
        get
        {
            if (AtomicTransaction.Of(_origin.FindUnsuppressed(FencesConnections)?.Effect) is not { IsOpen: true } atomic) return null;
            if (_compared?.With == atomic) return _compared.Value.CanJoin ? atomic : null;
            // What the run has got before Leadership.Suppress() stays in it.
            if (RunFlow.IsSuppressed && _origin.Run != atomic.Run) return null;
            _compared = (atomic, atomic.CanJoin(Driver, Driver.ConnectionString));
            return _compared.Value.CanJoin ? atomic : null;
        }
    }

    /// <summary>What the application sees in an atomic run. So EF Core still lets its interceptors prepare each session.</summary>
    public bool AppearsOpen { get; private set; }

    /// <summary>While it returns true, each statement counts as a setting, because an interceptor is preparing the session.</summary>
    public Func<bool>? IsPreparing { get; set; }

    /// <summary>Rises with each close.</summary>
    public long Closes { get; private set; }

    /// <summary>The handlers of <see cref="StateChange"/> that run on this object in an atomic run.</summary>
    public Delegate[] Handlers => _handlers?.GetInvocationList() ?? [];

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

    public override int ConnectionTimeout => Driver.ConnectionTimeout;

    public override string ServerVersion => (Atomic?.Connection ?? Driver).ServerVersion;

    public override ConnectionState State =>
        Atomic is null ? Driver.State : AppearsOpen ? ConnectionState.Open : ConnectionState.Closed;

    protected override DbProviderFactory? DbProviderFactory => DbProviderFactories.GetFactory(Driver);

    public RunContext? Run => _origin.Find(FencesConnections);

    public static WorkConnection Over(DbConnection driver, RunOrigin origin) => driver.GetType().Name switch
    {
        "NpgsqlConnection" => new NpgSqlConnection(driver, origin),
        "MySqlConnection" => new MySQLConnection(driver, origin),
        "SqliteConnection" or "SQLiteConnection" => new SqLiteConnection(driver, origin),
        _ => new WorkConnection(driver, origin),
    };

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
        Appear(isOpen: true);
    }

    public override Task OpenAsync(CancellationToken cancellationToken)
    {
        Appear(isOpen: true);
        return Atomic is null ? Driver.OpenAsync(cancellationToken) : Task.CompletedTask;
    }

    /// <summary>Without Tenure, the write of a reader that is still open would have been committed.</summary>
    public override void Close()
    {
        LastReader?.Close();
        _compared?.With.ReaderOf(Driver)?.Close();
        _transaction?.Dispose();
        Appear(isOpen: false);
        if (Driver.State != ConnectionState.Closed && Atomic?.Connection != Driver) Driver.Close();
    }

    public override async Task CloseAsync()
    {
        CallerContext.Leave();
        if (LastReader is not null) await LastReader.CloseAsync();
        if (_compared?.With.ReaderOf(Driver) is { } rows) await rows.CloseAsync();
        if (_transaction is not null) await _transaction.DisposeAsync();
        Appear(isOpen: false);
        if (Driver.State != ConnectionState.Closed && Atomic?.Connection != Driver) await Driver.CloseAsync();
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

    public override DataTable GetSchema() => GetSchema(DbMetaDataCollectionNames.MetaDataCollections);

    public override DataTable GetSchema(string collectionName) => GetSchema(collectionName, []);

    public override DataTable GetSchema(string collectionName, string?[] restrictionValues) =>
        (Atomic?.Connection ?? Driver).GetSchema(collectionName, restrictionValues);

    protected override DbBatch CreateDbBatch() => throw new NotSupportedException(
        "A fenced DbConnection cannot create a batch. Put the statements into one command, or run them after BeginTransaction.");

    protected override DbCommand CreateDbCommand() => new WorkCommand(this, ownsConnection: false);

    protected override DbTransaction BeginDbTransaction(IsolationLevel isolationLevel) =>
        Synchronously.Run(() => BeginDbTransactionAsync(isolationLevel, CancellationToken.None).AsTask());

    protected override async ValueTask<DbTransaction> BeginDbTransactionAsync(
        IsolationLevel isolationLevel, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        if (_transaction is { HasEnded: false }) throw new InvalidOperationException("The connection already has a transaction.");
        if (Atomic is { } atomic) return _transaction = await atomic.Savepoints.BeginAsync(this, isolationLevel);
        if (Run is { } run && !await MayOnlyReadAsync(run, cancellationToken))
        {
            DbTransaction fenced = await BeginAsync(run, isolationLevel, TransactionKind.Explicit, cancellationToken);
            return _transaction = new OwnTransaction(this, run, fenced);
        }

        return _transaction = new OwnTransaction(this, run: null, await Driver.BeginTransactionAsync(isolationLevel, cancellationToken));
    }

    /// <summary>A closed connection has nothing else to release, and may be one that the container disposes of later.</summary>
    protected override void Dispose(bool disposing)
    {
        if (disposing) Close();
        base.Dispose(disposing);
    }

    private static bool FencesConnections(RunContext run) => run.Services?.FencesConnections == true;

    /// <summary>Whether a transaction begins without the fence, so that a database gets no table before its first write.</summary>
    private async Task<bool> MayOnlyReadAsync(RunContext run, CancellationToken cancellationToken)
    {
        if (AtomicTransaction.Of(run.Effect) is { IsOpen: true }) return true;
        SqlFence fence = FenceOf(run);
        if (fence.HasRaised(Driver, run.Token)) return false;
        FenceRow row = fence.Row(Driver, run.Token);
        // A tenant's database is the application's own. On SQLite, a transaction would keep the tables from being created later.
        bool needsTables = run.Scope?.PrepareNested is not null || row.Provider.Server is null;
        return needsTables
            ? await fence.IsReplicaAsync(Driver, run.Token, cancellationToken)
            : !await row.HasWritableTableAsync(cancellationToken);
    }

    private void Appear(bool isOpen)
    {
        bool changes = AppearsOpen != isOpen;
        AppearsOpen = isOpen;
        if (!isOpen) Closes++;
        if (!changes || _handlers is null || Atomic is null) return;
        _handlers(this, isOpen ? new(ConnectionState.Closed, ConnectionState.Open) : new(ConnectionState.Open, ConnectionState.Closed));
    }

    private async Task<DbTransaction> BeginAsync(
        RunContext run, IsolationLevel level, TransactionKind kind, CancellationToken cancellationToken)
    {
        run.ThrowIfOver("The DbConnection cannot begin a transaction");
        try
        {
            return await FenceOf(run).BeginAndWatchAsync(Driver, run.Token, level, kind, isHeld: () => Run == run, cancellationToken);
        }
        catch (InvalidOperationException objection) when (
            kind == TransactionKind.Implicit && objection.Message.Contains("nested", StringComparison.Ordinal))
        {
            throw CannotRun($"a command in a transaction of the {Driver.GetType().Name} that the command does not name. {UseMethods}");
        }
    }

    public Task OnEndedAsync(RunContext? run)
    {
        CheckedTransaction.OnEnded(Driver);
        ReopenCheck.Stop(Driver);
        if (run is null || Driver.State != ConnectionState.Open) return Task.CompletedTask;
        return FenceOf(run).Row(Driver, run.Token).UnmarkAsync(run.Token, willClose: true);
    }
}

/// <summary>
/// Dapper and its extensions choose their dialect by the name of a connection's class, in any case. The case differs from the driver's, so
/// that nobody else takes it for that class.
/// </summary>
internal sealed class NpgSqlConnection(DbConnection driver, RunOrigin origin) : WorkConnection(driver, origin);

/// <inheritdoc cref="NpgSqlConnection"/>
internal sealed class MySQLConnection(DbConnection driver, RunOrigin origin) : WorkConnection(driver, origin);

/// <inheritdoc cref="NpgSqlConnection"/>
internal sealed class SqLiteConnection(DbConnection driver, RunOrigin origin) : WorkConnection(driver, origin);
