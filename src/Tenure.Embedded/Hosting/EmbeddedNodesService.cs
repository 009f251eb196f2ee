using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.Embedded;

/// <summary>The name of an election of this host that uses an embedded node.</summary>
internal sealed record EmbeddedElectionName(string Election);

/// <summary>
/// Starts the nodes before all other services of the host. It stops them after all others, when the leaders have
/// resigned, and when no other replica needs them to finish its runs.
/// </summary>
internal sealed class EmbeddedNodesService(
    EmbeddedNodes nodes,
    IEnumerable<EmbeddedElectionName> elections,
    IOptionsMonitor<EmbeddedOptions> options,
    BackendOverride? inMemory = null)
    : IHostedLifecycleService
{
    private EmbeddedNode[] _started = [];

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        if (inMemory is not null || DocumentTool.IsRunning) return Task.CompletedTask;
        _started = [.. elections.Select(each => nodes.Of(options.Get(each.Election))).Distinct()];
        return Task.WhenAll(_started.Select(node => node.StartAsync())).WaitAsync(cancellationToken);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        foreach (EmbeddedNode node in _started) node.BeginDrain();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(_started.Select(node => node.LeaveAsync(cancellationToken)));
        await nodes.DisposeAsync();
    }
}
