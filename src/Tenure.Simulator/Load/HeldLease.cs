using Tenure.Simulator.Clients;
using Tenure.Simulator.World;
using Tenure.Store;

namespace Tenure.Simulator.Load;

/// <summary>A lease with one key. Its holder always renews it in time, so it must never end.</summary>
internal sealed class HeldLease(SimulatedWorld world, long id)
{
    public const string Survival = "lease-survival";

    public static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(3);

    public long Id => id;

    public string Key { get; } = $"h/{id}";

    /// <summary>The commands that create the lease and its key, and let the simulated user renew it.</summary>
    public Command[] Creation =>
    [
        new LeaseGrantCommand(new LeaseId(id), (long)TimeToLive.TotalSeconds),
        new PutCommand(Texts.Key(Key), Bytes.Empty) { Lease = new LeaseId(id) },
        new AccessCommand(AccessAction.GrantPermission) { Role = UserClient.Role, Permission = new(Texts.Range(Key), KeyAccess.ReadWrite) },
    ];

    /// <summary>Records that a renewal is sent, and returns the time.</summary>
    public TimeSpan Requested()
    {
        world.Observations.Publish(new LeaseRequested(Key, id, TimeToLive, world.Scheduler.Now + TimeToLive));
        return world.Scheduler.Now;
    }

    public void Responded(TimeSpan requestedAt, bool exists)
    {
        if (exists) world.Observations.Publish(new LeaseRenewed(Key, id, TimeToLive, requestedAt));
        else world.Observations.Report(
            new Violation(Survival, $"lease {id:x} has ended, although it was renewed in time at {requestedAt.TotalSeconds:0.000} s"));
    }
}
