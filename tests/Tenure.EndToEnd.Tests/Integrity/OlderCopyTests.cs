using Tenure.EndToEnd.Tests.Recovery;

namespace Tenure.EndToEnd.Tests.Integrity;

/// <summary>A follower of this version or the previous one starts with an older copy of its directory.</summary>
[Trait("Category", "Liveness")]
[Trait("Category", "All")]
public sealed class OlderCopyTests
{
    /// <summary>An election would repair the follower, so none may happen on a busy machine.</summary>
    private static readonly ClusterOptions Three = new(Members: 3, ElectionMs: 5000);

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_follower_catches_up_and_the_leader_logs_why(bool isFollowerReleased)
    {
        Installed.Program("etcdctl", "etcd-client");
        string file = isFollowerReleased ? Released.Previous.Command : TenureCommand.File;
        await using TenureCluster cluster = await TenureCluster.StartAsync(Three);
        AlertRules alerts = await AlertRules.WatchAsync(cluster);

        (ClusterMember leader, ClusterMember follower) = await GoBackAsync(cluster, file);

        await cluster.UntilHealthyAsync();
        await leader.Process.Errors.WaitForAsync(line => line.Contains("went back", StringComparison.Ordinal), "the leader's warning");
        await alerts.FireAsync("TenureLogWentBack");
        if (!isFollowerReleased)
            await follower.Process.Errors.WaitForAsync(
                line => line.Contains("The log of this member went back", StringComparison.Ordinal), "the warning");
    }

    private static async Task<(ClusterMember Leader, ClusterMember Follower)> GoBackAsync(TenureCluster cluster, string followerFile)
    {
        ClusterMember leader = await cluster.LeaderAsync();
        ClusterMember[] followers = [.. cluster.Members.Where(member => member != leader)];
        cluster.File = followerFile;
        await DataFiles.GoBackAsync(followers[0], followers[1]);
        return (leader, followers[0]);
    }
}
