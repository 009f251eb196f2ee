using System.Text;

namespace Tenure.Protocols.Groups;

/// <summary>What all members of a group must agree on.</summary>
/// <param name="Kind">What the partitions represent.</param>
/// <param name="Count">How many partitions there are.</param>
/// <param name="Hash">Identifies the function that maps keys to partitions. This version knows only one.</param>
internal sealed record GroupLayout(GroupKind Kind, int Count, int Hash = GroupLayout.KnownHash)
{
    public const int KnownHash = 1;

    /// <summary>Names are hashed to this many partitions.</summary>
    public const int NamePartitions = 4096;

    // With these limits, the largest state fits into the 128 KiB of a record.
    public const int MaxPartitions = 32_768;
    public const int MaxReplicatedPartitions = 512;
    public const int MaxInSync = 7;
    public const int MaxMembers = 250;
    public const int MaxMemberNameBytes = 200;
    public const int MaxEvents = 20;
    public const int MaxFormerCounts = 32;

    /// <summary>The layout before the first member has joined.</summary>
    public static readonly GroupLayout None = new(GroupKind.None, 0);

    public static readonly GroupLayout Names = new(GroupKind.Names, NamePartitions);

    public int MinCount => Kind switch
    {
        GroupKind.None or GroupKind.Members => 0,
        GroupKind.Names => NamePartitions,
        _ => 1,
    };

    public int MaxCount => Kind switch
    {
        GroupKind.Partitions => MaxPartitions,
        GroupKind.Replicas => MaxReplicatedPartitions,
        GroupKind.Places => MaxMembers,
        _ => MinCount,
    };

    public static ulong HashOf(string key)
    {
        ulong hash = 0xCBF29CE484222325;
        foreach (byte each in Encoding.UTF8.GetBytes(key)) hash = (hash ^ each) * 0x100000001B3;
        return SplitMix64.Mix(hash);
    }

    /// <summary>
    /// Maps a key to a partition: FNV-1a over its UTF-8 bytes, and then the jump consistent hash of Lamping and Veach
    /// (arXiv 1406.2294). So when a group grows, a key stays where it is or moves to a new partition.
    /// </summary>
    public int PartitionOf(string key)
    {
        ulong hash = HashOf(key);
        long partition = 0;
        for (long jump = 0; jump < Count; jump = ((partition + 1) << 31) / (long)((hash >> 33) + 1))
        {
            partition = jump;
            hash = (hash * 2862933555777941757) + 1;
        }

        return (int)partition;
    }

    public override string ToString() => (Hash == KnownHash ? "" : $"hash function {Hash} and ") + Kind switch
    {
        GroupKind.Partitions => $"{Count} partitions",
        GroupKind.Replicas => $"{Count} partitions with replicas",
        GroupKind.Places => $"{Count} places",
        GroupKind.Names => "a list of names",
        _ => "no partitions",
    };
}

/// <summary>The numbers are stored.</summary>
internal enum GroupKind
{
    None,

    /// <summary>A list of members, without partitions.</summary>
    Members,

    Partitions,

    /// <summary>Each partition has the work of the names that are hashed to it.</summary>
    Names,

    /// <summary>A member owns at most one partition.</summary>
    Places,

    /// <summary>Only a replica in a partition's in-sync set may own it.</summary>
    Replicas,
}
