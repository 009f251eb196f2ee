using Tenure.Simulator.World;

namespace Tenure.Simulator.Hosts;

/// <summary>Sends a client's requests to members, and returns their replies, both over the simulated network.</summary>
/// <param name="machine">The client's machine.</param>
internal sealed class ClientTransport(SimulatedWorld world, int machine)
{
    /// <summary>An additional delay between this machine and its network, in both directions.</summary>
    public TimeSpan Lag { get; init; }

    /// <summary>Sends a request to a member. The reply may be late or never come, so the caller needs its own timeout.</summary>
    public void Call(NodeMachine member, NodeCall call, Action<NodeReply> onReply) =>
        Lagging(() => world.Clients.Send(machine, member.Number, () => Arrived(member, call, onReply)));

    /// <summary>Ends an open call or a stream of watches. This message is sent like any other.</summary>
    public void Cancel(NodeMachine member, ApiCall call) => Call(member, new CancelCall(call), _ => { });

    private void Arrived(NodeMachine member, NodeCall call, Action<NodeReply> onReply)
    {
        void Respond(NodeReply reply) => world.Clients.Send(member.Number, machine, () => Lagging(() => onReply(reply)));

        if (member.Process is { } process) process.Serve(call, Respond);
        else Respond(new RefusedReply());
    }

    private void Lagging(Action then)
    {
        if (Lag > TimeSpan.Zero) world.Scheduler.After(Lag, then);
        else then();
    }
}
