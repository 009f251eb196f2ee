namespace Tenure.Testing;

/// <summary>MariaDB or MySQL on a port and a folder of its own, on loopback only.</summary>
public sealed class MySqlServer : IDatabaseServer
{
    private const string Package = "mariadb-server";

    /// <summary>These only save CPU time. A server ignores a loose option that it does not know.</summary>
    private static readonly string[] Savings =
    [
        "--innodb-buffer-pool-size=32M", "--loose-innodb-log-file-size=16M", "--loose-innodb-redo-log-capacity=16M",
        "--loose-innodb-log-writer-threads=OFF", "--innodb-sync-spin-loops=0", "--loose-auto-generate-certs=OFF",
    ];

    /// <summary>The server writes its log to the kernel at each commit, and the kernel may write it to the disk later.</summary>
    private static readonly string[] TestSettings =
    [
        .. Savings, "--performance-schema=OFF", "--max-connections=400", "--log-bin-trust-function-creators",
        "--innodb-flush-log-at-trx-commit=2",
    ];

    private static readonly DataTemplate MariaDbTemplate = new(folder => InitializeAsync(
        folder, Installed.Program("mariadb-install-db", Package),
        "--auth-root-authentication-method=normal", "--skip-test-db"));

    private static readonly DataTemplate MySqlTemplate =
        new(folder => InitializeAsync(folder, MySqlProgram, "--initialize-insecure"));

    private readonly string _program;
    private readonly PortLease _port = PortLease.Take();
    private readonly TempFolder _folder = new(inMemory: true);
    private readonly string[] _settings;
    private ChildProcess? _server;

    private MySqlServer(string program, string[] settings)
    {
        _program = program;
        _settings = settings;
    }

    /// <summary>How a user connects who has one database, and no rights beyond it.</summary>
    public string ConnectionString =>
        $"Server=127.0.0.1;Port={_port.Number};Database=app;User ID=app;Password=app;SSL Mode=None;Allow Public Key Retrieval=true";

    public string AdminConnectionString => $"{ConnectionString};User ID=root;Password=";

    public int Port => _port.Number;

    public bool IsMariaDb => Path.GetFileName(_program) == "mariadbd";

    /// <summary>The start of a shell command that runs the server's own client as root.</summary>
    public string Client => Tool(IsMariaDb ? "mariadb" : "mysql");

    /// <summary>The same for its program for dumps.</summary>
    public string Dumper => Tool(IsMariaDb ? "mariadb-dump" : "mysqldump");

    private static string MySqlProgram => Installed.Unpacked("mysql-server", "get-mysql.sh");

    /// <summary>Starts Debian's MariaDB, or skips the test where it is not installed.</summary>
    public static Task<MySqlServer> StartMariaDbAsync() =>
        StartAsync(Installed.Program("mariadbd", Package), MariaDbTemplate, TestSettings);

    /// <summary>Starts MySQL, or skips the test where it is not unpacked.</summary>
    public static Task<MySqlServer> StartMySqlAsync() => StartAsync(MySqlProgram, MySqlTemplate, TestSettings);

    /// <summary>Starts MariaDB with its default settings.</summary>
    public static Task<MySqlServer> StartDefaultMariaDbAsync() => StartAsync(Installed.Program("mariadbd", Package), MariaDbTemplate, []);

    /// <summary>Starts MySQL with its default settings.</summary>
    public static Task<MySqlServer> StartDefaultMySqlAsync() => StartAsync(MySqlProgram, MySqlTemplate, []);

    /// <summary>Kills the process as a crash does, but for what the kernel has to write.</summary>
    public async Task KillAsync()
    {
        await _server!.DisposeAsync();
        _server = null;
    }

    public void Send(Signal signal) => _server!.Send(signal);

    /// <summary>Starts the server on the data that it had, and returns when it serves.</summary>
    public Task ServeAsync() => ServeAsync([]);

    /// <inheritdoc cref="ServeAsync()"/>
    public async Task ServeAsync(string[] options)
    {
        _server = await Unprivileged.StartAsync(
            _program,
            [
                .. CommonOptions(_folder), .. _settings, $"--socket={_folder["socket"]}",
                $"--port={_port.Number}", "--bind-address=127.0.0.1", $"--init-file={_folder["users.sql"]}",
                "--loose-mysqlx=OFF", // It would listen on a port that we did not choose.
                .. options,
            ],
            _folder);
        await _server.Errors.WaitForAsync(line => line.Contains("ready for connections", StringComparison.Ordinal), "the server serves");
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null) await KillAsync();
        _folder.Dispose();
        _port.Dispose();
    }

    /// <summary>
    /// A server that starts deletes all temporary tables in its temporary folder, also those of other servers. And
    /// native asynchronous I/O is not available on every file system in memory.
    /// </summary>
    private static string[] CommonOptions(TempFolder folder) =>
        ["--no-defaults", $"--datadir={folder["data"]}", $"--tmpdir={folder.FullName}", "--innodb-use-native-aio=0"];

    /// <summary>On Debian, the names of MySQL's programs lead to MariaDB's.</summary>
    private string Tool(string name) =>
        $"'{(IsMariaDb ? name : Path.Combine(Path.GetDirectoryName(_program)!, name))}' --no-defaults -h 127.0.0.1 -P {Port} -u root";

    private static async Task<MySqlServer> StartAsync(string program, DataTemplate template, string[] settings)
    {
        Skip.If(Environment.GetEnvironmentVariable("TENURE_EF_CORE") == "11", "No provider for MySQL works with EF Core 11.");
        MySqlServer server = new(program, settings);
        await template.CopyToAsync(server._folder);
        await server.ServeAsync();
        return server;
    }

    private static async Task InitializeAsync(TempFolder folder, string program, params string[] arguments)
    {
        await File.WriteAllTextAsync(folder["users.sql"], """
            CREATE DATABASE IF NOT EXISTS app;
            CREATE USER IF NOT EXISTS app@'%' IDENTIFIED BY 'app';
            GRANT ALL ON app.* TO app@'%';

            """);
        await using ChildProcess install =
            await Unprivileged.StartAsync(program, [.. CommonOptions(folder), .. Savings, .. arguments], folder);
        (await install.WaitForExitAsync()).ShouldBe(0, $"{install.Output}\n{install.Errors}");
    }
}
