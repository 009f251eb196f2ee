using Tenure.EndToEnd.Tests.Doctor;
using Tenure.EndToEnd.Tests.Recovery;

namespace Tenure.EndToEnd.Tests.Integrity;

/// <summary>Files are lost or changed, and the operator follows the error messages and docs/server/recovery.md.</summary>
[Trait("Category", "Liveness")]
[Trait("Category", "All")]
public sealed class DamagedDataTests
{
    private const string Text = "will-be-changed";

    /// <summary>With <c>DynamicUser</c>, as in deploy/systemd, the data directory is a symbolic link.</summary>
    private const string LinkLikeSystemd = "mkdir -p /var/lib/private/tenure; ln -s private/tenure /var/lib/tenure";

    [SkippableFact]
    public async Task A_single_member_that_loses_the_end_of_its_log_and_then_all_of_it_repeats_no_token()
    {
        await using Site site = await Site.CreateAsync(members: 1);
        await site.RunAsync("n0", LinkLikeSystemd);
        await site.StartAsync();
        await site.PutAsync("n0", "kept");
        long last = await site.PutAsync("n0", Text);
        AlertRules alerts = await AlertRules.WatchAsync(site);
        await StopAsync(site, "n0");
        await site.RunAsync("n0", $"cd /var/lib/tenure; truncate -s $(grep -abo {Text} *.wal | cut -d: -f1) *.wal");

        (await site.RefusedAsync("n0")).ShouldContain("the end of the log is missing");
        await alerts.FireAsync("TenureMemberIsDown");
        await site.FollowAsync("Files are missing or damaged");
        await site.RunAsync("n0", "test ! -L damaged; ls damaged/*.wal");
        (await site.KeysAsync("n0")).ShouldBe(["kept"]);
        long next = await site.PutAsync("n0", "lost");
        next.ShouldBeGreaterThan(last);

        await site.RunAsync("n0", "tenure backup cluster.backup");
        await site.KillAsync("n0");
        await site.RunAsync("n0", "rm /var/lib/tenure/*.wal");
        (await site.RefusedAsync("n0")).ShouldContain("run 'tenure restore' with a backup");
        await site.ServeAsync("n0", """
            rm -r /var/lib/tenure
            tenure restore cluster.backup --name n0 --data-dir /var/lib/tenure \
              --initial-cluster $ETCD_INITIAL_CLUSTER --initial-advertise-peer-urls $ETCD_INITIAL_ADVERTISE_PEER_URLS
            tenure serve
            """);
        (await site.PutAsync("n0", "again")).ShouldBeGreaterThan(next);
    }

    [SkippableFact]
    public async Task A_member_that_differs_stops_at_its_initial_check_or_raises_the_alarm_and_is_replaced()
    {
        await using Site site = await Site.CreateAsync();
        await site.RunAsync("n2", LinkLikeSystemd);
        await site.StartAsync();
        await site.RunAsync("n2", $"{RecoveryPageTests.EnableUsers}; etcdctl --user root:SECRET role add {Text}");
        site.Variables["ETCDCTL_USER"] = "root:SECRET";
        await site.PutAsync("n2", "a");
        AlertRules alerts = await AlertRules.WatchAsync(site);
        await StopAsync(site, "n2");
        DataFiles.Corrupt(site.DataOf("n2"), Text);

        (await site.TryAsync("n2", "tenure serve --experimental-initial-corrupt-check")).ErrorText
            .ShouldContain("differs from that of the majority; replace the member");
        await site.PutAsync("n0", "b");

        await site.ServeAsync("n2");
        await site.UntilAsync("n0", "curl -s $ETCDCTL_ENDPOINTS/health | grep 'ALARM CORRUPT'");
        await site.UntilAsync("n2", "curl -s $ETCDCTL_ENDPOINTS/metrics | grep 'tenure_data_differs 1'");
        await alerts.FireAsync("TenureHasAnAlarm", "TenureMemberIsFaulty");
        (await site.TryAsync("n2", "etcdctl get a --consistency s")).ErrorText.ShouldContain("corrupt cluster");
        (await site.TryAsync("n0", "etcdctl put c value")).ErrorText.ShouldContain("corrupt cluster");
        (await site.KeysAsync("n0")).ShouldBe(["a", "b"]);

        await site.KillAsync("n2");
        await site.FollowAsync("The alarm CORRUPT");
        await site.RunAsync("n2", "test -L /var/lib/tenure; ls corrupt/*.wal");
        await site.UntilHealthyAsync("n0", "n2");
        await site.UntilAsync("n2", "curl -s $ETCDCTL_ENDPOINTS/metrics | grep 'result=\"same\"} [1-9]'");
        await site.PutAsync("n2", "c");
    }

    [SkippableFact]
    [FollowsAdvice("until then the cluster refuses writes", "is no longer a member", "start the members that are down")]
    public async Task A_leader_that_differs_hands_over_and_the_doctors_advice_replaces_it()
    {
        Installed.Program("etcdctl", "etcd-client");
        await using TenureCluster cluster = await TenureCluster.StartAsync(
            new ClusterOptions(Members: 3), file: null, "--feature-gates=InitialCorruptCheck=false", "--corrupt-check-time=1s");
        (ClusterMember good, ClusterMember late, ClusterMember bad) = (cluster.Members[0], cluster.Members[1], cluster.Members[2]);

        // Every member must have its own copy of the entry, or it could get the changed one.
        await DataFiles.UntilAsync(bad, "put", "key", Text);
        await DataFiles.UntilAsync(good, "get", "key");
        await DataFiles.UntilAsync(late, "get", "key");
        await late.StopAsync();
        await good.StopAsync();
        await bad.StopAsync();
        DataFiles.Corrupt(bad.DataFolder, Text);
        await good.RestartAsync();
        await bad.RestartAsync();
        await Findings.UntilAsync(good.ClientUrl, "alarms", "a member has raised the alarm CORRUPT");

        // Without a majority for one hash, the member that differs can be made the leader.
        ulong id = (await bad.StatusAsync(CancellationToken.None))!.MemberId;
        if (await cluster.LeaderAsync() != bad) await DataFiles.UntilAsync(good, "move-leader", $"{id:x}");
        await late.RestartAsync();
        await Findings.UntilAsync(good.ClientUrl, "alarms", "n2 has raised the alarm CORRUPT");
        await Eventually.IsTrueAsync("another member leads", async _ => await cluster.LeaderAsync() != bad);
        Advice advice = (await Findings.UntilAsync(good.ClientUrl, "alarms", "n2 has raised")).AdviceOf("alarms");
        await bad.KillAsync();
        await advice.RunAsync(..2);
        await (await Findings.UntilAsync(good.ClientUrl, "alarms", "a removed member")).AdviceOf("alarms").RunAsync();
        Directory.Delete(bad.DataFolder, recursive: true);
        await cluster.RestartAsync(bad, advice.Flags);

        await cluster.UntilHealthyAsync();
        await Findings.UntilAsync(good.ClientUrl, "alarms", "ok");
        await DataFiles.UntilAsync(bad, "put", "key", "value");
    }

    private static async Task StopAsync(Site site, string machine)
    {
        site[machine].Send(Signal.Terminate);
        await site[machine].WaitForExitAsync();
    }
}
