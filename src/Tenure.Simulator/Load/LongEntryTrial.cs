using Tenure.Simulator.Clients;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;
using Tenure.Store;

namespace Tenure.Simulator.Load;

/// <summary>
/// A transaction creates many keys, and a deletion or a revocation removes them. Each takes every member longer than a lease.
/// </summary>
internal sealed class LongEntryTrial(LoadedCluster cluster, RandomStream random)
{
    /// <summary>These few keys stand for a million, to keep a run cheap. No command of a bystander visits as many.</summary>
    public const int Keys = 100;

    private static readonly TimeSpan MaxTime = 2 * HeldLease.TimeToLive;
    private static readonly LeaseId Lease = new(long.MaxValue);

    private readonly SimulatedWorld _world = cluster.World;

    public void Run()
    {
        cluster.Commit([new LeaseGrantCommand(Lease, 3600)]);
        Operation[] puts = [.. Enumerable.Range(0, Keys).Select(key => new PutCommand(Texts.Key($"m/{key}"), default) { Lease = Lease })];
        Command deletion = new DeleteRangeCommand(KeyRange.Prefix(Texts.Key("m/")));
        Apply(new TransactionCommand([], puts, []), keysAfter: Keys);
        Apply(random.Chance(500) ? deletion : new LeaseRevokeCommand(Lease), keysAfter: 0);
    }

    private void Apply(Command command, int keysAfter)
    {
        foreach (NodeMachine member in _world.Machines)
        {
            TimeSpan time = random.Between(HeldLease.TimeToLive, MaxTime);
            member.Work = WorkTimes.None with { LongEntry = () => time };
        }

        NodeMachine proposer = random.Pick(_world.Machines);
        _world.Observations.Publish(new LoadNoted(proposer.Id, $"proposes a long {command.GetType().Name}"));
        proposer.Process!.Serve(new ProposeCall(command), _ => { });
        cluster.Demand(ImportTrial.Name, "the members do not apply a long entry", 2 * MaxTime, () =>
            _world.Machines.All(member => member.Process!.Core.Root.AttachedKeys(Lease).Count == keysAfter));
    }
}
