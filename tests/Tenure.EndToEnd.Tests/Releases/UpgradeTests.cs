using Google.Protobuf;
using Tenure.EndToEnd.Tests.Failures;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.EndToEnd.Tests.Releases;

/// <summary>Members of the last release and of this version in one cluster.</summary>
[Trait("Category", "Liveness")]
[Trait("Category", "All")]
public sealed class UpgradeTests
{
    /// <summary>Few, so that members that were away are sent snapshots by members of the other version.</summary>
    private const int SnapshotCount = 50;

    /// <summary>
    /// A leader that is asked to end hands over, so nothing waits for this; a busy machine makes leaders silent for a
    /// while.
    /// </summary>
    private const int LongElectionMs = 5000;

    [SkippableFact]
    public async Task A_cluster_is_upgraded_and_rolled_back_member_by_member_under_writes_and_renewals_and_nothing_is_lost()
    {
        string released = Released.Previous.Command;
        await using TenureCluster cluster = await TenureCluster.StartAsync(
            new ClusterOptions(Members: 3, ElectionMs: LongElectionMs, SnapshotCount: SnapshotCount), released);
        await using var writer = new Writer(cluster);
        await writer.MakesProgressAsync(2 * SnapshotCount);
        ClusterMember leader = await cluster.LeaderAsync();
        LeaseGrantRequest lease = new() { ID = 7, TTL = 30 };
        (await AskAsync(leader, EtcdMethods.LeaseGrant, lease, CancellationToken.None)).ShouldNotBeNull();
        await using var renewer = new Renewer(cluster, lease.ID);

        foreach (string version in (string[])[TenureCommand.File, released])
        {
            // The leader goes on with followers of the other version for as long as it can.
            leader = await cluster.LeaderAsync();
            foreach (ClusterMember member in cluster.Members.OrderBy(member => member == leader))
            {
                await ChangeAsync(cluster, writer, member, version);
                await renewer.KeepsTheLeaseAsync();
            }
        }

        await writer.LostNothingAsync();
    }

    private static async Task ChangeAsync(TenureCluster cluster, Writer writer, ClusterMember member, string file)
    {
        await member.StopAsync();
        member.Process.ExitCode.ShouldBe(0, member.Process.Errors.ToString());
        await writer.MakesProgressAsync(2 * SnapshotCount);
        cluster.File = file;
        await member.RestartAsync();
        await cluster.UntilHealthyAsync();
        await writer.MakesProgressAsync();
        foreach (ClusterMember each in cluster.Members) await UseLeaseAsync(each);
    }

    /// <summary>
    /// What only the leader can respond, asked through every member: a lease, what is left of it, and its end. A member
    /// that is sent a snapshot
    /// cannot know what became of the requests that it had passed on, and says that their time is up: then it is asked
    /// anew, as by any client.
    /// </summary>
    private static Task UseLeaseAsync(ClusterMember member) =>
        Eventually.IsTrueAsync($"a lease is granted and ended through {member.Name}", async cancellationToken =>
        {
            if (await AskAsync(member, EtcdMethods.LeaseGrant, new LeaseGrantRequest { TTL = 60 }, cancellationToken) is not { } granted)
                return false;
            long lease = LeaseGrantResponse.Parser.ParseFrom(granted).ID;
            if (await AskAsync(
                member,
                EtcdMethods.LeaseTimeToLive,
                new LeaseTimeToLiveRequest { ID = lease },
                cancellationToken) is not { } left) return false;
            LeaseTimeToLiveResponse.Parser.ParseFrom(left).TTL.ShouldBeInRange(1, 60);
            return await AskAsync(member, EtcdMethods.LeaseRevoke, new LeaseRevokeRequest { ID = lease }, cancellationToken) is not null;
        });

    /// <summary>Null where the request's time was up.</summary>
    private static async Task<byte[]?> AskAsync(ClusterMember member, string method, IMessage request, CancellationToken cancellationToken)
    {
        GrpcResponse answer = await member.Grpc.CallAsync(method, request.ToByteArray(), cancellationToken);
        if (answer.Error == EtcdErrors.TimedOut.Message) return null;
        answer.IsOk.ShouldBeTrue($"{member.Name}, {method}: {answer.Error}");
        return answer.Message;
    }
}
