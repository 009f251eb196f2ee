using Tenure.Protocols;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Tests;

/// <summary>The library's election, with its default timeouts, on a store whose responses take up to a third of the lease.</summary>
public sealed class SlowStoreTests
{
    [Theory]
    [InlineData(4, 0.0)]
    [InlineData(10, 0.0)]
    [InlineData(30, 0.0)]
    [InlineData(4, 0.5)]
    [InlineData(4, 0.7)]
    public void A_leader_keeps_its_lease(int leaseSeconds, double shareOfGrant)
    {
        TimeSpan lease = TimeSpan.FromSeconds(leaseSeconds);
        RecordScenario scenario =
            new(Candidates: 1, Notifies: false, FaultPermille: 0, TimeSpan.FromMilliseconds(20), DataLoss.None, lease, Unrest: 40 * lease)
            {
                AttemptTimeout = null,
            };
        for (ulong seed = 1; seed <= 20; seed++)
        {
            RecordWorld world = new(seed, scenario, story: null);
            _ = new SlowLeader(world, lease, shareOfGrant * lease);
            while (world.Observations.Violation is null && world.Scheduler.RunNext(scenario.Unrest))
            {
            }

            world.Observations.Violation.ShouldBeNull($"seed {seed}");
            world.LastElected.ShouldBeInRange(TimeSpan.FromTicks(1), 10 * lease, $"seed {seed}");
        }
    }

    private sealed class SlowLeader(RecordWorld world, TimeSpan lease, TimeSpan grant)
        : RecordProcess(world, "c1", new ProcessClock(new MonotonicTime(0)), pollMilliseconds: [1000])
    {
        private bool _hasAskedForLease = true;

        public override void OnRequest(SimulatedObject record, ReadOnlyMemory<byte> content, bool isFaulty)
        {
        }

        public override TimeSpan DelayOf(ReadOnlyMemory<byte> content)
        {
            bool isGrant = !_hasAskedForLease && !content.IsEmpty;
            _hasAskedForLease |= isGrant;
            return isGrant && grant > TimeSpan.Zero ? grant : Random.Between(lease * 0.32, lease / 3);
        }

        protected override async Task RunAsync()
        {
            // The first campaign also probes the store, which takes so long that no grant is of any use.
            if (grant > TimeSpan.Zero) await (await Election.CampaignAsync()).ResignAsync();
            _hasAskedForLease = false;
            Leadership leadership = await Election.CampaignAsync();
            Publish(leadership);
            await Task.Delay(Timeout.InfiniteTimeSpan, Time, leadership.Lost)
                .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
            World.Report("slow-store", $"the leadership has ended at {World.Scheduler.Now}: {leadership.LossReason}");
        }
    }
}
