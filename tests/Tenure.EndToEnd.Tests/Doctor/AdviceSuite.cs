using Tenure.EndToEnd.Tests.Etcdctl;

namespace Tenure.EndToEnd.Tests.Doctor;

/// <summary>Provokes findings on real servers, runs what their advice prints, and sees them go.</summary>
public abstract class AdviceSuite
{
    private static readonly ClusterOptions Three = new(Members: 3);

    [SkippableFact]
    [FollowsAdvice("correct the endpoint", "start it again; if its data is lost", "it cannot be replaced without a majority")]
    public async Task Members_that_do_not_respond_are_started_again_or_replaced()
    {
        await using EtcdCompatibleCluster cluster = await StartAsync(Three);
        (string url, ClusterMember second, ClusterMember third) = (cluster.Members[0].ClientUrl, cluster.Members[1], cluster.Members[2]);
        using PortLease nobody = PortLease.Take();
        (await Findings.UntilAsync($"{url},http://127.0.0.1:{nobody.Number}", "members", "does not respond"))
            .AdviceOf("members").Text.ShouldBe("correct the endpoint");

        await second.KillAsync();
        await third.KillAsync();
        (await Findings.UntilAsync(url, "leader", "nobody leads")).AdviceOf("members").Text.ShouldStartWith("start it again;");
        await second.RestartAsync();
        Directory.Delete(third.DataFolder, recursive: true);
        await cluster.LeaderAmongAsync([cluster.Members[0], second]);
        Findings found = await Findings.UntilAsync(url, "leader", "ok");

        found.Of("members").ShouldHaveSingleItem().ShouldStartWith("broken: n2 does not respond");
        await found.AdviceOf("members").RunAsync();
        await cluster.RestartAsync(third, found.AdviceOf("members").Flags);
        await Findings.UntilAsync(url, "members", "ok: 3 members responded");
    }

    [SkippableFact]
    [FollowsAdvice("If they are lost for good")]
    public async Task With_users_and_without_a_majority_the_survivor_is_forced_to_be_a_cluster()
    {
        await using EtcdCompatibleCluster cluster = await StartAsync(Three);
        ClusterMember survivor = cluster.Members[0];
        Testing.Elections.Etcdctl etcdctl = new(survivor.ClientUrl);
        await etcdctl.RunAsync("put", "kept", "yes");
        await etcdctl.RunAsync("user", "add", "root:top");
        await etcdctl.RunAsync("auth", "enable");
        Dictionary<string, string> root = new() { ["ETCDCTL_USER"] = "root:top" };
        Advice anonymous = await LoseMajorityAsync(cluster);

        Advice advice = (await Findings.UntilAsync(survivor.ClientUrl, "leader", "nobody leads: 1 of 3", root)).AdviceOf("leader");
        await survivor.StopAsync();
        await cluster.RestartAsync(survivor, advice.Flags);

        advice.ShouldBe(anonymous);
        await Findings.UntilAsync(survivor.ClientUrl, "leader", "ok: n0 leads", root);
        (await etcdctl.RunAsync("--user", "root:top", "get", "kept")).ShouldBe(["kept", "yes"]);
    }

    [SkippableFact]
    [FollowsAdvice("If they are lost for good", "start it with the flags that this prints", "when it has caught up")]
    public async Task Without_a_majority_the_survivors_directory_is_restored_and_the_cluster_grows_again()
    {
        await using EtcdCompatibleCluster cluster = await StartAsync(Three);
        using TempFolder folder = new();
        (ClusterMember survivor, string url) = (cluster.Members[0], cluster.Members[0].ClientUrl);
        await new Testing.Elections.Etcdctl(url).RunAsync("put", "kept", "yes");

        Advice advice = await LoseMajorityAsync(cluster);
        await survivor.StopAsync();
        await advice.RunAsync(("DATA-DIR", survivor.DataFolder), ("NEW-DIR", folder["new"]), ("FILE", folder["backup"]));
        await cluster.RestartAsync(survivor, "--data-dir", folder["new"]);

        Advice grow = (await Findings.UntilAsync(url, "voters", "there is 1 voter")).AdviceOf("voters");
        await AddAsync(grow, "n3");
        await (await Findings.UntilAsync(url, "learners", "n3 is a learner")).AdviceOf("learners").RunAsync();
        grow = (await Findings.UntilAsync(url, "voters", "there are 2 voters")).AdviceOf("voters");
        await AddAsync(grow, "n4");
        await grow.RunAsync(1.., ("NAME", "n4"));
        (await Findings.UntilAsync(url, "voters", "ok: 3")).Of("learners").ShouldBe(["ok: none"]);
        (await new Testing.Elections.Etcdctl(url).RunAsync("get", "kept")).ShouldBe(["kept", "yes"]);

        async Task AddAsync(Advice adding, string name)
        {
            ClusterMember added = cluster.Prepare(name);
            await adding.RunAsync(..1, ("NAME", name), ("URL", added.PeerUrl));
            cluster.Join(added);
        }
    }

    [SkippableFact]
    [FollowsAdvice("to keep it small", "then disarm the alarm")]
    public async Task A_database_that_is_nearly_full_or_full_gets_space()
    {
        await using EtcdCompatibleCluster cluster = await StartAsync(new ClusterOptions());
        await OverwriteAsync(cluster.Endpoints, mebibytes: 8);
        // etcd's file grows in steps, so the quota is set to fit its size after a clean stop.
        await cluster.Members[0].StopAsync();
        await cluster.RestartAsync(cluster.Members[0]);
        await cluster.UntilHealthyAsync();
        long size = (await new Client(cluster.Endpoints, "no prefix").JsonAsync("endpoint", "status"))[0]
            .GetProperty("Status").GetProperty("dbSize").GetInt64();
        await cluster.RestartAsync(cluster.Members[0], "--quota-backend-bytes", $"{size * 11 / 10}");
        await (await Findings.UntilAsync(cluster.Endpoints, "quota", "danger")).AdviceOf("quota").RunAsync();
        await Findings.UntilAsync(cluster.Endpoints, "quota", "ok");

        await OverwriteAsync(cluster.Endpoints, mebibytes: 24);
        await (await Findings.UntilAsync(cluster.Endpoints, "alarms", "NOSPACE")).AdviceOf("alarms").RunAsync();

        await Findings.UntilAsync(cluster.Endpoints, "alarms", "ok");
        await new Testing.Elections.Etcdctl(cluster.Endpoints).RunAsync("put", "a", "b");
    }

    [SkippableFact]
    [FollowsAdvice("if no process uses it", "request a longer lease")]
    public async Task An_election_loses_its_key_without_a_lease_and_gets_a_longer_lease()
    {
        // The long timeout lets a lease that is too short for the doctor be long enough for a busy machine.
        await using EtcdCompatibleCluster cluster = await StartAsync(new ClusterOptions(HeartbeatMs: 400, ElectionMs: 4000));
        Testing.Elections.Etcdctl etcdctl = new(cluster.Endpoints);
        string lease = (await etcdctl.RunAsync("lease", "grant", "600"))[0].Split(' ')[1].TrimStart('0');
        await etcdctl.RunAsync("put", "--", $"-ann's $job/{lease}", "v");
        await (await Findings.UntilAsync(cluster.Endpoints, "elections", "has no lease")).AdviceOf("elections").RunAsync();

        Findings found;
        await using (ChildProcess hasty = Run("short", "--lease", "11"))
        {
            found = await Findings.UntilAsync(cluster.Endpoints, "elections", "has a lease of 11 s");
            hasty.Send(Signal.Terminate);
            await hasty.WaitForExitAsync();
        }

        await using ChildProcess patient = Run("long", found.AdviceOf("elections").Flags);
        await Findings.UntilAsync(cluster.Endpoints, "elections", "ok: 1 election");

        ChildProcess Run(string election, params string[] flags) =>
            TenureCommand.Start(["run", election, "--endpoints", cluster.Endpoints, .. flags, "--", "cat"]);
    }

    [SkippableFact]
    [FollowsAdvice("restart the members one after the other with", "give all members the same values")]
    public async Task Members_that_are_far_apart_get_longer_timeouts()
    {
        await using EtcdCompatibleCluster cluster = await StartAsync(new ClusterOptions(Members: 2));
        (ClusterMember first, ClusterMember second) = (cluster.Members[0], cluster.Members[1]);
        foreach (ClusterMember member in cluster.Members) await member.KillAsync();
        using SlowLink toFirst = new(first.PeerUrl), toSecond = new(second.PeerUrl);
        await cluster.RestartAsync(first, "--listen-peer-urls", toFirst.TargetUrl);
        await cluster.RestartAsync(second, "--listen-peer-urls", toSecond.TargetUrl);

        Advice longer = (await Findings.UntilAsync(cluster.Endpoints, "round-trips", "danger")).AdviceOf("round-trips");
        await cluster.RestartAsync(first, ["--listen-peer-urls", toFirst.TargetUrl, .. longer.Flags]);
        Advice same = (await Findings.UntilAsync(cluster.Endpoints, "timeouts", "danger")).AdviceOf("timeouts");
        await cluster.RestartAsync(second, ["--listen-peer-urls", toSecond.TargetUrl, .. same.Flags]);

        await cluster.UntilHealthyAsync();
        (await Findings.UntilAsync(cluster.Endpoints, "round-trips", "ok")).Of("timeouts").ShouldHaveSingleItem().ShouldStartWith("ok");
    }

    [SkippableFact]
    [FollowsAdvice("let the cluster compact")]
    public async Task A_store_that_a_frequent_job_would_fill_is_compacted()
    {
        await using EtcdCompatibleCluster cluster = await StartAsync(new ClusterOptions());
        await using Testing.Elections.EtcdJobs jobs = await Testing.Elections.EtcdJobs.StartAsync(
            cluster.Endpoints, ("sync/all", "* * * * * *", () => Task.CompletedTask), ("report", "@daily", () => Task.CompletedTask));
        Findings found = await Findings.UntilAsync(cluster.Endpoints, "jobs", "danger: the history of 2 jobs");
        found.All.ShouldContain(finding => finding.GetProperty("details").ToString().Contains("172800 writes"));

        await cluster.RestartAsync(cluster.Members[0], found.AdviceOf("jobs").Flags);
        await Findings.UntilAsync(cluster.Endpoints, "jobs", "and is compacted");

        // A client that compacts is as good.
        await cluster.RestartAsync(cluster.Members[0], "--auto-compaction-retention", "0");
        await Findings.UntilAsync(cluster.Endpoints, "jobs", "danger");
        await new Testing.Elections.Etcdctl(cluster.Endpoints).RunAsync("compact", "--physical", "3");
        await Findings.UntilAsync(cluster.Endpoints, "jobs", "and is compacted");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Former_tenants_hide_no_job()
    {
        const string Removed = """
            schedule 1
            {"expression":"@daily","timeZone":"UTC","token":0,"cursor":0,"next":null,"skipped":0,"retryAt":null,"isPaused":false,
            "resumedAt":null,"isRequested":false,"runs":[],"set":"shop","isRemoved":true}
            """;
        await using EtcdCompatibleCluster cluster = await StartAsync(new ClusterOptions());
        await using Testing.Elections.EtcdJobs jobs =
            await Testing.Elections.EtcdJobs.StartAsync(cluster.Endpoints, ("report", "0 0 29 2 *", () => Task.CompletedTask));
        await WriteAsync("shop", "jobs-0", "jobs 1\n0\n\n");
        foreach (int[] tenants in Enumerable.Range(0, 1001).Chunk(20))
            await Task.WhenAll(tenants.Select(tenant => WriteAsync($"bill:{tenant}", "schedule", Removed)));

        await Findings.UntilAsync(cluster.Endpoints, "jobs", "the history of 1 job grows");

        async Task WriteAsync(string name, string key, string content)
        {
            using LeaderElection election = LeaderElection.CreateEtcd(name, new EtcdOptions { Endpoints = { cluster.Endpoints } });
            await election.OpenRecord(key).TryWriteAsync(System.Text.Encoding.UTF8.GetBytes(content), expected: null, default);
        }
    }

    protected abstract Task<EtcdCompatibleCluster> StartAsync(ClusterOptions options, params string[] flags);

    /// <summary>Fills the history of one key, or stops when the server refuses.</summary>
    private static async Task OverwriteAsync(string endpoints, int mebibytes)
    {
        Client client = new(endpoints, "no prefix");
        string value = new('v', 1 << 20);
        for (int written = 0; written < mebibytes; written++)
        {
            CommandOutput put = await client.OutputOfAsync(value, "put", "large");
            if (put.ErrorText.Contains("space exceeded", StringComparison.Ordinal)) return;
            put.ShouldSucceed();
        }
    }

    /// <summary>Returns the way out, and makes sure that no finding advises what needs a majority.</summary>
    private static async Task<Advice> LoseMajorityAsync(EtcdCompatibleCluster cluster)
    {
        foreach (ClusterMember lost in cluster.Members.Skip(1).ToArray()) await cluster.ForgetAsync(lost);
        Findings found = await Findings.UntilAsync(cluster.Endpoints, "leader", "nobody leads: 1 of 3");
        found.All.ShouldAllBe(finding => !finding.GetRawText().Contains("tenure member") && !finding.GetRawText().Contains("--endpoints"));
        return found.AdviceOf("leader");
    }

    [Trait("Category", "All")]
    public sealed class OnTenure : AdviceSuite
    {
        [SkippableFact]
        [FollowsAdvice("tenure backup choose")]
        public async Task The_backups_of_several_survivors_decide_which_one_is_forced()
        {
            await using EtcdCompatibleCluster cluster = await StartAsync(Three with { Members = 4 });
            using TempFolder folder = new();
            ClusterMember[] survivors = [.. cluster.Members.Take(2)];
            await new Testing.Elections.Etcdctl(survivors[0].ClientUrl).RunAsync("put", "kept", "yes");
            foreach (ClusterMember lost in cluster.Members.Skip(2).ToArray()) await cluster.ForgetAsync(lost);

            Advice advice = (await Findings.UntilAsync(cluster.Endpoints, "leader", "nobody leads: 2 of 4")).AdviceOf("leader");
            foreach (ClusterMember each in survivors) await each.StopAsync();
            foreach (ClusterMember each in survivors)
                await advice.RunAsync(..1, ("DATA-DIR", each.DataFolder), ("FILE", folder[each.Name]));
            await advice.RunAsync(1.., ("FILES", $"'{folder.FullName}'/n? >'{folder["choice"]}'"));
            string choice = await File.ReadAllTextAsync(folder["choice"]);
            ClusterMember chosen = survivors.Single(each => choice.Contains($"choose member {each.Name} ", StringComparison.Ordinal));
            await cluster.RestartAsync(chosen, advice.Flags);

            await Findings.UntilAsync(chosen.ClientUrl, "leader", $"ok: {chosen.Name} leads");
            (await new Testing.Elections.Etcdctl(chosen.ClientUrl).RunAsync("get", "kept")).ShouldBe(["kept", "yes"]);
        }

        [SkippableFact]
        [FollowsAdvice("or give them more memory")]
        public async Task A_database_that_is_too_large_for_the_memory_loses_its_history()
        {
            await using Compatibility.SingleServer server = new(Compatibility.SingleServer.Tenure);
            const string Flags =
                "--listen-client-urls http://127.0.0.1:2379 --listen-peer-urls http://127.0.0.1:0 --quota-backend-bytes 1000000000";
            const string Memory = "DOTNET_GCHeapHardLimit=10000000";
            string url = server.Fill("http://127.0.0.1:2379");
            await server.StartAsync(Flags, Memory);
            await server.UntilAnswersAsync($"{url}/health");
            await OverwriteAsync(url, mebibytes: 50);

            Advice advice = (await Findings.UntilAsync(url, "quota", "its memory is sized for")).AdviceOf("quota");
            await advice.RunAsync();
            await server.StartAsync($"{Flags} {string.Join(' ', advice.Flags)}", Memory);

            await Findings.UntilAsync(url, "quota", "ok");
        }

        protected override async Task<EtcdCompatibleCluster> StartAsync(ClusterOptions options, params string[] flags) =>
            await TenureCluster.StartAsync(options, file: null, flags);
    }

    [Trait("Category", "Long")]
    public sealed class OnEtcd : AdviceSuite
    {
        protected override async Task<EtcdCompatibleCluster> StartAsync(ClusterOptions options, params string[] flags) =>
            await RealEtcdCluster.StartAsync(options, flags);
    }

    /// <summary>The findings that only etcd can have.</summary>
    [Trait("Category", "All")]
    public sealed class OnlyOnEtcd
    {
        [SkippableFact]
        [FollowsAdvice("shrink the file")]
        public async Task A_file_that_is_mostly_empty_shrinks()
        {
            await using RealEtcdCluster cluster = await RealEtcdCluster.StartAsync(new ClusterOptions(InMemory: true));
            await OverwriteAsync(cluster.Endpoints, mebibytes: 101);
            await new Testing.Elections.Etcdctl(cluster.Endpoints).RunAsync("compact", "--physical", "102");
            Client client = new(cluster.Endpoints, "no prefix");
            Findings hollow = await Eventually.HasAsync("etcd has counted the free pages", async _ =>
            {
                // etcd counts them only at a commit, and a page that a reader still holds becomes free at a later one.
                (await client.OutputOfAsync("v", "put", "small")).ShouldSucceed();
                Findings found = await Findings.AskAsync(cluster.Endpoints);
                return found.Of("fragmentation").Any(line => line.StartsWith("note", StringComparison.Ordinal)) ? found : null;
            });

            await hollow.AdviceOf("fragmentation").RunAsync();

            await Findings.UntilAsync(cluster.Endpoints, "fragmentation", "ok");
        }

        [SkippableFact]
        [FollowsAdvice("upgrade one minor version after the other", "finish the upgrade")]
        public async Task A_version_without_support_is_upgraded()
        {
            await using RealEtcdCluster cluster = await RealEtcdCluster.StartAsync(new ClusterOptions(Members: 2));
            await Findings.UntilAsync(cluster.Endpoints, "known-bugs", "gets no more fixes");

            cluster.Release = EtcdRelease.Unpacked;
            await cluster.RestartAsync(cluster.Members[0]);
            await Findings.UntilAsync(cluster.Endpoints, "versions", "different versions");
            await cluster.RestartAsync(cluster.Members[1]);

            Findings found = await Findings.UntilAsync(cluster.Endpoints, "members", "ok");
            found.Of("versions").ShouldHaveSingleItem().ShouldStartWith("ok: 3.5.");
            found.Of("known-bugs").ShouldNotContain(line => line.Contains("no more fixes"));
        }
    }
}
