using System.Numerics;

namespace Tenure.Protocols.Groups;

/// <summary>
/// The names that a member lists in one partition, in 64 bits. Up to four names keep a hash of 15 bits each, in ascending
/// order. More are folded: the highest bit, seven bits for their number, and the XOR of their hashes.
/// </summary>
internal readonly record struct NameDigest(ulong Bits)
{
    public const int MaxCount = 127;

    private const int MaxUnfolded = 4;
    private const int ShortBits = 15;
    private const int FoldedBits = 56;
    private const ulong ShortMask = (1 << ShortBits) - 1;
    private const ulong FoldedMask = (1UL << FoldedBits) - 1;
    private const ulong FoldedMark = 1UL << 63;

    public int Count => IsFolded ? (int)(Bits >> FoldedBits) & MaxCount : (UsedBits + ShortBits - 1) / ShortBits;

    public int UsedBits => 64 - BitOperations.LeadingZeroCount(Bits);

    private bool IsFolded => Bits >= FoldedMark;

    public static NameDigest Of(IReadOnlyCollection<string> names)
    {
        if (names.Count <= MaxUnfolded)
            return new(names.Select(ShortHash).Order().Aggregate(0UL, (bits, hash) => (bits << ShortBits) | hash));
        ulong count = (ulong)Math.Min(names.Count, MaxCount);
        return new(FoldedMark | (count << FoldedBits) | names.Aggregate(0UL, (bits, name) => bits ^ LongHash(name)));
    }

    /// <summary>Whether this has all names of the other. A folded digest is assumed to have those of a shorter one.</summary>
    public bool Covers(NameDigest other)
    {
        if (this == other) return true;
        if (Count <= other.Count) return false;
        return IsFolded || other.ShortHashes().TrueForAll(ShortHashes().Remove);
    }

    public bool MayContain(string name) => IsFolded || ShortHashes().Contains(ShortHash(name));

    /// <summary>Returns the names that this lacks. If a folded digest also has foreign names, any name may be among them.</summary>
    public string[] FindAbsent(string[] names)
    {
        if (Covers(Of(names))) return [];
        if (IsFolded) return FindSubset(names) is { } present ? [.. names.Where((_, index) => ((present >> index) & 1) == 0)] : names;
        List<ulong> hashes = ShortHashes();
        return [.. names.Where(name => !hashes.Remove(ShortHash(name)))];
    }

    private static ulong ShortHash(string name) => (NameId.HashOf(name) % ShortMask) + 1;

    private static ulong LongHash(string name) => NameId.HashOf(name) & FoldedMask;

    private List<ulong> ShortHashes()
    {
        List<ulong> hashes = [];
        for (ulong rest = Bits; rest != 0; rest >>= ShortBits) hashes.Add(rest & ShortMask);
        return hashes;
    }

    /// <summary>Finds the names whose hashes have this XOR, as a bit for each, by Gaussian elimination over GF(2).</summary>
    private ulong? FindSubset(string[] names)
    {
        if (names.Length > FoldedBits) return null;
        List<(ulong Hash, ulong Subset)> basis = [];
        foreach ((int index, string name) in names.Index()) basis.Add(Reduce(LongHash(name), 1UL << index));
        (ulong rest, ulong found) = Reduce(Bits & FoldedMask, 0);
        return rest == 0 && BitOperations.PopCount(found) == Count ? found : null;

        (ulong, ulong) Reduce(ulong hash, ulong subset)
        {
            foreach ((ulong Hash, ulong Subset) row in basis)
            {
                if ((hash ^ row.Hash) >= hash) continue;
                hash ^= row.Hash;
                subset ^= row.Subset;
            }

            return (hash, subset);
        }
    }
}
