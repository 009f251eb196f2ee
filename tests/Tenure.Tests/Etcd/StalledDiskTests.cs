using Tenure.Testing.Elections;

namespace Tenure.Tests.Etcd;

/// <summary>
/// The disk of etcd's leader stalls. The other members replace it, and until 3.4.31 and 3.5.13 it goes on renewing
/// leases from memory. strace is what holds
/// the disk up.
/// </summary>
[Trait("Category", "All")]
public sealed class StalledDiskTests : Contract.ElectionTestBase
{
    [SkippableFact]
    public async Task Whoever_is_renewed_by_a_replaced_leader_of_etcd_leads_no_more_when_the_next_one_does()
    {
        string strace = Installed.Program("strace", "strace");
        await using RealEtcdCluster cluster = await RealEtcdCluster.StartAsync(new ClusterOptions(Members: 3));
        ClusterMember stalling = await cluster.LeaderAsync();
        using LeaderElection holder = Candidate([stalling]), standby = Candidate([.. cluster.Members.Where(member => member != stalling)]);
        Leadership held = await CampaignAsync(holder);
        Task<Leadership> campaign = standby.CampaignAsync().AsTask();
        EtcdCoordinator coordinator = new(cluster);
        await UntilAsync("both stand", async () => await coordinator.CountCandidatesAsync(Election) == 2);

        await using ChildProcess disk = ChildProcess.Start(
            strace,
            [
                "-f",
                "-o",
                "/dev/null",
                "-e",
                "trace=fdatasync",
                "-e",
                "inject=fdatasync:delay_enter=60000000",
                "-p",
                $"{stalling.Process.Id}",
            ]);
        await disk.Errors.WaitForAsync(line => line.Contains("attached", StringComparison.Ordinal), "strace to hold the disk");
        // A put of x, for which the leader waits for its disk.
        _ = stalling.Grpc.CallAsync("etcdserverpb.KV/Put", "\n\u0001x"u8.ToArray(), CancellationToken.None);

        await using Leadership next = await campaign.WaitAsync(Deadline);
        held.Remaining.ShouldBe(TimeSpan.Zero);
        next.Token.ShouldBeGreaterThan(held.Token);
    }

    private LeaderElection Candidate(ClusterMember[] members)
    {
        EtcdOptions options = new() { DiscoverMembers = false };
        foreach (ClusterMember member in members) options.Endpoints.Add(member.ClientUrl);
        return LeaderElection.CreateEtcd(Election, options, new LeaderElectionOptions { LeaseDuration = TimeSpan.FromSeconds(5) });
    }
}
