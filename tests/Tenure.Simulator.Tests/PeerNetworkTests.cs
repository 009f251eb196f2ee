using Tenure.Simulator.Network;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Tests;

public sealed class PeerNetworkTests
{
    [Fact]
    public void Connections_share_the_bandwidth_and_only_an_urgent_frame_overtakes()
    {
        Scheduler scheduler = new(new TraceHash());
        List<(int Bytes, double Seconds)> arrived = [];
        PeerNetwork network =
            new(scheduler, new Connectivity(3), 1, (_, frame) => arrived.Add((frame.Length, Math.Round(scheduler.Now.TotalSeconds, 1))));
        network.Limit([(0, 1), (0, 2)], bytesPerSecond: 10_000);

        network.Send(new Route(0, 1, IsUrgent: false), new byte[20_000], mayDouble: false);
        network.Send(new Route(0, 1, IsUrgent: false), new byte[1], mayDouble: false);
        network.Send(new Route(0, 2, IsUrgent: false), new byte[10_000], mayDouble: false);
        network.Send(new Route(0, 1, IsUrgent: true), new byte[2], mayDouble: false);
        while (scheduler.RunNext(TimeSpan.MaxValue))
        {
        }

        arrived.ShouldBe([(2, 0), (10_000, 2), (20_000, 3), (1, 3)]);
    }
}
