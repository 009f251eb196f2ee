using Tenure.Protocols.Groups;
using Tenure.Simulator.Records;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Groups;

/// <summary>What the seed decides about the group of a run before it begins.</summary>
/// <param name="FailurePermille">The share of the steps of work, raises of fences and reads of names that fail.</param>
/// <param name="HangPermille">The share of the runs that ignore their cancellation token.</param>
/// <param name="AmbushPermille">The share of the writes that a fault of their sender follows closely.</param>
/// <param name="Idles">Whether the run waits for the plan that the group makes every five minutes.</param>
internal sealed record GroupScenario(
    GroupLayout Layout, TimeSpan SettleTime, int FailurePermille, int HangPermille, int AmbushPermille, bool Idles)
{
    /// <summary>The longest lease that a process draws.</summary>
    public static readonly TimeSpan MaxLease = TimeSpan.FromSeconds(5);

    public static GroupScenario Draw(RandomStream random) => new(
        random.Below(20) switch
        {
            0 => new(GroupKind.Members, 0),
            < 8 => new(GroupKind.Partitions, 1 + random.Below(12)),
            < 14 => new(GroupKind.Replicas, 1 + random.Below(6)),
            < 18 => new(GroupKind.Places, 1 + random.Below(3)),
            _ => GroupLayout.Names,
        },
        SettleTime: TimeSpan.FromSeconds(random.Pick([0, 1, 4])),
        FailurePermille: random.Pick([0, 30, 300]),
        HangPermille: random.Pick([0, 100, 500]),
        AmbushPermille: random.Pick([0, 20, 100]),
        Idles: random.Chance(30));

    public static RecordScenario DrawStore(RandomStream random) => new(
        Candidates: random.Chance(40) ? 9 : 2 + random.Below(3),
        Notifies: random.Chance(700),
        FaultPermille: random.Pick([0, 0, 20, 100, 200]),
        // With more, the requests of a first campaign can use up a lease of 2 s, and a member loses its seat without a fault.
        MaxLatency: TimeSpan.FromMilliseconds(random.Pick([1, 20, 100])),
        random.Chance(750) ? DataLoss.None : random.Pick([DataLoss.Deletion, DataLoss.Rollback]),
        Lease: null,
        Unrest: TimeSpan.FromSeconds(40));
}
