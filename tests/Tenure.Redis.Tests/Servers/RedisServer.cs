namespace Tenure.Redis.Tests;

/// <summary>A process of Redis or Valkey, with a port and a folder of its own, on loopback only.</summary>
public sealed class RedisServer : IAsyncDisposable
{
    public const string Redis = "redis-server";
    public const string Valkey = "valkey-server";

    /// <summary>Each write reaches the kernel before its response, so it survives SIGKILL.</summary>
    public const string Durable = "appendonly yes\nappendfsync no";

    private readonly PortLease _port = PortLease.Take();
    private readonly TempFolder _folder = new(inMemory: true);
    private readonly string _program;
    private readonly bool _isSentinel;
    private ChildProcess? _process;

    private RedisServer(string program, bool isSentinel) =>
        (_program, _isSentinel) = (Installed.Unpacked(program, "get-redis.sh"), isSentinel);

    public int Port => _port.Number;

    public string Address => $"127.0.0.1:{Port}";

    /// <summary>Starts the server, or skips the test where it is not unpacked.</summary>
    /// <param name="settings">Lines of its configuration file.</param>
    /// <param name="program">The server.</param>
    public static async Task<RedisServer> StartAsync(string settings = Durable, string program = Redis)
    {
        RedisServer server = new(program, settings.StartsWith("sentinel", StringComparison.Ordinal));
        string common = server._isSentinel ? "" : "save \"\"\nrepl-diskless-sync-delay 0";
        await File.WriteAllTextAsync(
            server._folder["conf"],
            $"bind 127.0.0.1\nport {server.Port}\ndir {server._folder.FullName}\n{common}\n{settings}\n");
        await server.ServeAsync();
        return server;
    }

    /// <summary>Connects as an application does, with timeouts for a busy machine.</summary>
    public Task<ConnectionMultiplexer> ConnectAsync(string keywords = "") =>
        ConnectionMultiplexer.ConnectAsync($"{Address},connectTimeout=30000,syncTimeout=30000,{keywords}");

    /// <summary>Runs a command as an operator does, and returns its output.</summary>
    public async Task<string> CliAsync(params string[] command)
    {
        string cli = _program[..^"server".Length] + "cli";
        CommandOutput output = await Command.RunAsync(cli, ["-h", "127.0.0.1", "-p", $"{Port}", .. command]);
        return output.Text;
    }

    public void Send(Signal signal) => _process!.Send(signal);

    public async Task KillAsync()
    {
        if (Interlocked.Exchange(ref _process, null) is { } running) await running.DisposeAsync();
    }

    /// <summary>Kills the server, and starts it on the data that it had.</summary>
    public async Task RestartAsync()
    {
        await KillAsync();
        await ServeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _folder.Dispose();
        _port.Dispose();
    }

    private async Task ServeAsync()
    {
        _process = ChildProcess.Start(_program, _isSentinel ? [_folder["conf"], "--sentinel"] : [_folder["conf"]]);
        string ready = _isSentinel ? "+monitor" : "Ready to accept connections";
        await _process.Output.WaitForAsync(line => line.Contains(ready, StringComparison.Ordinal), "Redis is ready");
    }
}
