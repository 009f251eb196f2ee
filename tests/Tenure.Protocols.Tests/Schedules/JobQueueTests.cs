using Tenure.Protocols.Schedules;

namespace Tenure.Protocols.Tests.Schedules;

public sealed class JobQueueTests
{
    private const long Now = 10 * OnDemandRules.LeadTime;

    private readonly JobQueue _queue = new(slots: 1, seed: 1);

    [Fact]
    public void A_job_whose_campaign_has_failed_loses_its_place()
    {
        Plan("broken", at: 1);
        Plan("sound", at: 2);
        _queue.TakeNext(Now).ShouldBe(("broken", true));
        _queue.ReleaseSlot();

        _queue.End("broken", new VisitResult.Failed());
        Plan("broken", at: 3);

        _queue.TakeNext(Now).ShouldBe(("sound", true));
    }

    private void Plan(string job, long at)
    {
        _queue.RequestRead(job);
        _queue.TakeNext(now: 0).ShouldBe((job, false));
        _queue.End(job, new VisitResult.WaitsForSlot(at));
    }
}
