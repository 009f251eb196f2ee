using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Tenure.Embedded.Tests;

/// <summary>A cluster that follows the lists of its replicas.</summary>
[Trait("Category", "Liveness")]
public sealed class MembershipTests
{
    [Fact]
    public async Task A_cluster_begins_only_with_all_its_replicas_and_says_for_whom_it_waits()
    {
        await using Replicas replicas = new();
        await replicas.StartAsync("ab", "abc");

        string waiting = $"waits for 'c' at 127.0.0.1:{replicas.PortOf('c')} (connection refused";
        (await replicas.SaysAsync('a', waiting)).Status.ShouldBe(HealthStatus.Degraded);
        await replicas.LogOf('a').WaitForAsync("ClusterNeedsAttention", waiting);
        replicas.LastToken.ShouldBe(0);
        Directory.GetFiles(replicas.DirectoryOf('a')).Select(Path.GetFileName).ShouldBe(["lock"]);

        await replicas.StartAsync("c", "abc");
        await replicas.LeaderAsync();
        await replicas.SaysAsync('c', "1 more may fail");
        await replicas.LogOf('c').WaitForAsync("MembersChanged", "1 more may fail");
    }

    [Fact]
    public async Task A_cluster_grows_from_one_to_three_and_shrinks_again()
    {
        await using Replicas replicas = new();
        await replicas.StartAsync("a", "a");
        await replicas.WriteAsync('a', "kept");

        await replicas.StartAsync("bc", "abc");
        await replicas.SeesAsync('c', voters: "a", learners: "bc");
        (await replicas.ReadAsync('c')).ShouldBe("kept");
        await replicas.SaysAsync('c', "'a' has other Peers");
        await replicas.RollAsync("a", "abc");
        await replicas.SeesAsync('c', voters: "abc");

        await replicas.RollAsync("cb", "a");
        await replicas.SeesAsync('a', voters: "abc");
        await replicas.RollAsync("a", "a");
        await replicas.SeesAsync('a', voters: "a", learners: "bc");
        await replicas.StopAsync("bc");
        await replicas.RollAsync("a", "a");
        (await replicas.ReadAsync('a')).ShouldBe("kept");
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task A_cluster_leader_stays_the_only_one_while_three_become_five_and_the_deployment_is_rolled_back()
    {
        await using Replicas replicas = new() { Release = _ => { } };
        await replicas.StartAsync("abc", "abc");
        await replicas.LeaderAsync();

        await replicas.StartAsync("de", "abcde");
        await replicas.RollAsync("cba", "abcde");
        await replicas.SeesAsync('a', voters: "abcde");
        await replicas.RollAsync("edcba", "abc");
        await replicas.SeesAsync('a', voters: "abc", learners: "de");
        await replicas.StopAsync("de");

        "abc".ShouldContain(await replicas.LeaderAsync());
        await replicas.SaysAsync('a', "1 more may fail");
    }

    [Fact]
    public async Task An_empty_member_that_starts_beside_a_stale_one_waits_and_then_returns()
    {
        await using Replicas replicas = new();
        await replicas.StartAsync("abc", "abc");
        await replicas.WriteAsync('b', "old");
        await replicas.StopAsync("b");
        await replicas.WriteAsync('a', "new");
        await replicas.StopAsync("ac");
        long last = replicas.LastToken;
        replicas.LoseDisk('a');

        await replicas.StartAsync("a", "abc");
        await replicas.StartAsync("b", "abc");
        await replicas.SaysAsync('a', "has an empty DataDirectory");
        await replicas.SaysAsync('b', "reaches no majority");
        replicas.LastToken.ShouldBe(last);

        await replicas.StartAsync("c", "abc");
        await replicas.SeesAsync('a', voters: "abc");
        (await replicas.ReadAsync('a')).ShouldBe("new");
        await replicas.LeaderAsync(above: last);
    }

    [Theory]
    [InlineData("a", EmbeddedElections.OnStore)]
    [InlineData("abc", EmbeddedElections.ClusterLeader)]
    public async Task Tokens_rise_after_all_disks_are_lost(string names, EmbeddedElections kind)
    {
        await using Replicas replicas = new() { Release = options => options.Elections = kind };
        await replicas.StartAsync(names, names);
        await replicas.LeaderAsync();
        await replicas.StopAsync(names);
        foreach (char name in names) replicas.LoseDisk(name);
        long last = replicas.LastToken;

        await replicas.StartAsync(names, names);

        await replicas.LeaderAsync(above: last);
    }

    [Theory]
    [InlineData(EmbeddedElections.OnStore)]
    [InlineData(EmbeddedElections.ClusterLeader)]
    public async Task The_value_in_the_message_recovers_a_lost_majority_once(EmbeddedElections kind)
    {
        await using Replicas replicas = new() { Release = options => options.Elections = kind };
        await replicas.StartAsync("abc", "abc");
        await replicas.LeaderAsync();
        await replicas.WriteAsync('c', "kept");
        await replicas.StopAsync("abc");
        replicas.LoseDisk('a');
        Directory.Move(replicas.DirectoryOf('b'), replicas.DirectoryOf('x'));
        long last = replicas.LastToken;
        await replicas.StartAsync("abc", "abc");
        string key = (await replicas.SaysAsync('c', "set RecoverFrom to 'c@")).Description!.Split("RecoverFrom to '")[1].Split('\'')[0];

        await replicas.StopAsync("b");
        replicas.Release += options => options.RecoverFrom = key;
        await replicas.RollAsync("c", "abc");
        await replicas.LeaderAsync(above: last);
        // The member that was thought to be gone comes back with the former cluster's log.
        replicas.LoseDisk('b');
        Directory.Move(replicas.DirectoryOf('x'), replicas.DirectoryOf('b'));
        await replicas.StartAsync("b", "abc");
        await replicas.SeesAsync('b', voters: "abc");
        await replicas.RollAsync("c", "abc");

        (await replicas.ReadAsync('b')).ShouldBe("kept");
        replicas.LogOf('c').TextsOf("ClusterRecovered").Length.ShouldBe(1);
        Directory.GetFiles(Path.Combine(replicas.DirectoryOf('b'), "former"), "*.wal").ShouldNotBeEmpty();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_recovery_is_ignored_beside_a_majority_and_not_suggested_in_a_restart(bool hasTheSecret)
    {
        await using Replicas replicas = new();
        replicas.Release += options => options.Secret = new string('s', 32);
        await replicas.StartAsync("abc", "abc");
        await replicas.WriteAsync('c', "kept");
        await replicas.StopAsync("ab");
        (await replicas.SaysAsync('c', "reaches no majority")).Description!.ShouldNotContain("RecoverFrom");
        await replicas.StopAsync("c");
        await replicas.StartAsync("a", "abc");

        replicas.Release += options =>
        {
            using MemberDirectory directory = new(options.DataDirectory);
            options.RecoverFrom = ClusterReport.RecoveryKeyOf(new MemberSetup(options, directory.Read()).Self);
            if (!hasTheSecret) options.Secret = new string('t', 32);
        };
        await replicas.StartAsync("c", "abc");

        await Eventually.IsTrueAsync("it decides", () => replicas.LogOf('c').Ids.Any(id => id is 1305 or 1308));
        replicas.LogOf('c').TextsOf("ClusterRecovered").ShouldBeEmpty();
    }

    [Fact]
    public async Task A_copy_of_a_running_member_is_reported_and_does_not_take_its_place()
    {
        await using Replicas replicas = new();
        await replicas.StartAsync("abc", "abc");
        await replicas.WriteAsync('b', "kept");
        await replicas.StopAsync("b");
        Directory.CreateDirectory(replicas.DirectoryOf('x'));
        foreach (string file in Directory.GetFiles(replicas.DirectoryOf('b')))
            File.Copy(file, Path.Combine(replicas.DirectoryOf('x'), Path.GetFileName(file)));
        await replicas.StartAsync("b", "abc");
        await replicas.WriteAsync('b', "kept too");
        await replicas.SeesAsync('a', voters: "abc");
        await replicas.SeesAsync('c', voters: "abc");

        replicas.Release += options => (options.Name, options.Peers["b"]) = ("b", $"127.0.0.1:{replicas.PortOf('x')}");
        await replicas.StartAsync("x", "abc");

        (await replicas.SaysAsync('a', $"a second 'b' runs at 127.0.0.1:{replicas.PortOf('x')}")).Status.ShouldBe(HealthStatus.Degraded);
        await replicas.WriteAsync('b', "still a member");
    }

    [Fact]
    public async Task One_member_moves_in_a_deployment_and_all_move_after_a_stop()
    {
        await using Replicas replicas = new();
        await replicas.StartAsync("abc", "abc");
        await replicas.WriteAsync('a', "kept");

        await replicas.StopAsync("c");
        replicas.Move('c');
        await replicas.StartAsync("c", "abc");
        await replicas.SeesAsync('a', voters: "abc");
        await replicas.StopAsync("abc");
        foreach (char name in "abc") replicas.Move(name);
        await replicas.StartAsync("abc", "abc");

        (await replicas.ReadAsync('b')).ShouldBe("kept");
        await replicas.SeesAsync('a', voters: "abc");
    }

    [Fact]
    public async Task Options_that_do_not_fit_the_directory_are_refused()
    {
        await using Replicas replicas = new();
        await replicas.StartAsync("a", "a");
        await replicas.WriteAsync('a', "kept");
        await replicas.StopAsync("a");
        Action<EmbeddedOptions> usual = replicas.Release;

        (await RefusalAsync("a", "xyz", _ => { })).ShouldContain("Peers names none of its cluster's members, which are 'a'");
        (await RefusalAsync("a", "a", options => options.Cluster = "other")).ShouldContain("whose name is not 'other'");
        (await RefusalAsync("b", "ab", options => options.DataDirectory = replicas.DirectoryOf('a'))).ShouldContain("to the member 'a'");
        File.Delete(Directory.GetFiles(replicas.DirectoryOf('a'), "*.wal").Single());
        (await RefusalAsync("a", "a", _ => { })).ShouldEndWith("empty its DataDirectory, and it returns as a new member");

        async Task<string> RefusalAsync(string name, string peers, Action<EmbeddedOptions> change)
        {
            replicas.Release = usual + change;
            return (await Should.ThrowAsync<LeaderElectionException>(replicas.StartAsync(name, peers))).Message;
        }
    }

    [Fact]
    public async Task An_even_number_of_members_gets_a_warning()
    {
        await using Replicas replicas = new();
        await replicas.StartAsync("ab", "ab");

        await replicas.SaysAsync('a', "Peers has 2 members: 3 can lose one of them");
        await replicas.SeesAsync('a', voters: "ab");
        (await replicas.HealthAsync('a')).Data["spareVoters"].ShouldBe(0);
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task A_hasty_deployment_that_loses_each_disk_keeps_the_data()
    {
        await using Replicas replicas = new();
        await replicas.StartAsync("abc", "abc");
        await replicas.WriteAsync('a', "kept");
        await replicas.SeesAsync('c', voters: "abc");
        // The cluster can remove a former member only after this much silence, which is longer than the usual wait at a stop.
        replicas.Release += options => options.ElectionTimeout = TimeSpan.FromSeconds(4);
        await replicas.RollAsync("abc", "abc");

        foreach (char name in "abc")
        {
            await replicas.StopAsync($"{name}");
            replicas.LoseDisk(name);
            await replicas.StartAsync($"{name}", "abc");
        }

        await replicas.SeesAsync('c', voters: "abc");
        (await replicas.ReadAsync('c')).ShouldBe("kept");
    }

    [Fact]
    public async Task Members_stay_while_another_replica_drains()
    {
        await using Replicas replicas = new();
        await replicas.StartAsync("abc", "abc");
        char leader = await replicas.LeaderAsync();
        await replicas.SeesAsync(leader, voters: "abc");
        string idle = "abc".Replace($"{leader}", "", StringComparison.Ordinal);
        Task others = replicas.StopAsync(idle);
        bool? hadMajority = null;
        replicas.Drain = async () =>
        {
            await Eventually.IsTrueAsync("one stays", () => idle.Any(name => replicas.LogOf(name).TextsOf("MemberStays").Length > 0));
            hadMajority = !others.IsCompleted;
        };

        await replicas.StopAsync($"{leader}");
        await others;

        hadMajority.ShouldBe(true);
    }
}
