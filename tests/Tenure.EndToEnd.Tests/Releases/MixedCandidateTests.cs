namespace Tenure.EndToEnd.Tests.Releases;

/// <summary>Candidates of the last release and of this version in one election.</summary>
[Trait("Category", "Liveness")]
[Trait("Category", "All")]
public sealed class MixedCandidateTests
{
    [SkippableFact]
    public async Task Each_waits_for_the_other_also_beside_an_election_with_a_longer_name()
    {
        string released = Released.Previous.Command;
        await using TenureCluster cluster = await TenureCluster.StartAsync(new ClusterOptions(Members: 1));
        EtcdOptions etcd = new() { Endpoints = { cluster.Endpoints } };
        LeaderElectionOptions options = new() { CandidateId = "new", LeaseDuration = Eventually.Deadline };
        using LeaderElection orders = LeaderElection.CreateEtcd("orders", etcd, options), nested =
            LeaderElection.CreateEtcd("orders/7", etcd, options);
        Leadership first = await orders.CampaignAsync();
        await using ChildProcess old = ChildProcess.Start(
            "dotnet",
            [
                released,
                "run",
                "orders",
                "--endpoints",
                cluster.Endpoints,
                "--candidate",
                "old",
                "--lease",
                "60",
                "--",
                "sh",
                "-c",
                "echo leads; exec sleep 600",
            ]);
        await old.Errors.WaitForAsync(line => line.Contains("waiting: 'new' leads", StringComparison.Ordinal), "the old candidate waits");
        await first.ResignAsync();
        await old.Output.WaitForAsync(line => line == "leads", "the old candidate leads");

        await using Leadership between = await nested.CampaignAsync();
        Task<Leadership> campaign = orders.CampaignAsync().AsTask();
        (await orders.GetLeaderAsync()).ShouldNotBeNull().CandidateId.ShouldBe("old");
        campaign.IsCompleted.ShouldBeFalse();
        old.Send(Signal.Interrupt);

        await using Leadership second = await campaign.WaitAsync(Eventually.Deadline);
    }
}
