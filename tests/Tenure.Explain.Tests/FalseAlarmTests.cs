using Tenure.Explain.Findings;
using Tenure.Explain.Reports;

namespace Tenure.Explain.Tests;

/// <summary>Lines that look like a cause or a stale write, and prove something else.</summary>
public sealed class FalseAlarmTests
{
    [Theory]
    [InlineData("12:00:18 write token=33 was not accepted", null)]
    [InlineData("12:00:18 write token=33 failed: timeout, nothing written", null)]
    [InlineData("12:00:18 write token=33 failed after 200 ms", null)]
    [InlineData("12:00:18 write token=33 failed: connection refused", null)]
    [InlineData("12:00:18 Accepted connection from 10.0.0.1", null)]
    [InlineData("12:00:18 metrics flushed", null)]
    [InlineData("12:00:02 write token=33 failed: 409 conflict", null)]
    [InlineData("12:00:18 stale write accepted token=33", "landed")]
    [InlineData("12:00:18 wrote 412 rows token=33", "landed")]
    [InlineData("12:00:18 wrote x token=33 rejected=0", "landed")]
    [InlineData("12:00:18 write token=33 rejected: 0 rows updated", "refused")]
    [InlineData("12:00:18 updated 0 rows token=33", null)]
    [InlineData("12:00:18 stale token 33, last accepted 34", "refused")]
    [InlineData("12:00:18 PUT /x token=33 -> 412", "refused")]
    public void A_write_has_the_fate_that_its_line_states(string line, string? fate) =>
        Replaced(line).StaleWrites.Select(write => Phrases.Name(write.Fate)).SingleOrDefault().ShouldBe(fate);

    [Theory]
    [InlineData(1, 0)]
    [InlineData(10, 1)]
    public void A_fence_may_report_its_last_writes_late_but_not_for_long(int lines, int stale)
    {
        IEnumerable<string> counts = Enumerable.Range(18, lines).Select(second =>
            $"12:00:{second} Election 'r': a fence (sql of 'r') accepted 'a' with token 33; its highest is 33;");

        Replaced(string.Join('\n', counts)).StaleWrites.Count.ShouldBe(stale);
    }

    [Theory]
    [InlineData("12:00:02 GC pause begins\n12:00:02 GC pause ends (3ms)")]
    [InlineData("12:00:11 GC pause ends (3ms)")]
    [InlineData("12:05:02 GC pause begins\n12:05:03 GC pause ends")]
    [InlineData("12:00:02 account 4 suspended")]
    [InlineData("12:00:02 cache key user:1 not found, starting fetch")]
    [InlineData("12:00:02 stopping job 4, token=33")]
    [InlineData("12:00:02 clock skew is 0")]
    [InlineData("12:00:09 W | rafthttp: the clock difference against peer 91bc3c39 is too high [3.1s > 1s]")]
    public void Everyday_lines_are_no_cause(string lines) => Replaced(lines).Verdict().ShouldBe("a -> b: unknown");

    [Fact]
    public void A_change_without_a_known_cause_quotes_both_leaders() =>
        Replaced("").Worst()!.Verdict.Proof.Select(proof => proof.Line.File).ShouldBe(["a.log", "b.log"]);

    [Fact]
    public void A_loss_without_a_successor_is_no_quiet_day() =>
        Explained.Log("12:00:01 acquired the lock\n12:00:09 lost the lock")
            .Verdict().ShouldBe("app -> nobody: unknown");

    [Fact]
    public void The_session_of_a_user_is_not_that_of_the_leader() =>
        Explained.Log("12:00:01 acquired the lock, token=9\n12:00:09 user session expired, token=9").Outcome.ShouldBe(Outcome.NoChange);

    [Fact]
    public void A_token_is_no_status_code() =>
        Explained.Log("12:00:01 acquired the lock, token=412").StaleWrites.ShouldBeEmpty();

    [Fact]
    public void Logs_without_writes_do_not_say_that_none_was_stale() =>
        TextReport.Of(Explained.Log("12:00:01 became leader")).ShouldContain("do not show whether one was stale");

    [Fact]
    public void A_candidate_that_waited_for_its_service_followed_nobody() =>
        Explained.Log("12:00:01 Election 'r': 'a' is campaigning\n12:00:12 Election 'r': 'a' leads with token 4")
            .Changes.ShouldBeEmpty();

    [Fact]
    public void The_fence_and_the_host_report_one_refusal() => Replaced(
            "12:00:18 Election 'r': a fence (sql of 'r') refused 'a' with token 33: StaleToken; its highest is 34 of\n"
            + "12:00:18 Election 'r': the fence refused a write with token 33; its highest is 34: "
            + "The fence refuses the token r#33@a: it was replaced by the token r#34@b.")
        .StaleWrites.ShouldHaveSingleItem();

    [Theory]
    [InlineData("unknown")]
    [InlineData(" of ''")]
    public void A_refusal_without_a_highest_token_is_read(string highest) => Replaced(
            $"12:00:18 Election 'r': a fence (sql of 'r') refused 'a' with token 33: LeaseEnded; its highest is {highest}; writes: 1")
        .StaleWrites.ShouldHaveSingleItem();

    [Fact]
    public void A_killed_leader_no_longer_counts_as_leader() =>
        Explained.Logs(Explained.Incident("etcd-leader-killed")).Worst()!.Overlap.ShouldBeNull();

    [Fact]
    public void A_leader_that_a_returning_member_unseats_had_its_majority() =>
        Explained.Logs(Explained.Incident("etcd-leader-cut-off"))
            .Changes[1].Verdict.Sentence.ShouldNotContain("majority");

    [Fact]
    public void Whoever_sees_the_lease_that_it_just_gave_up_does_not_lead_again() =>
        Explained.Logs(Explained.Incident("payroll-clock-jumped")).Changes.ShouldHaveSingleItem();

    [Fact]
    public void The_page_quotes_the_stale_write_at_the_end_of_a_row() =>
        HtmlReport.Of(Replaced("12:00:02 wrote x token=33\n12:00:18 wrote y token=33")).ShouldContain("wrote y");

    /// <summary>Explains a leader with these lines, whom another follows at 12:00:11.</summary>
    private static Explanation Replaced(string lines) => Explained.Logs(
        ("a.log", $"12:00:01 acquired the lock, token=33\n{lines}"),
        ("b.log", "12:00:11 acquired the lock, token=34\n12:00:12 wrote x token=34"));
}
