using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Tests.Schedules;

/// <summary>Which changes of a schedule drop or repeat a period. Times are in UTC, and in 2026.</summary>
public sealed class PeriodShiftTests
{
    /// <param name="former">An expression, and after a bar its time zone. Its last tick before the change has run.</param>
    /// <param name="next">The new schedule, or several that follow each other at once.</param>
    [Theory]
    [InlineData("0 0 15 * *", "0 0 5 * *", "03-10T12:00", "dropped 03-05T00:00")]
    [InlineData("0 0 28 * *", "0 0 1 * *", "03-10T12:00", "dropped 03-01T00:00")]
    [InlineData("0 0 15 * *", "0 0 20 * *", "03-10T12:00", "")]
    [InlineData("0 2 * * *", "0 5,17 * * *", "03-10T03:00", "")]
    [InlineData("0 0 15 * *", "0 0 5 * *", "03-20T12:00", "")]
    [InlineData("0 0 1 * *", "0 0 30 1-12 *", "03-31T12:00", "")]
    [InlineData("0 0 5 * *", "0 0 15 * *", "03-10T12:00", "repeated 03-15T00:00")]
    [InlineData("0 0 1 * *|Europe/Berlin", "0 0 1 * *|America/New_York", "03-01T02:00", "repeated 03-01T05:00")]
    [InlineData("0 0 1 * *|America/New_York", "0 0 1 * *|Europe/Berlin", "03-01T02:00", "dropped 02-28T23:00")]
    [InlineData("0 0 1 * *|America/New_York", "0 0 1 * *|Europe/Berlin", "03-10T02:00", "")]
    [InlineData("0 22 * * *", "0 2 * * *", "03-10T12:00", "dropped 03-10T02:00")]
    [InlineData("0 9 * * mon-fri", "0 7 * * mon-fri", "03-09T08:00", "dropped 03-09T07:00")]
    [InlineData("0 0 * * fri", "0 0 * * mon", "03-11T12:00", "dropped 03-09T00:00")]
    [InlineData("0 0 1 12 *", "0 0 1 2 *", "03-11T12:00", "dropped 02-01T00:00")]
    [InlineData("40 * * * *", "10 * * * *", "03-10T12:20", "dropped 03-10T12:10")]
    [InlineData("0 * * * *|Europe/Berlin", "0 * * * *|Europe/London", "03-10T12:20", "")]
    [InlineData("0 * * * *", "0 2 * * *", "03-10T12:20", "")]
    [InlineData("0 2 * * *", "0 * * * *", "03-10T12:20", "")]
    [InlineData("0 2 * * *", "@never", "03-10T01:00", "")]
    [InlineData("0 3,9,15,21 * * *", "0 1,7,13,19 * * *", "03-10T08:00", "dropped 03-10T07:00")]
    [InlineData("0 1,7,13,19 * * *", "0 3,9,15,21 * * *", "03-10T08:00", "repeated 03-10T09:00")]
    [InlineData("0 0 1 3,6,9,12 *", "0 0 1 2,5,8,11 *", "02-20T08:00", "dropped 02-01T00:00")]
    [InlineData("0 0 1 1,4,7,10 *", "0 0 1 2,5,8,11 *", "01-20T08:00", "repeated 02-01T00:00")]
    [InlineData("0 9 * * *", "@every 1d from 2026-03-11T07:00", "03-10T08:00", "dropped 03-10T07:00")]
    [InlineData("0 23 * * *|America/Los_Angeles", "0 1 * * *|Europe/Berlin", "03-11T01:00", "dropped 03-11T00:00")]
    [InlineData("7 * * * *|Asia/Kolkata", "41 * * * *|Asia/Kolkata", "03-10T18:56", "repeated 03-10T19:11")]
    [InlineData("0 0 15 * *", "@never>0 0 5 * *", "03-10T12:00", "dropped 03-05T00:00")]
    [InlineData("0 0 15 * *", "0 5 * * *>0 0 5 * *", "03-10T12:00", "dropped 03-05T00:00")]
    [InlineData("0 0 5 * *", "0 5 * * *>0 0 15 * *", "03-10T12:00", "repeated 03-15T00:00")]
    [InlineData("0 0 15 * *", "0 0 5 * *>0 0 15 * *", "03-10T12:00", "")]
    [InlineData("0 0 15 * *", "0 0 3 * *>0 0 15 * *>0 0 5 * *>0 0 6 * *", "03-10T12:00", "dropped 03-05T00:00")]
    [InlineData("0 0 5 * *", "0 0 15 * *>0 0 5 * *", "03-10T12:00", "")]
    [InlineData("0 0 5 1 *", "0 0 15 * *>0 0 5 * *", "03-10T12:00", "dropped 03-05T00:00")]
    public void A_change_says_which_period_it_drops_or_repeats(string former, string next, string time, string expected)
    {
        ScheduleState changed = next.Split('>')
            .Aggregate(AfterLastTick(former, At(time)), (state, schedule) => JobScheduler.Adopt(Plan(schedule), state, At(time)));

        IEnumerable<string> dropped = (changed.SkippedRanges ?? []).Select(range => $"dropped {Text(range.First)}");
        string[] repeated = changed.Change!.Repeats is { } period ? [$"repeated {Text(period.Later)}"] : [];
        string.Join(", ", dropped.Concat(repeated)).ShouldBe(expected);
    }

    /// <summary>The first change is on 16 February, and no tick runs after it.</summary>
    [Theory]
    [InlineData("0 0 * * mon", "0 0 15 * *", "0 0 5 * *", "03-10T12:00", "03-05T00:00")]
    [InlineData("0 0 17 * *", "0 0 20 * *", "0 2 * * *", "02-19T12:00", "")]
    [InlineData("0 2 * * *", "@never", "0 2 * * *", "02-17T12:00", "")]
    public void A_later_change_lists_only_a_period_that_was_expected(string first, string second, string third, string time, string dropped)
    {
        ScheduleState state = JobScheduler.Adopt(Plan(second), AfterLastTick(first, At("02-16T12:00")), At("02-16T12:00"));

        state = JobScheduler.Adopt(Plan(third), state, At(time));

        string.Concat((state.SkippedRanges ?? []).Select(range => Text(range.First))).ShouldBe(dropped);
    }

    /// <summary>
    /// A daily job gets other hours, some of them stored late or while a tick waits. The calendar alone says what to expect.
    /// </summary>
    [Fact]
    public void After_any_series_of_changes_each_day_has_one_run_or_a_warning()
    {
        for (int seed = 0; seed < TestRun.Choose(300, inLongRun: 5_000); seed++)
        {
            DailyJob job = new(new Random(seed));
            for (long day = DailyJob.FirstDay; day < DailyJob.LastDay; day++)
            {
                string context = $"seed {seed}, {Text(day * Periods.Day)}:{job.Story}";
                int runs = job.Runs.Count(IsToday);
                if (runs == 0) job.Skips.Any(IsToday).ShouldBeTrue($"no skip; {context}");
                if (runs > 1) job.Repeated.Any(IsToday).ShouldBeTrue($"no warning; {context}");
                if (runs > 0) job.NeverOwed.Any(IsToday).ShouldBeFalse($"a false skip; {context}");

                bool IsToday(long tick) => tick / Periods.Day == day;
            }
        }
    }

    /// <param name="given">When the replica got the new schedule.</param>
    [Theory]
    [InlineData("02:30")]
    [InlineData("01:59")]
    public void A_waiting_tick_whose_day_gets_no_other_is_the_dropped_one_and_can_be_run(string given)
    {
        SchedulePlan plan = Plan("0 1 * * *") with { Set = "shop", Since = At($"03-10T{given}") };

        ScheduleState state = JobScheduler.Adopt(plan, AfterLastTick("0 2 * * *", At("03-10T00:00")), At("03-10T02:30"));

        state.DroppedTick.ShouldBe(At("03-10T02:00"));
        state.CountSkipped(SkipReason.ScheduleChanged).ShouldBe(1);
        RunRequests.RerunProblem(state, At("03-10T02:00"), isKnown: false, Timetable.TicksOf).ShouldBeNull();
    }

    [Theory]
    [InlineData("0 1 * * *")]
    [InlineData("0 3 * * *")]
    public void A_canary_that_takes_the_days_tick_leaves_one_skip_to_run(string canary)
    {
        ScheduleState state = JobScheduler.Adopt(Plan(canary), AfterLastTick("0 2 * * *", At("03-10T00:00")), At("03-10T01:30"));

        state = JobScheduler.Adopt(Plan("0 2 * * *") with { Since = At("03-01T00:00") }, state, At("03-10T02:30"));

        state.SkippedRanges.ShouldHaveSingleItem().First.ShouldBe(At("03-10T02:00"));
        state.DroppedTick.ShouldBe(At("03-10T02:00"));
    }

    [Fact]
    public void A_skip_can_be_run_after_a_second_change_that_was_given_before_it()
    {
        ScheduleState state = AfterLastTick("0 2 * * *", At("03-10T00:00"));

        foreach (string schedule in new[] { "30 1 * * *", "@never" })
            state = JobScheduler.Adopt(Plan(schedule) with { Set = "shop", Since = At("03-10T01:00") }, state, At("03-10T02:30"));

        RunRequests.RerunProblem(state, At("03-10T02:00"), isKnown: false, Timetable.TicksOf).ShouldBeNull();
    }

    [Fact]
    public void A_period_that_is_dropped_in_a_pause_needs_no_run_and_returns_with_its_schedule()
    {
        ScheduleState paused = AfterLastTick("0 0 15 * *", At("03-01T00:00")).Pause(At("03-01T00:00"));

        ScheduleState state = JobScheduler.Adopt(Plan("0 0 5 * *"), paused, At("03-10T12:00"));

        state.DroppedTick.ShouldBeNull();
        JobScheduler.Adopt(Plan("0 0 15 * *"), state, At("03-10T12:00")).SkippedRanges.ShouldBeNull();
    }

    [Fact]
    public void Requested_runs_do_not_hide_a_repeated_period()
    {
        ScheduleState state = AfterLastTick("0 0 5 * *", At("03-10T12:00"));
        RunState requested = state.Last! with { Tick = At("03-06T00:00"), IsManual = true };
        state = state with { Runs = [.. Enumerable.Repeat(requested, ScheduleState.MaxRuns)] };

        JobScheduler.Adopt(Plan("0 0 15 * *"), state, At("03-10T12:00")).RepeatedTick.ShouldBe(At("03-05T00:00"));
    }

    [Fact]
    public void A_short_pause_around_a_change_does_not_hide_the_dropped_period()
    {
        long now = At("03-10T12:00");

        ScheduleState state = JobScheduler.Adopt(Plan("0 0 5 * *"), AfterLastTick("0 0 15 * *", now).Pause(now), now);

        state.CountSkipped(SkipReason.ScheduleChanged).ShouldBe(1);
    }

    [Fact]
    public void Each_dropped_month_is_listed()
    {
        ScheduleState state = JobScheduler.Adopt(Plan("0 0 5 * *"), AfterLastTick("0 0 15 * *", At("03-10T12:00")), At("03-10T12:00"));

        state = JobScheduler.Adopt(Plan("0 0 3 * *"), state, At("04-04T12:00"));

        state.SkippedRanges!.Select(range => Text(range.First)).ShouldBe(["04-03T00:00", "03-05T00:00"]);
    }

    [Fact]
    public void A_schedule_that_keeps_moving_away_becomes_a_problem()
    {
        DateTimeOffset now = DateTimeOffset.FromUnixTimeMilliseconds(At("03-10T12:00"));
        ScheduleState state = JobScheduler.Initial(InHalfAnHour(), remembered: null, now.ToUnixTimeMilliseconds());

        for (int change = 0; change < 24; change++)
        {
            now += TimeSpan.FromMinutes(10);
            state = JobScheduler.Adopt(InHalfAnHour(), state, now.ToUnixTimeMilliseconds());
        }

        state.CountSkipped(SkipReason.ScheduleChanged).ShouldBeInRange(2, 4);

        SchedulePlan InHalfAnHour() => Plan(Schedule.Every(TimeSpan.FromHours(1), now.AddMinutes(30)));
    }

    /// <param name="changes">On 10 March: the hour of each deployment, and the hour to which it moves the daily tick from 02:00.</param>
    [Theory]
    [InlineData("3>5")]
    [InlineData("3>5 4>8")]
    [InlineData("3>5 6>8")]
    [InlineData("3>5 6>4")]
    [InlineData("3>5 4>2")]
    [InlineData("3>5 6>2 7>9")]
    public void An_atomic_job_runs_once_on_the_day_that_its_hour_moves(string changes)
    {
        (ScheduleState state, List<long> started) = RunAtomic("0 2 * * *", At("03-10T02:30"), changes);

        started.Select(tick => Text(tick)[..5]).ShouldBe(["03-11", "03-12"]);
        state.FailedRanges.ShouldBeNull();
    }

    [Theory]
    [InlineData("3>2", "03-10T02:00")]
    [InlineData("3>2 4>5", null)]
    public void An_atomic_job_lists_the_day_that_a_change_leaves_without_a_tick(string changes, string? failed)
    {
        (ScheduleState state, List<long> started) = RunAtomic("0 5 * * *", At("03-10T00:00"), changes);

        (state.FailedRanges ?? []).Select(range => Text(range.First)).ShouldBe(failed is null ? [] : [failed]);
        started.Count.ShouldBe(failed is null ? 3 : 2);
    }

    [Theory]
    [InlineData("0 5 * * *", "03:00", "03-09T02:00 03-08T02:00")]
    [InlineData("0 1 * * *", "03:00", "03-10T02:00 03-09T02:00 03-08T02:00")]
    [InlineData("0 1 * * *", "01:30", "03-10T01:00 03-09T02:00 03-08T02:00")]
    [InlineData("0 5 * * *", "01:30", "03-09T02:00 03-08T02:00")]
    [InlineData("0 3 1 * *", "03:00", "03-10T02:00 03-09T02:00 03-08T02:00")]
    [InlineData("30 * * * *", "03:00", "03-10T02:00 03-09T02:00 03-08T02:00")]
    public void An_atomic_job_lists_the_days_of_an_outage_that_ends_with_a_new_schedule(string schedule, string end, string failed)
    {
        SchedulePlan plan = Plan(schedule) with { IsAtomic = true, OwesTicks = true };

        ScheduleState state = JobScheduler.Adopt(plan, AfterLastTick("0 2 * * *", At("03-07T12:00")), At($"03-10T{end}"));

        state.FailedRanges!.Reverse().Select(range => Text(range.First)).ShouldBe(failed.Split(' '));
    }

    private static (ScheduleState State, List<long> Started) RunAtomic(string schedule, long from, string changes)
    {
        ScheduleState state = AfterLastTick(schedule, from);
        Dictionary<long, string> deployments = changes.Split(' ').ToDictionary(each => At($"03-10T0{each[0]}:30"), each => each[2..]);
        List<long> started = [];
        for (long now = from; now < At("03-13T00:00"); now += 30 * TimeSpan.MillisecondsPerMinute)
        {
            if (deployments.TryGetValue(now, out string? hour)) schedule = $"0 {hour} * * *";
            JobScheduler leader = new(Plan(schedule) with { IsAtomic = true, OwesTicks = true, Missed = MissedPolicy.All }, now, "a");
            while (leader.Decide(state, now, LeadershipPhase.Leading) is var step and not ScheduleStep.Wait)
            {
                if (step is ScheduleStep.Write write) state = write.State;
                else started.Add(leader.Ended(((ScheduleStep.Run)step).Started, RunStatus.Succeeded, error: null, now).Tick);
            }
        }

        return (state, started);
    }

    private static long At(string time) => DateTimeOffset.Parse($"2026-{time}Z").ToUnixTimeMilliseconds();

    private static string Text(long instant) => RunText.Instant(instant)[5..16];

    private static SchedulePlan Plan(string schedule) =>
        new ScheduleOptions { Expression = schedule.Split('|')[0], TimeZone = schedule.Split('|').ElementAtOrDefault(1) ?? "UTC" }
            .ToPlan();

    private static ScheduleState AfterLastTick(string schedule, long now)
    {
        SchedulePlan plan = Plan(schedule);
        long tick = new TickSequence(plan.NextAfter).Previous(now).ShouldNotBeNull();
        RunState run = new(tick, Attempt: 1, IsManual: false, "a", tick, tick, RunStatus.Succeeded, Error: null);
        return JobScheduler.Initial(plan, remembered: null, tick) with { Runs = [run] };
    }

    /// <summary>Lives through four days, and notes what an operator would see.</summary>
    private sealed class DailyJob
    {
        public const long FirstDay = 20_500;
        public const long LastDay = FirstDay + 4;

        private const long Hour = TimeSpan.MillisecondsPerHour;

        private static readonly SchedulePlan[] Plans =
            [.. Enumerable.Range(0, 24).Select(hour => Plan($"0 {hour} * * *") with { Set = "shop", Missed = MissedPolicy.All })];

        private readonly HashSet<long> _owed = [];
        private SchedulePlan _plan;
        private ScheduleState _state;

        public DailyJob(Random random)
        {
            long start = FirstDay * Periods.Day;
            _plan = Plans[random.Next(Plans.Length)];
            _state = AfterLastTick(_plan.Expression, start - 1);
            Story = $" {_plan.Expression}";
            for (long hour = start; hour < LastDay * Periods.Day; hour += Hour)
            {
                long now = hour + (Hour / 2);
                if (_plan.NextAfter(hour - 1) == hour) _owed.Add(hour);
                if (random.Next(10) == 0) Change(Plans[random.Next(Plans.Length)], now - (random.Next(2) * Hour), now);
                if (random.Next(3) == 0) Work(now);
            }

            Work(LastDay * Periods.Day);
        }

        public List<long> Runs { get; } = [];

        public List<long> Repeated { get; } = [];

        public string Story { get; private set; }

        public IEnumerable<long> Skips => (_state.SkippedRanges ?? []).SelectMany(range => new[] { range.First, range.Last });

        public IEnumerable<long> NeverOwed => Skips.Except(_owed);

        private void Change(SchedulePlan plan, long given, long now)
        {
            Story += $"\n{Text(now)} stores {plan.Expression} of {Text(given)}";
            _plan = plan with { Since = given };
            _owed.UnionWith(new TickSequence(plan.NextAfter).Between(given, now));
            _state = JobScheduler.Adopt(_plan, _state, now);
            if (_state.Change?.Repeats is { } period) Repeated.Add(period.Later);
        }

        private void Work(long now)
        {
            JobScheduler leader = new(_plan, _state.Token + 1, "a");
            while (leader.Decide(_state, now, LeadershipPhase.Leading) is not ScheduleStep.Wait and var step)
            {
                if (step is ScheduleStep.Write write) _state = write.State;
                if (step is not ScheduleStep.Run(RunState run)) continue;
                leader.Ended(run, RunStatus.Succeeded, error: null, now);
                Runs.Add(run.Tick);
                Story += $"\n{Text(now)} runs {Text(run.Tick)}";
            }

            // ShouldAllBe would compile its expression at each of the thousands of calls.
            Skips.All(tick => tick <= _state.Cursor).ShouldBeTrue($"a skip cannot be run:{Story}");
        }
    }
}
