using Tenure.EndToEnd.Tests.Clusters;
using Tenure.Testing.Elections;

namespace Tenure.EndToEnd.Tests.Elections;

/// <summary>The contract of elections, kept by our own server. (etcd's half is beside the library's tests.)</summary>
[Trait("Category", "All")]
public sealed class TenureElectionTests(SharedTenure shared) : EtcdElectionContract, IClassFixture<SharedTenure>
{
    /// <summary>The same client loses a thousand leaderships on etcd.</summary>
    protected override int Losses => TestRun.Choose(30, 100);

    protected override Task<EtcdCompatibleCluster> Cluster => shared.Cluster;

    protected override Task<EtcdCompatibleCluster> StartAsync(ClusterOptions options) => shared.StartAsync(options);
}
