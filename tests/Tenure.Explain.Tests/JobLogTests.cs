using Tenure.Explain.Findings;
using Tenure.Explain.Logs;
using Tenure.Explain.Reports;

namespace Tenure.Explain.Tests;

/// <summary>The events of scheduled jobs contain instants, tokens and words about leaderships.</summary>
public sealed class JobLogTests
{
    private static readonly string[] Messages =
    [
        "Job 'leader-report': this candidate runs '30 2 * * *' in UTC; next tick: 2027-01-31T02:30:00Z",
        "Job 'leader-report': tick 2027-01-31T02:30:00Z starts, attempt 1, with token 4",
        "Job 'leader-report': tick 2027-01-31T02:30:00Z succeeded in 00:00:42.5000000, attempt 1; next tick: 2027-02-01T02:30:00Z",
        "Job 'leader-report': tick 2027-01-31T02:30:00Z was interrupted in attempt 1 by the end of the leadership, and will be retried; "
            + "it ran for 00:00:03; next tick: 2027-02-01T02:30:00Z",
        "Job 'leader-report': tick 2027-01-31T02:30:00Z was interrupted in attempt 1, because 'a' reported no result, and will be retried",
        "Job 'leader-report': skipped 3 missed ticks, beginning with 2027-01-28T02:30:00Z",
        "Job 'leader-report': a request for its record failed, and will be retried: etcdserver: leader changed, lost leadership",
        "Job set 'shop': a request for its catalog failed, and will be retried: etcdserver: leader changed, lost leadership",
        "Job 'leader-report': had to skip 2 ticks from 2027-01-28T02:30:00Z to 2027-01-29T02:30:00Z: record lost",
        "Job 'leader-report': the backend has lost its record; the job stays paused",
        "Job 'leader-report' was renamed, and keeps the election 'leader'",
        "Job 'leader-report': resigning, because the leadership of 'leader' has ended",
    ];

    [Theory]
    [InlineData("      MESSAGE", false)]
    [InlineData("2026-12-23T12:00:01Z MESSAGE", true)]
    [InlineData("""{"time":"2026-12-23T12:00:01.000Z","source":"a","tick":"2027-01-31T02:30:00Z","token":4,"message":"MESSAGE"}""", true)]
    public void They_show_who_leads_and_which_runs_were_interrupted_and_their_ticks_are_no_times(string form, bool hasTimes)
    {
        LogFile file = new("app.log", new DateOnly(2026, 12, 23));

        file.Read(string.Join('\n', Messages.Select(message => form.Replace("MESSAGE", message, StringComparison.Ordinal))));

        file.Events.Select(found => $"{found.Kind} {found.Election} {found.Who}").Distinct()
            .ShouldBe([
                "Leading leader-report ", "RunSucceeded leader-report ", "Interrupted leader-report ", "Interrupted leader-report a",
                "TicksSkipped leader-report ", "RenewalFailed  ", "RecordLost leader-report ", "Resigned leader-report ",
            ]);
        file.HasTimes.ShouldBe(hasTimes);
        if (hasTimes) file.End.ShouldBe(file.Begin);
    }

    [Fact]
    public void The_turns_of_a_job_set_are_no_changes_but_an_interrupted_one_is()
    {
        Explanation explanation = Explained.Logs(
            ("a.log", $"12:00:00 {Starts(4)}\n12:01:00 {Starts(5)}\n12:03:00 {Starts(7)}"),
            ("b.log", $"12:02:00 {Starts(6)}\n12:03:15 {Messages[4]}\n12:03:15 {Starts(8)}\n12:04:00 {Starts(9)}"));

        explanation.Changes.ShouldHaveSingleItem().LeadershipPeriod.Number.ShouldBe(7);

        static string Starts(int token) => $"{Messages[1][..^1]}{token}";
    }

    [Fact]
    public void A_change_names_the_run_that_it_interrupted()
    {
        Explanation explanation = Explained.Logs(
            ("a.log", $"12:00:01 {Messages[1]}"),
            ("b.log", $"12:00:20 Election 'leader-report': 'b' leads with token 5\n12:00:21 {Messages[4]}"));

        explanation.Verdict().ShouldBe("a -> b: unknown");
        TextReport.Of(explanation).ShouldContain("the tick 2027-01-31T02:30:00Z was interrupted on a, because it lost the job");
    }
}
