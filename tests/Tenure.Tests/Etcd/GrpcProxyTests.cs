namespace Tenure.Tests.Etcd;

/// <summary>Elections through etcd's own proxy.</summary>
[Trait("Category", "All")]
public sealed class GrpcProxyTests : Contract.ElectionTestBase
{
    /// <summary>The proxy renews on a clock of its own, so a response may take half a second.</summary>
    private static readonly LeaderElectionOptions Options = new() { LeaseDuration = TimeSpan.FromSeconds(8) };

    [SkippableFact]
    public async Task Who_waits_behind_the_proxy_leads_when_the_leader_there_resigns()
    {
        await using RealEtcdCluster cluster = await RealEtcdCluster.StartAsync(new(InMemory: true));
        await using GrpcProxy proxy = new(cluster);
        using EtcdCluster shared = new(proxy.Options);
        using LeaderElection first = LeaderElection.CreateEtcd(Election, shared, Options), second =
            LeaderElection.CreateEtcd(Election, shared, Options);
        using LeaderElection elsewhere = LeaderElection.CreateEtcd(Election + "-other", shared, Options);
        Leadership leadership = await CampaignAsync(first);
        await using Leadership other = await CampaignAsync(elsewhere);

        Task<Leadership> campaign = second.CampaignAsync().AsTask();
        await RenewedAsync(leadership);
        await leadership.ResignAsync();

        await using Leadership next = await campaign.WaitAsync(Deadline);
        next.Token.ShouldBeGreaterThan(leadership.Token);
        other.Remaining.ShouldBeGreaterThan(TimeSpan.Zero);
    }
}
