namespace Tenure.Protocols.Groups;

/// <summary>
/// A name in four bytes: its partition, and 20 bits of its hash. Without these bits, it means all names of the partition.
/// Two names with the same id are held and set aside together.
/// </summary>
internal readonly record struct NameId(uint Value)
{
    private const int HashBits = 20;
    private const uint HashMask = (1 << HashBits) - 1;

    public int Partition => (int)(Value >> HashBits);

    public bool IsWholePartition => (Value & HashMask) == 0;

    public static NameId OfPartition(int partition) => new((uint)partition << HashBits);

    public static NameId Of(string name) => Of(new WorkKey(GroupLayout.Names.PartitionOf(name), name));

    public static NameId Of(WorkKey key) => new(OfPartition(key.Partition).Value + (uint)(HashOf(key.Name!) % HashMask) + 1);

    /// <summary>A second hash, which is independent of the name's partition.</summary>
    public static ulong HashOf(string name) => SplitMix64.Mix(GroupLayout.HashOf(name));
}
