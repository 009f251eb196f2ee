using System.Diagnostics;
using System.Text.Json;
using Npgsql;

namespace Tenure.Peers.Jobs;

/// <summary>Replicas of one scheduler with a database of their own. It restarts killed replicas, and resumes paused ones.</summary>
internal sealed class ReplicaGroup(string server, Scheduler scheduler, CancellationToken cancellationToken) : IDisposable
{
    /// <summary>Three times the tuned schedulers' timeout, so that another replica takes over.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(6);

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);

    private readonly string _database = $"jobs_{Guid.NewGuid():n}";
    private readonly List<Process> _processes = [];
    private readonly List<Task> _supervisors = [];
    private string _settings = "";
    private bool _isDisposed;

    public Scheduler Scheduler => scheduler;

    public Process FirstProcess => _processes[0];

    /// <summary>The time from the start of the first process until all jobs were stored.</summary>
    public TimeSpan Startup { get; private set; }

    private string ConnectionString => $"{server};Database={_database}";

    /// <summary>The replicas start one after the other, because the first creates the tables.</summary>
    public async Task StartAsync(int replicas, string cron, int idleJobs = 0)
    {
        await QueryAsync(server, $"CREATE DATABASE {_database}", []);
        await QueryAsync($"CREATE EXTENSION pg_stat_statements; {MeasuredJob.Tables}");
        _settings = JsonSerializer.Serialize(new ReplicaSettings(scheduler, ConnectionString, cron, idleJobs));
        long began = Stopwatch.GetTimestamp();
        for (int replica = 0; replica < replicas; replica++) await AddReplicaAsync();

        // Tenure's host does not wait for its campaigns. A job is stored when it has a leader.
        if (scheduler.Library == Library.Tenure)
        {
            string table = cron.Length == 0 ? "tenure_election" : "tenure_election_record";
            await ExpectAsync($"SELECT to_regclass('{table}') IS NOT NULL");
            await ExpectAsync($"SELECT count(*) >= {idleJobs} FROM {table}");
        }

        Startup = Stopwatch.GetElapsedTime(began);
        if (idleJobs == 0) await ExpectAsync("SELECT count(*) > 0 FROM effects");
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
        if (_supervisors.Find(supervisor => supervisor.IsFaulted) is { } failed) await failed;
        return await QueryAsync(ConnectionString, query, values);
    }

    /// <summary>Returns whether a query has returned true in time.</summary>
    public async Task<bool> WaitUntilAsync(TimeSpan timeout, string query, params object[] values)
    {
        for (long began = Stopwatch.GetTimestamp(); await QueryAsync(query, values) is not [[1]];)
        {
            if (Stopwatch.GetElapsedTime(began) > timeout) return false;
            await Task.Delay(TimeSpan.FromMilliseconds(500), cancellationToken);
        }

        return true;
    }

    public void Dispose()
    {
        lock (_processes)
        {
            _isDisposed = true;
            foreach (Process process in _processes) process.Kill();
        }
    }

    private async Task AddReplicaAsync()
    {
        TaskCompletionSource ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _supervisors.Add(SuperviseAsync(_settings, ready));
        await await Task.WhenAny(ready.Task, _supervisors[^1]).WaitAsync(StartTimeout, cancellationToken);
    }

    private async Task ExpectAsync(string query)
    {
        if (!await WaitUntilAsync(StartTimeout, query)) throw new TimeoutException($"{scheduler} did not start: {query}");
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

    private async Task SuperviseAsync(string settings, TaskCompletionSource ready)
    {
        while (Start(settings) is { } process)
        {
            string? last = null;
            while (await process.StandardOutput.ReadLineAsync(cancellationToken) is { } line)
            {
                if ((last = line) == "ready") ready.TrySetResult();
                if (line != nameof(Signal.Stop)) continue;
                await Task.Delay(Pause, cancellationToken);
                Processes.Send(process.Id, Signal.Continue);
            }

            if (last != nameof(Signal.Kill) && !_isDisposed) throw new InvalidOperationException($"A replica of {scheduler} has exited.");
        }
    }

    private Process? Start(string settings)
    {
        lock (_processes)
        {
            if (_isDisposed) return null;
            _processes.Add(Processes.Start("dotnet", [typeof(Replica).Assembly.Location, "replica", settings]));
            return _processes[^1];
        }
    }
}
