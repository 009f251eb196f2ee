using System.Text.Json;
using Tenure.Explain.Findings;
using Tenure.Explain.Reports;
using static Tenure.Explain.Tests.ReplicaLog;

namespace Tenure.Explain.Tests;

/// <summary>Why a replica lost its work. Most cases hold with and without times.</summary>
public sealed class ReplicaCauseTests
{
    private const string Expired = "Election 'outbox': lost the leadership with token 1: DeadlinePassed";
    private const string Threw = "Election 'outbox': the leader's work threw an exception; resigning the leadership with token 1";
    private const string NotReleased = "Election 'outbox': could not release the lease, so others must wait until it expires: timed out";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_failure_that_has_recovered_causes_nothing_later(bool hasTimes)
    {
        Explanation explanation = Explained.Logs(
            Of("a", hasTimes, (1, Leads("a", 1)), (20, Unreadable), (21, Readable), (22, Stopping), (22, Resigns)),
            Of("b", hasTimes, (22.4, Leads("b", 2))));

        Verdict verdict = explanation.Changes.ShouldHaveSingleItem().Verdict;
        (verdict.Cause, verdict.Certainty, verdict.Error).ShouldBe((Cause.Handover, Certainty.Proven, Events.ErrorKind.None));
    }

    [Fact]
    public void A_resignation_after_a_failure_that_may_have_lasted_is_not_proven_to_be_a_handover() => Explained
        .Logs(Of("a", (1, Leads("a", 1)), (10, TimedOut), (22, Resigns))).Findings[0].Verdict.Certainty.ShouldBe(Certainty.Likely);

    [Theory]
    [InlineData(true, Expired, Threw)]
    [InlineData(false, Expired, Threw)]
    [InlineData(true, Threw, Expired)]
    [InlineData(true, Threw, NotReleased)]
    [InlineData(false, Threw, NotReleased)]
    public void A_leader_that_fails_while_another_is_served_was_cut_off(bool hasTimes, string first, string second) => Explained.Logs(
        Of("a", hasTimes, (1, Leads("a", 1)), (20, TimedOut), (25, first), (25, second)),
        Of("b", hasTimes, (2, Waits("b", "a", 1)), (27, Leads("b", 2)))).Causes().ShouldBe(["a: partition"]);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_outage_is_one_finding_and_no_new_cause_of_a_change(bool hasTimes)
    {
        Explanation explanation = Explained.Logs(
            Of("a", hasTimes, (1, Leads("a", 1)), (1, Joins("a")), (20, TimedOut), (25, Expired), (25, LeavesSeat("a"))),
            Of("b", hasTimes, (2, Waits("b", "a", 1)), (2, Joins("b")), (21, Unreadable), (26, LeavesSeat("b")), (90, Leads("b", 2))));

        explanation.Causes().ShouldBe(["a b: outage"]);
        JsonElement change = JsonElement.Parse(JsonReport.Of(explanation)).GetProperty("changes")[0];
        $"{change.GetProperty("cause")} {change.GetProperty("certainty")}".ShouldBe("unknown undecided");
    }

    [Fact]
    public void Without_times_the_failure_of_a_standby_may_be_of_any_time() => Explained.Logs(
        Of("a", hasTimes: false, (0, Leads("a", 1)), (0, TimedOut), (0, Expired)),
        Of("b", hasTimes: false, (0, Waits("b", "a", 1)), (0, Unreadable), (0, Readable), (0, Leads("b", 2))))
        .Causes().ShouldBe(["a: unknown"]);

    [Fact]
    public void The_failure_of_another_replica_that_has_recovered_is_no_outage() => Explained.Logs(
        Of("a", (1, Leads("a", 1)), (20, TimedOut), (25, Expired)),
        Of("b", (2, Waits("b", "a", 1)), (19, Unreadable), (20, Readable), (27, Leads("b", 2)))).Causes().ShouldBe(["a: partition"]);

    [Fact]
    public void A_pause_is_never_proven_because_a_clock_that_jumps_ahead_has_the_same_lines()
    {
        Explanation explanation = Explained.Logs(Of("a", (1, Leads("a", 1)), (34, Loses("Paused"))), Of("b", (25, Leads("b", 2))));

        explanation.Causes().ShouldBe(["a: pause"]);
        explanation.Findings[0].Verdict.Certainty.ShouldBe(Certainty.Likely);
    }

    [Theory]
    [InlineData(true, "host-1")]
    [InlineData(false, "host-1")]
    [InlineData(true, "host-2")]
    [InlineData(false, "host-2")]
    public void A_start_without_an_end_shows_a_crash_also_under_a_new_name(bool hasTimes, string newName)
    {
        Explanation explanation = Explained.Logs(
            Of("a", hasTimes, (1, Leads("host-1", 1)), (22, Campaigns(newName)), (40, Leads(newName, 3)),
                (50, "Election 'outbox': lost the leadership with token 3: Paused")),
            Of("b", hasTimes, (25, Leads("b", 2)), (40, "Election 'outbox': resigning the leadership with token 2")));

        explanation.Causes().ShouldBe(["host-1: crash", "b: handover", $"{newName}: pause"]);
    }

    [Fact]
    public void The_start_of_the_host_behind_its_first_election_is_no_restart() => Explained.Logs(
        Of("a", (1, Leads("a", 1)), (2, Started)), Of("b", (25, Leads("b", 2)))).Causes().ShouldBe(["a: unknown"]);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Logs_that_were_appended_to_each_other_show_no_restart(bool hasTimes)
    {
        (_, string first) = Of("a", hasTimes, (0, Started), (1, Leads("a", 1)), (3, Joins("a")));
        (_, string second) = Of("b", hasTimes, (0, Started), (1, Campaigns("b")), (25, Leads("b", 2)));

        Explanation explanation = Explained.Log(first + second);

        explanation.Causes().ShouldBe(["a: unknown"]);
        explanation.Notes.ShouldHaveSingleItem().ShouldContain("several replicas");
    }

    [Theory]
    [InlineData("DeadlinePassed")]
    [InlineData("Resigned")]
    public void A_partition_ends_with_its_member_however_late_its_work_returns(string reason)
    {
        Explanation explanation = Explained.Logs(
            Of("a", (1, Joins("a")), (2, "Group 'orders': this member owns 2 of 6 partitions in version 100; gained 2, gave away 0"),
                (2, "Partition 'orders/0': its work starts with token 100"), (43, LeavesSeat("a")),
                (43, Loses("DeadlinePassed", "orders.seat-3")),
                (55, $"Partition 'orders/0': the work of token 100 has ended ({reason})")),
            Of("b", (1, Joins("b")), (46, Expires("a")), (46, "Partition 'orders/0': its work starts with token 200")));

        explanation.Causes().ShouldBe(["a: partition"]);
        explanation.Changes.Select(change => (change.LeadershipPeriod.Election, change.Verdict.Cause))
            .ShouldBe([("orders.seat-3", Cause.Partition), ("orders/0", Cause.Partition)]);
        explanation.Sentences().ShouldContain("a lost its 2 partitions of the group orders.");
        explanation.Sentences().ShouldNotContain("seat");
    }

    [Fact]
    public void A_member_whose_log_is_missing_is_reported_once()
    {
        Explanation explanation =
            Explained.Logs(Of("b", (1, Joins("b")), (46, Expires("a"))), Of("c", (1, Joins("c")), (46, Expires("a"))));

        explanation.Causes().ShouldBe(["a: unknown"]);
        explanation.Sentences().ShouldContain("the log of a at that time is missing");
    }

    [Fact]
    public void Tokens_order_the_leaders_where_the_clocks_do_not() => Explained.Logs(
        Of("a", (1, Leads("a", 1))), Of("b", (20.4, Leads("b", 2))), Of("c", (20, Leads("c", 3))))
        .Elections["outbox"].Select(period => period.Who).ShouldBe(["a", "b", "c"]);

    [Theory]
    [InlineData("57P03: the database system is shutting down")]
    [InlineData("OOM command not allowed when used memory > 'maxmemory'")]
    public void A_backend_that_responds_with_an_error_is_not_cut_off(string error) => Explained.Logs(
        Of("a", (1, Leads("a", 1)), (20, $"Election 'outbox': could not renew the lease: {error}"), (25, Expired)),
        Of("b", (2, Waits("b", "a", 1)), (27, Leads("b", 2)))).Causes().ShouldBe(["a: unknown"]);

    [Fact]
    public void A_response_to_another_replica_after_the_recovery_shows_no_partition() => Explained.Logs(
        Of("a", (1, Leads("a", 1)), (20, TimedOut), (25, Expired), (29, Leads("a", 2))),
        Of("b", (2, Waits("b", "a", 1)), (30, Waits("b", "a", 2)))).Causes().ShouldBe(["a: unknown"]);

    [Fact]
    public void A_backend_that_lost_its_data_is_blamed_on_nobody() => Explained.Logs(Of(
        "a", (1, Leads("a", 1)), (20, "Election 'outbox': the backend has lost the write of token 1 to 'outbox'."), (20, Loses("Removed"))))
        .Sentences().ShouldNotContain("somebody");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Two_logs_of_one_replica_that_overlap_show_no_restart(bool hasTimes)
    {
        (double, string)[] lines = [(0, Started), (0, Campaigns("a")), (1, Leads("a", 1)), (1, Joins("a"))];

        Explained.Logs(Of("console", hasTimes, lines), Of("file", hasTimes, lines)).Findings.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("cinema.seat-reservations")]
    [InlineData("customers.preferred")]
    public void A_name_that_resembles_an_internal_one_is_that_of_a_leader(string name) => Explained
        .Logs(Of("a", (1, Leads("a", 1, name)), (20, Loses("Paused", name)))).Findings.ShouldHaveSingleItem()
        .Losses.Select(loss => (loss.Kind, loss.Name)).ShouldBe([(WorkKind.Leader, name)]);

    [Fact]
    public void A_group_of_names_has_no_partitions_for_its_users() => Explained.Logs(Of(
        "a", (1, "Group 'orders': this member owns 2 of 3 names"),
        (1, "Group 'orders': this member owns 2049 of 4096 partitions in version 1"), (20, LeavesSeat("a"))))
        .Sentences().ShouldContain("a lost its 2 names of the group orders");

    [Fact]
    public void A_name_for_each_election_is_no_second_replica() => Explained
        .Logs(Of("a", (1, Leads("a", 1)), (1, Leads("a-mail", 1, "mail")), (20, Loses("Paused")))).Notes.ShouldBeEmpty();

    [Fact]
    public void A_campaign_that_still_fails_comes_before_all_earlier_findings()
    {
        Explanation explanation = Explained.Logs(Of("a", (1, Leads("a", 1)), (20, Loses("Paused")), (60, Campaigns("a")),
            (60, "Election 'outbox': the campaign failed, and a retry cannot help: password authentication failed")));

        TextReport.Of(explanation).ShouldStartWith("The last campaign of a failed, because its requests were forbidden");
        Advisor.Advise(explanation)[0].ShouldContain("credentials");
    }

    [Fact]
    public void The_routine_release_of_a_job_is_no_handover_if_it_fails() => Explained.Log($"""
        10:00:00 dbug: Tenure.LeaderElection[1] {Leads("a", 1)}
        10:00:01 dbug: Tenure.LeaderElection[2] {Resigns}
        10:00:02 warn: Tenure.LeaderElection[6] {NotReleased}
        """).Verdict().ShouldBe("a -> nobody: unknown");

    [Fact]
    public void Two_faults_of_one_replica_are_two_findings() => Explained.Logs(Of(
        "a", (1, Leads("a", 1)), (1, Leads("a", 1, "mail")), (20, Loses("Removed")), (21, Waits("a", "b", 2)),
        (40, Loses("Paused", "mail"))))
        .Causes().ShouldBe(["a: removed", "a: pause"]);

    [Fact]
    public void Findings_have_their_day_if_the_logs_span_several()
    {
        (double, string)[] lines = [(1, Leads("a", 1)), (30, Loses("Paused"))];

        Explained.Logs(Of("a", lines)).Sentences().ShouldContain("\n00:00:30.000  ");
        Explained.Logs(Of("a", [.. lines, (200_000, Leads("a", 2))])).Sentences().ShouldContain("\n2026-02-03 00:00:30.000  ");
    }
}
