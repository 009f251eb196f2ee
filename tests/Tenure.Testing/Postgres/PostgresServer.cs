using Npgsql;

namespace Tenure.Testing;

/// <summary>
/// Debian's PostgreSQL on a port and a folder of its own, on loopback only.
/// </summary>
public sealed class PostgresServer : IDatabaseServer
{
    /// <summary>A role that has to show its password, once a test has created it.</summary>
    public const string Guarded = "guarded";

    public const string Programs = "/usr/lib/postgresql/15/bin";

    private static readonly DataTemplate Template = new(InitializeAsync);

    private readonly PortLease _port = PortLease.Take();
    private readonly TempFolder _folder = new(inMemory: true);
    private readonly Dictionary<string, string> _settings;
    private ChildProcess? _postmaster;
    private bool _isRunning;

    private PostgresServer(Dictionary<string, string> settings) => _settings = settings;

    /// <summary>How its superuser connects.</summary>
    public string ConnectionString => ConnectionStringOf("postgres");

    public int Port => _port.Number;

    private string DataFolder => _folder["data"];

    /// <summary>Adds multiplexing to a connection string, or skips the test with Npgsql 11, which has none.</summary>
    public static string Multiplexed(string connectionString)
    {
        Skip.If(typeof(NpgsqlConnectionStringBuilder).GetProperty("Multiplexing") is null, "This Npgsql has no multiplexing.");
        return $"{connectionString};Pooling=true;Multiplexing=true";
    }

    /// <summary>Starts a server that serves, or skips the test where PostgreSQL is not installed.</summary>
    public static async Task<PostgresServer> StartAsync(Dictionary<string, string>? settings = null)
    {
        Installed.FileOf("postgresql-15", $"{Programs}/postgres");
        PostgresServer server = new(settings ?? []);
        await Template.CopyToAsync(server._folder);
        await server.ServeAsync();
        return server;
    }

    /// <summary>Starts an asynchronous streaming standby of this server.</summary>
    public async Task<PostgresServer> StartStandbyAsync()
    {
        PostgresServer standby = new(_settings);
        await using ChildProcess backup = await Unprivileged.StartAsync(
            $"{Programs}/pg_basebackup",
            ["-h", "127.0.0.1", "-p", $"{Port}", "-U", "postgres", "-D", standby.DataFolder, "-R", "--checkpoint=fast", "--no-sync"],
            standby._folder);
        (await backup.WaitForExitAsync()).ShouldBe(0, backup.Errors.ToString());
        await standby.ServeAsync();
        return standby;
    }

    /// <summary>Makes a standby a primary. Its former primary is not notified.</summary>
    public async Task PromoteAsync() => (await AskAsync("SELECT pg_promote(wait_seconds => 180)")).ShouldBe(true);

    /// <summary>What it logged.</summary>
    public OutputLog Log => _postmaster!.Errors;

    /// <summary>How somebody connects. Nobody's password is looked at, but <see cref="Guarded"/>'s.</summary>
    public string ConnectionStringOf(string role, string password = "none") =>
        $"Host=127.0.0.1;Port={Port};Database=postgres;Username={role};Password={password}";

    /// <summary>Carries out a statement as the superuser, and returns the first value of its response.</summary>
    public async Task<object?> AskAsync(string statement, params object[] parameters)
    {
        await using NpgsqlConnection connection = new(ConnectionString + ";Pooling=false");
        await connection.OpenAsync();
        await using NpgsqlCommand command = new(statement, connection);
        foreach (object parameter in parameters) command.Parameters.Add(new NpgsqlParameter { Value = parameter });
        return await command.ExecuteScalarAsync();
    }

    /// <summary>
    /// Ends the sessions that meet a condition, again and again until a wait for the effect is over. Once is not enough:
    /// <c>pg_stat_activity</c> lacks a session that is still logging in, even if the server has accepted its password.
    /// </summary>
    public async Task EndSessionsUntilAsync(Task effect, string condition, params object[] parameters)
    {
        await Eventually.IsTrueAsync("the end of the sessions has its effect", async _ =>
        {
            await AskAsync($"SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE {condition}", parameters);
            return effect.IsCompleted;
        });
        await effect;
    }

    /// <summary>
    /// Gives it a certificate, so that clients may ask for TLS. Its own shell writes the files, which must be the
    /// server's and nobody else's to read.
    /// </summary>
    public async Task SecureAsync((string Certificate, string Key) identity)
    {
        foreach ((string file, string text) in new[] { ("server.crt", identity.Certificate), ("server.key", identity.Key) })
            await AskAsync($"COPY (SELECT regexp_split_to_table('{text}', '\n')) TO PROGRAM 'umask 077; cat >{file}'");
        await AskAsync("ALTER SYSTEM SET ssl = on");
        await AskAsync("SELECT pg_reload_conf()");
        await Eventually.IsTrueAsync("the server offers TLS", async _ => (string?)await AskAsync("SHOW ssl") == "on");
    }

    /// <summary>The postmaster first, or it would start one more.</summary>
    public Task PauseAsync() => SignalAsync("STOP");

    public Task ResumeAsync() => SignalAsync("CONT");

    /// <summary>Kills all its processes as a crash of the machine does, but for what the kernel has to write.</summary>
    public async Task KillAsync()
    {
        IReadOnlyList<int> processes = Processes;
        await SignalAsync("KILL");
        await _postmaster!.WaitForExitAsync();
        await Eventually.IsTrueAsync("the server's processes are gone", () => !processes.Any(IsAlive));
        await _postmaster.DisposeAsync();
        _isRunning = false;
    }

    /// <summary>Starts it on the data that it had, and returns when it serves.</summary>
    public async Task ServeAsync()
    {
        string[] settings = [.. _settings.SelectMany(setting => new[] { "-c", $"{setting.Key}={setting.Value}" })];
        _postmaster = await Unprivileged.StartAsync(
            $"{Programs}/postgres",
            [
                "-D", DataFolder, "-h", "127.0.0.1", "-p", $"{Port}", "-k", "", "-c", "fsync=off",
                "-c", "shared_buffers=16MB",
                // In the data folder. By default it is in /dev/shm, where a killed server would leave it.
                "-c", "dynamic_shared_memory_type=mmap", .. settings,
            ],
            _folder);
        _isRunning = true;
        await Eventually.IsTrueAsync("PostgreSQL serves", _ => IsServingAsync());
    }

    public async ValueTask DisposeAsync()
    {
        if (_isRunning) await KillAsync();
        await RemoveSharedMemoryAsync();
        _folder.Dispose();

        // A later server on this port has the same connection string, and would get the dead connections of the process's pool.
        await using (NpgsqlConnection pooled = new(ConnectionString)) NpgsqlConnection.ClearPool(pooled);
        _port.Dispose();
    }

    private static bool IsAlive(int process)
    {
        try
        {
            string status = File.ReadAllText($"/proc/{process}/stat");
            return status[status.LastIndexOf(')') + 2] != 'Z';
        }
        catch (IOException)
        {
            return false;
        }
    }

    private IReadOnlyList<int> Processes
    {
        get
        {
            int postmaster = _postmaster!.Id;
            string children = File.ReadAllText($"/proc/{postmaster}/task/{postmaster}/children");
            return [postmaster, .. children.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse)];
        }
    }

    /// <summary>A killed server leaves a System V segment. The seventh line of its lock file has the key and the id.</summary>
    private async Task RemoveSharedMemoryAsync()
    {
        string lockFile = Path.Combine(DataFolder, "postmaster.pid");
        string line = (File.Exists(lockFile) ? File.ReadLines(lockFile).ElementAtOrDefault(6) : null) ?? "";
        if (line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [_, var id])
            await Command.RunAsync("ipcrm", ["--shmem-id", id]);
    }

    private static async Task InitializeAsync(TempFolder folder)
    {
        await using ChildProcess initdb = await Unprivileged.StartAsync(
            $"{Programs}/initdb",
            ["-D", folder["data"], "-A", "trust", "-U", "postgres", "-E", "UTF8", "--no-locale", "--no-sync"],
            folder);
        (await initdb.WaitForExitAsync()).ShouldBe(0, initdb.Errors.ToString());
        await File.WriteAllTextAsync(folder["data/pg_hba.conf"], $"""
            host all {Guarded} 127.0.0.1/32 scram-sha-256
            host all all 127.0.0.1/32 trust
            host replication all 127.0.0.1/32 trust

            """);
    }

    private async Task<bool> IsServingAsync()
    {
        _postmaster!.HasExited.ShouldBeFalse(_postmaster.Errors.ToString());
        try
        {
            await AskAsync("SELECT 1");
            return true;
        }
        catch (NpgsqlException)
        {
            return false;
        }
    }

    /// <summary>Some may end by themselves meanwhile.</summary>
    private async Task SignalAsync(string signal)
    {
        if (!_postmaster!.HasExited)
            await Command.RunAsync("kill", [$"-{signal}", .. Processes.Select(process => $"{process}")]);
    }
}
