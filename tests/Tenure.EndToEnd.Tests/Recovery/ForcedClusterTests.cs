using System.Text.RegularExpressions;

namespace Tenure.EndToEnd.Tests.Recovery;

/// <summary>
/// A member that starts with <c>--force-new-cluster</c>, its former peers, and a restored member beside them.
/// </summary>
[Trait("Category", "Liveness")]
[Trait("Category", "All")]
public sealed partial class ForcedClusterTests
{
    private const string Force = "tenure serve --force-new-cluster";
    private const string Join = "tenure serve --initial-cluster-state existing";

    [SkippableFact]
    public async Task Former_members_stop_and_join_as_instructed_and_a_flag_that_was_left_breaks_nothing()
    {
        await using Site site = await Site.CreateAsync();
        await site.StartAsync();
        await site.PutAsync("n0", "a");
        await site.UntilStoredAsync("n0");
        await site.KillAsync("n0", "n1", "n2");
        site.Variables["ETCD_FORCE_NEW_CLUSTER"] = "true";
        await site.ServeAsync("n0");
        site.Variables.Remove("ETCD_FORCE_NEW_CLUSTER");

        string[] said = await Task.WhenAll(site.RefusedAsync("n1"), site.RefusedAsync("n2", "mv /var/lib/tenure /srv/old; tenure serve"));
        said.ShouldAllBe(line => line.Contains("has replaced this one with --force-new-cluster"));
        await site.RunAsync("n0", Advised().Match(said[0]).Groups[1].Value);
        await site.ServeAsync(
            "n1",
            $"mv /var/lib/tenure /srv/old; {Join} --initial-cluster n0=http://10.0.0.1:2380,n1=http://10.0.0.2:2380 --force-new-cluster");
        await site.UntilHealthyAsync("n1");
        long grown = await site.PutAsync("n1", "b");

        await site.KillAsync("n0", "n1");
        await Task.WhenAll(site.ServeAsync("n0", Force), site.ServeAsync("n1", $"{Join} --force-new-cluster"));
        string ignored = await site["n0"].Errors.WaitForAsync(
            line => line.Contains("Ignored --force-new-cluster", StringComparison.Ordinal), "the warning");
        await site.UntilHealthyAsync("n0", "n1");
        (await site.PutAsync("n1", "c")).ShouldBe(grown + 1);
        (await site.KeysAsync("n0")).ShouldBe(["a", "b", "c"]);

        // The majority is lost again.
        await site.KillAsync("n0", "n1");
        await site.ServeAsync("n0", $"rm {ignored.Split('\'')[1]}; {Force}");
        (await site.PutAsync("n0", "d")).ShouldBeGreaterThan(grown + 1);
    }

    [SkippableFact]
    public async Task No_token_repeats_if_two_members_or_one_directory_are_forced_one_after_the_other()
    {
        await using Site site = await Site.CreateAsync(members: 2);
        await site.StartAsync();
        long highest = await site.PutAsync("n0", "a");
        await site.KillAsync("n0", "n1");

        // The last start has the directory as it was before the start before it.
        foreach ((string machine, string before) in new[]
        {
            ("n0", ":"),
            ("n1", ":"),
            ("n0", "cp -a /var/lib/tenure /srv"),
            ("n0", "rm -r /var/lib/tenure; mv /srv/tenure /var/lib"),
        })
        {
            await site.ServeAsync(machine, $"{before}; {Force}");
            long token = await site.PutAsync(machine, "a");
            token.ShouldBeGreaterThan(highest);
            highest = token;
            await site.KillAsync(machine);
        }

        // The token of the flags may differ from that of the forced start.
        await site.ServeAsync("n0", "tenure serve --initial-cluster-token other");
        (await site.PutAsync("n0", "a")).ShouldBe(highest + 1);
    }

    [SkippableFact]
    public async Task A_healthy_cluster_comes_back_after_one_member_was_forced_by_mistake()
    {
        await using Site site = await Site.CreateAsync();
        await site.StartAsync();
        await site.PutAsync("n0", "a");
        await site.KillAsync("n2");

        await site.ServeAsync("n2", Force);
        foreach (string machine in (string[])["n0", "n1"]) (await site.LastWordsAsync(machine)).ShouldContain("--force-new-cluster");

        await site.LoseAsync("n2");
        await Task.WhenAll(site.ServeAsync("n0"), site.ServeAsync("n1"));
        await site.UntilHealthyAsync("n0");
        await site.FollowAsync("A member is lost");
        await site.UntilHealthyAsync("n2");
        (await site.KeysAsync("n2")).ShouldBe(["a"]);
    }

    [SkippableFact]
    public async Task A_member_that_is_restored_beside_its_old_cluster_serves_nothing_and_stops()
    {
        const string Restore =
            "tenure restore saved --name n2 --data-dir /var/lib/tenure --initial-advertise-peer-urls http://10.0.0.3:2380";
        const string RestoreOfThree = $"{Restore} --initial-cluster $ETCD_INITIAL_CLUSTER; tenure serve";
        await using Site site = await Site.CreateAsync();
        await site.StartAsync();
        await site.PutAsync("n0", "a");
        await site.RunAsync("n0", "tenure backup saved");
        await site.PutAsync("n0", "b");
        foreach (string script in (string[])[RestoreOfThree, $"{Restore}; tenure serve"])
        {
            await site.LoseAsync("n2");
            (await site.RefusedAsync("n2", script)).ShouldContain("another cluster runs at");
        }

        // The others answer only later.
        await site.KillAsync("n0", "n1");
        await site.LoseAsync("n2");
        await site.ServeAsync("n2", RestoreOfThree);
        CommandOutput stale = await site.TryAsync("n2", "command etcdctl --command-timeout 2s get a --consistency s");
        stale.Lines.ShouldBeEmpty();
        stale.ErrorText.ShouldContain("deadline exceeded");
        await Task.WhenAll(site.ServeAsync("n0"), site.ServeAsync("n1"));
        string said = await site.LastWordsAsync("n2");

        await site.LoseAsync("n2");
        await site.UntilHealthyAsync("n0");
        await site.RunAsync("n0", Advised().Match(said).Groups[1].Value);
        // The cluster no longer knows the member, whatever the flags say.
        await site.RunAsync("n0", Advised().Match(await site.RefusedAsync("n2", Join)).Groups[1].Value);
        await site.ServeAsync("n2", Join);
        await site.UntilHealthyAsync("n2");
        (await site.KeysAsync("n2")).ShouldBe(["a", "b"]);
    }

    [SkippableFact]
    public async Task A_removed_member_with_an_empty_directory_joins_as_instructed()
    {
        await using Site site = await Site.CreateAsync();
        await site.StartAsync();
        await site.LoseAsync("n2");
        await site.UntilHealthyAsync("n0");
        await site.RunAsync("n0", "tenure member remove n2");
        await site.UntilHealthyAsync("n1");

        string said = await site.RefusedAsync("n2");

        await site.RunAsync("n0", Advised().Match(said).Groups[1].Value);
        await site.ServeAsync("n2", $"tenure serve {said[said.LastIndexOf("--initial", StringComparison.Ordinal)..]}");
        await site.UntilHealthyAsync("n2");
    }

    [SkippableFact]
    public async Task Wrong_directories_and_flags_are_refused_until_they_are_corrected_as_advised()
    {
        await using Site site = await Site.CreateAsync(members: 2);
        (await site.RefusedAsync("n0", "mkdir -p /srv/member/wal; tenure serve --data-dir /srv --force-new-cluster"))
            .ShouldEndWith("set --data-dir to another directory");
        (await site.RefusedAsync("n0", $"{Join} --initial-cluster n0=http://10.0.0.1:2380"))
            .ShouldEndWith("must also name a running member");
        await site.ServeAsync("n0");
        (await site.TryAsync("n0", "tenure backup saved")).ErrorText.ShouldContain("ask another member");
        await site.KillAsync("n0");
        (await site.TryAsync("n0", "tenure backup /var/lib/tenure saved")).ErrorText.ShouldEndWith("use the directory of another member");

        await site.StartAsync();
        await site.PutAsync("n0", "a");
        await site.RunAsync("n1", "tenure backup saved");
        await site.KillAsync("n0", "n1");
        await site.RunAsync("n1", "tenure backup /var/lib/tenure saved; cp -a /var/lib/tenure of-n1; cp -a of-n1 before");

        (await site.RefusedAsync("n0", $"{Force} --data-dir of-n1")).ShouldEndWith("set --data-dir to this member's own directory");
        await site.RunAsync("n0", "diff -r of-n1 before");
        await site.ServeAsync("n0", $"{Force} --initial-advertise-peer-urls http://10.0.0.9:2380 --listen-peer-urls http://10.0.0.9:2380");
        (await site.KeysAsync("n0")).ShouldBe(["a"]);
        (await site.RunAsync("n0", "etcdctl member list")).ShouldContain("http://10.0.0.9:2380");
    }

    [GeneratedRegex("'(tenure [^']+)'")]
    private static partial Regex Advised();
}
