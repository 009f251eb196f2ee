using System.Text.Json;
using Tenure.Explain.Findings;
using Tenure.Explain.Reports;

namespace Tenure.Explain.Tests;

/// <summary>What a service with Tenure, or <c>tenure run</c>, writes to its console when it loses a leadership.</summary>
public sealed class TenureLogTests
{
    private const string Leads = "Election 'billing': 'a' leads with token 4";
    private const string Resigns = "Election 'billing': resigning the leadership with token 4";
    private const string Expired = "Election 'billing': lost the leadership with token 4: DeadlinePassed";
    private const string Refused = "Election 'billing': could not renew the lease: Connection refused";
    private const string Exited = "Election 'billing': the command 'report' of token 4 has exited: exit code";
    private const string Expiring = "Election 'billing': terminated the command of token 4, because the lease was about to expire";
    private const string NotReleased =
        "Election 'billing': could not release the lease, so others must wait until it expires: no response within 2 s";

    [Theory]
    [InlineData($"12:00:29 {Refused}|12:00:30 {Resigns}", "unknown", "connections were refused", "nothing listened")]
    [InlineData($"12:00:30 {Resigns}|12:00:32 {NotReleased}", "unknown", "could not release its lease, because", "A timeout")]
    [InlineData($"12:00:30 {Exited} 143, signal 15|12:00:30 {Resigns}", "unknown", "a signal had ended its command", "not renewed in time")]
    [InlineData($"12:00:30 {Exited} 0, signal (null)|12:00:30 {Resigns}", "handover", "cleanly", "")]
    [InlineData($"12:00:30 {Exited} 0, signal (null)|12:00:30 {Expiring}|12:00:30 {Resigns}", "unknown", "could not renew", "")]
    [InlineData($"12:00:29 This process has received SIGTERM|12:00:30 {Exited} 143, signal 15|12:00:30 {Resigns}",
        "handover", "cleanly", "")]
    [InlineData($"12:00:15 {Refused}|12:00:30 {Resigns}", "handover", "cleanly", "")]
    [InlineData($"12:00:29 This process has received SIGTERM|12:00:30 {Resigns}|12:00:32 {NotReleased}", "handover", "was shut down", "")]
    [InlineData("12:00:30 Election 'billing': the leader's work threw an exception; resigning the leadership with token 4",
        "work-failed", "its work threw an exception", "Read the exception")]
    [InlineData("12:00:30 Election 'billing': lost the leadership with token 4: Stalled", "unknown", "reported no progress", "watchdog")]
    [InlineData($"12:00:30 {Expired}", "unknown", "could not renew", "no renewal was confirmed")]
    [InlineData($"12:00:29 Election 'billing': could not renew the lease: no response within 3333 ms|12:00:30 {Expired}",
        "unknown", "timed out", "A timeout")]
    [InlineData($"12:00:29 Election 'billing': the thread pool of this process is starved, with 90 work items waiting.|12:00:30 {Expired}",
        "unknown", "starved thread pool", "blocking work")]
    [InlineData("12:00:30 tenure: the leadership of 'billing' was about to expire: it was not renewed in time",
        "unknown", "could not renew", "no renewal was confirmed")]
    public void The_finding_and_the_advice_follow_the_lines(string lines, string cause, string finding, string advice)
    {
        Explanation explanation = Explained.Log($"12:00:01 {Leads}\n{lines.Replace('|', '\n')}");

        explanation.Verdict().ShouldBe($"a -> nobody: {cause}");
        FindingPhrases.Details(explanation.Findings[0]).ShouldContain(finding);
        string.Concat(Advisor.Advise(explanation)).ShouldContain(advice);
        explanation.Coverage.NotUnderstood.ShouldBe(0);
    }

    [Fact]
    public void A_log_that_is_there_is_not_requested()
    {
        Explanation explanation = Explained.Logs(
            ("a.log", $"12:00:01 {Leads}"), ("b.log", "12:00:30 Election 'billing': 'b' leads with token 5"));

        explanation.Verdict().ShouldBe("a -> b: unknown");
        Advisor.Advise(explanation).ShouldHaveSingleItem().ShouldContain("whether it was killed");
    }

    [Fact]
    public void Large_tokens_order_logs_without_times() => Explained.Logs(
        ("b.log", "Election 'billing': 'b' leads with token 22051496212065"),
        ("a.log", "Election 'billing': 'a' leads with token 22051494306628")).Verdict().ShouldBe("a -> b: unknown");

    [Fact]
    public void The_JSON_console_may_escape_apostrophes()
    {
        string[] lines = [.. new[] { Leads, Refused, Expired }.Select((message, second) => JsonSerializer.Serialize(
            new { Timestamp = $"2026-12-23T12:00:0{second}Z", Category = "Tenure.LeaderElection", Message = message }))];
        lines[0].ShouldContain("\\u0027");

        Explanation explanation = Explained.Log(string.Join('\n', lines));

        explanation.Verdict().ShouldBe("a -> nobody: unknown");
        explanation.Coverage.Recognized.ShouldBe(3);
    }

    [Fact]
    public void A_standby_that_runs_the_job_has_taken_over()
    {
        Explanation explanation = Explained.Logs(("b.log", """
            tenure: waiting: 'a' leads 'billing' with token 4
            tenure: Election 'billing': the backend of 'tenure:billing' can lose writes: Redis has no append-only file
            tenure: Job 'billing': this candidate runs '@every 5s' in UTC; next tick: 2026-12-27T06:09:10Z
            """));

        explanation.Verdict().ShouldBe("a -> b: unknown");
        explanation.Coverage.NotUnderstood.ShouldBe(0);
    }
}
