using System.Data.Common;
using System.Diagnostics;

namespace Tenure.Peers.Jobs;

/// <summary>Replicas of one scheduler with a database of their own.</summary>
internal sealed class ReplicaGroup(JobServer server, Scheduler scheduler, CancellationToken cancellationToken) : IDisposable
{
    /// <summary>Three times the tuned schedulers' timeout, so that another replica takes over.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(6);

    public static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly string _database = $"jobs_{Guid.NewGuid():n}";
    private readonly List<SupervisedReplica> _replicas = [];
    private Workload _workload = null!;

    public Scheduler Scheduler => scheduler;

    /// <summary>The assembly that Tenure's second replica runs, if that is another build of this program.</summary>
    public string? Beside { get; init; }

    public SupervisedReplica First => _replicas[0];

    public TimeSpan ProcessorTime => TimeSpan.FromTicks(_replicas.Sum(replica => replica.Process.TotalProcessorTime.Ticks));

    /// <summary>The first replica starts alone, because it creates the tables.</summary>
    public async Task StartAsync(int replicas, Workload workload)
    {
        await QueryAsync(database: "", $"CREATE DATABASE {_database}", []);
        await QueryAsync(server.IsMySql ? MeasuredJob.MySqlTables : $"CREATE EXTENSION pg_stat_statements; {MeasuredJob.Tables}");
        _workload = workload;
        await AddReplicaAsync();
        await Task.WhenAll(Enumerable.Range(1, replicas - 1).Select(_ => AddReplicaAsync()));
        if (!scheduler.IsTenure) return;

        // Tenure's host does not wait until its jobs are stored.
        if (server.IsMySql)
        {
            await ExpectAsync(
                $"SELECT count(*) FROM information_schema.tables WHERE (table_schema, table_name) = ('{_database}', 'tenure_record')");
            await ExpectAsync($"SELECT count(*) >= {workload.Count} FROM tenure_record WHERE name LIKE '%schedule'");
            return;
        }

        bool hasJobs = workload.Crons[0].Length > 0;
        string table = hasJobs ? "tenure_election_record" : "tenure_election";
        await ExpectAsync($"SELECT to_regclass('{table}') IS NOT NULL");
        await ExpectAsync($"SELECT count(*) >= {workload.Jobs().Count()} FROM {table} {(hasJobs ? "WHERE key = 'schedule'" : "")}");
    }

    public async Task ExpectAsync(string query, TimeSpan? interval = null)
    {
        if (!await PollAsync(StartTimeout, interval ?? PollInterval, query, []))
            throw new TimeoutException($"{scheduler} did not reach: {query}");
    }

    /// <summary>Starts a second replica of Tenure, and waits until it has tried to take each election.</summary>
    public async Task AddStandbyAsync(int elections)
    {
        await AddReplicaAsync();
        await ExpectAsync($"""
            SELECT sum(calls - rows) >= {elections} FROM pg_stat_statements JOIN pg_database ON oid = dbid
            WHERE datname = current_database() AND query LIKE '%taken AS%'
            """);
    }

    public Task PlanFaultAsync(DateTimeOffset tick, Signal signal, FaultPoint point) =>
        QueryAsync("INSERT INTO faults (tick, kind, point) VALUES ($1, $2, $3)", tick, (int)signal, (int)point);

    /// <summary>Returns the rows of a query, with NaN for NULL. It fails if a replica has exited by itself.</summary>
    public async Task<List<double[]>> QueryAsync(string query, params object[] values)
    {
        if (_replicas.Find(replica => replica.Supervision.IsFaulted) is { } failed) await failed.Supervision;
        return await QueryAsync(_database, query, values);
    }

    /// <summary>Returns whether a query has returned true in time.</summary>
    public Task<bool> WaitUntilAsync(TimeSpan timeout, string query, params object[] values) =>
        PollAsync(timeout, PollInterval, query, values);

    public void Dispose() => _replicas.ForEach(replica => replica.Dispose());

    private async Task<bool> PollAsync(TimeSpan timeout, TimeSpan interval, string query, object[] values)
    {
        for (long began = Stopwatch.GetTimestamp(); await QueryAsync(query, values) is not [[1]];)
        {
            if (Stopwatch.GetElapsedTime(began) > timeout) return false;
            await Task.Delay(interval, cancellationToken);
        }

        return true;
    }

    private Task AddReplicaAsync()
    {
        int number = _replicas.Count;
        string pooled = $"{server.ForReplicas};Database={_database};Maximum Pool Size={_workload.PoolSize}";
        ReplicaSettings settings = new(scheduler, pooled, server.IsMySql, _workload, IsFirst: number == 0) { Number = number };
        string assembly = (scheduler.IsTenure && number == 1 ? Beside : null) ?? typeof(Replica).Assembly.Location;
        _replicas.Add(new SupervisedReplica(settings, assembly, cancellationToken) { DeploymentDue = first => _ = DeployAsync(first) });
        return _replicas[^1].StartAsync();
    }

    /// <summary>Replaces all replicas in turn. The next query reports one that fails.</summary>
    private async Task DeployAsync(SupervisedReplica first)
    {
        foreach (SupervisedReplica replica in _replicas.OrderBy(replica => replica != first)) await replica.ReplaceAsync();
    }

    private async Task<List<double[]>> QueryAsync(string database, string query, object[] values)
    {
        await using DbConnection connection = server.CreateConnection(database);
        await connection.OpenAsync(cancellationToken);
        await using DbCommand command = connection.CreateCommand().With(query, values);
        await using DbDataReader reader = await command.ExecuteReaderAsync(cancellationToken);
        List<double[]> rows = [];
        while (await reader.ReadAsync(cancellationToken))
        {
            rows.Add([.. Enumerable.Range(0, reader.FieldCount)
                .Select(column => reader[column] is DBNull ? double.NaN : Convert.ToDouble(reader[column]))]);
        }

        return rows;
    }
}
