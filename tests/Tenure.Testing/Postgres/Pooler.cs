namespace Tenure.Testing;

/// <summary>
/// Debian's PgBouncer before a server: in transaction and in statement mode each statement may meet another session. It
/// refuses to run as root, as its server does.
/// </summary>
public sealed class Pooler : IAsyncDisposable
{
    private readonly PortLease _port = PortLease.Take();
    private readonly TempFolder _folder = new();
    private readonly PostgresServer _server;
    private ChildProcess? _process;

    private Pooler(PostgresServer server) => _server = server;

    public string ConnectionString => $"Host=127.0.0.1;Port={_port.Number};Database=postgres;Username=postgres;Password=none";

    /// <summary>Starts a pooler that serves, or skips the test where PgBouncer is not installed.</summary>
    /// <param name="server">Where it leads.</param>
    /// <param name="mode">For how long somebody has a session.</param>
    /// <param name="sessions">For everybody; so few that each has had many owners.</param>
    /// <param name="servesAll">Whether it leads to every database of the server.</param>
    public static async Task<Pooler> StartAsync(
        PostgresServer server, string mode = "transaction", int sessions = 2, bool servesAll = false)
    {
        string program = Installed.Program("pgbouncer", "pgbouncer");
        Pooler pooler = new(server);
        await pooler.ServeAsync(program, mode, sessions, servesAll);
        return pooler;
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null) await _process.DisposeAsync();
        _folder.Dispose();
        _port.Dispose();
    }

    private async Task ServeAsync(string program, string mode, int sessions, bool servesAll)
    {
        await File.WriteAllTextAsync(_folder["pooler.ini"], $"""
            [databases]
            postgres = host=127.0.0.1 port={_server.Port} dbname=postgres user=postgres
            refused = host=127.0.0.1 port={_server.Port} dbname=postgres user={PostgresServer.Guarded} password=wrong
            {(servesAll ? $"* = host=127.0.0.1 port={_server.Port} user=postgres" : "")}
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = {_port.Number}
            unix_socket_dir =
            auth_type = any
            server_login_retry = 1
            pool_mode = {mode}
            default_pool_size = {sessions}
            """);
        _process = await Unprivileged.StartAsync(program, [_folder["pooler.ini"]], _folder);
        await _process.Errors.WaitForAsync(line => line.Contains("process up", StringComparison.Ordinal), "PgBouncer's start");
    }
}
