using Tenure.Simulator.Faults;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Locks;

/// <summary>
/// Cuts off, pauses or kills one member at a time, while it serves a request. Faults at random times would seldom hit
/// the milliseconds between two steps of a request.
/// </summary>
internal sealed class LockFaults(SimulatedWorld world, TimeSpan unrest)
{
    private static readonly PartitionShape[] Shapes =
        [PartitionShape.Isolate, PartitionShape.Isolate, PartitionShape.OneWayOut, PartitionShape.OneWayIn];

    private readonly RandomStream _random = RandomStream.Of(world.Seed, "faults");
    private readonly FaultInjector _injector = new(world, []);
    private TimeSpan _settled;

    public IReadOnlyDictionary<string, int> Counts => _injector.Counts;

    /// <summary>The time until the last fault has ended, and the commands that it has delayed are applied.</summary>
    public TimeSpan Remaining => _settled > world.Scheduler.Now ? _settled - world.Scheduler.Now : TimeSpan.Zero;

    public bool AreOver => world.Scheduler.Now > unrest && Remaining == TimeSpan.Zero;

    /// <summary>A client sends a request to the member now.</summary>
    public void MaybeHit(NodeMachine member)
    {
        if (AreOver || Remaining > TimeSpan.Zero || member.Process is not { } process || !_random.Chance(300)) return;
        TimeSpan at = world.Scheduler.Now
            + _random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(_random.Pick([10, 10, 100])));
        TimeSpan length = _random.Between(TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(2));
        if (_random.Chance(300)) length += process.Core.RequestTimeout;
        Victim victim = new(IsLeader: false, member.Number);
        Fault fault = _random.Below(10) switch
        {
            0 => new Kill(at, length, victim),
            < 4 => new Pause(at, length, victim),
            _ => new NetworkPartition(at, length, victim, _random.Pick(Shapes)),
        };
        _injector.Schedule([fault]);
        _settled = fault.End + TimeSpan.FromSeconds(0.5);
    }
}
