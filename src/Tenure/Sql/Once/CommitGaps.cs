using System.Globalization;

namespace Tenure;

/// <summary>
/// The times in which a job has committed no tick although some may be owed. They outlast the <see cref="CommitRing"/>, so a failed tick
/// can run however many commits have followed it. A gap is two rows of the table of positions, and excludes both of its ends.
/// </summary>
/// <param name="rows">All rows of the job.</param>
internal sealed class CommitGaps(Dictionary<string, long> rows)
{
    /// <summary>A prime, so that so many evenly spaced ticks have a slot each. A gap that loses its slot becomes unknown.</summary>
    private const int Slots = 4093;

    private const string End = ".end";

    /// <summary>The kinds of the rows with the gaps' starts.</summary>
    private IEnumerable<string> Starts => rows.Keys.Where(kind => rows.ContainsKey(kind + End));

    /// <summary>Returns the rows that add a gap. Its slot needs no read, which would make the ticks of other jobs wait or fail.</summary>
    public static (string Kind, long Number)[] Add(long after, long before) => [(SlotOf(before), after), (SlotOf(before) + End, before)];

    public bool Contains(long tick) => Find(tick) is not null;

    /// <summary>Returns the rows that take a tick out of its gap. The part before it stays only if a tick there is undone.</summary>
    public (string Kind, long Number)[] Fill(long tick, long? undoneBefore) => Find(tick) is not { } start ? []
        : undoneBefore > rows[start] && SlotOf(tick) != start ? [(start, tick), .. Add(rows[start], tick)]
        : [(start, tick)];

    /// <summary>Returns the rows that end all gaps at a position that has moved back, because later ticks will commit there.</summary>
    public IEnumerable<(string Kind, long Number)> EndAt(long position) =>
        Starts.Where(start => rows[start + End] > position).Select(start => (start + End, position));

    private static string SlotOf(long before) => string.Create(CultureInfo.InvariantCulture, $"gap.{Math.Abs(before) % Slots}");

    private string? Find(long tick) => Starts.FirstOrDefault(start => rows[start] < tick && tick < rows[start + End]);
}
