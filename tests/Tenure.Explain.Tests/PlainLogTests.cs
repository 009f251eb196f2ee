using Tenure.Explain.Findings;
using Tenure.Explain.Reports;

namespace Tenure.Explain.Tests;

/// <summary>Logs of applications, in their own words.</summary>
public sealed class PlainLogTests
{
    private const string Paused = """
        12:00:01  leaderA  acquired lease (term=7, token=33), writing batch
        12:00:04  leaderA  >>> stop-the-world GC pause begins
        12:00:11  coord    leaseA expired (no keep-alive 10s); electing
        12:00:11  coord    leaderB won (term=8, token=34)
        12:00:11  leaderB  acquired lease, store accepted write token=34
        12:00:18  leaderA  <<< GC pause ends (14s)
        12:00:18  leaderA  store.Put(result.csv, token=33) -> REJECTED (highest=34)
        """;

    [Fact]
    public void A_paused_leader_and_its_refused_write_are_found()
    {
        Explanation explanation = Explained.Log(Paused);
        explanation.Verdict().ShouldBe("leaderA -> leaderB: pause");
        explanation.Worst()!.Verdict.Proof.ShouldContain(proof => proof.Line.Text.Contains("GC pause begins"));
        explanation.Worst()!.Overlap.ShouldBe(TimeSpan.FromSeconds(7));
        StaleWrite write = explanation.StaleWrites.ShouldHaveSingleItem();
        (write.Fate, write.Who, write.Number, write.Highest).ShouldBe((WriteFate.Refused, "leaderA", 33, 34));
    }

    [Fact]
    public void A_write_that_nothing_refused_has_landed()
    {
        Explanation explanation = Explained.Log(Paused.Replace("-> REJECTED (highest=34)", "-> OK, written"));
        explanation.StaleWrites.ShouldHaveSingleItem().Fate.ShouldBe(WriteFate.Landed);
        Advisor.Advise(explanation)[1].ShouldStartWith("Check the token where the write lands");
    }

    [Fact]
    public void A_log_may_pass_midnight_without_dates() =>
        Explained.Log("""
            23:59:58 node-a became leader epoch=1
            23:59:59 node-a released the lock, shutting down
            00:00:01 node-b became leader epoch=2
            """).Verdict().ShouldBe("node-a -> node-b: handover");

    [Fact]
    public void Nothing_is_said_of_a_quiet_day()
    {
        Explanation explanation = Explained.Log("""
            09:00:00 node-a became leader epoch=1
            09:00:05 node-a wrote report.csv epoch=1
            17:00:05 node-a wrote report.csv epoch=1
            """);
        explanation.Verdict().ShouldBe("none");
        explanation.StaleWrites.ShouldBeEmpty();
        explanation.Outcome.ShouldBe(Outcome.NoChange);
        TextReport.Of(explanation).ShouldContain("That does not rule one out.\n");
    }

    /// <summary>Lines of two programs, and what follows from them: who was followed by whom, and why.</summary>
    [Theory]
    [InlineData("08:00:00 INFO jobs: acquired lock x", "08:01:00 INFO jobs: acquired lock x", "a -> b: unknown")]
    [InlineData(
        "08:00:00 INFO [job-1] Acquired lock\n08:00:50 WARN [job-1] paused for 48 s",
        "08:00:31 INFO [job-1] Acquired lock",
        "a -> b: pause")]
    [InlineData("08:00:00 acquired the lock\n08:00:09 released 3 db connections", "08:00:50 acquired the lock", "a -> b: unknown")]
    [InlineData("08:00:00 acquired the lock\n08:00:10 lost the lock", "08:00:11 acquired the lock", "a -> b: unknown")]
    [InlineData("08:00:00 acquired the lock\n08:00:01 paused for 20 ms", "08:01:50 acquired the lock", "a -> b: unknown")]
    [InlineData("08:00:00 acquired the lock", "08:00:05 the lock was not acquired, skipping this run", "none")]
    [InlineData(
        "2026-12-22 02:00:00 acquired the lock\n2026-12-22 02:00:05 released the lock",
        "2026-12-23 02:00:00 acquired the lock",
        "a -> b: handover")]
    public void No_more_is_said_than_the_lines_show(string one, string other, string verdict) =>
        Explained.Logs(("a.log", one), ("b.log", other)).Verdict().ShouldBe(verdict);

    [Theory]
    [InlineData("10:00:00 POST /orders 409 Conflict, order updated")]
    [InlineData("10:00:00 login token 4711 rejected")]
    [InlineData(
        "10:00:00 n1 acquired the lock\n10:00:09 n1 released the lock\n10:01:00 n2 acquired the lock\n10:01:03 n1 user profile saved")]
    public void Not_every_write_is_one_of_a_leader(string log) => Explained.Log(log).StaleWrites.ShouldBeEmpty();

    [Fact]
    public void Logs_of_the_same_name_are_of_two_machines() =>
        Explained.Logs(
            ("host1/app.log", "08:00:00 acquired the lock\n08:00:50 paused for 48 s"),
            ("host2/app.log", "08:00:31 acquired the lock"))
            .Verdict().ShouldBe("host1/app -> host2/app: pause");

    [Fact]
    public void Text_of_logs_stays_text()
    {
        const string Name = "<script>alert(1)</script>";
        Explanation explanation = Explained.Logs(($"{Name}\u001b[2J.log", Paused.Replace("leaderA  ", "leaderA  \u001b[31m<img src=x> ")));
        TextReport.Of(explanation).ShouldNotContain("\u001b");
        foreach (string page in new[] { HtmlReport.Of(explanation), LaneChart.Of(explanation) })
        {
            page.ShouldNotContain("\u001b");
            page.ShouldNotContain("<img");
            page.ShouldNotContain("<script");
        }
    }
}
