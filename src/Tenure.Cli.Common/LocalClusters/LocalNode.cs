using Tenure.Cli.Processes;
using Tenure.Node;

namespace Tenure.Cli.LocalClusters;

/// <summary>How a member on this machine logs, and when it gives up on a leader.</summary>
/// <param name="Level">The lowest level of messages on standard error.</param>
/// <param name="Ledger">The file for all events; null if there is none.</param>
/// <param name="ToleratesStalls">Whether the election timeout rises above its default on a busy machine.</param>
internal sealed record LocalSettings(string Level, string? Ledger = null, bool ToleratesStalls = false);

/// <summary>
/// A member that runs on this machine as a child process. Its ports and its directory stay the same after a restart.
/// </summary>
internal sealed class LocalNode(string name, int clientPort, int peerPort, string dataDirectory) : IAsyncDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    /// <summary>The members share this machine or container, and would otherwise each budget for all of it.</summary>
    private static readonly long MaxHeapBytes = Math.Max(MemoryBudget.OfProcess.DividedBy(LocalCluster.Size).Bytes, 128 << 20);

    private Child? _process;

    /// <summary>Completes with the next line that the process writes.</summary>
    private volatile TaskCompletionSource<string> _nextLine = NewLine();

    public string Name => name;

    public string ClientUrl => $"http://127.0.0.1:{clientPort}";

    public string PeerUrl => $"http://127.0.0.1:{peerPort}";

    public int? ProcessId => _process?.Id;

    /// <summary>Starts the process, and returns when it serves clients.</summary>
    public async Task StartAsync(string initialCluster, LocalSettings settings, CancellationToken cancellationToken)
    {
        if (_process is not null) await _process.DisposeAsync();
        Task<string> ready = ExpectLine();
        _process = await Child.StartAsync(Arguments(initialCluster, settings), line => _nextLine.TrySetResult(line), MaxHeapBytes);

        Task ended = _process.WaitForExitAsync(cancellationToken);
        await InTimeAsync(Task.WhenAny(ready, ended), cancellationToken);
        if (!ready.IsCompleted) throw new CommandFailedException($"node {name} did not start: {LastWords}");
    }

    /// <summary>Cuts the connections to the other members. Clients can still reach this one.</summary>
    public Task CutAsync(CancellationToken cancellationToken) => SwitchLinksAsync(TestControl.Cut, cancellationToken);

    public Task HealAsync(CancellationToken cancellationToken) => SwitchLinksAsync(TestControl.Heal, cancellationToken);

    public Task KillAsync() => _process!.KillAsync();

    /// <summary>Completes when the process has ended, and returns its last messages.</summary>
    public async Task<string> EndedAsync(CancellationToken cancellationToken)
    {
        await _process!.WaitForExitAsync(cancellationToken);
        return LastWords;
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null) await _process.DisposeAsync();
    }

    /// <summary>The last error messages, without the program's name. The caller writes the name itself.</summary>
    private string LastWords => _process!.Errors.Replace("tenure: ", "", StringComparison.Ordinal);

    private static TaskCompletionSource<string> NewLine() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private Task<string> ExpectLine() => (_nextLine = NewLine()).Task;

    /// <summary>Returns when the node has confirmed the change. Messages that were sent earlier may still arrive.</summary>
    private async Task SwitchLinksAsync(string word, CancellationToken cancellationToken)
    {
        Task<string> response = ExpectLine();
        _process!.Notify(word);
        if (await InTimeAsync(response, cancellationToken) != word)
            throw new CommandFailedException($"node {name} did not carry out the order '{word}'");
    }

    private async Task<T> InTimeAsync<T>(Task<T> awaited, CancellationToken cancellationToken)
    {
        try
        {
            return await awaited.WaitAsync(WaitTimeout, TimeProvider.System, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw new CommandFailedException($"node {name} has been silent for {WaitTimeout.TotalSeconds:0} s: {LastWords}");
        }
    }

    private string[] Arguments(string initialCluster, LocalSettings settings) => [
        "serve", "--test-control",
        "--name", name,
        "--data-dir", dataDirectory,
        "--listen-client-urls", ClientUrl,
        "--listen-peer-urls", PeerUrl,
        "--initial-cluster", initialCluster,
        "--auto-compaction-retention", "1h", "--auto-compaction-by-size",
        "--log-level", settings.Level,
        .. settings.Ledger is { } ledger ? (string[])["--ledger", ledger] : [],
        .. settings.ToleratesStalls ? (string[])["--election-timeout", "auto", "--heartbeat-interval", "100"] : [],
    ];
}
