using Google.Protobuf;
using Tenure.Tests.Fences;
using Tenure.Wire.Protos;

namespace Tenure.Tests.Etcd;

/// <summary>The write of <c>tenure resign</c> may reach etcd long after its reads.</summary>
[Trait("Category", "All")]
public sealed class LateDeposalTests(FencedKeysOnEtcdTests.Server shared) : InterposedEtcdTestBase(shared)
{
    [SkippableFact]
    public async Task An_election_that_has_joined_the_lease_since_keeps_its_leader()
    {
        using LeaderElection first = Open(Election), second = Open($"{Election}-2");
        await using Leadership deposed = await CampaignAsync(first);
        Leadership? joined = null;

        await DeposeAsync(beforeWrite: async () => joined = await CampaignAsync(second));

        await using Leadership kept = joined.ShouldNotBeNull();
        (await first.GetLeaderAsync()).ShouldBeNull();
        (await second.GetLeaderAsync()).ShouldNotBeNull().TokenNumber.ShouldBe(kept.Token.Number);
    }

    /// <summary>etcd's own client uses the same key for each campaign of a session.</summary>
    [SkippableFact]
    public async Task A_later_campaign_with_the_same_key_keeps_its_leadership()
    {
        PutRequest campaign = await CampaignAsOtherClientAsync();
        await Client.PutAsync(new() { Key = ByteString.CopyFromUtf8(Election), Lease = campaign.Lease }, default);

        await DeposeAsync(beforeWrite: async () =>
        {
            await Client.DeleteRangeAsync(new() { Key = campaign.Key }, default);
            await Client.PutAsync(campaign, default);
        });

        (await Client.RangeAsync(new() { Key = campaign.Key }, default)).Count.ShouldBe(1);
    }

    [SkippableTheory]
    [Trait("Category", "Liveness")]
    [InlineData("")]
    [InlineData("-1")]
    public async Task Another_client_or_an_older_version_is_notified_by_the_end_of_its_lease(string share)
    {
        PutRequest campaign = await CampaignAsOtherClientAsync(share);

        await DeposeAsync(beforeWrite: () => Task.CompletedTask);

        (await Client.LeaseTimeToLiveAsync(new() { ID = campaign.Lease }, default)).TTL.ShouldBe(-1);
    }

    /// <summary>A starved thread pool stops the watch, but not the renewals.</summary>
    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_leader_without_a_watch_is_notified_by_a_renewal()
    {
        TaskCompletionSource resumed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Channel.BeforeWatch = _ => resumed.Task;
        using LeaderElection election = LeaderElection.CreateEtcd(
            Election, Cluster, new LeaderElectionOptions { LeaseDuration = Lease * 10, RenewInterval = Lease });
        Leadership leadership = await CampaignAsync(election);

        await election.DeposeAsync(CancellationToken.None);

        await LostAsync(leadership);
        resumed.SetResult();
        await leadership.DisposeAsync();
        leadership.LossReason.ShouldBe(LossReason.LeaseGone);
    }

    private async Task<PutRequest> CampaignAsOtherClientAsync(string share = "")
    {
        long lease = (await Client.LeaseGrantAsync(new() { TTL = 600 }, default)).ID;
        PutRequest put = new() { Key = ByteString.CopyFromUtf8($"{Election}/{lease:x}{share}"), Lease = lease };
        await Client.PutAsync(put, default);
        return put;
    }

    private async Task DeposeAsync(Func<Task> beforeWrite)
    {
        Channel.Around = async (request, carryOut) =>
        {
            if (request is LeaseRevokeRequest or DeleteRangeRequest or TxnRequest)
            {
                Channel.Around = null;
                await beforeWrite();
            }

            await carryOut();
        };
        using LeaderElection admin = Open(Election);
        (await admin.DeposeAsync(CancellationToken.None)).ShouldNotBeNull();
    }

    private LeaderElection Open(string name) => LeaderElection.CreateEtcd(
        name, Cluster, new LeaderElectionOptions { LeaseDuration = TimeSpan.FromMinutes(10), WarmUp = false });
}
