using Tenure.Explain.Events;

namespace Tenure.Explain.Findings;

/// <summary>
/// Separates elections that no line names. The tokens of one election only rise. So if a log has a new leader with a lower
/// token than before, there may be two rows of tokens, and each row is an election.
/// </summary>
internal sealed class TokenRows
{
    /// <summary>The leader and others report one leadership at nearly the same time, and may name the leader differently.</summary>
    private static readonly TimeSpan Unsharp = TimeSpan.FromSeconds(5);

    /// <summary>Each row begins with its highest token.</summary>
    private readonly List<List<LogEvent>> _rows = [];

    /// <param name="leaders">The events of new leaders without an election's name, in the order of time.</param>
    public TokenRows(IEnumerable<LogEvent> leaders)
    {
        LogEvent[] numbered = [.. leaders.Where(found => found.Number is not null)];
        LogEvent[] begun = [.. numbered.DistinctBy(found => found.Number)];
        Twins = numbered.Join(begun, found => found.Number, found => found.Number, (other, one) => (one, other))
            .Where(pair => pair.one.Who != pair.other.Who && pair.other.Time - pair.one.Time > Unsharp)
            .Select(pair => ((LogEvent, LogEvent)?)pair).FirstOrDefault();
        Fall = FindFall(begun, led => led.Line.File);
        FallBetweenLogs = FindFall(begun, _ => "");
        if (Fall is null) return;

        // From the end, the next token of each row is known, and the closest one is the best guess.
        foreach (LogEvent led in begun.AsEnumerable().Reverse())
        {
            List<LogEvent>? next = _rows.Where(row => row[^1].Number > led.Number).MinBy(row => row[^1].Number);
            if (next is null) _rows.Add([led]);
            else next.Add(led);
        }

        // One low token alone may be that of a former leader, which stalled and wakes up.
        if (_rows.Count(row => row.Count > 1) < 2) _rows.Clear();
    }

    /// <summary>Whether there are several elections, and they can be distinguished.</summary>
    private bool AreApart => _rows.Count > 0;

    /// <summary>Two leaders, of which the later one has a lower token. Null if the tokens of each log only rise.</summary>
    private (LogEvent One, LogEvent Other)? Fall { get; }

    /// <summary>The same in any two logs. It proves no second election, because their clocks can differ.</summary>
    private (LogEvent One, LogEvent Other)? FallBetweenLogs { get; }

    /// <summary>Two leaders with the same token.</summary>
    private (LogEvent One, LogEvent Other)? Twins { get; }

    /// <summary>Returns a name for the election to which an event belongs; nothing if they are not apart.</summary>
    public string ElectionOf(LogEvent found)
    {
        if (!AreApart) return "";
        List<LogEvent> row = _rows.Find(row => row.Exists(led => led.Number == found.Number))
            ?? _rows.Find(row => row.FindLast(led => led.Time <= found.Time)?.Who == found.Who) ?? _rows[0];
        return $"the election with token {row[^1].Number}";
    }

    /// <summary>Returns what the reader has to know about the elections.</summary>
    public IEnumerable<string> Doubts()
    {
        const string ByItself = "no line names them, so explain the logs of each separately";
        if (AreApart)
        {
            yield return "No line names an election, but the tokens rise in more than one sequence. "
                + "So each sequence is shown as a separate election.";
        }
        else if (Fall is (var one, var other))
        {
            yield return $"{one.Who} led with token {one.Number}, and later {other.Who} with token {other.Number}. "
                + $"If these are two elections, {ByItself}.";
        }
        else if (FallBetweenLogs is (var high, var low))
        {
            yield return $"{high.Who} led with token {high.Number}, and later {low.Who} with token {low.Number}. "
                + $"Either their clocks differ by {Words.Of(low.Time - high.Time)} or more, or these are two "
                + "elections. In both cases, the changes and stale writes below may be wrong.";
        }

        if (Twins is (var first, var second))
            yield return $"{first.Who} and {second.Who} both led with token {first.Number}. "
                + $"If these are not two names of one process, there are two elections: {ByItself}.";
    }

    /// <summary>In one log, the order of the lines has to agree with that of their times.</summary>
    private static bool Falls(LogEvent one, LogEvent later) =>
        one.Number > later.Number && (one.Line.File != later.Line.File || one.Line.Number < later.Line.Number);

    /// <summary>Compares each leader with the earlier ones of the same group.</summary>
    private static (LogEvent One, LogEvent Other)? FindFall(IEnumerable<LogEvent> begun, Func<LogEvent, string> group)
    {
        Dictionary<string, LogEvent> highest = [];
        foreach (LogEvent led in begun)
        {
            if (highest.TryGetValue(group(led), out LogEvent? before) && Falls(before, led))
                return (before, led);
            highest[group(led)] = led;
        }

        return null;
    }
}
