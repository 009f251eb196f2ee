using System.Collections.Concurrent;
using System.Data;
using System.Data.Common;

namespace Tenure;

/// <summary>
/// The one transaction of an atomic job's attempt, or of a seed. All contexts and connections of the run take turns on its
/// connection. What cannot be a part of it fails the run, even if the run catches the error: see docs/dev/adr/0086.
/// </summary>
/// <param name="scope">The run's scope.</param>
/// <param name="connection">It leads to the database of the run's tenant.</param>
/// <param name="tick">Null for a seed.</param>
internal sealed class AtomicTransaction(WorkScope scope, DbConnection connection, Tick? tick)
    : FencedTransaction(WorkConnection.FenceOf(scope.Context), connection, scope.Leadership.Token, tick, IsolationLevel.Unspecified)
{
    public const string SaveOrDiscard = "call SaveChanges before it returns, or discard them with ChangeTracker.Clear().";

    private const string CommandSavepoint = "tenure_command";
    private const string Overlap = "run commands that overlap, as parallel handlers and unbuffered Dapper queries do";

    /// <summary>How long the end waits for a command of a task that the run has left behind.</summary>
    private static readonly TimeSpan LastCommandTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private (object Command, TaskCompletionSource Ended)? _running;
    private string? _restoreSession;

    /// <summary>Releases a savepoint before the next command, or with the end of the tick. Until then, it may be read-only.</summary>
    private string? _release;

    private HashSet<string>? _committers;
    private object? _lastUser;
    private DbDataReader? _lastReader;
    private InvalidOperationException? _refusal;
    private bool _isRefusalFinal;
    private bool _hasCommandSavepoint;
    private volatile bool _mayBeAborted;
    private volatile bool _hasWorkEnded;

    public override string Method => HasTick ? "AddAtomicJob" : "SeedAtStartup";

    public DbConnection Connection => Row.Connection;

    public SqlProvider Provider => Row.Provider;

    public DbTransaction Transaction { get; private set; } = null!;

    /// <summary>Whether a failed statement may abort the whole transaction. On PostgreSQL, each does.</summary>
    public bool ErrorsAbort => Row.Table.RequireTransaction is null;

    public RunContext Run => scope.Context;

    public Savepoints Savepoints => field ??= new(this);

    public AtomicSession Session => field ??= new(this);

    /// <summary>How the latest queries free the connection, if they are still open. Each turn empties it.</summary>
    public ConcurrentQueue<Func<Task>> BeforeNextCommand { get; } = [];

    /// <summary>Whether the transaction has yet to commit or roll back.</summary>
    public bool IsOpen { get; private set; } = true;

    public bool HasCommitted { get; private set; }

    protected override bool WillClose => true;

    protected override string? BeforeTickEnds => _release;

    public OutsideCommands Outside => field ?? Interlocked.CompareExchange(ref field, new(this), null) ?? field;

    public string Subject => HasTick ? $"The atomic job '{Row.Scope}'" : "A seed";

    /// <summary>The advice for code that cannot be atomic.</summary>
    public string AsPlainRun => $"if it is safe to repeat, register it with {(HasTick ? "AddJob" : "RunAtStartup")}.";

    private bool IsLost => Connection.State is ConnectionState.Closed or ConnectionState.Broken;

    /// <summary>The advice for code that needs a transaction of its own.</summary>
    private string Instead => HasTick
        ? "register it with AddJob, and call ClaimOnceAsync in a transaction of its own."
        : "register it with RunAtStartup, and make it safe to repeat.";

    /// <summary>Returns null unless the run is atomic, and its work has begun.</summary>
    public static AtomicTransaction? Of(IEffect? run) => run?.Features.Find<AtomicTransaction>();

    /// <summary>Begins, runs the work unless the tick is done, and commits.</summary>
    /// <param name="work">The application's code.</param>
    /// <param name="wasOpen">Whether the application has opened the connection.</param>
    /// <param name="storeVersion">For a seed, runs the work unless its version is stored, and stores that.</param>
    /// <param name="lost">The run's token.</param>
    public async Task RunAsync(
        Func<Task> work, bool wasOpen, Func<SqlFence, DbTransaction, Func<Task>, CancellationToken, Task>? storeVersion,
        CancellationToken lost)
    {
        if (Provider.IsExperimental)
            throw new InvalidOperationException($"{Subject} cannot run on {Provider.Products[0]}: {Instead}");

        Session.WasUsedBefore = wasOpen && FencedConnection.Find(Connection)?.IsUntouched != true;
        // On SQLite, the first key of Data Protection would wait for this transaction, which would wait for the key.
        if (!HasTick && Provider.Server is null) OutsideKeys.Load(scope.Services.Host);
        // Only the work's own commands are checked at the driver.
        RunFlow.Exempt();
        NpgsqlStatements.CountRuns(1);
        try
        {
            PoolerGate? gate = HasTick ? PoolerGate.Of(scope.Services, Connection) : null;
            await (gate?.RunAsync(Row, BeginAndRunAsync, lost) ?? BeginAndRunAsync(onBegun: null));
        }
        finally
        {
            IsOpen = false;
            NpgsqlStatements.CountRuns(-1);
        }

        Task BeginAndRunAsync(Action? onBegun) => RunAsync((_, transaction, _) => RunInTransactionAsync(transaction, onBegun), lost);

        async Task<bool> RunInTransactionAsync(DbTransaction transaction, Action? onBegun)
        {
            Transaction = transaction;
            onBegun?.Invoke();
            await (storeVersion?.Invoke(WorkConnection.FenceOf(scope.Context), transaction, () => WorkAsync(work), lost)
                ?? WorkAsync(work));
            return true;
        }
    }

    /// <summary>Whether a connection leads to the run's database. If so, it must work on the run's session.</summary>
    public bool CanJoin(DbConnection other, string connectionString)
    {
        if (other.GetType() != Connection.GetType()) return false;
        (bool isSamePlace, string? conflict) = ConnectionSettings.Compare(Connection, connectionString);
        // Code inside Leadership.Suppress() asks for no part in the run.
        return conflict is null || RunFlow.IsSuppressed ? isSamePlace && conflict is null
            : throw Refuse($"use connections that differ in '{conflict}'");
    }

    /// <summary>Returns a connection that stands for this transaction, if the given one leads to its database.</summary>
    public WorkConnection Wrap(DbConnection own) => WorkConnection.Over(own, scope.Origin);

    /// <summary>Call it before a write of the run on another connection. After the commit, that is an ordinary write.</summary>
    public void OnWriteBeside(string writer)
    {
        if (HasCommitted || RunFlow.IsExempt) return;
        throw Refuse(_hasWorkEnded
            ? $"write with {writer} after it has failed"
            : $"write with {writer} that has another database or search path, or is not from the container");
    }

    /// <summary>Gives a command of the application the connection, until <see cref="Exit"/>.</summary>
    /// <param name="command">It is about to run.</param>
    /// <param name="code">Its text as from <see cref="StatementText.CodeOf"/>, if the application has written it.</param>
    /// <param name="caller">Its connection.</param>
    /// <param name="writes">False if it only reads.</param>
    public async Task EnterAsync(DbCommand command, string code, WorkConnection caller, bool writes)
    {
        CallerContext.Leave();
        DbConnection user = caller.Driver;
        string? verb = TransactionStatements.FindControl(code);
        if (Provider.CommitsEachSchemaChange) verb ??= TransactionStatements.FindImplicitCommit(code);
        if (verb is not null) throw Refuse($"run {verb}, which would end its transaction early");
        if (TransactionStatements.HasSavepoint(code))
            throw Refuse($"run {StatementText.Quote(code)}", fix: $"use BeginTransaction and its methods for savepoints. Or {AsPlainRun}");
        if (writes && OutboxStatements.StoresMessage(command.CommandText)) throw RefuseOutbox();
        if (writes && Row.Table.Storage.FindWithoutRollback(Row, code) is var (table, engine))
            throw Refuse($"write to {table}, whose engine is {engine} instead of InnoDB, and cannot roll back");
        // On PostgreSQL, a transaction that has aborted itself would fail in the same way without Tenure, until its rollback.
        bool isOwnError = ErrorsAbort && user == _lastUser && user == Savepoints.InnermostOwner;
        await TakeTurnAsync(command, checksFirst: !isOwnError);
        Session.Enter(caller, command, code);
        if (user != _lastUser && TransactionStatements.ReportsOnLastCommand(code))
        {
            throw Refuse(
                $"run {StatementText.Quote(code)} after a command of another connection, on which it would report",
                fix: $"send it in one command with its statement. Or {AsPlainRun}");
        }

        (command.Transaction, _lastUser) = (Transaction, user);
        // A procedure may commit, and an error outside the run's flow goes unnoticed.
        bool isProcedure = command.CommandType != CommandType.Text || TransactionStatements.CallsProcedure(code);
        if (isProcedure && (_committers ??= await ReadCommittersAsync()).Overlaps(StatementText.WordsOf(code)))
            throw Refuse($"run {StatementText.Quote(code)}, because a procedure that it calls would end its transaction early");
        if (isProcedure || RunContext.Current != scope.Context) _mayBeAborted = true;
        if (!writes) return;
        Savepoints.OnWrite(user);
        Outside.OnJoinedWrite(code, isProcedure);
        // An outbox holds a transaction, and catches the errors of its handlers. Other writes are spared the round trips.
        if (!ErrorsAbort || !Savepoints.AreOnlyOfOthers(user)) return;
        await SaveAsync(CommandSavepoint);
        _hasCommandSavepoint = true;
    }

    /// <summary>Returns the rows that this connection has left open, if any. A driver may reuse its reader for the next command.</summary>
    public DbDataReader? ReaderOf(DbConnection user)
    {
        lock (_gate) return IsOpen && _running is null && _lastUser == user && _lastReader is { IsClosed: false } open ? open : null;
    }

    /// <param name="command">It has run, or has failed.</param>
    /// <param name="reader">Its rows, which keep the connection until they are closed.</param>
    public void Exit(object command, DbDataReader? reader = null)
    {
        lock (_gate)
        {
            if (_running is not var (running, ended) || running != command) return;
            _running = null;
            // A command that was refused has not ended the rows before it.
            if (reader is not null || _lastReader is { IsClosed: true }) _lastReader = reader;
            ended.SetResult();
        }
    }

    /// <summary>Changes the savepoints, in a turn of its own.</summary>
    /// <param name="change">May call <see cref="SaveAsync"/>, <see cref="Release"/> and <see cref="RollBackAsync"/>.</param>
    /// <param name="checksFirst">False for a rollback, which may be the cure of an error.</param>
    public async Task ControlAsync(Func<Task> change, bool checksFirst)
    {
        CallerContext.Leave();
        await TakeTurnAsync(change, checksFirst);
        try
        {
            await change();
        }
        finally
        {
            Exit(change);
        }
    }

    /// <summary>A profiler's wrapper of the transaction may lack the driver's method.</summary>
    public Task SaveAsync(string savepoint) => Provider.DefersSavepoints && Transaction.SupportsSavepoints
        ? RunOrRefuseAsync(() => Transaction.SaveAsync(savepoint))
        : RunOrRefuseAsync($"SAVEPOINT {savepoint}");

    public void Release(string savepoint) => _release = $"RELEASE SAVEPOINT {savepoint}";

    public Task RollBackAsync(string savepoint) => RunOrRefuseAsync($"ROLLBACK TO SAVEPOINT {savepoint}");

    /// <summary>Returns the error to throw. All later commands of the run get the first one.</summary>
    /// <param name="action">Completes the sentence "An atomic job cannot".</param>
    /// <param name="isFinal">Whether another attempt would do the same.</param>
    /// <param name="cause">The driver's error.</param>
    /// <param name="fix">Replaces the usual advice.</param>
    public InvalidOperationException Refuse(string action, bool isFinal = true, Exception? cause = null, string? fix = null)
    {
        fix ??= $"change that, or {AsPlainRun}";
        lock (_gate)
        {
            if (_refusal is not null) return new(_refusal.Message, _refusal.InnerException);
            // Code that has caught the loss of its connection may do what its next attempt would not.
            _isRefusalFinal = isFinal && !IsLost;
            return _refusal = new($"{Subject} cannot {action}: {fix}", cause);
        }
    }

    public InvalidOperationException RefuseForeign(DbTransaction foreign) => Refuse(
        $"run a command in a {foreign.GetType().Name} that its connection has not begun",
        fix: $"call BeginTransaction on the DbConnection that runs the command. Or {AsPlainRun}");

    public InvalidOperationException RefuseOutbox() =>
        Refuse("publish to an outbox of CAP or Wolverine, which would send the message before the run has committed", fix: Instead);

    protected override async Task<DbTransaction?> BeginFencedAsync(CancellationToken cancellationToken)
    {
        _restoreSession = await Provider.PrepareAtomicRunAsync(Connection, cancellationToken);
        return await base.BeginFencedAsync(cancellationToken);
    }

    protected override async Task EndAsync()
    {
        // A session that cannot run this is lost, and the error must not hide the run's outcome.
        await Row.ExecuteAsync(_restoreSession, Transaction).SuppressThrowing();
        await base.EndAsync();
    }

    protected override async Task CommitAsync(DbTransaction transaction)
    {
        await base.CommitAsync(transaction);
        HasCommitted = true;
    }

    private async Task WorkAsync(Func<Task> work)
    {
        IEffect run = scope.Context.Effect!;
        run.Features.GetOrAdd(this);
        try
        {
            await CallAsync(work);
            ThrowIfRefused();
            // A tick that commits without its changes would never run again. After a lost connection, the commit says more.
            if (!IsLost && run.FindUnsaved?.Invoke() is { } context)
                throw Refuse($"leave changes unsaved in its {context}", fix: SaveOrDiscard);
            // Without Tenure, the end of its connection would roll back a transaction that the run has left open.
            scope.Context.HasCutTransaction = Savepoints.InnermostOwner is not null;
            await Savepoints.RollBackAllAsync();
            await TakeTurnAsync(this, checksFirst: true);
            _hasWorkEnded = true;
            Exit(this);
        }
        catch (Exception) when (Outside.HasWritten)
        {
            Attempt?.Run.StopsRetries = true;
            throw Outside.Failure();
        }
        catch (Exception exception) when (_isRefusalFinal || WrapsRefusal(exception))
        {
            if (_isRefusalFinal) Attempt?.Run.StopsRetries = true;
            // A library may have wrapped or replaced the refusal, which says more.
            if (exception == _refusal) throw;
            throw new InvalidOperationException(_refusal!.Message, _refusal);
        }
        finally
        {
            Task? last;
            lock (_gate)
            {
                _hasWorkEnded = true;
                last = _running?.Ended.Task;
            }

            // After the rollback, that command would commit by itself.
            if (last is not null) await last.WaitAsync(LastCommandTimeout).SuppressThrowing();
            if (last is { IsCompleted: false }) await Connection.CloseAsync();
            else if (_lastReader is { IsClosed: false } rows) await rows.CloseAsync().SuppressThrowing();
        }
    }

    private async Task CallAsync(Func<Task> work)
    {
        try
        {
            RunFlow.Begin(scope.Context);
            await CaughtErrors.RunAsync(work, Notice);
        }
        finally
        {
            RunFlow.Exempt();
            await Outside.EndAsync();
        }

        if (Outside.HasWritten) throw Outside.Failure();
    }

    /// <summary>Sees each error in the run's flow, also one that a reader throws, or that the code catches.</summary>
    private string? Notice(Exception error)
    {
        if (error is DbException) _mayBeAborted = true;
        if (!RunFlow.IsSuppressed && WrapperCasts.Is(error))
            Refuse("cast its connection, transaction or command to the driver's class, as bulk imports do", cause: error, fix: Instead);
        return null;
    }

    private Task<HashSet<string>> ReadCommittersAsync()
    {
        using (RunFlow.Exempt()) return StoredFunctions.ReadCommittersAsync(Provider, Connection, Transaction);
    }

    private bool WrapsRefusal(Exception error) => _refusal is not null && error.InnerException?.Message == _refusal.Message;

    private void ThrowIfRefused()
    {
        if (Volatile.Read(ref _refusal) is { } first) throw new InvalidOperationException(first.Message, first.InnerException);
    }

    private async Task TakeTurnAsync(object command, bool checksFirst)
    {
        lock (_gate)
        {
            if (_hasWorkEnded) throw new InvalidOperationException($"The run of {Method} has ended. Await all of its tasks.");
            ThrowIfRefused();
            if (_running is not null) throw Refuse(Overlap);
            _running = (command, new(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        try
        {
            while (BeforeNextCommand.TryDequeue(out Func<Task>? free)) await free();
            if (_lastReader is { IsClosed: false }) throw Refuse(Overlap);
            if (_hasCommandSavepoint) await EndCommandSavepointAsync();
            if (!(command == this && HasTick) && Interlocked.Exchange(ref _release, null) is { } release) await RunOrRefuseAsync(release);
            // After a deadlock, MySQL would commit each further statement.
            if (!checksFirst || !_mayBeAborted) return;
            _mayBeAborted = false;
            await RunOrRefuseAsync("SAVEPOINT tenure_probe; RELEASE SAVEPOINT tenure_probe");
        }
        catch
        {
            Exit(command);
            throw;
        }
    }

    /// <summary>
    /// Releases the last command's savepoint, and rolls back to it if that command has failed. This waits until the connection is next
    /// used, because a command can fail until its reader is closed.
    /// </summary>
    private async Task EndCommandSavepointAsync()
    {
        _hasCommandSavepoint = false;
        try
        {
            await ExecuteAsync($"RELEASE SAVEPOINT {CommandSavepoint}");
        }
        catch (Exception exception) when (exception is DbException or InvalidOperationException)
        {
            await RunOrRefuseAsync($"ROLLBACK TO SAVEPOINT {CommandSavepoint}; RELEASE SAVEPOINT {CommandSavepoint}");
        }
    }

    private Task ExecuteAsync(string statement) => Row.ExecuteAsync(statement, Transaction);

    private Task RunOrRefuseAsync(string statement) => RunOrRefuseAsync(() => ExecuteAsync(statement));

    private async Task RunOrRefuseAsync(Func<Task> control)
    {
        try
        {
            await control();
        }
        // A session that a takeover has ended is not the job's fault.
        catch (Exception exception) when (
            exception is DbException or InvalidOperationException && Row.Connection.State == ConnectionState.Open)
        {
            throw Refuse(
                "go on after a caught error has aborted its transaction, or a procedure has ended it", isFinal: false, exception);
        }
    }
}
