using Tenure.Contract;
using Tenure.EndToEnd.Tests.Clusters;
using Tenure.Testing.Elections;

namespace Tenure.EndToEnd.Tests.Elections;

/// <summary>Elections on our server while the client's thread pool is starved.</summary>
[CollectionDefinition(nameof(TenureThreadPoolTests), DisableParallelization = true)]
[Collection(nameof(TenureThreadPoolTests))]
[Trait("Category", "All")]
public sealed class TenureThreadPoolTests(SharedTenure shared) : ThreadPoolContract, IClassFixture<SharedTenure>
{
    protected override async Task<ICoordinator> CoordinatorAsync() => new EtcdCoordinator(await shared.Cluster);
}
