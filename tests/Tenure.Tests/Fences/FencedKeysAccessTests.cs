using Tenure.Testing.Elections;

namespace Tenure.Tests.Fences;

/// <summary>Keys behind a fence on an etcd with users.</summary>
[Trait("Category", "All")]
public sealed class FencedKeysAccessTests
{
    [SkippableFact]
    public async Task A_user_needs_the_permission_for_the_election_and_for_the_keys()
    {
        await using RealEtcdCluster cluster = await RealEtcdCluster.StartAsync();
        await GiveUsersAsync(new Etcdctl(cluster.Endpoints));
        EtcdOptions leader = Options("leader"), elector = Options("elector"), writer = Options("writer");
        using LeaderElection election = LeaderElection.CreateEtcd("work", leader);
        await using Leadership leadership = await election.CampaignAsync();
        using FencedKeys keys = FencedKeys.Open("work", leader);

        await keys.PutAsync("data/x", "1"u8.ToArray(), leadership.Token);

        (await keys.GetAsync("data/x", leadership.Token)).ShouldBe("1"u8.ToArray());
        foreach (EtcdOptions other in (EtcdOptions[])[elector, writer])
        {
            using FencedKeys closed = FencedKeys.Open("work", other);
            LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(
                closed.PutAsync("data/x", "2"u8.ToArray(), leadership.Token));
            refused.IsTransient.ShouldBeFalse();
            refused.Message.ShouldEndWith(
                "a role of the user needs the permission readwrite on the prefix 'work/' and on the guarded keys");
        }

        // On a busy machine, etcd needs seconds to check a password.
        EtcdOptions Options(string user) =>
            new()
            {
                Endpoints = { cluster.Members[0].ClientUrl },
                UserName = user,
                Password = "secret",
                AttemptTimeout = Eventually.Deadline,
            };
    }

    /// <summary>The leader may use the election and the keys, the elector only the election, the writer only the keys.</summary>
    private static async Task GiveUsersAsync(Etcdctl etcdctl)
    {
        foreach (string command in (string[])
        [
            "user add root:top", "user grant-role root root",
            "role add elections", "role grant-permission elections --prefix=true readwrite work/",
            "role add data", "role grant-permission data --prefix=true readwrite data/",
            "user add leader:secret", "user grant-role leader elections", "user grant-role leader data",
            "user add elector:secret", "user grant-role elector elections",
            "user add writer:secret", "user grant-role writer data",
            "auth enable",
        ])
        {
            await etcdctl.RunAsync(command.Split(' '));
        }
    }
}
