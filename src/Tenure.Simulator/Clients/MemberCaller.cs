using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Clients;

/// <summary>
/// Sends requests to one member after another. It stays with a member that responds, and changes to another after a
/// failure. A response after the timeout does not count.
/// </summary>
internal sealed class MemberCaller(SimulatedWorld world, ClientTransport transport, RandomStream random)
{
    private NodeMachine _member = random.Pick(world.Machines);

    /// <summary>Since when a request has waited for a response; null if there is none.</summary>
    public TimeSpan? WaitingSince { get; private set; }

    /// <summary>Sends a request and passes on the response; null if there was none in time.</summary>
    public void Call(NodeCall call, TimeSpan timeout, Action<NodeReply?> done)
    {
        WaitingSince ??= world.Scheduler.Now;
        bool isOver = false;
        transport.Call(_member, call, End);
        world.Scheduler.After(timeout, () => End(null));

        void End(NodeReply? reply)
        {
            if (isOver) return;
            isOver = true;
            if (reply is CommandReply or LeaseReply) WaitingSince = null;
            else _member = random.Pick(world.Endpoints);
            done(reply);
        }
    }
}
