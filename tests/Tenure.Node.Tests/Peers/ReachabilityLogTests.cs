using Microsoft.Extensions.Time.Testing;
using Tenure.Node.Peers;
using Tenure.Raft;
using Tenure.Testing;

namespace Tenure.Node.Tests.Peers;

public sealed class ReachabilityLogTests
{
    [Theory]
    [InlineData(false, "5 65 125")]
    [InlineData(true, "5 15 25 35 45 55 65 75 85 95 105 115 125")]
    public void A_short_outage_is_not_logged_and_a_long_one_at_a_limited_rate(bool reasonChanges, string seconds)
    {
        var time = new FakeTimeProvider();
        var logger = new LineLog();
        var log = new ReachabilityLog(new NodeId(2), () => "n2", time, logger);

        for (int second = 0; second < 130; second++)
        {
            log.Failed("http://n2:2380", reasonChanges ? $"reason {second}" : "reason");
            time.Advance(TimeSpan.FromSeconds(1));
        }

        logger.TextsOf("PeerUnreachable").Select(line => line.Split(" for ")[1].Split(' ')[0]).ShouldBe(seconds.Split(' '));
    }
}
