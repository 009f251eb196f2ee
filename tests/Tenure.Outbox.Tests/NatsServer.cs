namespace Tenure.Outbox.Tests;

/// <summary>Debian's NATS with JetStream, on a port and a folder of its own, on loopback only.</summary>
internal sealed class NatsServer : IAsyncDisposable
{
    private const string Executable = "/usr/sbin/nats-server";

    private readonly PortLease _port = PortLease.Take();
    private readonly TempFolder _folder = new(inMemory: true);
    private ChildProcess? _process;

    public int Port => _port.Number;

    public string Url => $"nats://127.0.0.1:{Port}";

    /// <summary>Starts it on the data that it last had under this name.</summary>
    public async Task ServeAsync(string store = "data")
    {
        Installed.FileOf("nats-server", Executable);
        _process = ChildProcess.Start(Executable, ["--jetstream", "--addr=127.0.0.1", $"--port={Port}", $"--store_dir={_folder[store]}"]);
        await _process.Errors.WaitForAsync(line => line.Contains("Server is ready", StringComparison.Ordinal), "NATS serves");
    }

    public Task CopyDataToAsync(string store) => Command.RunAsync("cp", ["-a", _folder["data"], _folder[store]]);

    public async Task KillAsync()
    {
        if (_process is not null) await _process.DisposeAsync();
        _process = null;
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _folder.Dispose();
        _port.Dispose();
    }
}
