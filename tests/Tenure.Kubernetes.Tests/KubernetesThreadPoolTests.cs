using Tenure.Contract;

namespace Tenure.Kubernetes.Tests;

/// <summary>Elections on Kubernetes while the thread pool is starved.</summary>
[CollectionDefinition(nameof(KubernetesThreadPoolTests), DisableParallelization = true)]
[Collection(nameof(KubernetesThreadPoolTests))]
public sealed class KubernetesThreadPoolTests : ThreadPoolContract
{
    private ApiServer? _server;

    protected override TimeSpan Lease => TimeSpan.FromSeconds(4);

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        if (_server is not null) await _server.DisposeAsync();
    }

    /// <summary>Always the real server, because the stand-in runs on this process's thread pool.</summary>
    protected override async Task<ICoordinator> CoordinatorAsync() => new KubernetesCoordinator(_server = await RealApiServer.StartAsync());
}
