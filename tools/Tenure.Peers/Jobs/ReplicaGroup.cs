using System.Diagnostics;
using Npgsql;

namespace Tenure.Peers.Jobs;

/// <summary>Replicas of one scheduler with a database of their own.</summary>
internal sealed class ReplicaGroup(string server, Scheduler scheduler, CancellationToken cancellationToken) : IDisposable
{
    /// <summary>Three times the tuned schedulers' timeout, so that another replica takes over.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(6);

    public static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);

    private readonly string _database = $"jobs_{Guid.NewGuid():n}";
    private readonly List<SupervisedReplica> _replicas = [];
    private Workload _workload = null!;

    public Scheduler Scheduler => scheduler;

    public SupervisedReplica First => _replicas[0];

    private string ConnectionString => $"{server};Database={_database}";

    /// <summary>The replicas start one after the other, because the first creates the tables.</summary>
    public async Task StartAsync(int replicas, Workload workload)
    {
        await QueryAsync(server, $"CREATE DATABASE {_database}", []);
        await QueryAsync($"CREATE EXTENSION pg_stat_statements; {MeasuredJob.Tables}");
        _workload = workload;
        for (int replica = 0; replica < replicas; replica++) await AddReplicaAsync();
        if (!scheduler.IsTenure) return;

        // Tenure's host does not wait until its jobs are stored.
        bool hasJobs = workload.Crons[0].Length > 0;
        string table = hasJobs ? "tenure_election_record" : "tenure_election";
        await ExpectAsync($"SELECT to_regclass('{table}') IS NOT NULL");
        await ExpectAsync($"SELECT count(*) >= {workload.Jobs().Count()} FROM {table} {(hasJobs ? "WHERE key = 'schedule'" : "")}");
    }

    public async Task ExpectAsync(string query)
    {
        if (!await WaitUntilAsync(StartTimeout, query)) throw new TimeoutException($"{scheduler} did not reach: {query}");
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
        QueryAsync("INSERT INTO faults VALUES ($1, $2, $3)", tick, (int)signal, (int)point);

    /// <summary>Returns the rows of a query, with NaN for NULL. It fails if a replica has exited by itself.</summary>
    public async Task<List<double[]>> QueryAsync(string query, params object[] values)
    {
        if (_replicas.Find(replica => replica.Supervision.IsFaulted) is { } failed) await failed.Supervision;
        return await QueryAsync(ConnectionString, query, values);
    }

    /// <summary>Returns whether a query has returned true in time.</summary>
    public async Task<bool> WaitUntilAsync(TimeSpan timeout, string query, params object[] values)
    {
        for (long began = Stopwatch.GetTimestamp(); await QueryAsync(query, values) is not [[1]];)
        {
            if (Stopwatch.GetElapsedTime(began) > timeout) return false;
            await Task.Delay(TimeSpan.FromMilliseconds(250), cancellationToken);
        }

        return true;
    }

    public void Dispose() => _replicas.ForEach(replica => replica.Dispose());

    private Task AddReplicaAsync()
    {
        string pooled = $"{ConnectionString};Maximum Pool Size={_workload.PoolSize}";
        ReplicaSettings settings = new(scheduler, pooled, _workload, IsFirst: _replicas.Count == 0);
        _replicas.Add(new SupervisedReplica(settings, cancellationToken) { DeploymentDue = first => _ = DeployAsync(first) });
        return _replicas[^1].StartAsync();
    }

    /// <summary>Replaces all replicas in turn. The next query reports one that fails.</summary>
    private async Task DeployAsync(SupervisedReplica first)
    {
        foreach (SupervisedReplica replica in _replicas.OrderBy(replica => replica != first)) await replica.ReplaceAsync();
    }

    private async Task<List<double[]>> QueryAsync(string connectionString, string query, object[] values)
    {
        // A pool's connections would be counted as the scheduler's.
        await using NpgsqlConnection connection = new($"{connectionString};Pooling=false;Application Name=benchmark");
        await connection.OpenAsync(cancellationToken);
        await using NpgsqlCommand command = new(query, connection);
        foreach (object value in values) command.Parameters.AddWithValue(value);
        await using NpgsqlDataReader reader = await command.ExecuteReaderAsync(cancellationToken);
        List<double[]> rows = [];
        while (await reader.ReadAsync(cancellationToken))
        {
            rows.Add([.. Enumerable.Range(0, reader.FieldCount)
                .Select(column => reader[column] is DBNull ? double.NaN : Convert.ToDouble(reader[column]))]);
        }

        return rows;
    }
}
