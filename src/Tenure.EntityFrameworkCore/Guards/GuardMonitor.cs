using System.Collections.Concurrent;
using System.Data;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Verifies the guards of an election's contexts while its host runs, and reports missing ones to its health check.
/// Each round checks the default databases, and a few of those that the work has used.
/// </summary>
internal sealed class GuardMonitor(IServiceProvider host, string election) : IWorkloadMonitor
{
    /// <summary>How many sound databases a round checks, and how many with a problem.</summary>
    private const int DatabasesPerRound = 4;

    /// <summary>A database that could not be checked for an hour has probably left with its tenant.</summary>
    private const int RoundsUntilForgotten = 120;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(20);

    private readonly ConcurrentDictionary<Place, WatchedDatabase> _databases = [];
    private readonly ConcurrentQueue<Type> _defaults = [];
    private readonly ILogger _logger =
        host.GetRequiredService<ILoggerFactory>().CreateLogger(WorkServiceLogMessages.Category);

    private bool _isStarted;
    private volatile int _round;

    public IEnumerable<string> ProblemKinds => [ElectionProblem.GuardMissing];

    /// <summary>Returns the monitor of the fence's election, which all of its contexts share.</summary>
    public static GuardMonitor Attach(IServiceProvider host, SqlFence fence)
    {
        ElectionHealth health = host.Election(fence.Scope).Health;
        GuardMonitor monitor = health.Monitors.OfType<GuardMonitor>().FirstOrDefault() ?? new(host, fence.Scope);
        health.SetMonitor(monitor);
        fence.GuardMonitor = monitor;
        return monitor;
    }

    /// <summary>Returns null if no host has the fence.</summary>
    public static GuardMonitor? Of(SqlFence fence) => (GuardMonitor?)fence.GuardMonitor;

    /// <summary>Watches the database that a class of context has without a tenant.</summary>
    public void WatchDefault(Type context)
    {
        if (!_defaults.Contains(context)) _defaults.Enqueue(context);
        Start();
    }

    /// <summary>Checks the connection's database unless this round has done so, and watches it from now on.</summary>
    public async Task VisitAsync(
        DbContext context, DbConnection connection, bool mayHaveChangedSchema, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        if (DatabaseGuards.Find(context) is not { } guards) return;
        string? schemaChoice = mayHaveChangedSchema && guards.Provider.Guards.ReadSchemaChoice is { } query
            ? await connection.ReadValueAsync(query, transaction: null, cancellationToken) as string
            : null;
        WatchedDatabase database = _databases.GetOrAdd(
            new Place(guards.Tables, connection.ConnectionString, connection.Database, schemaChoice),
            place => new WatchedDatabase(guards, connection, place.SchemaChoice, election, _logger));
        Start();
        if (database.CheckedIn == _round) return;
        await database.CheckAsync(connection, transaction: null, _round, cancellationToken);
    }

    public WorkloadStatus GetStatus()
    {
        List<string> problems = [.. _databases.Select(entry => entry.Value.Problem).OfType<string>().Distinct()];
        if (problems.Count == 0) return new([]);
        string others = problems.Count > 1 ? $" The log names {problems.Count - 1} more." : "";
        return new([new ElectionProblem(ElectionProblem.GuardMissing, problems[0] + others)]);
    }

    /// <summary>
    /// Starts the periodic checks at the first call. A host without guards gets no timer. The loop must not inherit the leadership of a
    /// work.
    /// </summary>
    private void Start()
    {
        if (Interlocked.Exchange(ref _isStarted, true)) return;
        using (ExecutionContext.SuppressFlow()) _ = Task.Run(RunAsync);
    }

    private async Task RunAsync()
    {
        try
        {
            CancellationToken stopping = host.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default;
            while (true)
            {
                await Task.Delay(Interval, host.GetService<TimeProvider>() ?? TimeProvider.System, stopping);
                await RunRoundAsync(++_round, stopping);
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException)
        {
            // The host has stopped, or was disposed of without a stop.
        }
    }

    private async Task RunRoundAsync(int round, CancellationToken stopping)
    {
        foreach (Type context in _defaults) await TryAsync(token => VisitDefaultAsync(context, token), stopping);
        var due = _databases.Where(entry => entry.Value.TriedIn < round).OrderBy(entry => entry.Value.TriedIn)
            .GroupBy(entry => entry.Value.Problem is null).SelectMany(alike => alike.Take(DatabasesPerRound));
        foreach ((Place place, WatchedDatabase database) in due)
        {
            bool hasFailedForLong = database.TriedIn - (database.CheckedIn ?? 0) >= RoundsUntilForgotten;
            await TryAsync(token => database.ReconnectAndCheckAsync(round, token), stopping);
            if (hasFailedForLong && database.CheckedIn != round) _databases.TryRemove(place, out _);
        }
    }

    private async Task VisitDefaultAsync(Type type, CancellationToken cancellationToken)
    {
        await using AsyncServiceScope scope = host.CreateAsyncScope();
        DbContext context = (DbContext)scope.ServiceProvider.GetRequiredService(type);
        DbConnection connection = context.Database.GetDbConnection();
        // A connection that is open already is shared, as in a test, and another thread may be using it.
        if (connection.State != ConnectionState.Closed) return;
        using OpenCancellation opening = new(cancellationToken);
        await context.Database.OpenConnectionAsync(opening.Token);
        try
        {
            await VisitAsync(context, connection, mayHaveChangedSchema: false, cancellationToken);
        }
        finally
        {
            await context.Database.CloseConnectionAsync();
        }
    }

    /// <summary>Runs one check with a timeout, and logs its failure. A database that is down keeps its last result.</summary>
    private async Task TryAsync(Func<CancellationToken, Task> check, CancellationToken stopping)
    {
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        timeout.CancelAfter(CheckTimeout);
        try
        {
            await check(timeout.Token);
        }
        catch (Exception exception)
        {
            stopping.ThrowIfCancellationRequested();
            _logger.GuardCheckFailed(exception, election);
        }
    }

    private sealed record Place(string Tables, string Server, string Database, string? SchemaChoice);
}
