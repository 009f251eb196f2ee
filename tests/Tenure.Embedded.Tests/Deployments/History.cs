namespace Tenure.Embedded.Tests.Deployments;

/// <summary>What one process has printed, as <see cref="ReplicaProgram"/> does.</summary>
/// <param name="KilledAt">A dead process leads no longer, whatever its lease says.</param>
internal sealed record Printed(string Name, IReadOnlyList<string> Lines, TimeSpan? KilledAt = null);

/// <summary>The time in which a work could rely on its lease: until that expired, the work returned, or the process died.</summary>
internal sealed record Lead(string Name, long Token, TimeSpan From, TimeSpan Until);

/// <summary>A value of the counter. A read has the time of its beginning, and a write that of its confirmation.</summary>
internal sealed record Access(string Name, long Value, TimeSpan At);

/// <summary>The leaderships, reads and confirmed writes of a cluster's processes, and the guarantees that they must keep.</summary>
internal sealed class History(IReadOnlyList<Printed> processes)
{
    public Lead[] Leads => field ??= [.. processes.SelectMany(LeadsOf).OrderBy(lead => lead.From)];

    public Access[] Reads => field ??= AccessesOf("read");

    public Access[] Writes => field ??= AccessesOf("wrote");

    public string[] Violations() => [.. Overlaps(), .. FallingTokens(), .. LostWrites()];

    /// <summary>The longest time between these two in which no work ran.</summary>
    public TimeSpan LongestGap(TimeSpan from, TimeSpan until)
    {
        TimeSpan longest = TimeSpan.Zero, covered = from;
        foreach (Lead lead in Leads.Where(lead => lead.From < until))
        {
            longest = Max(longest, lead.From - covered);
            covered = Max(covered, lead.Until);
        }

        return Max(longest, until - covered);
    }

    private static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;

    private static long[][] NumbersOf(Printed process, string word) =>
    [
        .. process.Lines.Where(line => line.StartsWith($"{word} ", StringComparison.Ordinal))
            .Select(line => line.Split(' ')[1..].Select(long.Parse).ToArray()),
    ];

    /// <summary>A process could get one token twice, so each end of a work closes a leadership.</summary>
    private static IEnumerable<Lead> LeadsOf(Printed process)
    {
        Lead? open = null;
        foreach (string[] words in process.Lines.Select(line => line.Split(' ')))
        {
            if (words is ["holds", var token, var at, var until])
            {
                open = (open ?? new(process.Name, long.Parse(token), new(long.Parse(at)), default)) with { Until = new(long.Parse(until)) };
            }
            else if (words is ["ends", _, var ended] && open is not null)
            {
                yield return EndBy(open, new(long.Parse(ended)));
                open = null;
            }
        }

        if (open is not null) yield return EndBy(open, process.KilledAt ?? TimeSpan.MaxValue);

        static Lead EndBy(Lead lead, TimeSpan end) => end < lead.Until ? lead with { Until = Max(lead.From, end) } : lead;
    }

    private Access[] AccessesOf(string word) =>
    [
        .. processes.SelectMany(process => NumbersOf(process, word).Select(line => new Access(process.Name, line[0], new(line[1]))))
            .OrderBy(access => access.At),
    ];

    private IEnumerable<string> Overlaps() =>
        from index in Enumerable.Range(0, Leads.Length)
        from later in Leads.Skip(index + 1).TakeWhile(later => later.From < Leads[index].Until)
        select $"two leaders at once: {Leads[index]} and {later}";

    private IEnumerable<string> FallingTokens() => Leads.Zip(Leads.Skip(1))
        .Where(pair => pair.Second.Token <= pair.First.Token)
        .Select(pair => $"a token does not rise: {pair.First}, then {pair.Second}");

    /// <summary>Each write adds one to what it has read. After a loss, a read finds less, or a value is confirmed again.</summary>
    private IEnumerable<string> LostWrites()
    {
        foreach (IGrouping<long, Access> same in Writes.GroupBy(write => write.Value).Where(same => same.Count() > 1))
            yield return $"a write is lost: {string.Join(" and ", same)} were confirmed";
        Access? highest = null;
        int next = 0;
        foreach (Access read in Reads)
        {
            for (; next < Writes.Length && Writes[next].At < read.At; next++)
            {
                if (highest is null || Writes[next].Value > highest.Value) highest = Writes[next];
            }

            if (read.Value < highest?.Value) yield return $"a write is lost: {highest} was confirmed before the read {read}";
        }
    }
}
