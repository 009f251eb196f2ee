using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Etcd;
using Tenure.Etcd.Grpc;
using Tenure.Testing.Elections;
using Tenure.Tests.Fences;

namespace Tenure.Tests.Etcd;

/// <summary>Connects each test to a real etcd through an <see cref="InterposedChannel"/>.</summary>
public abstract class InterposedEtcdTestBase(FencedKeysOnEtcdTests.Server shared)
    : Contract.ElectionTestBase, IClassFixture<FencedKeysOnEtcdTests.Server>
{
    /// <summary>Reaches the server without the channel.</summary>
    private protected EtcdCoordinator Direct { get; private set; } = null!;

    private protected InterposedChannel Channel { get; private set; } = null!;

    private protected EtcdClient Client { get; private set; } = null!;

    private protected EtcdCluster Cluster { get; private set; } = null!;

    public override async Task InitializeAsync()
    {
        ElectionRuntime runtime = ElectionRuntime.Of(TimeProvider.System);
        Direct = new(await shared.Cluster);
        Channel = new(new NetworkChannel(new Uri(Direct.Options.Endpoints[0]), Deadline));
        Client = new([Channel], Deadline, runtime, NullLogger.Instance);
        Cluster = new(Client, runtime, NullLogger.Instance);
    }

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        Cluster.Dispose();
    }
}
