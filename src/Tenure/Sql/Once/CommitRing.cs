using System.Globalization;
using Tenure.Protocols.Schedules;

namespace Tenure;

/// <summary>The stored form of a <see cref="CommitHistory"/>: a ring of rows in the table of positions.</summary>
/// <param name="head">The number of the row <see cref="HeadKind"/>; 0 for an empty commit history.</param>
internal sealed class CommitRing(long head)
{
    /// <summary>The kind of the row whose number holds <see cref="Recorded"/> and the next slot.</summary>
    public const string HeadKind = "ledger";

    /// <summary>An entry's number is its tick, followed by one bit for a partial effect and two for its kind.</summary>
    private const int FlagBits = 3;
    private const long PartialFlag = 0b100;
    private const long KindMask = 0b011;

    /// <summary>The last tick that has advanced the position with an entry.</summary>
    public long? Recorded => head < CommitHistory.Capacity ? null : (head / CommitHistory.Capacity) + CommitHistory.NoTick;

    /// <summary>The kind of the row that the next entry replaces.</summary>
    public string NextKind => KindAt(0);

    public static long Encode(TickCommit entry) =>
        (entry.Tick << FlagBits) | (entry.IsPartial ? PartialFlag : 0) | (long)entry.Kind;

    /// <summary>Returns the rows that append these entries, with the new <see cref="Recorded"/>.</summary>
    public List<(string Kind, long Number)> Append(TickCommit[] entries, long? recorded)
    {
        long nextHead = (((recorded - CommitHistory.NoTick) ?? 0) * CommitHistory.Capacity) + SlotAt(entries.Length);
        return [.. entries.Select((entry, offset) => (KindAt(offset), Encode(entry))), (HeadKind, nextHead)];
    }

    /// <summary>Returns a ring whose <see cref="Append"/> overwrites the newest entries.</summary>
    public CommitRing Without(int newest) => new(SlotAt(CommitHistory.Capacity - newest));

    /// <summary>Ends at a missing row, because the entries around a deleted one must not count as neighbors.</summary>
    public IEnumerable<TickCommit> NewestFirst(Dictionary<string, long> rows)
    {
        for (int offset = CommitHistory.Capacity - 1; offset >= 0; offset--)
        {
            if (!rows.TryGetValue(KindAt(offset), out long number)) yield break;
            yield return new(number >> FlagBits, (CommitKind)(number & KindMask), (number & PartialFlag) != 0);
        }
    }

    private long SlotAt(int offset) => (head + offset) % CommitHistory.Capacity;

    private string KindAt(int offset) => string.Create(CultureInfo.InvariantCulture, $"{HeadKind}.{SlotAt(offset)}");
}
