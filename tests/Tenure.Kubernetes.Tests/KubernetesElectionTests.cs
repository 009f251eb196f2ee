using Tenure.Contract;
using Tenure.Kubernetes.Tests.Servers;
using Tenure.Testing.Elections;

namespace Tenure.Kubernetes.Tests;

/// <summary>The contract of elections, kept by Kubernetes.</summary>
public sealed class KubernetesElectionTests(SharedApiServer shared) : RemoteElectionContract, IClassFixture<SharedApiServer>
{
    protected override int Losses => TestRun.Choose(30, base.Losses);

    /// <summary>The real server is at ease with less than that only where it has the machine to itself.</summary>
    protected override TimeSpan Lease => ChosenApiServer.IsReal ? TimeSpan.FromSeconds(4) : base.Lease;

    protected override TimeSpan LongLease => ChosenApiServer.IsReal ? TimeSpan.FromSeconds(12) : base.LongLease;

    protected override async Task<IRemoteCoordinator> SharedAsync() => new KubernetesCoordinator(await shared.Server);

    protected override async Task<IRemoteCoordinator> StartAsync() => new KubernetesCoordinator(await ChosenApiServer.StartAsync());

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public async Task A_leader_keeps_its_lease_while_responses_take_a_third_of_it(bool isSlowFromStart) =>
        await SlowBackend.KeepsItsLeaderAsync(await SharedAsync(), isSlowFromStart);
}
