using Google.Protobuf;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;
using Tenure.Wire.Etcd;

namespace Tenure.Simulator.Locks;

/// <summary>Sends each request of a client to another member than the last, and gives up after a short time.</summary>
/// <param name="cancelsLate">Whether a member may learn seconds later that a Lock or a Campaign was given up.</param>
internal sealed class LockCaller(
    SimulatedWorld world, ClientTransport transport, LockFaults faults, RandomStream random, bool cancelsLate)
{
    private int _member;

    /// <summary>Passes on the response; null if there was none in time.</summary>
    public void Call(string method, IMessage request, Action<EtcdReply?> done)
    {
        _member = (_member + 1 + random.Below(world.Machines.Count - 1)) % world.Machines.Count;
        NodeMachine member = world.Machines[_member];
        EtcdCall call = new(method, request.ToByteArray());
        bool isOver = false;
        if (method is not (EtcdMethods.LeaseGrant or EtcdMethods.Range)) faults.MaybeHit(member);
        transport.Call(member, call, reply => End(reply as EtcdReply));
        TimeSpan timeout = TimeSpan.FromSeconds(random.Pick([0.02, 0.3, 0.3, 3]));
        world.Scheduler.After(random.Between(timeout / 4, timeout), () =>
        {
            if (isOver) return;
            world.Observations.Publish(new SituationReached($"{request.GetType().Name} given up"));
            bool isLate = cancelsLate && method is EtcdMethods.Lock or EtcdMethods.Campaign;
            TimeSpan delay = isLate ? random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(2)) : TimeSpan.Zero;
            world.Scheduler.After(delay, () => transport.Cancel(member, call));
            End(null);
        });

        void End(EtcdReply? reply)
        {
            if (isOver) return;
            isOver = true;
            done(reply);
        }
    }
}
