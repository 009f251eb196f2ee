using Tenure.Node.Loop;
using Tenure.Node.Peers;
using Tenure.Node.Tests.Loop;
using Tenure.Store;

namespace Tenure.Node.Tests.Leases;

public sealed class ForwardedRenewalTests
{
    [Fact]
    public void Many_renewals_fit_the_queue_of_a_connection_and_lost_ones_are_sent_again()
    {
        CoreCluster cluster = new(3);
        cluster.Finish(cluster.Propose(cluster.ElectLeader(), new LeaseGrantCommand(new(7), 60)));
        int lost = 0;
        cluster.Loses = (_, frame) => frame is LeaseQuestionFrame && ++lost > 0;
        ClientLeaseQuestion[] renewals =
            [.. Enumerable.Range(0, 10_000).Select(_ => cluster.Ask(cluster.Follower, LeaseQuestionKind.KeepAlive, new(7)))];

        cluster.Run(TimeSpan.FromMilliseconds(100));
        lost.ShouldBe(2048);
        cluster.Loses = (_, _) => false;
        cluster.Run(TimeSpan.FromMilliseconds(600));

        renewals.Count(renewal => renewal.Response.IsCompletedSuccessfully).ShouldBe(10_000);
    }
}
