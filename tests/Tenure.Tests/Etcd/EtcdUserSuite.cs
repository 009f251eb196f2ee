using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Testing.Elections;

namespace Tenure.Tests.Etcd;

/// <summary>Elections on a cluster with users, on Debian's etcd and on our server.</summary>
public abstract class EtcdUserSuite : Contract.ElectionTestBase
{
    private static readonly TimeSpan LongLease = TimeSpan.FromSeconds(8);

    /// <summary>Starts a cluster of one.</summary>
    protected abstract Task<EtcdCompatibleCluster> StartAsync(string[] flags);

    [SkippableFact]
    public async Task A_user_with_the_permission_leads_also_when_the_members_have_forgotten_its_token()
    {
        await using EtcdCompatibleCluster cluster = await WithUsersAsync();
        // The lease must outlast the restart on a busy machine.
        LeaderElectionOptions patient = new() { LeaseDuration = Eventually.Deadline, RenewInterval = TimeSpan.FromSeconds(1) };
        using LeaderElection election = LeaderElection.CreateEtcd(Election, Options(cluster, "elector", "secret"), patient);
        await using Leadership leadership = await CampaignAsync(election);

        await cluster.Members[0].KillAsync();
        await cluster.Members[0].RestartAsync();

        await RenewedAsync(leadership);
        await using Leadership other = await CampaignAsync(Other());

        LeaderElection Other() => LeaderElection.CreateEtcd(
            Election + "/other", Options(cluster, "elector", "secret"), new LeaderElectionOptions { LeaseDuration = LongLease });
    }

    [SkippableFact]
    public async Task A_host_follows_a_password_that_changes_in_its_configuration()
    {
        await using EtcdCompatibleCluster cluster = await WithUsersAsync();
        await using RotatingHost host = new(
            new() { ["Endpoints"] = cluster.Endpoints, ["UserName"] = "elector", ["Password"] = "secret", ["AttemptTimeout"] = "00:00:05" },
            (election, settings) => election.UseEtcd(settings),
            Election);
        await (await host.CampaignAsync(Election)).DisposeAsync();
        Etcdctl etcdctl = new(cluster.Endpoints);
        foreach (string command in (string[])["user delete elector", "user add elector:rotated", "user grant-role elector elections"])
            await etcdctl.RunAsync(["--user", "root:top", .. command.Split(' ')]);
        await Should.ThrowAsync<LeaderElectionException>(host[Election].GetLeaderAsync().AsTask());

        host.Configuration["Password"] = "rotated";

        await (await host.CampaignAsync(Election)).DisposeAsync();
    }

    /// <summary>All watches of a process are on one call, which goes on with the token that it was opened with.</summary>
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Liveness")]
    public async Task Whoever_campaigns_after_the_token_of_the_open_watches_is_forgotten_leads_in_his_turn(bool areTokensSigned)
    {
        using TempFolder keys = new();
        await using EtcdCompatibleCluster cluster = await WithUsersAsync(areTokensSigned ? ["--auth-token", Signing(keys)] : []);
        using EtcdCluster shared = new(Options(cluster, "elector", "secret"));
        using LeaderElection first = Open(shared), second = Open(shared);
        Leadership leadership = await CampaignAsync(first);
        Etcdctl etcdctl = new(cluster.Endpoints);
        await etcdctl.RunAsync("--user", "root:top", "auth", "disable");
        await etcdctl.RunAsync("auth", "enable");

        Task<Leadership> campaign = second.CampaignAsync().AsTask();
        await UntilAsync("the second candidate's key", async () => (await KeysAsync()).Count == 2);
        await RenewedAsync(leadership); // By now the candidate has asked for its watch.
        await leadership.ResignAsync();

        await using Leadership next = await campaign.WaitAsync(Deadline);
        next.Token.ShouldBeGreaterThan(leadership.Token);

        async Task<IReadOnlyList<string>> KeysAsync() =>
            [.. (await etcdctl.RunAsync("--user", "root:top", "get", "--prefix", "--keys-only", Election)).Where(line => line.Length > 0)];

        LeaderElection Open(EtcdCluster etcd) =>
            LeaderElection.CreateEtcd(Election, etcd, new LeaderElectionOptions { LeaseDuration = LongLease });
    }

    [SkippableFact]
    public async Task A_user_without_permission_is_refused_at_once()
    {
        await using EtcdCompatibleCluster cluster = await StartAsync([]);
        await new Etcdctl(cluster.Endpoints).RunAsync("user", "add", "stranger:secret");
        await AddUsersAsync(cluster, Election);

        await RefusedAsync("elector", "wrong", "etcdserver: authentication failed, invalid user ID or password");
        await RefusedAsync("stranger", "secret", "a role of the user needs the permission readwrite on the prefix '");
        await RefusedAsync(null, null, "etcdserver: user name is empty; the cluster has users: "
            + "set UserName and Password, or for `tenure run` ETCDCTL_USER");

        async Task RefusedAsync(string? user, string? password, string complaint)
        {
            using LeaderElection election = Open(cluster, user, password);
            LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(election));
            refused.IsTransient.ShouldBeFalse();
            refused.Message.ShouldContain(complaint);
        }
    }

    [SkippableFact]
    public async Task A_user_leads_before_users_are_enabled_and_afterwards()
    {
        await using EtcdCompatibleCluster cluster = await WithUsersAsync();
        Etcdctl etcdctl = new(cluster.Endpoints);
        await etcdctl.RunAsync("--user", "root:top", "auth", "disable");
        using LeaderElection election = Open(cluster, user: "elector", password: "secret");
        await using (await CampaignAsync(election))
        {
        }

        await etcdctl.RunAsync("auth", "enable");

        await using Leadership leadership = await CampaignAsync(election);
        leadership.Remaining.ShouldBeGreaterThan(TimeSpan.Zero);
    }

    private LeaderElection Open(EtcdCompatibleCluster cluster, string? user, string? password) =>
        LeaderElection.CreateEtcd(Election, Options(cluster, user, password), new LeaderElectionOptions { LeaseDuration = LongLease });

    private static EtcdOptions Options(EtcdCompatibleCluster cluster, string? user, string? password) =>
        new() { Endpoints = { cluster.Members[0].ClientUrl }, UserName = user, Password = password };

    private static string Signing(TempFolder keys)
    {
        using RSA key = RSA.Create(2048);
        File.WriteAllText(keys["public.pem"], key.ExportSubjectPublicKeyInfoPem());
        File.WriteAllText(keys["private.pem"], key.ExportRSAPrivateKeyPem());
        return $"jwt,sign-method=RS256,pub-key={keys["public.pem"]},priv-key={keys["private.pem"]}";
    }

    /// <summary>Enables the users `root` and `elector`, who may hold this election.</summary>
    internal static async Task AddUsersAsync(EtcdCompatibleCluster cluster, string election)
    {
        Etcdctl etcdctl = new(cluster.Endpoints);
        foreach (string command in new[]
        {
            "user add root:top", "user grant-role root root", "role add elections", "user add elector:secret",
            $"role grant-permission elections --prefix=true readwrite {election}", "user grant-role elector elections", "auth enable",
        })
        {
            await etcdctl.RunAsync(command.Split(' '));
        }
    }

    private async Task<EtcdCompatibleCluster> WithUsersAsync(params string[] flags)
    {
        EtcdCompatibleCluster cluster = await StartAsync(flags);
        await AddUsersAsync(cluster, Election);
        return cluster;
    }

    [Trait("Category", "All")]
    public sealed class OnEtcd : EtcdUserSuite
    {
        protected override async Task<EtcdCompatibleCluster> StartAsync(string[] flags) =>
            await RealEtcdCluster.StartAsync(new(InMemory: true), ["--bcrypt-cost", "4", .. flags]);
    }

    [Trait("Category", "All")]
    public sealed class OnTenure : EtcdUserSuite
    {
        protected override async Task<EtcdCompatibleCluster> StartAsync(string[] flags) => await TenureCluster.StartAsync(flags: flags);
    }
}
