using System.Text;
using Tenure.Protocols.Schedules;

namespace Tenure.Protocols.Tests.Schedules;

public sealed class ScheduleFormatTests
{
    private const string Format1 = "schedule 1\n"
        + """{"expression":"30 2 * * *","timeZone":"Europe/Berlin","token":7,"cursor":5400000,"next":91800000,"skipped":2,"retryAt":"""
        + """5410020,"isPaused":true,"resumedAt":null,"isRequested":false,"runs":[{"tick":5400000,"attempt":1,"isManual":false,"runner":"""
        + "\"web-1\",\"started\":5400003,\"ended\":5400020,\"status\":\"Failed\",\"error\":\"IOException\"}],"
        + "\"succeededAt\":1800020}";

    [Fact]
    public void Format_1_is_read_and_written_unchanged()
    {
        ScheduleState state = Read(Format1, out _).ShouldNotBeNull();

        state.Last.ShouldBe(new RunState(5_400_000, 1, false, "web-1", 5_400_003, 5_400_020, RunStatus.Failed, "IOException"));
        Encoding.UTF8.GetString(ScheduleFormat.Write(state)).ShouldBe(Format1);
    }

    [Theory]
    [InlineData(10_001, "\"RecordLost\",\"isEarly\":true")]
    [InlineData(1, "\"RanEarly\"")]
    public void A_rerun_and_an_early_tick_are_read_in_both_stored_forms(int attempt, string reason)
    {
        string skips = $$"""
            "skippedRanges":[{"reason":{{reason}},"first":1,"last":1,"count":1}]
            """;
        string stored = Format1
            .Replace("5410020", "null", StringComparison.Ordinal)
            .Replace("\"attempt\":1", $"\"attempt\":{attempt},\"isRerun\":true", StringComparison.Ordinal)
            .Replace("\"token\"", $"{skips},\"token\"", StringComparison.Ordinal);

        ScheduleState state = Read(stored, out _).ShouldNotBeNull();

        (state.Last!.Attempt, state.Last.IsRerun).ShouldBe((1, true));
        state.SkippedRanges.ShouldBe([new SkippedRange(SkipReason.RanEarly, First: 1, Last: 1, Count: 1)]);
    }

    /// <summary>A release refuses a record with a reason that it does not know.</summary>
    [Fact]
    public void The_reasons_of_skips_are_those_that_the_previous_release_reads() => Enum.GetNames<SkipReason>()
        .ShouldBe(["Missed", "Paused", "StillRunning", "ScheduleChanged", "Removed", "RecordLost", "RanEarly"]);

    [Theory]
    [InlineData("schedule 1", "schedule 2", "upgrade")]
    [InlineData("schedule 1", "checkpoint", "is not the record of a schedule")]
    [InlineData("\"cursor\":5400000,", "", "is damaged")]
    [InlineData("\"cursor\":5400000", "\"cursor\":-1", "is damaged")]
    [InlineData("1800020", "-1", "is damaged")]
    [InlineData("\"runs\":[", "\"runs\":[null,", "is damaged")]
    [InlineData("\"web-1\"", "null", "is damaged")]
    [InlineData("web-1", "\\u001b[2J", "is damaged")]
    [InlineData("\"Failed\"", "\"Succeeded\"", "is damaged")]
    [InlineData("\"Failed\"", "9", "is damaged")]
    [InlineData("\"token\"", "\"nextDelay\":-1,\"token\"", "is damaged")]
    [InlineData("\"token\"", "\"reruns\":[null],\"token\"", "is damaged")]
    [InlineData("\"token\"", "\"skippedRanges\":[null],\"token\"", "is damaged")]
    [InlineData("\"token\"", "\"skipCounts\":{\"Paused\":-1},\"token\"", "is damaged")]
    [InlineData("\"token\"", "\"backlog\":{\"ticks\":[2],\"until\":1},\"token\"", "is damaged")]
    [InlineData("\"tick\"", "\"stops\":1,\"tick\"", "is damaged")]
    [InlineData("\"tick\"", "\"isRerun\":true,\"tick\"", "is damaged")]
    public void Other_content_is_named(string part, string replacement, string expected)
    {
        Read(Format1.Replace(part, replacement, StringComparison.Ordinal), out string problem).ShouldBeNull();

        problem.ShouldContain(expected);
    }

    [Fact]
    public void Whatever_is_read_from_damaged_bytes_leads_to_a_record_that_can_be_read()
    {
        Random random = new(1);
        SchedulePlan plan = new("hourly", "UTC", after => after + 3_600_000, MissedPolicy.Latest, 60_000, Attempts: 3, RetryDelay: 1);
        int accepted = 0;
        for (int round = 0; round < 5000; round++)
        {
            byte[] bytes = Encoding.UTF8.GetBytes(Format1);
            bytes[random.Next(bytes.Length)] = random.Next(2) == 0 ? (byte)random.Next(256) : "0189-\",e"u8[random.Next(8)];
            if (ScheduleFormat.Read(bytes, out _) is not { } state) continue;
            accepted++;
            if (new JobScheduler(plan, 7, "a").Decide(state.Request(), 99_000_000, LeadershipPhase.Leading) is ScheduleStep.Write write)
                ScheduleFormat.Read(ScheduleFormat.Write(write.State), out _).ShouldNotBeNull();
        }

        accepted.ShouldBeInRange(100, 2500);
    }

    /// <summary>JSON takes six bytes for a letter outside ASCII.</summary>
    [Theory]
    [InlineData('ä', RangeFolding.MaxSingles, false)]
    [InlineData('a', RangeFolding.MaxSize, true)]
    public void The_longest_record_fits_into_128_KiB(char letter, int failed, bool hasFlags)
    {
        const long Max = ScheduleFormat.MaxInstant;
        string text = new(letter, ScheduleFormat.MaxTextLength);
        ScheduleState state = Read(Format1, out _)!;
        RunState run = state.Last! with { Runner = text + text, Error = text, IsCancelled = true, SkipsUntil = Max };
        run = run with { Tick = Max, Started = Max, Ended = Max, IsStopped = true, IsDismissed = true };
        FailedRange flags = new(0) { IsInDoubt = hasFlags, IsRequested = hasFlags, AllowsRepeats = hasFlags };
        state = state with
        {
            TimeZone = text,
            FailedRanges = [.. Enumerable.Range(0, failed).Select(index => flags with { First = Max + index })],
            Set = run.Runner,
            Name = run.Runner,
            Rival = new(text, text, run.Runner, run.Runner, Max, IsAcknowledged: false),
            Backlog = new([.. Enumerable.Repeat(Max, Backlog.MaxTicks)], Max),
            Reruns = [.. Enumerable.Repeat(new RerunState(Max, 1000, 10, Max, Max), RunRequests.MaxReruns + 1)],
            SkippedRanges =
                [.. Enumerable.Repeat(new SkippedRange(SkipReason.ScheduleChanged, Max, Max, 1), Skips.MaxRanges)],
        };

        byte[] content = ScheduleFormat.Write(state with { Expression = text, Runs = [.. Enumerable.Repeat(run, ScheduleState.MaxRuns)] });

        content.Length.ShouldBeLessThan(128 * 1024);
        ScheduleFormat.Read(content, out _).ShouldNotBeNull();
    }

    private static ScheduleState? Read(string content, out string problem) =>
        ScheduleFormat.Read(Encoding.UTF8.GetBytes(content), out problem);
}
