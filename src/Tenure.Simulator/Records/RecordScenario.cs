using Tenure.Protocols.Groups;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Records;

/// <summary>How the store of a run loses confirmed writes, once.</summary>
internal enum DataLoss
{
    None,

    /// <summary>The record disappears, as after an eviction or a restart without persistence.</summary>
    Deletion,

    /// <summary>An earlier content returns, as after a failover to a replica that was behind.</summary>
    Rollback,
}

/// <summary>What the seed decides about a run of an election on a record before it begins.</summary>
/// <param name="FaultPermille">The share of the requests that are lost, late or repeated.</param>
/// <param name="Lease">The lease of all candidates; null if each process has its own.</param>
/// <param name="Unrest">How long the phase with faults lasts.</param>
internal sealed record RecordScenario(
    int Candidates, bool Notifies, int FaultPermille, TimeSpan MaxLatency, DataLoss Loss, TimeSpan? Lease, TimeSpan Unrest)
{
    public const string Election = "e";

    /// <summary>The share of the processes that have the option <see cref="LeaderElectionOptions.FastTakeover"/>.</summary>
    public int FastTakeoverPermille { get; init; }

    /// <summary>Null if the timeouts follow the lease.</summary>
    public TimeSpan? AttemptTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The key of <see cref="SimulatedRecordStore.Data"/>.</summary>
    public string DataKey { get; init; } = GroupFormat.Key;

    public static RecordScenario Draw(RandomStream random)
    {
        DataLoss loss = random.Pick([DataLoss.None, DataLoss.None, DataLoss.Deletion, DataLoss.Rollback]);
        return new RecordScenario(
            Candidates: 2 + random.Below(3),
            Notifies: random.Chance(500),
            FaultPermille: random.Pick([0, 20, 100, 300]),
            MaxLatency: TimeSpan.FromMilliseconds(random.Pick([1, 20, 200])),
            loss,
            // A candidate that has never seen the lost record cannot know a longer lease than its own.
            Lease: loss == DataLoss.None ? null : DrawLease(random),
            Unrest: TimeSpan.FromSeconds(40));
    }

    /// <summary>Gives most processes the fast takeover in a fifth of the runs. It takes no number from another stream.</summary>
    public RecordScenario SometimesWithFastTakeover(ulong seed) =>
        RandomStream.Of(seed, "fast takeover").Chance(200) ? this with { FastTakeoverPermille = 850 } : this;

    public static TimeSpan DrawLease(RandomStream random) => TimeSpan.FromSeconds(2 + random.Below(4));
}
