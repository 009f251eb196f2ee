using Npgsql;
using Tenure.Leases;
using Tenure.Sql;

namespace Tenure.Postgres;

/// <summary>One candidate's use of the <see cref="SharedConnections"/>, with its own timeouts, errors and lifetime.</summary>
internal sealed class ElectionClient : IDisposable
{
    /// <summary>Most short-lived candidates end within this time, and so save LISTEN, UNLISTEN and a read.</summary>
    private static readonly TimeSpan ListenDelay = TimeSpan.FromMilliseconds(250);

    private readonly SharedConnections _shared;
    private readonly CancellationTokenSource _closing = new();
    private readonly bool _listens;
    private readonly bool _createsTable;
    private readonly SeenTables _seen;
    private readonly ElectionContext _context;
    private int _hasLoggedPooler;

    /// <param name="options">Valid options.</param>
    public ElectionClient(ElectionContext context, PostgresOptions options)
    {
        Settings = context.Family.Share(() => new ClientSettings(context, options));
        _listens = options.Listen;
        _createsTable = options.CreateTable;
        _seen = SeenTables.Of(context);
        _context = context;
        Timeouts = Settings.Timeouts.Follow(context.Options.LeaseDuration);
        _shared = SharedConnections.Join(options, this);
    }

    public ClientSettings Settings { get; }

    public AttemptTimeouts Timeouts { get; }

    public AdmissionQueue Admission => _shared.Admission;

    /// <summary>Whether its writes share their commits with those of its siblings, of which thousands can be due at once.</summary>
    public bool BatchesWrites => _context.IsShortLived;

    public bool IsClosed => _closing.IsCancellationRequested;

    public PostgresErrors Errors(PostgresTable table) => new(Settings.Place, table, _createsTable);

    /// <summary>The schema does not count: while a restore has not created it yet, the search path selects another.</summary>
    public bool HasSeen(PostgresTable table) => _seen.ContainsKey(table.Name);

    /// <summary>Creates a request that waits for a connection as long as the connection string's <c>Timeout</c> says.</summary>
    public Request NewRequest(
        Statement statement, string[] values, Func<NpgsqlDataReader, object> read, CancellationToken cancellationToken) =>
        new PostgresRequest(statement, values, read)
        {
            Timeout = Timeouts.ForRequest,
            QueueTimeout = Settings.ConnectTimeout,
            Sender = _context,
            CancellationToken = cancellationToken,
            Closing = _closing.Token,
        };

    /// <summary>Returns the request's result. A batched statement finds no row in a table that is yet to be created.</summary>
    /// <param name="table">The table that error messages name.</param>
    /// <exception cref="LeaderElectionException">The request failed.</exception>
    public async Task<object?> ExecuteAsync(PostgresTable table, Request request)
    {
        // By the time of a failure, another request may have created the table.
        bool awaitsRestore = _seen.WaitsFor(table.Name);
        try
        {
            object? result = await _shared.Pool.ExecuteAsync(request);
            Timeouts.Responded(request.Waited);
            if (!HasSeen(table) && request.Statement.Text.Contains(table.QuotedName, StringComparison.Ordinal)) _seen[table.Name] = null;
            return result;
        }
        catch (PostgresException exception) when (awaitsRestore && Errors(table).IsIncomplete(exception))
        {
            throw new AwaitedTableException($"{Settings.Place}: {SeenTables.Advice(table.QuotedName)}", exception);
        }
        catch (PostgresException exception) when (exception.SqlState == PostgresErrorCodes.UndefinedTable
            && _createsTable && request.Statement.Kind != StatementKind.Single)
        {
            return null;
        }
        catch (Exception exception) when (exception is not OperationCanceledException || !request.CancellationToken.IsCancellationRequested)
        {
            if (exception is TimeoutException) Timeouts.TimedOut(server: 0, request.Timeout);
            throw Errors(table).Of(exception);
        }
    }

    /// <summary>Waits for a locked row: see <see cref="ConnectionPool.RepeatWhileSkippedAsync"/>.</summary>
    public async Task<object?> ExecuteWhenFreeAsync(PostgresTable table, Func<Request> create, CancellationToken cancellationToken)
    {
        object? result = await _shared.Pool.RepeatWhileSkippedAsync(() => ExecuteAsync(table, create()), Timeouts.Usual, cancellationToken);
        return result == Request.Skipped ? throw Errors(table).Locked() : result;
    }

    /// <summary>Whether a request failed only because its table is missing, which a write will create.</summary>
    public bool IsCreatedOnDemand(LeaderElectionException failure) =>
        _createsTable && failure is not AwaitedTableException && PostgresErrors.HasState(failure, PostgresErrorCodes.UndefinedTable);

    public async Task CreateAsync(PostgresTable table, CancellationToken cancellationToken)
    {
        try
        {
            string text = PostgresSchemaStatements.CreateClosed(table.Create, table.QuotedName);
            Statement create = new(text, StatementKind.Single) { SharesResult = true };
            await ExecuteAsync(table, NewRequest(create, [], _ => true, cancellationToken));
        }
        catch (LeaderElectionException exception) when (PostgresErrors.HasState(
            exception,
            PostgresErrorCodes.UniqueViolation,
            PostgresErrorCodes.DuplicateTable,
            PostgresErrorCodes.DuplicateObject))
        {
            // Another candidate creates the table at this moment. PostgreSQL checks whether a table exists, but does
            // not wait for a transaction that is creating it.
        }
    }

    /// <summary>All elections and records of a process poll at the same moments, so that their reads become few statements.</summary>
    public TimeSpan UntilPoll(TimeSpan interval) => _context.Runtime.Clock.UntilGrid(interval);

    /// <summary>Subscribes to a channel until the result or the client is disposed of.</summary>
    public Subscription Subscribe(string channel)
    {
        Subscription subscription = new(channel, _context.Runtime.Time, _context.Logger, LogPoolerOnce);
        if (_listens) Listen(subscription);
        subscription.Disposed += () => _shared.Listener.Unsubscribe(subscription);
        CancellationTokenRegistration closing = _closing.Token.UnsafeRegister(_ => subscription.Dispose(), null);
        subscription.Disposed += () => closing.Unregister();
        return subscription;
    }

    public void Dispose()
    {
        _closing.Cancel();
        _shared.Leave(this);
    }

    private void Listen(Subscription subscription)
    {
        if (!_context.IsShortLived)
        {
            _shared.Listener.Subscribe(subscription);
            return;
        }

        ITimer timer = _context.Runtime.Time.CreateTimer(
            _ => _shared.Listener.Subscribe(subscription), null, ListenDelay, Timeout.InfiniteTimeSpan);
        subscription.Disposed += timer.Dispose;
    }

    private void LogPoolerOnce()
    {
        if (Interlocked.Exchange(ref _hasLoggedPooler, 1) == 0) _context.OncePerHost(_context.Log).NothingToHear();
    }

    private sealed class AwaitedTableException(string message, Exception cause)
        : LeaderElectionException(message, isTransient: true, cause);
}
