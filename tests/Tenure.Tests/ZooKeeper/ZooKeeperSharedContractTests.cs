using Tenure.Contract;
using Tenure.ZooKeeper;

namespace Tenure.Tests.ZooKeeper;

/// <summary>The contract of elections, while another election keeps each candidate's session alive.</summary>
[Trait("Category", "Long")]
public sealed class ZooKeeperSharedContractTests(ZooKeeperElectionTests.SharedServer shared)
    : RemoteElectionContract, IClassFixture<ZooKeeperElectionTests.SharedServer>
{
    private readonly List<LeaderElection> _neighbours = [];

    protected override int Losses => 30;

    public override Task DisposeAsync()
    {
        foreach (LeaderElection neighbour in _neighbours) neighbour.Dispose();
        return base.DisposeAsync();
    }

    protected override async Task<IRemoteCoordinator> SharedAsync() => new WithNeighbours(await shared.CoordinatorAsync(), _neighbours);

    protected override async Task<IRemoteCoordinator> StartAsync() =>
        new WithNeighbours(new ZooKeeperCoordinator(await ZooKeeperServers.StartAsync(1)), _neighbours);

    private sealed class WithNeighbours(ZooKeeperCoordinator inner, List<LeaderElection> neighbours) : IRemoteCoordinator
    {
        public int Port => inner.Port;

        public LeaderElection CreateCandidate(string election, LeaderElectionOptions options, TimeProvider time) =>
            AddNeighbour(inner.CreateCandidate(election, options, time), Port);

        public LeaderElection CreateCandidate(string election, LeaderElectionOptions options, int port) =>
            AddNeighbour(inner.CreateCandidate(election, options, port), port);

        public Task DeposeAsync(string election) => inner.DeposeAsync(election);

        public Task<int?> CountCandidatesAsync(string election) => inner.CountCandidatesAsync(election);

        public Task PauseAsync() => inner.PauseAsync();

        public Task ResumeAsync() => inner.ResumeAsync();

        public Task RestartAsync() => inner.RestartAsync();

        public ValueTask DisposeAsync() => inner.DisposeAsync();

        private LeaderElection AddNeighbour(LeaderElection candidate, int port)
        {
            ElectionContext context = candidate.Context.For(
                $"neighbour-{Guid.NewGuid():n}", new() { LeaseDuration = candidate.Options.LeaseDuration });
            LeaderElection neighbour = new(context, new ZooKeeperElectionBackend(context, new() { ConnectString = $"127.0.0.1:{port}" }));
            lock (neighbours) neighbours.Add(neighbour);
            _ = neighbour.CampaignAsync().AsTask();
            return candidate;
        }
    }
}
