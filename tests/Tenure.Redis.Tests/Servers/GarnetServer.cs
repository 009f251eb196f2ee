using System.Runtime.InteropServices;

namespace Tenure.Redis.Tests;

/// <summary>A process of Garnet without persistence, on loopback only.</summary>
internal sealed class GarnetServer : IAsyncDisposable
{
    public const string Atomic = "--lua --lua-transaction-mode";

    private readonly string _program = Installed.Unpacked("garnet-server", "get-garnet.sh");
    private readonly PortLease _port = PortLease.Take();
    private readonly TempFolder _folder = new(inMemory: true);
    private ChildProcess? _process;

    public string ConnectionString => $"127.0.0.1:{_port.Number},connectTimeout=30000,syncTimeout=30000";

    /// <summary>Starts the server in place of the one that runs.</summary>
    public async Task StartAsync(string flags, int processors = 2)
    {
        if (_process is not null) await _process.DisposeAsync();
        _process = ChildProcess.Start(
            _program,
            $"--bind 127.0.0.1 --port {_port.Number} --memory 256m --index 16m {flags}".Trim().Split(' '),
            new Dictionary<string, string>
            {
                ["DOTNET_ROOT"] = Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory()),
                ["DOTNET_PROCESSOR_COUNT"] = $"{processors}",
            },
            _folder.FullName);
        await _process.Output.WaitForAsync(line => line.Contains("Ready to accept", StringComparison.Ordinal), "Garnet is ready");
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null) await _process.DisposeAsync();
        _folder.Dispose();
        _port.Dispose();
    }
}
