using Tenure.Protocols.Schedules;

namespace Tenure.Tests.JobSets;

/// <summary>The rules of a set whose faults only delay or hide something, which the simulator allows.</summary>
public sealed class SetRulesTests
{
    private const long Hour = TimeSpan.MillisecondsPerHour;

    private static readonly SchedulePlan Hourly = new(
        "@hourly", "UTC", after => ((after / Hour) + 1) * Hour, MissedPolicy.Latest, Grace: 60_000, Attempts: 1,
        RetryDelay: 0)
    {
        Set = "shop",
    };

    private static readonly ScheduleState Stored = JobScheduler.Initial(Hourly, remembered: null, now: 0);

    [Fact]
    public void A_busy_replica_campaigns_later_but_before_the_tick()
    {
        Agenda agenda = new(slots: 2, seed: 1);
        agenda.Add("report", at: Hour - OnDemandRules.LeadTime);
        long whenIdle = agenda.WakeAt.ShouldNotBeNull();

        agenda.TryTakeSlot().ShouldBeTrue();

        agenda.TakeNext(whenIdle).ShouldBeNull();
        agenda.TakeNext(Hour - 1).ShouldBe("report");
    }

    [Fact]
    public void A_replica_restores_the_set_that_an_older_version_has_dropped()
    {
        OnDemandRules rules = new(Hourly, "a", HasSource: false);

        rules.Correct(Stored with { Set = null }, isStandby: false, now: 0).ShouldBe(Stored);
        rules.Correct(Stored, isStandby: false, now: 0).ShouldBeNull();
    }

    [Fact]
    public void An_idle_replica_keeps_its_schedule_by_acknowledging_a_report()
    {
        SchedulePlan other = Hourly with { Expression = "0 * * * *" };
        OnDemandRules owner = new(Hourly, "a", HasSource: false);
        OnDemandRules rival = new OnDemandRules(other, "b", HasSource: false)
            .After(JobScheduler.Initial(other, remembered: null, now: 0), now: 0)
            .After(Stored, now: 0);

        ScheduleState reported = rival.Correct(Stored, isStandby: false, now: 10_000).ShouldNotBeNull();
        ScheduleState acknowledged = owner.Correct(reported, isStandby: false, now: 11_000).ShouldNotBeNull();

        rival.NeedsLease(reported, now: 30_000).ShouldBeTrue();
        rival.NeedsLease(acknowledged, now: 30_000).ShouldBeFalse();
    }

    [Fact]
    public void Two_sets_with_one_job_are_in_conflict_but_a_single_job_is_not()
    {
        ScheduleConflict.Differs(Hourly with { Set = "billing" }, Stored).ShouldBeTrue();
        ScheduleConflict.Differs(Hourly with { Set = null }, Stored).ShouldBeFalse();
    }
}
