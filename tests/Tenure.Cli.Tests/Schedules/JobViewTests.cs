using System.Globalization;
using Tenure.Cli.Schedules;
using Tenure.Protocols.Schedules;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Schedules;

public sealed class JobViewTests
{
    private static readonly LeaderInfo Leader = new("web-2", 41);

    private static readonly ScheduleState Nightly = new(
        "30 2 * * *", "Europe/Berlin", Token: 41, Cursor: At("03-26 01:30"), Next: At("03-27 01:30"), Skipped: 2, RetryAt: null,
        IsPaused: false, ResumedAt: null, IsRequested: false,
        Runs: [new(At("03-26 01:30"), 1, IsManual: false, "web-2", At("03-26 01:30"), At("03-26 01:34"), RunStatus.Failed, "exit code 3")]);

    private static readonly ScheduleState Running =
        Nightly with { Runs = [Nightly.Runs[0] with { Ended = null, Status = RunStatus.Running, Error = null }] };

    [Fact]
    public async Task It_shows_the_ticks_in_both_zones_over_a_change_of_the_clocks() =>
        (await LinesAsync(Nightly, "03-26 12:00", Leader)).ShouldBe("""
        job       report
        schedule  30 2 * * * in Europe/Berlin
        version   5309419d036a9e7f193428d8ce3b0c44200000000000000, for --expect
        leader    'web-2' with token 41
        state     failing: the last run that ended has not succeeded
        skipped   2 ticks: 2 missed

        NEXT TICKS            Europe/Berlin
        2027-03-27T01:30:00Z  Sat 2027-03-27 02:30:00 +01:00
        2027-03-28T01:00:00Z  Sun 2027-03-28 03:00:00 +02:00
        2027-03-29T00:30:00Z  Mon 2027-03-29 02:30:00 +02:00
        2027-03-30T00:30:00Z  Tue 2027-03-30 02:30:00 +02:00
        2027-03-31T00:30:00Z  Wed 2027-03-31 02:30:00 +02:00

        LAST RUNS             ATTEMPT  STARTED               DURATION   CANDIDATE  RESULT
        2027-03-26T01:30:00Z  1        2027-03-26T01:30:00Z  4 min 0 s  web-2      failed: exit code 3
        """);

    [Fact]
    public async Task A_job_is_overdue_a_minute_after_its_tick()
    {
        (await LinesAsync(Nightly, "03-27 01:31", leader: null)).ShouldNotContain("overdue");
        (await LinesAsync(Nightly, "03-27 04:00", leader: null)).ShouldContain("state     overdue by 2 h 30 min\n");
        (await LinesAsync(Running, "03-27 04:00", Leader)).ShouldContain("overdue by 2 h 30 min, because runs do not overlap");
    }

    [Fact]
    public async Task The_ticks_of_a_pause_are_neither_next_nor_overdue()
    {
        string paused = await LinesAsync(Nightly.Pause(now: 0), "04-10 12:00", Leader);
        string resumed = await LinesAsync(Nightly.Pause(now: 0).Resume(At("04-10 12:00")), "04-10 12:00", leader: null);

        paused.ShouldContain("state     paused");
        paused.ShouldNotContain("NEXT TICKS");
        resumed.ShouldContain("Europe/Berlin\n2027-04-11T00:30:00Z");
        (paused + resumed).ShouldNotContain("overdue");
    }

    [Fact]
    public async Task A_run_without_its_leader_is_not_called_running()
    {
        (await LinesAsync(Running, "03-26 01:40", Leader)).ShouldContain("running for 10 min 0 s");
        (await LinesAsync(Running, "03-26 01:40", leader: null)).ShouldEndWith("unknown: its leadership has ended");
    }

    [Fact]
    public async Task A_last_tick_in_the_future_comes_with_advice() =>
        (await LinesAsync(Nightly, "01-01 00:00", Leader)).ShouldContain("use `tenure repair`");

    [Fact]
    public async Task A_zone_that_this_machine_lacks_leaves_the_stored_tick() =>
        (await LinesAsync(Nightly with { TimeZone = "Mars/Olympus" }, "03-26 12:00", Leader))
            .ShouldContain("NEXT TICKS\n2027-03-27T01:30:00Z\n\n");

    [Fact]
    public async Task It_shows_skips_by_reason_a_waiting_rerun_and_a_rival()
    {
        ScheduleState state = RunRequests.RunAgain(Nightly, At("03-26 01:30"), At("03-26 12:00")) with
        {
            SkipCounts = new Dictionary<SkipReason, long> { [SkipReason.StillRunning] = 3 },
            Rival = new("@daily", "UTC", "crm", "web-9", At("03-26 12:00"), IsAcknowledged: true),
        };

        (await LinesAsync(state, "03-26 12:00", Leader)).ShouldContain("""
            state     2027-03-26T01:30:00Z waits to run again
            state     conflict: 'web-9' of the set 'crm' has this job with '@daily' in UTC
            skipped   5 ticks: 2 missed, 3 still running
            """);
    }

    private static async Task<string> LinesAsync(ScheduleState state, string now, LeaderInfo? leader)
    {
        using TempFolder folder = new();
        using LeaderElection election = LeaderElection.CreateLocal("report", new LocalOptions { Directory = folder.FullName });
        await election.OpenRecord(ScheduleFormat.Key).TryWriteAsync(ScheduleFormat.Write(state), null, CancellationToken.None);
        JobStatus status = (await new ScheduledJob(election).GetStatusAsync())!;
        return string.Join('\n', JobView.OfOne(status, leader, DateTimeOffset.FromUnixTimeMilliseconds(At(now))).Lines());
    }

    private static long At(string time) => DateTimeOffset.Parse($"2027-{time}Z", CultureInfo.InvariantCulture).ToUnixTimeMilliseconds();
}
