using System.Text;
using System.Text.Json.Nodes;
using Tenure.Protocols.Schedules;

namespace Tenure.Protocols.Tests.Schedules;

// The list of failed ticks: its ranges, the actions on them, and the ticks whose period another run has served.
public sealed partial class JobSchedulerTests
{
    [Fact]
    public void A_night_of_failures_is_listed_whole_and_one_request_runs_it_between_the_planned_ticks()
    {
        JobScheduler leader = FailHours(1, 156);

        Request(TickSpan.All).Requested.ShouldBe(156);
        Request(TickSpan.All).Requested.ShouldBe(0);
        Work(leader, 157 * Hour);

        StartedHours.ShouldBe([1, 157, .. Hours(2, 155)]);
        _record!.FailedRanges.ShouldBeNull();
    }

    [Fact]
    public void A_year_of_failures_each_second_is_one_range()
    {
        const long Year = 365 * Day;
        JobScheduler leader = Create(Atomic(1000));
        _record = Skips.UpTo(_plan, OwedTicks.ListUpTo(_plan, _record!, Year), Year, SkipReason.Missed);

        for (long now = Year; now <= Year + (30 * Minute); now += 1000) Work(leader, now, RunStatus.Failed);

        FailedTicks.CountIn(_record).ShouldBe(Year / 1000);
        JobVersion.Parse(JobVersion.Of(_record).ToString()).ShouldBe(JobVersion.Of(_record));
        new RangeFolding(_record, _plan.TicksOf).Summarize(_record.FailedRanges!).ShouldHaveSingleItem().IsInDoubt.ShouldBeFalse();
        ScheduleFormat.Write(_record).Length.ShouldBeLessThan(7000);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Scattered_failures_never_outgrow_the_record_and_only_those_that_it_cannot_tell_apart_need_consent(int seed)
    {
        Random random = new(seed);
        Create(CatchingUp);
        ScheduleState state = _record!;
        HashSet<long> failed = [];
        for (long tick = Hour; tick < 3000 * Hour; tick += Hour * random.Next(1, 4))
        {
            // Some are requested runs, or those of another schedule.
            long listed = random.Next(20) == 0 ? tick + 1 : tick;
            failed.Add(listed);
            state = FailedTicks.Add(state, [listed], _plan.TicksOf);
        }

        byte[] content = ScheduleFormat.Write(state);
        _record = ScheduleFormat.Read(content, out _).ShouldNotBeNull();
        content.Length.ShouldBeLessThan(40_000);
        failed.ShouldAllBe(tick => FailedTicks.Find(_record, tick) != null);
        _record = _record with { Cursor = 3000 * Hour };
        RequestedTicks request = Request(TickSpan.All);
        Work(Leader(), 3000 * Hour);
        (request.Requested, request.InDoubt > 0).ShouldBe((_started.Count, true));
        _started.ShouldAllBe(run => failed.Contains(run.Tick));
        _record.FailedRanges!.ShouldAllBe(range => range.IsInDoubt);
    }

    [Fact]
    public void An_action_on_a_part_of_a_range_leaves_the_rest()
    {
        JobScheduler leader = FailHours(1, 300);

        _record = FailedTicks.Dismiss(_record!, new(10 * Hour, (19 * Hour) + 1), _plan.TicksOf);
        _record = FailedTicks.Dismiss(_record, new(295 * Hour, 296 * Hour), _plan.TicksOf);
        Request(new((30 * Hour) - 1, 39 * Hour));
        Work(leader, 300 * Hour);
        Work(Leader(), 300 * Hour);

        StartedHours.ShouldBe(Hours(30, 10));
        FailedHours.ShouldBe([.. Hours(1, 9), .. Hours(20, 10), .. Hours(40, 255), .. Hours(297, 4)]);
        FailedTicks.CountIn(_record).ShouldBe(278);
    }

    [Fact]
    public void A_requested_range_tries_each_tick_once_and_ends_with_a_cancellation_but_not_with_a_pause()
    {
        JobScheduler leader = FailHours(1, 150);
        Request(new(0, 120 * Hour));
        Work(leader, 150 * Hour, RunStatus.Failed);
        StartedHours.ShouldBe(Hours(1, 120));

        Request(TickSpan.All);
        _record = _record!.Pause(150 * Hour);
        Work(leader, 150 * Hour).ShouldBe(new ScheduleStep.Wait(Until: null));
        _record = _record.Resume(150 * Hour);
        RunState run = Begin(leader, 150 * Hour);
        _record = RunRequests.Cancel(_record, run.Tick);
        leader.Ended(run, RunStatus.Failed, error: null, 150 * Hour);
        Work(leader, 150 * Hour);

        _started.Count.ShouldBe(120);
        FailedHours.ShouldBe(Hours(1, 150));
    }

    [Fact]
    public void The_ticks_of_a_pause_are_made_up_for_once()
    {
        JobScheduler leader = Create(_plan);
        _record = _record!.Pause(30 * Minute).Resume((200 * Hour) + 1);
        Work(leader, (200 * Hour) + 1);
        _record = RunRequests.RunAgain(_record, 7 * Hour, (200 * Hour) + 1);
        Work(leader, (200 * Hour) + 1);

        for (int request = 0; request < 2; request++)
        {
            _record = RangeRequests.RequestPaused(_record, TickSpan.All, allowsRepeats: false, _plan.TicksOf).State;
            Work(leader, (200 * Hour) + 1);
        }

        StartedHours.Order().ShouldBe(Hours(1, 200));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public void A_requested_run_of_an_atomic_job_puts_the_failed_tick_of_its_period_in_doubt(bool isAtomic, bool isInDoubt)
    {
        JobScheduler leader = FailHours(1, 2, CatchingUp with { IsAtomic = isAtomic });

        _record = _record!.Request();
        Work(leader, (2 * Hour) + Minute);

        RepeatedEffects.IsPossible(_record, Hour, _plan.TicksOf).ShouldBeFalse();
        RepeatedEffects.IsPossible(_record, 2 * Hour, _plan.TicksOf).ShouldBe(isInDoubt);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public void Of_a_failed_tick_and_a_failed_request_in_its_period_only_one_runs_without_consent(bool allowsRepeats, int runs)
    {
        JobScheduler leader = FailHours(1, 1);
        _record = _record!.Request();
        Work(leader, Hour + Minute, RunStatus.Failed);
        _started.Clear();

        Request(TickSpan.All, allowsRepeats);
        Work(leader, Hour + (2 * Minute));

        _started.Count.ShouldBe(runs);
        FailedTicks.CountIn(_record).ShouldBe(2 - runs);
    }

    [Fact]
    public void A_job_without_its_tick_runs_only_one_of_its_failed_ticks_and_none_of_a_pause()
    {
        JobScheduler leader = FailHours(1, 3, CatchingUp with { Missed = MissedPolicy.Latest, IgnoresTick = true });
        _record = _record!.Pause(3 * Hour).Resume((5 * Hour) + 1);
        Work(leader, (5 * Hour) + 1);

        _record = RunRequests.RunAgain(RunRequests.RunAgain(_record, Hour, 5 * Hour), 2 * Hour, 5 * Hour);
        Request(TickSpan.All);
        Work(leader, (5 * Hour) + 2);

        StartedHours.ShouldBe([1]);
        Request(TickSpan.All).InDoubt.ShouldBe(2);
        RepeatedEffects.IsPossible(_record, 4 * Hour, _plan.TicksOf).ShouldBeTrue();
        RangeRequests.RequestPaused(_record, TickSpan.All, allowsRepeats: false, _plan.TicksOf).Requested.ShouldBe(0);
    }

    /// <summary>The previous release drops the field of the ranges, and the oldest single tick for each new one.</summary>
    [Theory]
    [InlineData(100, "nothing", false)]
    [InlineData(300, "nothing", false)]
    [InlineData(300, "a further failure", true)]
    [InlineData(300, "a gap", true)]
    [InlineData(300, "a rerun", true)]
    public void A_write_of_the_previous_release_drops_no_tick(int hours, string trouble, bool isInDoubt)
    {
        FailHours(1, hours);
        if (trouble == "a gap") _record = FailedTicks.Dismiss(_record!, new(7 * Hour, 7 * Hour), _plan.TicksOf);
        if (trouble == "a rerun")
            _record = _record!.WithLast(_record.Last! with { Tick = 7 * Hour, IsRerun = true, Status = RunStatus.Succeeded });
        JsonObject stored = JsonNode.Parse(ScheduleFormat.Write(_record!).AsSpan("schedule 1\n".Length))!.AsObject();
        stored.Remove("failedRanges");
        JsonArray singles = stored["failedTicks"]!.AsArray();
        singles.Count.ShouldBe(100);
        if (trouble == "a further failure") singles[^1] = ++hours * Hour;

        _record = ScheduleFormat.Read(Encoding.UTF8.GetBytes($"schedule 1\n{stored.ToJsonString()}"), out _, _plan.TicksOf);

        FailedHours.ShouldBe(Hours(1, hours));
        _record!.FailedRanges![0].IsInDoubt.ShouldBe(isInDoubt);
        _record.SkipCounts.ShouldBeNull();
    }

    private JobScheduler FailHours(int first, int count, SchedulePlan? plan = null)
    {
        JobScheduler leader = Create(plan ?? CatchingUp);
        foreach (long hour in Hours(first, count)) Work(leader, hour * Hour, RunStatus.Failed);
        _started.Clear();
        return leader;
    }

    private RequestedTicks Request(TickSpan span, bool allowsRepeats = false)
    {
        RequestedTicks request = RangeRequests.Request(_record!, span, allowsRepeats, _plan.TicksOf);
        _record = request.State;
        return request;
    }
}
