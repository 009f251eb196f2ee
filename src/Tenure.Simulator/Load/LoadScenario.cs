using Tenure.Node.Snapshots;
using Tenure.Raft;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Load;

/// <summary>The cluster of a run under load, and what limits it. Links and loops are slower than real ones, to keep a run cheap.</summary>
internal sealed record LoadScenario(LoadKind Kind, NodeSettings Nodes, int BytesPerSecond, bool HasCheckpoints)
{
    /// <summary>As in production, only leases that are seldom renewed get a checkpoint.</summary>
    private static readonly TimeSpan Checkpoints = HeldLease.TimeToLive * 0.4;

    /// <summary>The library counts its key after each renewal. At a leader whose loop is full, that waits for its turn.</summary>
    public bool HasPromptReads => Kind != LoadKind.SlowApplying;

    public static LoadScenario Draw(ulong seed)
    {
        RandomStream random = RandomStream.Of(seed, "load");
        LoadKind kind = (seed % 8) switch
        {
            2 => LoadKind.LongEntries,
            3 or 7 => LoadKind.Standbys,
            _ => random.Pick([.. Enum.GetValues<LoadKind>().Except([LoadKind.Standbys, LoadKind.LongEntries])]),
        };
        bool hasCheckpoints = random.Chance(300);
        NodeSettings nodes = new()
        {
            ClusterId = 1,
            Members = NodeSettings.NumberedMembers(random.Chance(750) ? 3 : 5),
            RaftOptions = id => new RaftOptions { Id = id },
            HasUsers = random.Chance(500),
            SegmentBytes = 64 << 10,
            MaxCost = LongEntryTrial.Keys - 1,
            Snapshots = kind == LoadKind.Snapshot ? SnapshotPolicy.Default with { Entries = TransferTrial.Values } : SnapshotPolicy.Default,
            Checkpoints = (_, _) => hasCheckpoints ? Checkpoints : null,
        };
        return new LoadScenario(kind, nodes, (100 + random.Below(200)) << 10, hasCheckpoints);
    }

    public override string ToString() => $"{Kind} with {Nodes.Members.Count} members, {BytesPerSecond >> 10} KiB/s"
        + (Nodes.HasUsers ? ", users" : "") + (HasCheckpoints ? ", checkpoints" : "");
}

internal enum LoadKind
{
    /// <summary>An import fills the members' uplinks.</summary>
    FullUplinks,

    /// <summary>An import is faster than the link to one follower.</summary>
    SlowFollower,

    /// <summary>An import has more entries than the members can apply.</summary>
    SlowApplying,

    /// <summary>A follower has missed so much that it needs a snapshot.</summary>
    Snapshot,

    /// <summary>A follower has missed as much, but the leader still has the log.</summary>
    LongLog,

    /// <summary>A follower falls far behind, while the leaders of elections resign or fail.</summary>
    Standbys,

    /// <summary>Single entries take seconds to apply.</summary>
    LongEntries,
}
