using Tenure.Cli.Doctor;
using Tenure.Cli.Doctor.Checks;
using Tenure.Wire.Protos;
using static Tenure.Cli.Tests.Doctor.Seen;

namespace Tenure.Cli.Tests.Doctor;

/// <summary>One test for each check: what it reports, and that a healthy cluster is left alone.</summary>
public sealed class CheckTests
{
    [Fact]
    public void A_healthy_cluster_has_no_problem_and_nothing_unchecked() =>
        CheckList.Run(Cluster()).ShouldAllBe(finding => finding.Severity == Severity.Ok);

    [Fact]
    public void The_worst_comes_first()
    {
        MemberSnapshot silent = Member(3, problem: "Connection refused", isVoter: false);
        MemberSnapshot full = Member(4, status: status => status.Errors.Add("memberID:4 alarm:NOSPACE "));

        Cluster(Member(1), Member(2), silent, full).Problems().ShouldBe([
            "Broken alarms: n4 has raised the alarm NOSPACE",
            "Danger members: n3 does not respond: Connection refused",
            "Danger learners: n3 is a learner: it has no vote",
        ]);
    }

    [Theory]
    [InlineData(3, "Broken")]
    [InlineData(5, "Danger")]
    public void A_silent_member_is_worse_if_no_other_may_fail(int members, string severity) =>
        Cluster([.. Enumerable.Range(1, members).Select(id => Member((ulong)id, problem: id == 2 ? "Connection refused" : null))])
            .Problems()
            .ShouldBe([$"{severity} members: n2 does not respond: Connection refused"]);

    [Theory]
    [InlineData(0.5, 0, 0.5)]
    [InlineData(3, 0, 0, "Danger overload: writes wait 3 s at n2")]
    [InlineData(0, 12, 0, "Note overload: n2 has refused 12 writes since its start")]
    [InlineData(0, 0, 8, "Danger overload: n2 gets and applies writes 8 s after they are committed")]
    public void A_member_does_not_keep_up_with_the_writes(double delay, int refused, double lag, params string[] problems) =>
        Cluster(Member(1), Member(3), Member(2, metrics: FormattableString.Invariant($$"""
            tenure_write_delay_seconds {{delay}}
            tenure_member_lag_seconds {{lag}}
            tenure_troubles_total{kind="writes_refused"} {{refused}}
            tenure_troubles_total{kind="disk_slow"} 5
            """))).Problems().ShouldBe(problems);

    [Fact]
    public void A_link_that_drops_large_packets_is_named_once_and_no_member_is_blamed_for_its_lag()
    {
        MemberSnapshot behind = Member(2, metrics: Drops(1, 1), status: status => status.RaftIndex = status.RaftAppliedIndex = 10) with
        {
            QuorumReads = Reading<RoundTrips>.Missing("it timed out"),
        };

        string[] problems = Cluster(Member(1, metrics: $"{Drops(2, 1)}\n{Drops(3, 0)}"), behind, Member(3)).Problems();

        problems.ShouldContain("Broken links: the link between n1 and n2 drops large packets");
        problems.Count(problem => problem.Contains(" links: ") || problem.Contains(" lag: ")).ShouldBe(1);

        static string Drops(int to, int value) => $"tenure_peer_drops_large_packets{{To=\"{to}\"}} {value}";
    }

    [Fact]
    public void A_member_cannot_forward_writes() =>
        Cluster(Member(1), Member(2, status: status => status.Errors.Add("condition:cannot_forward")), Member(3)).Problems()
            .ShouldBe(["Broken condition: n2 cannot forward writes to the leader"]);

    [Fact]
    public void Nobody_leads() => Cluster(Member(1, leader: 0), Member(2, problem: "gone"), Member(3, problem: "gone")).Problems()[0]
        .ShouldBe("Broken leader: nobody leads: 1 of 3 voters respond");

    [Fact]
    public void No_new_cluster_is_advised_while_the_members_that_respond_follow_a_leader() =>
        CheckList.Run(Cluster(Member(1), Member(2, problem: "gone"), Member(3, problem: "gone")))
            .Select(finding => finding.Advice).OfType<string>().Distinct()
            .ShouldBe(["start it again; if it runs, check the network between it and this machine"]);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void The_majority_is_lost_although_the_survivor_has_not_noticed_yet(ulong leader)
    {
        MemberSnapshot survivor = Member(1, leader) with { QuorumReads = Reading<RoundTrips>.Missing("no response") };

        CheckList.Run(Cluster(survivor, Member(2, problem: "gone"), Member(3, problem: "gone")))[0].Advice!
            .ShouldContain("start n1 once with `--force-new-cluster`");
    }

    [Fact]
    public void The_leader_does_not_respond() => Cluster(Member(1, problem: "gone"), Member(2), Member(3)).Problems()
        .ShouldBe(["Broken members: n1 does not respond: gone", "Danger leader: n1 leads, but does not respond"]);

    [Fact]
    public void Two_members_lead() =>
        Cluster(Member(1, leader: 1, term: 5), Member(2, leader: 2, term: 6), Member(3, leader: 2, term: 6)).Problems()
            .ShouldBe(["Broken leader: n2, n1 all say that they lead"]);

    [Fact]
    public void A_member_knows_of_no_leader() => Cluster(Member(1), Member(2), Member(3, leader: 0)).Problems()
        .ShouldBe(["Danger leader: n3 knows of no leader, but n1 leads"]);

    [Fact]
    public void The_leader_changes_while_the_doctor_runs() =>
        Cluster(Member(1), Member(2) with { Later = Member(2, leader: 2, term: 6).Status }, Member(3)).Problems()
        .ShouldContain("Danger leader: the leader changed during the check: from term 5 to 6");

    [Theory]
    [InlineData(4, 2, false)]
    [InlineData(5, 2, true)]
    [InlineData(5, 30, false)]
    public void The_leader_changes_often(int leaders, int days, bool isReported)
    {
        string metrics =
            $"etcd_server_leader_changes_seen_total {leaders}\nprocess_start_time_seconds {Now.AddDays(-days).ToUnixTimeSeconds()}";

        Cluster(Member(1, metrics: metrics), Member(2), Member(3)).Problems()
            .ShouldBe(isReported ? [$"Danger leader-changes: n1 has seen {leaders} leaders in {24 * days} h"] : []);
    }

    [Theory]
    [InlineData(1, "Danger voters: there is 1 voter, so the cluster stops when that one stops")]
    [InlineData(2, "Danger voters: there are 2 voters, so the cluster stops when either of them stops")]
    [InlineData(4, "Note voters: there are 4 voters")]
    public void The_number_of_voters_is_bad(int voters, string expected) =>
        Cluster([.. Enumerable.Range(1, voters).Select(id => Member((ulong)id))]).Problems().ShouldBe([expected]);

    [Fact]
    public void A_member_is_far_behind() =>
        Cluster(Member(1), Member(2), Member(3, status: status => status.RaftAppliedIndex = 7000)).Problems()
            .ShouldBe(["Danger lag: n3 is 2000 entries of the log behind the leader"]);

    [Fact]
    public void The_database_is_nearly_full() =>
        Cluster(Member(1, metrics: "etcd_server_quota_backend_bytes 1.2e+06"), Member(2), Member(3)).Problems()
            .ShouldBe(["Danger quota: the database of n1 has 1 MiB of 1.1 MiB"]);

    [Fact]
    public void Most_of_the_database_file_is_empty() =>
        Cluster(Member(1, status: status => status.DbSize = 500 << 20), Member(2), Member(3)).Problems()
            .ShouldBe(["Note fragmentation: the database of n1 has 500 MiB, and uses 1 MiB of them"]);

    [Fact]
    public void The_members_are_far_apart()
    {
        MemberSnapshot far = Member(2) with
        {
            QuorumReads = Reading<RoundTrips>.Found(new RoundTrips(Milliseconds(151), Milliseconds(200), 10)),
        };

        Cluster(Member(1), far, Member(3)).Problems()
            .ShouldBe(["Danger round-trips: a quorum confirms a read of n2: 150 ms; the election timeout is 1000 ms"]);
    }

    [Fact]
    public void Automatic_timeouts_may_differ_and_are_judged_by_their_ceiling()
    {
        ClusterSnapshot automatic =
            Cluster(Timed(1, 25, 125, isAuto: true), Timed(2, 25, 140, isAuto: true), Timed(3, 100, 500, isAuto: true));

        (automatic with { Writes = Reading<RoundTrips>.Found(new RoundTrips(Milliseconds(120), Milliseconds(900), 20)) }).Problems()
            .ShouldBeEmpty();
        Cluster(Timed(1, 25, 125, isAuto: true), Timed(2, 100, 500), Timed(3, 100, 500)).Problems().ShouldBeEmpty();
        Cluster(Timed(1, 25, 125, isAuto: true), Timed(2, 500, 5000), Timed(3, 500, 5000)).Problems()
            .ShouldHaveSingleItem().ShouldStartWith("Danger timeouts");

        static MemberSnapshot Timed(ulong id, int heartbeat, int timeout, bool isAuto = false) => Member(id) with
        {
            Timing = new(Milliseconds(heartbeat), Milliseconds(timeout), IsReported: true) { Ceiling = isAuto ? Milliseconds(3000) : null },
        };
    }

    [Fact]
    public void Writes_are_slow() =>
        (Cluster() with { Writes = Reading<RoundTrips>.Found(new RoundTrips(Milliseconds(120), Milliseconds(900), 20)) }).Problems()
            .ShouldBe(["Danger round-trips: a write takes: 120 ms; the election timeout is 1000 ms"]);

    [Fact]
    public void A_member_pauses()
    {
        MemberSnapshot paused = Member(2) with
        {
            LocalReads = Reading<RoundTrips>.Found(new RoundTrips(Milliseconds(1), Milliseconds(700), 100)),
        };

        Cluster(Member(1), paused, Member(3)).Problems()
            .ShouldBe(["Danger pauses: n2 needed 700 ms for one of 100 small reads; the election timeout is 1000 ms"]);
    }

    [Fact]
    public void The_members_have_different_timeouts()
    {
        MemberSnapshot hasty = Member(2) with { Timing = new ServerTiming(Milliseconds(10), Milliseconds(500), IsReported: true) };

        Cluster(Member(1), hasty).Problems().ShouldContain(
            "Danger timeouts: the members have different heartbeat intervals and election timeouts: "
            + "n1 100 ms and 1000 ms, n2 10 ms and 500 ms");
    }

    [Fact]
    public void A_disk_is_slow()
    {
        MemberSnapshot slow = Member(2, metrics: Histogram("etcd_disk_backend_commit_duration_seconds", (0.032, 900), (0.064, 1000)));

        Cluster(Member(1), slow, Member(3)).Problems()
            .ShouldBe(["Danger disk: n2: 1 in 100 needs more than 32 ms for a commit of the database"]);
    }

    [Theory]
    [InlineData(5, "Note clocks: the clock of n2 is at least 4.1 s ahead of that of this machine")]
    [InlineData(-90, "Danger clocks: the clock of this machine is at least 89.1 s ahead of that of n2")]
    public void A_clock_is_wrong(int seconds, string expected)
    {
        ClockOffset wrong = new(TimeSpan.FromSeconds(seconds - 0.9), TimeSpan.FromSeconds(seconds + 0.9));

        Cluster(Member(1), Member(2) with { Clock = wrong }, Member(3)).Problems().ShouldBe([expected]);
    }

    [Fact]
    public void A_key_is_written_often() =>
        (Cluster() with { Keys = Reading<KeySnapshot>.Found(Keys([Key("a", writes: 3), Key("jobs/progress", writes: 5000)])) }).Problems()
        .ShouldBe(["Note hot-keys: the most-written keys are 'jobs/progress' (5000 writes), 'a' (3 writes)"]);

    [Fact]
    public void A_key_is_written_fast() =>
        (Cluster() with { Keys = Reading<KeySnapshot>.Found(Keys([Key("beat", writes: 900)], writesPerSecond: 250)) }).Problems()
            .ShouldBe(["Danger hot-keys: 'beat' is written 250 times a second; the most-written keys are 'beat' (900 writes)"]);

    [Fact]
    public void An_election_has_a_leader_that_never_ends()
    {
        KeyValue[] keys = [Key("nightly/by-hand", created: 3), Key("nightly/694d81417acc4754", lease: 0x694d81417acc4754, created: 7)];

        (Cluster() with { Keys = Reading<KeySnapshot>.Found(Keys(keys)) }).Problems()
            .ShouldBe(["Broken elections: the key 'nightly/by-hand' in the election 'nightly' has no lease, and it leads"]);
    }

    /// <summary>A new Put without a lease takes a key's lease away.</summary>
    [Theory]
    [InlineData(0x694d81417acc4754, "because the lease is still there")]
    [InlineData((2L << 48) | (1_769_000_000_000 % (1L << 40) << 8) | 7, "because member 2 made this number on 2026-01-21")]
    public void A_candidate_that_lost_its_lease_leads_forever(long lease, string reason)
    {
        LeaseSnapshot leases = new(1, new Dictionary<long, TimeSpan>()) { Ids = new HashSet<long> { 0x694d81417acc4754 } };

        (Cluster() with
        {
            Keys = Reading<KeySnapshot>.Found(Keys([Key($"nightly/{lease:x}")])),
            Leases = Reading<LeaseSnapshot>.Found(leases),
        })
            .Problems()
            .ShouldBe([$"Broken elections: the key 'nightly/{lease:x}' in the election 'nightly' has no lease, and it leads"], reason);
    }

    [Theory]
    [InlineData("users/5f3a9c0d1e2b3c4d")]
    [InlineData("users/2", "users/694d81417acc4754")]
    [InlineData("traces/80f198ee56343ba8-05e3ac9a4f6e3b90")]
    public void A_key_that_only_looks_like_a_candidates_is_left_alone(params string[] keys) =>
        (Cluster() with { Keys = Reading<KeySnapshot>.Found(Keys([.. keys.Select(key => Key(key))])) }).Problems().ShouldBeEmpty();

    [Theory]
    [InlineData(3, true)]
    [InlineData(4, false)]
    public void The_lease_of_a_leader_is_too_short_for_a_change_of_the_clusters_leader(int seconds, bool isReported)
    {
        LeaseSnapshot leases = new(1, new Dictionary<long, TimeSpan> { [0xabc] = TimeSpan.FromSeconds(seconds) });

        (Cluster() with
        {
            Keys = Reading<KeySnapshot>.Found(Keys([Key("nightly/abc-1", lease: 0xabc)])),
            Leases = Reading<LeaseSnapshot>.Found(leases),
        }).Problems()
            .ShouldBe(isReported ? ["Danger elections: the leader of 'nightly' has a lease of 3 s"] : []);
    }

    [Fact]
    public void There_are_thousands_of_leases_and_some_are_shorter_than_the_network_allows()
    {
        MemberSnapshot slow = Member(1) with
        {
            QuorumReads = Reading<RoundTrips>.Found(new RoundTrips(Milliseconds(2), Milliseconds(800), 100)),
        };
        LeaseSnapshot leases = new(4000, new Dictionary<long, TimeSpan> { [1] = TimeSpan.FromSeconds(2), [2] = TimeSpan.FromSeconds(60) });

        (Cluster(slow, Member(2), Member(3)) with { Leases = Reading<LeaseSnapshot>.Found(leases) }).Problems().ShouldBe([
            "Danger leases: 1 lease of 2 last 2 s or little more; the slowest read took 800 ms",
            "Note leases: there are 4000 leases",
        ]);
    }

    [Fact]
    public void Members_run_different_versions() =>
        Cluster(Member(1), Member(2, status: status => status.Version = "3.5.99"), Member(3)).Problems()
            .ShouldBe(["Danger versions: the members run different versions: 3.6.12 (n1, n3), 3.5.99 (n2)"]);

    [Fact]
    public void Plain_http_leaves_the_machine()
    {
        MemberSnapshot open = Member(1);
        open = open with { View = open.View with { Response = open.View.Response with { Url = "http://10.0.0.1:2379" } } };

        Cluster(open, Member(2), Member(3)).Problems().ShouldBe(["Note encryption: plain HTTP beyond this machine: http://10.0.0.1:2379"]);
    }
}
