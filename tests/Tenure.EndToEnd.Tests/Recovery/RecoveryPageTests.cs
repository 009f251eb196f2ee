namespace Tenure.EndToEnd.Tests.Recovery;

/// <summary>Causes each disaster of docs/server/recovery.md, sees its alerts fire, and runs its commands unchanged.</summary>
[Trait("Category", "Liveness")]
[Trait("Category", "All")]
public sealed class RecoveryPageTests
{
    internal const string EnableUsers = "etcdctl user add root:SECRET; etcdctl user grant-role root root; etcdctl auth enable";

    [Fact]
    public void Each_section_with_commands_is_followed_by_a_test()
    {
        ManualPage page = new("docs/server/recovery.md");
        string tests = string.Concat(
            Directory.GetFiles(
                Path.Combine(SourceTree.Root, "tests/Tenure.EndToEnd.Tests"),
                "*.cs",
                SearchOption.AllDirectories).Select(File.ReadAllText));

        page.Headings().Where(heading =>
            page.Blocks("sh", heading).Count > 0
                && !tests.Contains($"FollowAsync(\"{heading}\"", StringComparison.Ordinal)).ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task A_lost_member_is_replaced_and_then_moves_to_another_address()
    {
        await using Site site = await Site.CreateAsync();
        await site.StartAsync();
        await site.PutAsync("n0", "a");
        AlertRules alerts = await AlertRules.WatchAsync(site);
        await site.LoseAsync("n2");
        await alerts.FireAsync("TenureMemberIsDown");
        await site.UntilHealthyAsync("n0");

        await site.FollowAsync("A member is lost");
        await site.UntilHealthyAsync("n2");
        (await site.KeysAsync("n2")).ShouldBe(["a"]);

        // The new member must have published its name, and be no learner any more.
        await site.UntilAsync("n0", "etcdctl member list | grep ', n2, .*, false$'");
        await site.KillAsync("n2");
        await alerts.FireAsync("TenureMemberIsDown");
        await site.UntilHealthyAsync("n0");
        await site.FollowAsync("A member has a new address");
        await site.PutAsync("n0", "b");
        await site.UntilAsync("n2", "ETCDCTL_ENDPOINTS=http://10.0.0.9:2379 etcdctl get b | grep value");
    }

    [SkippableFact]
    public async Task A_survivor_with_users_becomes_a_new_cluster_above_the_tokens_of_the_lost_majority()
    {
        await using Site site = await Site.CreateAsync();
        await site.StartAsync();
        await site.RunAsync("n0", EnableUsers);
        site.Variables["ETCDCTL_USER"] = "root:SECRET";
        await site.PutAsync("n0", "a");
        await site.UntilStoredAsync("n0");
        AlertRules alerts = await AlertRules.WatchAsync(site);
        await site.KillAsync("n0");
        await site.UntilHealthyAsync("n1");
        await site.PutAsync("n1", "lost");
        long last = await site.PutAsync("n1", "lost");
        await site.LoseAsync("n1", "n2");
        await site.ServeAsync("n0");
        await alerts.FireAsync("TenureHasNoLeader", "TenureMemberHasNoLeader");
        await site.KillAsync("n0");

        await site.FollowAsync("The majority is lost");

        await site.UntilHealthyAsync("n1");
        (await site.KeysAsync("n1")).ShouldBe(["a"]);
        (await site.PutAsync("n1", "b")).ShouldBeGreaterThan(last);
        (await site.TryAsync("n1", "unset ETCDCTL_USER; etcdctl get a")).ErrorText.ShouldContain("user name is empty");
    }

    /// <summary>Two copies of one directory get the logs of a deposed leader and of its successor, without a race.</summary>
    [SkippableFact]
    public async Task The_survivor_with_the_later_term_is_chosen_over_one_with_a_higher_revision()
    {
        await using Site site = await Site.CreateAsync(members: 1);
        await WriteInNewTermAsync("a");
        await site.RunAsync("n0", "cp -a /var/lib/tenure common");
        await WriteInNewTermAsync("v", "w", "x", "y", "z");
        await site.RunAsync("n0", "tenure backup /var/lib/tenure deposed.survivor; rm -r /var/lib/tenure; mv common /var/lib/tenure");
        await WriteInNewTermAsync("b");
        await WriteInNewTermAsync("c");

        await site.FollowAsync("The majority is lost", ..3);

        (await site.RunAsync("n0", "tenure backup choose *.survivor")).ShouldContain("choose member n0 of 'n0.survivor'");
        (await site.KeysAsync("n0")).ShouldBe(["a", "b", "c"]);

        async Task WriteInNewTermAsync(params string[] keys)
        {
            await site.StartAsync();
            foreach (string key in keys) await site.PutAsync("n0", key);
            await site.KillAsync("n0");
        }
    }

    [SkippableFact]
    public async Task A_token_from_before_a_recovery_does_not_outlast_its_password()
    {
        await using Site site = await Site.CreateAsync(members: 1);
        await site.StartAsync();
        await site.RunAsync("n0", EnableUsers);
        site.Variables["ETCDCTL_USER"] = "root:SECRET";
        const string Put = """curl -s $ETCDCTL_ENDPOINTS/v3/kv/put -d '{"key":"aw=="}' -H "Authorization: $(cat token)" """;
        await site.RunAsync("n0", """
            tenure backup cluster.backup
            etcdctl role add lost
            curl -s $ETCDCTL_ENDPOINTS/v3/auth/authenticate -d '{"name":"root","password":"SECRET"}' |
              grep -o '"token":"[^"]*' | cut -d'"' -f4 >token
            """);
        (await site.RunAsync("n0", Put)).ShouldContain("revision");
        await site.LoseAsync("n0");
        await site.RunAsync("n0", "tenure restore cluster.backup --name n0 --data-dir /var/lib/tenure "
            + "--initial-cluster $ETCD_INITIAL_CLUSTER --initial-advertise-peer-urls $ETCD_INITIAL_ADVERTISE_PEER_URLS");
        await site.StartAsync();

        await site.RunAsync("n0", "echo new | etcdctl user passwd root --interactive=false");

        (await site.RunAsync("n0", Put)).ShouldContain("invalid auth token");
    }

    [SkippableFact]
    public async Task A_cluster_is_restored_into_its_empty_directories_and_starts_with_its_usual_token()
    {
        await using Site site = await Site.CreateAsync();
        await site.StartAsync();
        await site.PutAsync("n0", "a");
        await site.RunAsync("n0", "tenure backup - | cat >cluster.backup");
        long last = await site.PutAsync("n0", "lost");
        AlertRules alerts = await AlertRules.WatchAsync(site);
        await site.LoseAsync("n0", "n1", "n2");
        await alerts.FireAsync("TenureHasNoLeader", "TenureMemberIsDown");

        await site.FollowAsync("Everything is lost");

        await site.UntilHealthyAsync("n0", "n1", "n2");
        (await site.KeysAsync("n2")).ShouldBe(["a"]);
        (await site.PutAsync("n1", "b")).ShouldBeGreaterThan(last);
    }

    [SkippableFact]
    public async Task Root_gets_a_new_password_without_the_old_one()
    {
        await using Site site = await Site.CreateAsync(members: 1);
        await site.StartAsync();
        await site.PutAsync("n0", "a");
        await site.RunAsync("n0", EnableUsers);
        await site.KillAsync("n0");

        await site.FollowAsync("Root's password is lost");

        await site.KillAsync("n0");
        await site.StartAsync();
        site.Variables["ETCDCTL_USER"] = "root:NEW-SECRET";
        (await site.KeysAsync("n0")).ShouldBe(["a"]);
    }

    [SkippableFact]
    public async Task The_alarm_NOSPACE_ends_and_does_not_keep_a_directory_from_being_saved()
    {
        await using Site site = await Site.CreateAsync(members: 1);
        site.Variables["ETCD_QUOTA_BACKEND_BYTES"] = "1000000";
        await site.StartAsync();
        AlertRules alerts = await AlertRules.WatchAsync(site);
        await site.UntilAsync(
            "n0",
            "head -c 300000 /dev/zero | etcdctl put a 2>&1 | grep 'space exceeded' && etcdctl alarm list | grep NOSPACE");
        await alerts.FireAsync("TenureHasAnAlarm", "TenureIsAlmostFull");
        await site.KillAsync("n0");
        await site.RunAsync("n0", "tenure backup /var/lib/tenure saved");
        await site.ServeAsync("n0");

        await site.FollowAsync("The alarm NOSPACE");

        await site.PutAsync("n0", "b");
    }

    [SkippableFact]
    public async Task A_member_on_a_full_disk_is_saved_and_moves_to_a_larger_one()
    {
        await using Site site = await Site.CreateAsync(members: 1);
        await site.LimitDiskAsync("n0", "1m");
        await site.StartAsync();
        long last = await site.PutAsync("n0", "a");
        AlertRules alerts = await AlertRules.WatchAsync(site);
        await site.TryAsync("n0", "head -c 1200000 /dev/zero | etcdctl put large");
        await site["n0"].Errors.WaitForAsync(line => line.Contains("is full", StringComparison.Ordinal), "the disk is full");
        await alerts.FireAsync("TenureMemberIsFaulty", "TenureHasNoLeader");
        await site.KillAsync("n0");
        (await site.RunAsync("n0", "tenure backup /var/lib/tenure saved")).ShouldContain($"at revision {last} ");

        await site.FollowAsync("A disk is full");

        (await site.PutAsync("n0", "b")).ShouldBe(last + 1);
    }

    [SkippableFact]
    public async Task Expired_certificates_are_renewed_without_a_restart()
    {
        await using Site site = await Site.CreateAsync(members: 1);
        await site.RunAsync("n0", """
            key="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc"
            openssl req -x509 $key -subj /CN=authority -keyout ca.key -out ca.pem
            openssl req -x509 $key -subj /CN=n0 -keyout server.key -out server.pem -CA ca.pem -CAkey ca.key -addext subjectAltName=IP:10.0.0.1
            """);
        await site.ServeAsync("n0", "tenure serve --listen-client-urls https://10.0.0.1:2379 --cert-file server.pem --key-file server.key");
        const string Health = "curl -fsS -m 5 --cacert ca.pem https://10.0.0.1:2379/health";
        await site.UntilAsync("n0", Health);
        AlertRules alerts = await AlertRules.WatchAsync(site, "curl -fks https://10.0.0.1:2379/metrics");
        await site.RunAsync("n0", """
            openssl req -new -key server.key -subj /CN=n0 | openssl x509 -req -CA ca.pem -CAkey ca.key -days 1 -out soon.pem
            mv soon.pem server.pem
            """);
        await alerts.FireAsync("TenureCertificateExpires");
        await site.RunAsync("n0", """
            openssl req -new -key server.key -subj /CN=n0 | openssl x509 -req -CA ca.pem -CAkey ca.key -days 0 -out old.pem; mv old.pem server.pem
            openssl x509 -in ca.pem -key ca.key -days 0 -out old.pem; mv old.pem ca.pem
            """);
        await site.UntilAsync("n0", $"{Health} 2>&1 | grep expired");

        await site.FollowAsync("Certificates have expired");

        await site.UntilAsync("n0", Health);
    }
}
