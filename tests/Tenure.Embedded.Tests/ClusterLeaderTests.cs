using Tenure.Contract;

namespace Tenure.Embedded.Tests;

/// <summary>
/// The contract of elections, kept by a cluster whose leader is the election's. The members' timeouts are longer than
/// by default, for all three and the
/// tests share two cores; and refused connections prove nothing, for a member that is stopped in this process lives on in it.
/// </summary>
[Trait("Category", "All")]
public sealed class ClusterLeaderTests : ElectionContract
{
    private readonly ClusterLeaderCoordinator _coordinator = new(options =>
    {
        options.ElectionTimeout = TimeSpan.FromSeconds(4);
        options.TrustRefusedConnections = false;
    });

    protected override int Losses => TestRun.Choose(30, base.Losses);

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await _coordinator.DisposeAsync();
    }

    protected override Task<ICoordinator> CoordinatorAsync() => Task.FromResult<ICoordinator>(_coordinator);
}
