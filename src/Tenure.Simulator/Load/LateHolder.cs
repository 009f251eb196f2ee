using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;
using Tenure.Store;

namespace Tenure.Simulator.Load;

/// <summary>Each of this holder's renewals reaches the leader at the last moment, by the leader's own clock.</summary>
internal sealed class LateHolder(SimulatedWorld world, NodeMachine leader, HeldLease lease)
{
    private static readonly TimeSpan Margin = TimeSpan.FromMicroseconds(100);

    public void Renew()
    {
        NodeProcess process = leader.Process!;
        TimeSpan sent = lease.Requested();
        process.Serve(new KeepAliveCall(new LeaseId(lease.Id)), reply =>
        {
            if (reply is not LeaseReply(var response)) return;
            world.Observations.Publish(new SituationReached("renewal at the last moment"));
            lease.Responded(sent, exists: response is not null);
        });
        world.Scheduler.At(leader.Clock.WhenItReads(process.Now + (HeldLease.TimeToLive - Margin)), Renew);
    }
}
