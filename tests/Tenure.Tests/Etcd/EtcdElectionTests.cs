using System.Globalization;
using Tenure.Testing.Elections;

namespace Tenure.Tests.Etcd;

/// <summary>The contract of elections, kept by Debian's etcd.</summary>
[Trait("Category", "All")]
public sealed class EtcdElectionTests(EtcdElectionTests.SharedCluster shared)
    : EtcdElectionContract, IClassFixture<EtcdElectionTests.SharedCluster>
{
    protected override Task<EtcdCompatibleCluster> Cluster => shared.Cluster;

    protected override async Task<EtcdCompatibleCluster> StartAsync(ClusterOptions options) =>
        await RealEtcdCluster.StartAsync(options);

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public async Task A_leader_keeps_its_lease_while_responses_take_a_third_of_it(bool isSlowFromStart) =>
        await SlowBackend.KeepsItsLeaderAsync(await SharedAsync(), isSlowFromStart);

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task A_leader_keeps_its_lease_if_one_server_of_three_falls_silent() =>
        await SlowBackend.SurvivesSilentServerAsync((await SharedAsync()).Port, (election, servers) =>
            LeaderElection.CreateEtcd(election, new EtcdOptions { Endpoints = { servers[0], servers[1], servers[2] } }));

    [SkippableFact]
    public async Task Who_is_deposed_leads_on_in_another_election_with_the_same_lease()
    {
        using EtcdCluster connections = new(new EtcdCoordinator(await Cluster).Options);
        using LeaderElection first = LeaderElection.CreateEtcd($"{Election}-1", connections), second =
            LeaderElection.CreateEtcd($"{Election}-2", connections);
        await using Leadership ended = await CampaignAsync(first), kept = await CampaignAsync(second);

        LeaderInfo? deposed = await first.DeposeAsync(CancellationToken.None);

        deposed.ShouldNotBeNull().TokenNumber.ShouldBe(ended.Token.Number);
        await LostAsync(ended);
        (await second.GetLeaderAsync()).ShouldNotBeNull().TokenNumber.ShouldBe(kept.Token.Number);
    }

    /// <summary>Counted by etcd itself: a lease that was given back, and no key.</summary>
    [SkippableFact]
    public async Task A_warm_up_leaves_nothing_on_the_cluster()
    {
        await using RealEtcdCluster cluster = await RealEtcdCluster.StartAsync();
        EtcdOptions options = new() { Endpoints = { cluster.Members[0].ClientUrl } };
        using EtcdCluster connected = new(options);
        var candidate = connected.Candidate("work", new LeaderElectionOptions());

        await candidate.WarmUpAsync();

        (await CountAsync(cluster.Members[0], "etcd_debugging_lease_granted_total ")).ShouldBe(1);
        (await CountAsync(cluster.Members[0], "etcd_debugging_lease_revoked_total ")).ShouldBe(1);
        (await CountAsync(cluster.Members[0], "etcd_mvcc_put_total ")).ShouldBe(0);
    }

    private static async Task<long> CountAsync(ClusterMember member, string metric)
    {
        using HttpClient http = new();
        string metrics = await http.GetStringAsync(new Uri(member.ClientUrl + "/metrics"));
        return metrics.Split('\n')
            .Where(line => line.StartsWith(metric, StringComparison.Ordinal))
            .Sum(line => long.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));
    }

    /// <summary>One cluster for all tests that harm nothing, started by the first.</summary>
    public sealed class SharedCluster : IAsyncLifetime
    {
        private readonly Lazy<Task<EtcdCompatibleCluster>> _cluster =
            new(async () => await RealEtcdCluster.StartAsync(new ClusterOptions(Members: 3, InMemory: true)));

        public Task<EtcdCompatibleCluster> Cluster => _cluster.Value;

        public Task InitializeAsync() => Task.CompletedTask;

        public async Task DisposeAsync()
        {
            if (_cluster is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
                await (await _cluster.Value).DisposeAsync();
        }
    }
}
