using System.Diagnostics;
using Npgsql;
using Tenure.Cli;
using Tenure.Cli.Processes;

namespace Tenure.Lab.Demo;

/// <summary>A PostgreSQL server for one scene. Its data is in a temporary directory, and the server ends with the demo.</summary>
internal sealed class DemoDatabase : IAsyncDisposable
{
    /// <summary>PostgreSQL refuses to run as root. Then it runs as this user, which has no rights anywhere.</summary>
    private const string Nobody = "nobody";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan PollAgain = TimeSpan.FromMilliseconds(50);
    private static readonly string? Programs = FindPrograms();

    private readonly TemporaryDirectory _directory = new("tenure-demo-database-");
    private readonly int _port = FreePorts.Find(1)[0];
    private Process? _server;

    private DemoDatabase()
    {
    }

    /// <summary>Whether this machine has the programs of PostgreSQL, and the one that starts them.</summary>
    public static bool IsInstalled => Programs is not null && File.Exists("/usr/bin/setpriv");

    public string ConnectionString => $"Host=127.0.0.1;Port={_port};Database=postgres;Username=postgres";

    /// <summary>Starts the server, and returns when it responds.</summary>
    public static async Task<DemoDatabase> StartAsync(CancellationToken cancellationToken)
    {
        DemoDatabase database = new();
        try
        {
            await database.ServeAsync(cancellationToken);
            return database;
        }
        catch
        {
            await database.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
        {
            // SIGQUIT is PostgreSQL's immediate shutdown. A killed server would leave its shared memory behind.
            if (!_server.HasExited) Posix.Send(_server.Id, Signal.Quit);
            await _server.WaitForExitAsync().WaitAsync(WaitTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _server.Kill(entireProcessTree: true);
            await _server.WaitForExitAsync();
            _server.Dispose();
        }

        _directory.Dispose();
    }

    private async Task ServeAsync(CancellationToken cancellationToken)
    {
        string data = Path.Combine(_directory.Path, "data");
        if (Environment.IsPrivilegedProcess) await RunAsync("chown", [Nobody, _directory.Path], cancellationToken);
        await RunAsync(
            "setpriv",
            [.. AsNobody, $"{Programs}/initdb", "-D", data, "-A", "trust", "-U", "postgres", "--no-sync"],
            cancellationToken);
        _server = await StartAsync(
            "setpriv", [.. AsNobody, $"{Programs}/postgres", "-D", data, "-h", "127.0.0.1", "-p", $"{_port}", "-k", ""]);

        using CancellationTokenSource late = new(WaitTimeout);
        while (!await IsRespondingAsync(cancellationToken))
        {
            if (_server.HasExited || late.IsCancellationRequested) throw new CommandFailedException("the demo could not start PostgreSQL");
            await Task.Delay(PollAgain, cancellationToken);
        }
    }

    /// <summary>The server also ends if the demo is killed.</summary>
    private static string[] AsNobody => Environment.IsPrivilegedProcess
        ? [$"--reuid={Nobody}", "--clear-groups", "--pdeathsig=QUIT", "--"]
        : ["--pdeathsig=QUIT", "--"];

    private async Task<bool> IsRespondingAsync(CancellationToken cancellationToken)
    {
        try
        {
            await using NpgsqlConnection connection = new(ConnectionString + ";Pooling=false");
            await connection.OpenAsync(cancellationToken);
            return true;
        }
        catch (NpgsqlException)
        {
            return false;
        }
    }

    private static async Task RunAsync(string program, string[] arguments, CancellationToken cancellationToken)
    {
        using Process process = await StartAsync(program, arguments);
        await process.WaitForExitAsync(cancellationToken);
        if (process.ExitCode != 0)
            throw new CommandFailedException($"the demo could not prepare PostgreSQL: {program} exited with code {process.ExitCode}");
    }

    private static async Task<Process> StartAsync(string program, string[] arguments)
    {
        ProcessStartInfo start = new(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = "/",
        };
        Process process = await ChildLauncher.StartAsync(start);
        process.BeginOutputReadLine(); // Nobody reads the lines, but a full pipe would stop the program.
        process.BeginErrorReadLine();
        return process;
    }

    /// <summary>Debian does not put the server's programs into PATH.</summary>
    private static string? FindPrograms()
    {
        const string debian = "/usr/lib/postgresql";
        IEnumerable<string> versions = Directory.Exists(debian)
            ? Directory.GetDirectories(debian).OrderDescending().Select(version => Path.Combine(version, "bin"))
            : [];
        string[] path = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries);
        return path.Concat(versions).FirstOrDefault(folder => File.Exists($"{folder}/initdb") && File.Exists($"{folder}/postgres"));
    }
}
