using Tenure.Protocols.Schedules;

namespace Tenure.Protocols.Tests.Schedules;

public sealed class JobQueueTests
{
    private const long Now = 10 * OnDemandRules.LeadTime;

    private readonly Lookahead _lookahead = new(Lookahead.DefaultMinRuns);
    private readonly JobQueue _queue;

    public JobQueueTests() => _queue = new(slots: 1, seed: 1, _lookahead);

    [Fact]
    public void A_job_whose_campaign_has_failed_loses_its_place()
    {
        Plan("broken", at: 1);
        Plan("sound", at: 2);
        _queue.TakeNext(Now).ShouldBe(("broken", VisitKind.WithSlot));
        _queue.ReleaseSlot();

        _queue.End("broken", new VisitResult.Failed());
        Plan("broken", at: 3);

        _queue.TakeNext(Now).ShouldBe(("sound", VisitKind.WithSlot));
    }

    [Theory]
    [InlineData(Lookahead.DefaultMinRuns - 1, 0, 0)]
    [InlineData(20, 0, 20)]
    [InlineData(20, 1000, 0)]
    [InlineData(20, -1000, 0)]
    [InlineData(1000, 0, Lookahead.MaxJobs)]
    public void A_full_replica_takes_as_many_late_jobs_ahead_as_it_has_just_run(int runs, int age, int ahead)
    {
        BeginBurst(runs, endedAt: Now - age, plannedAt: 1);

        TakeAll().ShouldBe(Enumerable.Repeat(VisitKind.Ahead, ahead));
    }

    [Fact]
    public void A_job_that_is_not_late_is_not_taken_ahead()
    {
        BeginBurst(runs: 20, endedAt: Now, plannedAt: Now - OnDemandRules.LeadTime + 1);

        TakeAll().ShouldBeEmpty();
    }

    [Fact]
    public void The_lookahead_is_refilled_when_half_of_it_is_free_unless_a_job_has_waited_in_vain()
    {
        BeginBurst(runs: 20, endedAt: Now, plannedAt: 1);
        TakeAll();

        TakeAfter(ends: 9).ShouldBe(0);
        TakeAfter(ends: 1).ShouldBe(10);
        _lookahead.OnStalled();
        TakeAfter(ends: 20).ShouldBe(0);

        int TakeAfter(int ends)
        {
            for (int end = 0; end < ends; end++) _lookahead.End();
            return TakeAll().Count;
        }
    }

    [Fact]
    public void A_job_that_has_waited_in_vain_gets_the_next_slot()
    {
        Plan("overtaken", at: 0);
        BeginBurst(runs: 20, endedAt: Now, plannedAt: 1);
        _queue.TakeNext(Now).ShouldBe(("overtaken", VisitKind.Ahead));
        _lookahead.End();
        _queue.End("overtaken", new VisitResult.WaitsForSlot(0));

        TakeAll().ShouldBeEmpty();
        _queue.ReleaseSlot();

        _queue.TakeNext(Now).ShouldBe(("overtaken", VisitKind.WithSlot));
        TakeAll().ShouldBe(Enumerable.Repeat(VisitKind.Ahead, 20));
    }

    [Fact]
    public void A_stalled_replica_reads_a_waiting_job_once_for_each_tick()
    {
        Plan("waiting", at: 1);
        Plan("later", at: Now + 1);
        _queue.TryTakeSlot().ShouldBeTrue();

        ReadWaiting(thenAt: 1).ShouldBe(["waiting"]);
        ReadWaiting(thenAt: 1).ShouldBeEmpty();
        _queue.RequestRead("waiting");
        ReadWaiting(thenAt: 2).ShouldBe(["waiting"]);
        ReadWaiting(thenAt: 2).ShouldBe(["waiting"]);

        List<string> ReadWaiting(long thenAt)
        {
            _queue.ReadWaiting(Now);
            List<string> read = [];
            while (_queue.TakeNext(Now) is var (job, _)) read.Add(job);
            read.ForEach(job => _queue.End(job, new VisitResult.Sleeps(thenAt)));
            return read;
        }
    }

    [Fact]
    public void The_read_for_a_takeover_does_not_wait_for_those_of_a_stalled_replica()
    {
        BeginBurst(runs: 0, endedAt: Now, plannedAt: 1);
        _queue.ReadWaiting(Now);
        TakeAll().ShouldNotBeEmpty();

        _queue.OnRaised("99", token: 1, Now);

        _queue.TakeNext(Now).ShouldBe(("99", VisitKind.Read));
    }

    /// <summary>In a random order, the replicas would visit nearly three times as many jobs before the last one has run.</summary>
    [Fact]
    public void Three_replicas_divide_a_burst()
    {
        const int Jobs = 300, Bursts = 20;
        int visits = 0;
        for (ulong burst = 0; burst < Bursts; burst++)
        {
            JobQueue[] replicas = [.. Enumerable.Range(0, 3).Select(number => PlanAll(seed: (3 * burst) + (ulong)number))];
            for (HashSet<string> done = []; done.Count < Jobs; visits++)
            {
                JobQueue replica = replicas[visits % replicas.Length];
                (string job, _) = replica.TakeNext(Now).ShouldNotBeNull();
                replica.ReleaseSlot();
                replica.End(job, new VisitResult.Sleeps(WakeAt: null, HasLed: done.Add(job)));
            }
        }

        visits.ShouldBeLessThan(Bursts * Jobs * 3 / 2);

        static JobQueue PlanAll(ulong seed)
        {
            JobQueue queue = new(slots: 1, seed, new Lookahead(Lookahead.DefaultMinRuns));
            for (int job = 0; job < Jobs; job++)
            {
                queue.RequestRead($"{job}");
                queue.TakeNext(now: 0).ShouldNotBeNull();
                queue.End($"{job}", new VisitResult.Sleeps(WakeAt: Now - OnDemandRules.LeadTime));
            }

            return queue;
        }
    }

    [Fact]
    public void A_replica_that_is_alone_does_not_always_run_the_same_job_last()
    {
        Agenda agenda = new(slots: 1000, seed: 1);
        HashSet<string> last = [];
        for (long tick = 0; tick < 10; tick++)
        {
            for (int job = 0; job < 100; job++) agenda.Add($"{job}", at: tick);
            for (int job = 1; job < 100; job++) agenda.TakeNext(Now).ShouldNotBeNull();
            last.Add(agenda.TakeNext(Now).ShouldNotBeNull());
        }

        last.Count.ShouldBeGreaterThan(5);
    }

    private void BeginBurst(int runs, long endedAt, long plannedAt)
    {
        for (int job = 0; job < 100; job++) Plan($"{job}", plannedAt);
        for (int run = 0; run < runs; run++) _lookahead.OnRunEnded(endedAt);
        _queue.TryTakeSlot().ShouldBeTrue();
    }

    private List<VisitKind> TakeAll()
    {
        List<VisitKind> kinds = [];
        while (_queue.TakeNext(Now) is var (_, kind)) kinds.Add(kind);
        return kinds;
    }

    private void Plan(string job, long at)
    {
        _queue.RequestRead(job);
        _queue.TakeNext(now: 0).ShouldBe((job, VisitKind.Read));
        _queue.End(job, new VisitResult.WaitsForSlot(at));
    }
}
