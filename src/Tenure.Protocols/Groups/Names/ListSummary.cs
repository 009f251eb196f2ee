namespace Tenure.Protocols.Groups;

/// <summary>A list of names as other members know it: a <see cref="NameDigest"/> for each partition.</summary>
/// <param name="digests">Must not change afterwards.</param>
internal sealed class ListSummary(ulong[] digests) : IEquatable<ListSummary>
{
    public static readonly ListSummary Empty = new(new ulong[GroupLayout.NamePartitions]);

    private readonly ulong _hash = digests.Aggregate(0UL, (hash, digest) => SplitMix64.Mix(hash + digest + 1));

    public NameDigest this[int partition] => new(digests[partition]);

    public static ListSummary Of(ILookup<int, string> names)
    {
        ulong[] digests = Empty.ToArray();
        foreach (IGrouping<int, string> partition in names) digests[partition.Key] = NameDigest.Of([.. partition]).Bits;
        return new(digests);
    }

    public ulong[] ToArray() => [.. digests];

    public IEnumerable<int> PartitionsUnlike(ListSummary other) =>
        Equals(other) ? [] : Enumerable.Range(0, digests.Length).Where(partition => this[partition] != other[partition]);

    public bool Equals(ListSummary? other) => _hash == other?._hash;

    public override bool Equals(object? obj) => Equals(obj as ListSummary);

    public override int GetHashCode() => (int)_hash;
}
