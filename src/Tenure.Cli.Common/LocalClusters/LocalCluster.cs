using Tenure.Cli.Clients;
using Tenure.Cli.Processes;

namespace Tenure.Cli.LocalClusters;

/// <summary>Three members on this machine. They always end with this process, even after a crash.</summary>
internal sealed class LocalCluster : IAsyncDisposable
{
    public const int Size = 3;

    private const int StartAttempts = 5;
    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly LocalSettings _settings;

    private LocalCluster(IReadOnlyList<LocalNode> nodes, LocalSettings settings)
    {
        Nodes = nodes;
        _settings = settings;
    }

    public IReadOnlyList<LocalNode> Nodes { get; }

    public IEnumerable<string> Endpoints => Nodes.Select(node => node.ClientUrl);

    private string InitialCluster => string.Join(',', Nodes.Select(node => $"{node.Name}={node.PeerUrl}"));

    /// <summary>Starts the members on free ports, and returns when one of them leads.</summary>
    public static async Task<LocalCluster> StartAsync(string directory, LocalSettings settings, CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                // Each attempt needs new data, because the members' ids are calculated from their ports.
                return await StartAsync(Path.Combine(directory, $"{attempt}"), FreePorts.Find(2 * Size), settings, cancellationToken);
            }
            catch (CommandFailedException exception)
                when (exception.Message.Contains("in use", StringComparison.Ordinal) && attempt < StartAttempts)
            {
                // Another process took one of the ports before the member started. Try other ports.
            }
        }
    }

    /// <param name="ports">Two ports for each member: one for clients and one for the other members.</param>
    public static async Task<LocalCluster> StartAsync(
        string directory, IReadOnlyList<int> ports, LocalSettings settings, CancellationToken cancellationToken)
    {
        LocalNode[] nodes = [.. Enumerable.Range(0, Size).Select(i =>
            new LocalNode($"n{i + 1}", ports[2 * i], ports[(2 * i) + 1], Path.Combine(directory, $"n{i + 1}")))];
        var cluster = new LocalCluster(nodes, settings);
        try
        {
            await Task.WhenAll(nodes.Select(node => cluster.StartNodeAsync(node, cancellationToken)));
            await cluster.WaitForLeaderAsync(cancellationToken);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts a stopped member again with its old ports and data.</summary>
    public Task StartNodeAsync(LocalNode node, CancellationToken cancellationToken) =>
        node.StartAsync(InitialCluster, _settings, cancellationToken);

    public async ValueTask DisposeAsync() => await Task.WhenAll(Nodes.Select(node => node.DisposeAsync().AsTask()));

    private async Task WaitForLeaderAsync(CancellationToken cancellationToken)
    {
        using var client = new ClusterClient(Endpoints);
        using var timeout = new CancellationTokenSource(ElectionTimeout, TimeProvider.System);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            while ((await client.ViewAsync(either.Token)).Leader is null)
                await Task.Delay(PollInterval, TimeProvider.System, either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new CommandFailedException($"the cluster elected no leader within {ElectionTimeout.TotalSeconds:0} s");
        }
    }
}
