using System.Text.Json;
using Tenure.EndToEnd.Tests.Security;

namespace Tenure.EndToEnd.Tests.Etcdctl;

/// <summary>Every command in the help of etcdctl 3.4 and 3.5 works, without TLS and users and with both.</summary>
[Trait("Category", "All")]
public sealed class EveryCommandTests : IDisposable
{
    /// <summary>These need no server: they read the files of an etcd, or help a shell.</summary>
    private static readonly string[] Local =
        ["snapshot restore", "snapshot status", "migrate", "completion bash", "completion fish", "completion powershell", "completion zsh"];

    /// <summary>These load the server for a minute. TENURE_CHECK_PERF=1 asks for them.</summary>
    private static readonly string[] Loads = ["check datascale", "check perf"];

    private readonly TempFolder _folder = new();
    private readonly PortLease[] _ports = [PortLease.Take(), PortLease.Take(), PortLease.Take()];

    public void Dispose()
    {
        _folder.Dispose();
        foreach (PortLease port in _ports) port.Dispose();
    }

    /// <summary>Outside the long run, each release of etcdctl has one of the two tests.</summary>
    public static TheoryData<EtcdRelease> Releases(EtcdRelease usual) =>
        TestRun.IsLong ? [EtcdRelease.Installed, EtcdRelease.Unpacked] : [usual];

    [SkippableTheory]
    [MemberData(nameof(Releases), EtcdRelease.Installed)]
    public async Task Without_tls_and_users(EtcdRelease release)
    {
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        Tour tour = Begin(release, new() { ["ETCDCTL_ENDPOINTS"] = cluster.Endpoints });

        await EnableUsersAsync(tour, release);
        await DisableUsersAsync(tour);
        await UseAllAsync(tour, "http", []);

        (await tour.NotRunAsync()).ShouldBeSubsetOf([.. Local, .. Loads]);
    }

    [SkippableTheory]
    [MemberData(nameof(Releases), EtcdRelease.Unpacked)]
    public async Task With_tls_and_users(EtcdRelease release)
    {
        await using SecureCluster cluster = await SecureCluster.StartAsync();
        cluster.Renew("client");
        // To read /metrics, `check datascale` wants a certificate of its own, and trusts only the system's authorities.
        Tour tour = Begin(release, new(cluster.Variables)
        {
            ["ETCDCTL_CERT"] = cluster.Folder["client.pem"],
            ["ETCDCTL_KEY"] = cluster.Folder["client.key"],
            ["SSL_CERT_FILE"] = cluster.Folder["ca.pem"],
        });

        await EnableUsersAsync(tour, release);
        await DisableUsersAsync(tour);
        await EnableUsersAsync(tour, release);
        await UseAllAsync(tour, "https", cluster.TlsFlags);

        (await tour.NotRunAsync()).ShouldBeSubsetOf([.. Local, .. Loads]);
    }

    private static Tour Begin(EtcdRelease release, Dictionary<string, string> variables) => new(
        release == EtcdRelease.Installed
            ? Installed.Program("etcdctl", "etcd-client")
            : Installed.Unpacked("etcdctl-3.5", "get-etcd.sh"),
        variables);

    private static async Task EnableUsersAsync(Tour tour, EtcdRelease release)
    {
        await tour.RunAsync("user add root:top", "created");
        await tour.RunAsync("auth enable", "Enabled");
        tour.Variables["ETCDCTL_USER"] = "root:top";
        if (release == EtcdRelease.Unpacked) await tour.RunAsync("auth status", "Status: true");
    }

    private static async Task DisableUsersAsync(Tour tour)
    {
        await tour.RunAsync("auth disable", "Disabled");
        tour.Variables.Remove("ETCDCTL_USER");
        await tour.RunAsync("user delete root", "deleted");
        await tour.RunAsync("role delete root", "deleted");
    }

    private async Task UseAllAsync(Tour tour, string scheme, string[] tlsFlags)
    {
        await UseKeysAsync(tour);
        await UseLeasesAsync(tour);
        await ManageUsersAsync(tour);
        await MaintainAsync(tour);
        await ChangeMembersAsync(tour, [.. _ports.Select(port => $"{scheme}://127.0.0.1:{port.Number}")], tlsFlags);
    }

    private static async Task UseKeysAsync(Tour tour)
    {
        await tour.RunAsync("version", "etcdctl version: 3.");
        await tour.RunAsync("put a first", "OK");
        await tour.RunAsync("txn", "SUCCESS", "value(\"a\") = \"first\"\n\nput b second\n\n\n");
        await tour.RunAsync("get b", "second");
        await tour.RunAsync("del a", "1");
        await tour.RunUntilAsync("watch a --rev 1", "DELETE");
        await tour.RunAsync("compaction 3", "compacted revision 3");

        await using RealEtcdCluster etcd = await RealEtcdCluster.StartAsync();
        await using ChildProcess mirror = tour.Start($"make-mirror {etcd.Endpoints}");
        await Eventually.IsTrueAsync(
            "the mirror has the key",
            async _ => await new Client(etcd.Endpoints, "no prefix").RunAsync("get", "b") is [_, "second"]);
    }

    private static async Task UseLeasesAsync(Tour tour)
    {
        string lease = (await tour.RunAsync("lease grant 600", "TTL(600s)")).Split(' ')[1];
        await tour.RunAsync($"lease keep-alive --once {lease}", "keepalived");
        await tour.RunAsync($"lease timetolive --keys {lease}", "remaining");
        await tour.RunAsync("lease list", lease);
        await tour.RunAsync($"lease revoke {lease}", "revoked");
        await tour.RunAsync("lock door echo inside", "inside");
        await tour.RunUntilAsync("elect club ann", "ann");
    }

    private static async Task ManageUsersAsync(Tour tour)
    {
        await tour.RunAsync("user add ann:secret", "created");
        await tour.RunAsync("user passwd ann --interactive=false", "Password updated", "new\n");
        await tour.RunAsync("role add reader", "created");
        await tour.RunAsync("role grant-permission reader read book", "updated");
        await tour.RunAsync("user grant-role ann reader", "granted");
        await tour.RunAsync("user get ann", "Roles: reader");
        await tour.RunAsync("role get reader", "book");
        await tour.RunAsync("user list", "ann");
        await tour.RunAsync("role list", "reader");
        await tour.RunAsync("role revoke-permission reader book", "revoked");
        await tour.RunAsync("user revoke-role ann reader", "revoked");
        await tour.RunAsync("role delete reader", "deleted");
        await tour.RunAsync("user delete ann", "deleted");
    }

    private async Task MaintainAsync(Tour tour)
    {
        await tour.RunAsync("endpoint health", "is healthy");
        await tour.RunAsync("endpoint status", ", 3.6.");
        await tour.RunAsync("endpoint hashkv --write-out json", "\"compact_revision\":3");
        (await tour.RunAsync("alarm list", "")).ShouldBeEmpty();
        (await tour.RunAsync("alarm disarm", "")).ShouldBeEmpty();
        await tour.RunAsync("defrag", "Finished defragmenting");
        await tour.RunAsync($"snapshot save {_folder["saved"]}", "Snapshot saved");
        if (Environment.GetEnvironmentVariable("TENURE_CHECK_PERF") != "1") return;
        foreach (string load in Loads) await tour.RunAsync(load, "PASS");
    }

    /// <summary>Adds a second member, lets it lead, and removes the first.</summary>
    private async Task ChangeMembersAsync(Tour tour, string[] urls, string[] tlsFlags)
    {
        string[] first = (await tour.RunAsync("member list", "started")).Split(", ");
        using JsonDocument added = JsonDocument.Parse(
            await tour.RunAsync($"member add second --learner --peer-urls {urls[0]} --write-out json", urls[0]));
        string id = $"{added.RootElement.GetProperty("member").GetProperty("ID").GetUInt64():x}";
        await tour.RunAsync($"member update {id} --peer-urls {urls[1]}", "updated");
        await using ChildProcess second = TenureCommand.Start([
            "serve", "--name", "second", "--data-dir", _folder["second"], "--listen-peer-urls", urls[1], "--listen-client-urls", urls[2],
            "--initial-cluster-state", "existing", "--initial-cluster", $"{first[2]}={first[3]},second={urls[1]}", .. tlsFlags]);
        await SucceedsAsync($"member promote {id}");

        // On a busy machine, either member may lead.
        tour.Variables["ETCDCTL_ENDPOINTS"] += $",{urls[2]}";
        await SucceedsAsync($"move-leader {id}");
        tour.Variables["ETCDCTL_ENDPOINTS"] = urls[2];
        await tour.RunAsync($"member remove {first[0]}", "removed");
        await tour.RunAsync("get b", "second");

        Task SucceedsAsync(string line) => Eventually.IsTrueAsync(line, async _ => (await tour.TryAsync(line)).ExitCode == 0);
    }
}
