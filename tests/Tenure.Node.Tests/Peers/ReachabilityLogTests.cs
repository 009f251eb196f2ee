using Tenure.Node.Peers;
using Tenure.Raft;

namespace Tenure.Node.Tests.Peers;

public sealed class ReachabilityLogTests
{
    [Theory]
    [InlineData(false, "5 65 125")]
    [InlineData(true, "5 15 25 35 45 55 65 75 85 95 105 115 125")]
    public async Task A_short_outage_is_not_logged_and_a_long_one_at_a_limited_rate(bool reasonChanges, string seconds)
    {
        var time = new Seconds();
        await using var logger = new TestPeer(1, PeerStreams.Plain);
        var log = new ReachabilityLog(new NodeId(2), () => "n2", time, logger);

        for (; time.Now < 130; time.Now++) log.Failed("http://n2:2380", reasonChanges ? $"reason {time.Now}" : "reason");

        logger.Logged("PeerUnreachable").Select(line => line.Split(" for ")[1].Split(' ')[0]).ShouldBe(seconds.Split(' '));
    }

    private sealed class Seconds : TimeProvider
    {
        public long Now { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Now;
    }
}
