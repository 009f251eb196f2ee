using Tenure.EndToEnd.Tests.Clusters;

namespace Tenure.EndToEnd.Tests.Etcdctl;

/// <summary>Users, roles and `--user` with etcdctl, on a cluster of three of its own.</summary>
public abstract class UserSuite(SharedCluster server)
{
    [SkippableFact]
    public async Task Users_are_made_enabled_and_held_to_their_roles_on_every_member()
    {
        await using EtcdCompatibleCluster cluster = await server.StartAsync(new ClusterOptions(Members: 3));
        Client ctl = new(cluster.Members[0].ClientUrl, $"{Guid.NewGuid():N}/");
        (await ctl.RunAsync("user", "add", "root:top")).ShouldBe(["User root created"]);
        (await ctl.RunAsync("user", "add", "ann:secret")).ShouldBe(["User ann created"]);
        (await ctl.RunAsync("user", "add", "certified", "--no-password")).ShouldBe(["User certified created"]);
        (await ctl.RunAsync("role", "add", "a")).ShouldBe(["Role a created"]);
        (await ctl.RunAsync("role", "grant-permission", "a", "readwrite", "a/", "--prefix=true")).ShouldBe(["Role a updated"]);
        (await ctl.RunAsync("role", "grant-permission", "a", "read", "shared")).ShouldBe(["Role a updated"]);
        (await ctl.RunAsync("role", "get", "a"))
            .ShouldBe(["Role a", "KV Read:", "\t[a/, a0) (prefix a/)", "\tshared", "KV Write:", "\t[a/, a0) (prefix a/)"]);
        (await ctl.RunAsync("user", "grant-role", "ann", "a")).ShouldBe(["Role a is granted to user ann"]);
        (await ctl.RunAsync("auth", "enable")).ShouldBe(["Authentication Enabled"]);

        foreach (ClusterMember member in cluster.Members)
        {
            Client each = new(member.ClientUrl, $"{Guid.NewGuid():N}/");
            (await each.RunAsync("--user", "ann:secret", "put", "a/1", "1")).ShouldBe(["OK"]);
            (await each.RunAsync("--user", "ann:secret", "get", "a/1", "--print-value-only")).ShouldBe(["1"]);
            (await each.RefusedAsync("--user", "ann:secret", "put", "shared", "1")).Error.ShouldBe("Error: etcdserver: permission denied");
            (await each.RefusedAsync("put", "a/1", "1")).Error.ShouldBe("Error: etcdserver: user name is empty");
            (await each.RefusedAsync("--user", "ann:wrong", "get", "a/1")).Error
                .ShouldBe("Error: etcdserver: authentication failed, invalid user ID or password");
            (await each.RunAsync("--user", "root:top", "user", "list")).ShouldBe(["ann", "certified", "root"]);
            (await each.RunAsync("--user", "ann:secret", "user", "get", "ann")).ShouldBe(["User: ann", "Roles: a"]);
        }

        (await ctl.RefusedAsync("--user", "root:top", "user", "delete", "root")).Error
            .ShouldBe("Error: etcdserver: invalid auth management");
        await ctl.RunWithInputAsync("new\n", "--user", "root:top", "user", "passwd", "ann", "--interactive=false");
        (await ctl.RunAsync("--user", "ann:new", "get", "a/1", "--print-value-only")).ShouldBe(["1"]);
        (await ctl.RunAsync("--user", "root:top", "auth", "disable")).ShouldBe(["Authentication Disabled"]);
        (await ctl.RunAsync("put", "anything", "1")).ShouldBe(["OK"]);
    }

    [Trait("Category", "Long")]
    public sealed class OnEtcd(SharedEtcd server) : UserSuite(server), IClassFixture<SharedEtcd>;

    [Trait("Category", "All")]
    public sealed class OnTenure(SharedTenure server) : UserSuite(server), IClassFixture<SharedTenure>;
}
