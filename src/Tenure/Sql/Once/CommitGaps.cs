using System.Globalization;

namespace Tenure;

/// <summary>
/// The times in which a job has committed no tick although some may be owed. They outlast the <see cref="CommitRing"/>, so a failed tick
/// can run however many commits have followed it. A gap is two rows of the table of positions, and excludes both of its ends.
/// </summary>
/// <param name="rows">All rows of the job.</param>
internal sealed class CommitGaps(Dictionary<string, long> rows)
{
    /// <summary>Beyond this, a new gap replaces the oldest, whose ticks are then unknown.</summary>
    private const int Capacity = 1024;

    public bool Contains(long tick) => Find(tick) is not null;

    /// <summary>Returns the rows that add a gap.</summary>
    public IEnumerable<(string Kind, long Number)> Add(long after, long before, int? usedSlot = null)
    {
        int slot = Enumerable.Range(0, Capacity).Where(each => each != usedSlot).MinBy(each => rows.GetValueOrDefault(EndOf(each)));
        return [(StartOf(slot), after), (EndOf(slot), before)];
    }

    /// <summary>Returns the rows that take a tick out of its gap. The part before it stays only if a tick there is undone.</summary>
    public IEnumerable<(string Kind, long Number)> Fill(long tick, long? undoneBefore) => Find(tick) is not { } slot ? []
        : undoneBefore > rows[StartOf(slot)] ? [(StartOf(slot), tick), .. Add(rows[StartOf(slot)], tick, slot)]
        : [(StartOf(slot), tick)];

    /// <summary>Returns the rows that end all gaps at a position that has moved back, because later ticks will commit there.</summary>
    public IEnumerable<(string Kind, long Number)> EndAt(long position) =>
        Enumerable.Range(0, Capacity).Select(EndOf).Where(kind => rows.GetValueOrDefault(kind) > position).Select(kind => (kind, position));

    private static string StartOf(int slot) => string.Create(CultureInfo.InvariantCulture, $"gap.{slot}");

    private static string EndOf(int slot) => $"{StartOf(slot)}.end";

    private int? Find(long tick) => Enumerable.Range(0, Capacity).Cast<int?>().FirstOrDefault(slot =>
        rows.TryGetValue(StartOf(slot!.Value), out long after) && after < tick && tick < rows.GetValueOrDefault(EndOf(slot.Value)));
}
