using Tenure.Protocols.Schedules;

namespace Tenure.Protocols.Tests.Schedules;

// A database or a record that has gone back, and ticks that a wrong clock has run.
public sealed partial class JobSchedulerTests
{
    [Fact]
    public void The_next_commit_lists_all_ticks_that_a_restore_has_lost_and_they_run_only_on_request()
    {
        JobScheduler leader = CommitUpTo(hour: 60);

        Commit(leader, hour: 61, position: 7 * Hour);

        long[] lost = [.. Enumerable.Range(8, 53).Select(hour => hour * Hour)];
        _record!.Lost!.Ticks.ShouldBe(lost);
        _record.Lost.IsIncomplete.ShouldBeFalse();
        Condition.HasLostEffects.ShouldBeTrue();
        _record = LostEffects.Request(_record, seen: lost[1..]);
        Work(leader, 61 * Hour);
        _started.ShouldBeEmpty();

        _record = LostEffects.Request(_record, lost);
        Work(leader, 61 * Hour);
        _started.Select(run => run.Tick).ShouldBe(lost);
        _record.Lost.ShouldBeNull();
    }

    [Fact]
    public void A_longer_loss_than_the_record_can_list_says_so()
    {
        Commit(CommitUpTo(hour: 510), hour: 511, position: Hour);

        (_record!.Lost!.Ticks.Count, _record.Lost.Ticks[^1], _record.Lost.IsIncomplete).ShouldBe((500, 510 * Hour, true));
    }

    [Fact]
    public void Runs_without_a_commit_and_other_databases_are_no_loss()
    {
        JobScheduler leader = CommitUpTo(hour: 2);

        Work(leader, 3 * Hour);
        Commit(leader, hour: 4, position: Hour, database: 2);
        Commit(leader, hour: 5, position: 2 * Hour);
        Commit(leader, hour: 6, position: 4 * Hour, database: 2);

        _record!.Lost.ShouldBeNull();
    }

    [Fact]
    public void A_restore_from_before_the_first_commit_is_a_loss()
    {
        Commit(CommitUpTo(hour: 2), hour: 3, CommitHistory.NoTick, database: 2);

        _record!.Lost!.Ticks.ShouldBe([Hour, 2 * Hour]);
    }

    [Fact]
    public void A_replica_remembers_the_commits_that_a_record_has_lost_with_its_database()
    {
        JobScheduler leader = CommitUpTo(hour: 1);
        ScheduleState backup = _record!;
        for (int hour = 2; hour <= 4; hour++) Commit(leader, hour, (hour - 1) * Hour);
        ScheduleState remembered = _record!;

        _record = RestoredRecord.Correct(backup, remembered, 4 * Hour).ShouldNotBeNull();
        RestoredRecord.Correct(_record, remembered, 4 * Hour).ShouldBeNull();
        Commit(Leader(), hour: 4, position: Hour);

        _record.Lost!.Ticks.ShouldBe([2 * Hour, 3 * Hour]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_repeated_tick_is_no_longer_lost_although_its_run_ends_badly_after_the_commit(bool reportsCommit)
    {
        JobScheduler leader = CommitUpTo(hour: 1);
        _record = _record! with { Lost = new([2 * Hour], IsIncomplete: false) };

        RunState run = Begin(leader, 2 * Hour) with { Positions = [new(Database: 1, Hour, reportsCommit)], IsFinal = true };
        leader.Ended(run, RunStatus.Failed, error: null, 2 * Hour);
        Step(leader, 2 * Hour);
        (_record.Lost is null).ShouldBe(reportsCommit);
        Commit(leader, hour: 3, position: 2 * Hour);

        _record.Lost.ShouldBeNull();
    }

    [Fact]
    public void Dismissed_ticks_are_not_owed_again_by_a_record_that_has_gone_back()
    {
        JobScheduler leader = CommitUpTo(hour: 1);

        _record = FailedTicks.Dismiss(_record! with { Lost = new([2 * Hour], IsIncomplete: false) });
        Work(leader, 2 * Hour);

        _started.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_pause_is_repeated_after_a_restore_but_not_after_its_end(bool isStoredByEarlierVersion)
    {
        JobScheduler leader = CommitUpTo(hour: 1);
        ScheduleState backup = Stored(_record!);
        ScheduleState paused = Stored(backup.Pause(70 * Minute));

        RestoredRecord.Correct(backup, paused, 80 * Minute).ShouldNotBeNull().IsPaused.ShouldBeTrue();

        _record = paused.Resume(75 * Minute);
        RestoredRecord.Correct(_record, paused, 80 * Minute).ShouldBeNull();
        Work(leader, 80 * Minute);
        RestoredRecord.Correct(_record, paused, 80 * Minute).ShouldBeNull();
        RestoredRecord.Correct(paused, _record, 80 * Minute).ShouldNotBeNull().IsPaused.ShouldBeFalse();

        ScheduleState Stored(ScheduleState state) => isStoredByEarlierVersion ? state with { PauseVersion = null } : state;
    }

    [Fact]
    public void A_resumption_is_repeated_after_a_restore_but_not_after_a_later_pause()
    {
        CommitUpTo(hour: 1);
        ScheduleState backup = _record!.Pause(70 * Minute);
        ScheduleState resumed = backup.Resume(75 * Minute);

        RestoredRecord.Correct(backup, resumed, 80 * Minute).ShouldNotBeNull().IsPaused.ShouldBeFalse();
        RestoredRecord.Correct(resumed.Pause(74 * Minute), resumed, 80 * Minute).ShouldBeNull();
    }

    [Fact]
    public void A_tick_that_ran_early_is_skipped_in_its_time()
    {
        JobScheduler leader = CommitUpTo(hour: 1);
        Commit(leader, hour: 3, position: Hour);
        ScheduleState ahead = _record!;

        _record = EarlyTicks.Keep(ahead, EarlyTicks.Find(ahead, committed: [], 70 * Minute)).Reset(70 * Minute);
        RestoredRecord.IsOlder(_record, ahead, 70 * Minute).ShouldBeFalse();
        for (int hour = 2; hour <= 4; hour++) Work(leader, hour * Hour);

        _started.Select(run => run.Tick).ShouldBe([2 * Hour, 4 * Hour]);
        _record.SkippedRanges![0].ShouldBe(new SkippedRange(SkipReason.RanEarly, 3 * Hour, 3 * Hour, Count: 1));
        _record.EarlyTicks.ShouldBeNull();
    }

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 0)]
    public void The_first_run_of_a_new_record_lists_the_ticks_since_the_last_commit_once(bool owesTicks, int count)
    {
        JobScheduler leader = Create(Every(10 * Minute) with { OwesTicks = owesTicks });
        RunState run = Begin(leader, 40 * Minute) with { Positions = [new(Database: 1, 10 * Minute, IsCommitted: true)] };

        leader.Ended(run, RunStatus.Succeeded, error: null, 40 * Minute);
        Step(leader, 40 * Minute);

        (_record!.FailedRanges ?? []).Select(range => range.First / Minute).ShouldBe(new long[] { 20, 30 }.Take(count));
        ScheduleState dismissed = FailedTicks.Dismiss(_record) with { Commits = null };
        OwedTicks.ListBeforeCreation(_plan, dismissed, 10 * Minute).ShouldBeSameAs(dismissed);
    }

    [Fact]
    public void A_new_job_owes_nothing_for_a_database_without_a_commit()
    {
        Commit(Create(Every(Hour) with { OwesTicks = true }), hour: 1, CommitHistory.NoTick);

        _record!.FailedRanges.ShouldBeNull();
    }

    [Fact]
    public void A_lost_tick_needs_consent_if_a_requested_run_has_served_its_period_or_the_job_ignores_its_tick()
    {
        JobScheduler leader = CommitUpTo(hour: 3);
        _record = LostEffects.List(_record!, _record!.Commits![0], position: Hour, new(_plan.NextAfter));
        InDoubt(_record).ShouldBeEmpty();
        InDoubt(_record with { IgnoresTick = true }).ShouldBe([2 * Hour, 3 * Hour]);

        _record = _record.Request();
        Work(leader, 200 * Minute);

        InDoubt(_record).ShouldBe([3 * Hour]);

        IEnumerable<long> InDoubt(ScheduleState state) =>
            state.Lost!.Ticks.Where(tick => RepeatedEffects.IsPossible(state, tick, _plan.TicksOf));
    }

    [Fact]
    public void The_tick_of_an_atomic_job_that_a_change_has_skipped_needs_consent()
    {
        CommitUpTo(hour: 2);
        ScheduleState skipped = Skips.Add(_record!, new(SkipReason.ScheduleChanged, 90 * Minute, 90 * Minute, Count: 1));

        RepeatedEffects.IsPossible(skipped, 90 * Minute, _plan.TicksOf).ShouldBeTrue();
        RepeatedEffects.IsPossible(skipped with { Commits = null }, 90 * Minute, _plan.TicksOf).ShouldBeFalse();
    }

    [Fact]
    public void Early_ticks_are_too_many_once_the_oldest_known_one_is_early_too()
    {
        CommitUpTo(hour: 30);
        long[] commits = [.. Enumerable.Range(1, CommitHistory.Capacity + 1).Select(hour => hour * Hour)];

        EarlyTicks.AreTooMany(_record, committed: [], 10 * Hour).ShouldBeTrue();
        EarlyTicks.AreTooMany(_record, committed: [], 11 * Hour).ShouldBeFalse();
        EarlyTicks.AreTooMany(_record, commits, Minute).ShouldBeTrue();
        EarlyTicks.AreTooMany(_record, commits, Hour).ShouldBeFalse();
    }

    [Fact]
    public void A_reset_takes_the_failed_ticks_of_the_future_off_the_list()
    {
        CommitUpTo(hour: 5);
        ScheduleState ahead = FailedTicks.Add(_record!, [Hour, 3 * Hour], _plan.TicksOf);

        EarlyTicks.Reset(ahead, ticks: [], 2 * Hour, _plan.TicksOf).FailedRanges.ShouldBe([new(Hour)]);
    }

    [Fact]
    public void A_position_whose_history_has_a_gap_goes_back_only_to_the_present()
    {
        TickCommit past = new(1, CommitKind.Advanced);

        CommitHistory.Rewind([new(9, CommitKind.Advanced), past], now: 5).Position.ShouldBe(past);
        CommitHistory.Rewind([new(9, CommitKind.Found), past], now: 5).Position.ShouldBe(new(5, CommitKind.Found));
        CommitHistory.Rewind([past], now: 5).Position.ShouldBe(new(5, CommitKind.Found));
    }

    private JobScheduler CommitUpTo(int hour)
    {
        JobScheduler leader = Create(Every(Hour));
        for (int each = 1; each <= hour; each++) Commit(leader, each, each == 1 ? CommitHistory.NoTick : (each - 1) * Hour);
        return leader;
    }

    private void Commit(JobScheduler leader, int hour, long position, int database = 1)
    {
        RunState run = Begin(leader, hour * Hour) with { Positions = [new(database, position, IsCommitted: true)] };
        leader.Ended(run, RunStatus.Succeeded, error: null, hour * Hour);
        Step(leader, hour * Hour);
    }
}
