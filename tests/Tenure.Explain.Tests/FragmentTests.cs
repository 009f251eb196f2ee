using Tenure.Explain.Events;
using Tenure.Explain.Findings;
using Tenure.Explain.Reports;

namespace Tenure.Explain.Tests;

/// <summary>What people paste: a few lines, from several loggers, cut, or out of a log viewer. The lines are invented.</summary>
public sealed class FragmentTests
{
    private const string Klog = "I0304 08:41:17.500000 1 leaderelection.go:297] ";
    private const string Renewal = Klog + "failed to renew lease ops/mail: context deadline exceeded\n";
    private const string Demoted = "2026-03-04 08:41:17,500 INFO: demoted self because DCS is not accessible and i was a leader\n";
    private const string Owner = "2026-03-04 08:41:18,100 INFO: Lock owner: pg-1; I am pg-1\n";
    private const string Promoted = "2026-03-04 08:41:19,200 INFO: promoted self to leader because I had the session lock\n";
    private const string Leads = "2026-03-04 08:41:29,200 INFO: no action. I am (pg-1), the leader with the lock\n";
    private const string Follower = "2026-03-04 08:41:17,502 [myid:1] - INFO  [QuorumPeer[myid=1]:Follower@9] - ";
    private const string Etcd = "2026-03-04 08:41:17.500000 I | raft: ";

    [Theory]
    [InlineData(Renewal + "time=\"2021-03-04T08:41:18Z\" level=fatal msg=\"leaderelection lost\"", 8)]
    [InlineData(Renewal + "time=\"2021-03-04T08:41:18+02:00\" level=fatal msg=\"leaderelection lost\"", 6)]
    [InlineData("time=\"2021-03-04T08:41:16Z\" level=info msg=\"serving\"\n" + Renewal, 8)]
    public void Lines_without_a_year_or_a_zone_get_those_of_their_neighbours(string log, int hour) =>
        (DateTime.UnixEpoch + Explained.Log(log).Changes.ShouldHaveSingleItem().LeadershipPeriod.EndTime)
            .ShouldBe(new DateTime(2021, 3, 4, hour, 41, 17, 500, DateTimeKind.Utc));

    [Fact]
    public void A_short_log_with_its_newest_line_first_is_read_from_its_end()
    {
        Explanation explanation = Explained.Log(Leads + Promoted + Owner + Demoted);

        explanation.Verdict().ShouldBe("pg-1 -> pg-1: unknown");
        TextReport.Of(explanation).ShouldContain("app.log:4: 2026-03-04 08:41:17,500");
    }

    [Fact]
    public void A_long_log_with_its_newest_line_first_is_left_out_with_a_note()
    {
        Explanation explanation = Explained.Log(Leads + Promoted + Owner + Demoted + new string('\n', 70_000));

        explanation.Outcome.ShouldBe(Outcome.NotUnderstood);
        explanation.Elections.ShouldBeEmpty();
        explanation.Notes.ShouldHaveSingleItem().ShouldContain("newest line comes first");
    }

    [Theory]
    [InlineData(Demoted + Owner, "pg-1 -> nobody: unknown")]
    [InlineData(Demoted + Owner + Promoted + Leads, "pg-1 -> pg-1: unknown")]
    [InlineData("2026-03-04 08:41:17,500 INFO: demoted self after trying and failing to obtain lock\n" + Owner, "pg-1 -> nobody: unknown")]
    public void A_demoted_primary_leads_again_only_when_it_uses_its_key(string log, string verdict) =>
        Explained.Log(log).Verdict().ShouldBe(verdict);

    [Theory]
    [InlineData(Klog + "failed to renew lease mail: timed out waiting for the condition")]
    [InlineData(Klog + "failed to renew lease")]
    public void A_failed_renewal_of_client_go_needs_no_namespace(string log) =>
        Explained.Log(log).Verdict().ShouldBe("app -> nobody: unknown");

    [Fact]
    public void An_event_of_Kubernetes_about_a_loss_is_no_second_loss() => Explained.Log(
        Renewal + """{"ts":"2026-03-04T08:41:17.6Z","msg":"type: 'Normal' reason: 'LeaderElection' mail-7_a1 stopped leading"}""")
        .Changes.ShouldHaveSingleItem();

    [Fact]
    public void Long_names_before_the_time_do_not_hide_it() =>
        Explained.Log($"{new string('p', 63)} {new string('c', 40)} {Renewal}").Changes.ShouldHaveSingleItem()
            .LeadershipPeriod.EndTime.Minutes.ShouldBe(41);

    [Theory]
    [InlineData("ops/unauthorized-scans: context deadline exceeded", "timed-out")]
    [InlineData("ops/unauthorized-scans: Unauthorized", "forbidden")]
    public void The_name_of_a_lease_is_no_error(string rest, string error) =>
        Phrases.Name(Explained.Log($"{Klog}failed to renew lease {rest}").Changes.ShouldHaveSingleItem().Verdict.Error).ShouldBe(error);

    [Theory]
    [InlineData("08:41:17 net: eth0 is now primary\n08:41:27 net: eth1 is now primary")]
    [InlineData(Follower + "shutdown Follower")]
    [InlineData(
        "2019/03/04 08:41:17 [INFO] consul: cluster leadership acquired\n"
        + "2019/03/04 08:41:18 [ERR] agent: failed to sync remote state: No cluster leader")]
    public void These_lines_show_no_failure(string log)
    {
        Explanation explanation = Explained.Log(log);

        explanation.Changes.ShouldBeEmpty();
        explanation.Warnings.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(Follower + "shutdown Follower\n" + Follower + "LOOKING\n" + Follower + "New election. My id = 1, proposed zxid=0x0")]
    [InlineData(Etcd + "raft.node: a1 lost leader b2 at")]
    [InlineData("[2026-03-04T08:41:17,502][INFO ][o.e.d.z.ZenDiscovery] [es-1] master_left [{es-2}{a}{b")]
    [InlineData("[2026-03-04T08:41:17,502][WARN ][o.e.d.z.ZenDiscovery] [es-1] master left (reason = failed to ping), current nodes:")]
    [InlineData("[2015-03-04 08:41:17,502][INFO ][cluster.service ] [Ann] master {new [Bo][a][inet[/h:1]], previous [Cy][b][inet[/i:1]]}")]
    [InlineData("2019/03/04 08:41:17 [ERR] consul: failed to wait for barrier: leadership lost while committing log")]
    [InlineData("2026-03-04 08:41:17,500 INFO: stopped PostgreSQL to fail over after a crash")]
    [InlineData("F0304 08:41:17.500000 1 server.go:21] lost master")]
    public void These_lines_show_one_change(string log) => Explained.Log(log).Changes.ShouldHaveSingleItem();

    [Theory]
    [InlineData("2026-03-04 08:41:17,500 INFO: Lock owner: None; I am pg-1")]
    [InlineData("2019/03/04 08:41:17 [ERR] agent: failed to sync remote state: No cluster leader")]
    [InlineData("[2026-03-04 08:41:17,502] INFO [RaftManager id=1] Election has timed out, backing off for 100ms")]
    [InlineData(Etcd + "a1 no leader at term 8; dropping index reading msg")]
    public void A_member_without_a_leader_gives_a_warning(string log) =>
        Explained.Log(log).Warnings.ShouldHaveSingleItem().Sentence.ShouldContain("had no leader");

    [Fact]
    public void A_line_is_quoted_once() => Explained.Log(Demoted).Changes.ShouldHaveSingleItem().Verdict.Proof.ShouldHaveSingleItem();

    [Fact]
    public void A_master_that_announced_its_shutdown_handed_over() => Explained.Log(
        "[2026-03-04T08:41:17,502][INFO ][o.e.d.z.ZenDiscovery] [es-1] master_left [{es-2}{a}{b}], reason [shut_down]")
        .Verdict().ShouldBe("es-2 -> nobody: handover");

    [Fact]
    public void Slow_SQL_before_a_timeout_of_k3s_is_slow_storage() => Explained.Log(
        "time=\"2026-03-04T08:41:15Z\" level=info msg=\"Slow SQL (started: 2026-03-04 08:41:11.1 +0000 UTC m=+9.1) "
        + $"(total time: 3.9s): SELECT 1\"\n{Renewal}").Changes.ShouldHaveSingleItem().Verdict.Error.ShouldBe(ErrorKind.SlowStorage);

    [Theory]
    [InlineData(Demoted, "could not renew its lease")]
    [InlineData(
        Etcd + "a1 [term: 7] received a MsgVote message with higher term from c3 [term: 8]\n"
        + Etcd + "raft.node: a1 lost leader b2 at term 8",
        "stopped following the leader b2")]
    [InlineData(
        Etcd + "a1 [term: 7] received a MsgAppResp message with higher term from c3 [term: 8]\n"
        + Etcd + "raft.node: a1 lost leader a1 at term 8",
        "stepped down, because c3 had a newer term")]
    [InlineData(
        "2019/03/04 08:41:17 [ERR] raft: peer c3:8300 has newer term, stopping replication\n"
        + "2019/03/04 08:41:17 [INFO] consul: cluster leadership lost",
        "stepped down, because c3:8300 had a newer term")]
    [InlineData(
        "[2026-03-04T08:41:17,502][WARN ][o.e.c.c.ClusterFormationFailureHelper] [es-1] master not discovered yet: have discovered []",
        "es-1 had no leader, and no recognized line proves one after that")]
    [InlineData(
        "2026-03-04 08:41:17,502 [myid:1] - INFO  [QuorumPeer[myid=1]:FastLeaderElection@9] - Notification time out: 400",
        "server 1 had no leader, and no recognized line proves one after that")]
    [InlineData("2016/03/04 08:41:17 [WARN] raft: Heartbeat timeout reached, starting election", "app had no leader")]
    [InlineData("Mar 04 08:41:17 h1 consul[7]: raft: Failed to contact c3:8300 in 600ms", "h1 got no response from c3:8300")]
    [InlineData(
        Etcd + "a1 became candidate at term 8\n" + Etcd + "a1 became leader at term 8",
        "app had no leader, and later became leader itself")]
    public void An_undecided_report_says_what_the_lines_show(string log, string sentence) =>
        TextReport.Of(Explained.Log(log)).ShouldContain(sentence);
}
