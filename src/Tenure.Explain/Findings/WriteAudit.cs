using System.Text.RegularExpressions;
using Tenure.Explain.Events;
using Tenure.Explain.Logs;

namespace Tenure.Explain.Findings;

/// <summary>Finds the writes of former leaders, and what became of them. Only explicit tokens show that a write was stale.</summary>
/// <param name="chronicle">The events of all logs.</param>
/// <param name="periods">The leaderships that have tokens. The terms of a cluster are none.</param>
internal sealed partial class WriteAudit(Chronicle chronicle, IReadOnlyList<LeadershipPeriod> periods)
{
    /// <summary>A write that was under way may end so long after its writer has noticed the loss.</summary>
    private static readonly TimeSpan Late = TimeSpan.FromSeconds(5);

    private readonly ILookup<long?, LeadershipPeriod> _byNumber = periods.ToLookup(period => period.Number);
    private readonly ILookup<string, LeadershipPeriod> _byName = periods.ToLookup(period => period.Who);

    /// <summary>Whether the logs are of one election, so that all tokens can be compared.</summary>
    private readonly bool _isOne = periods.Select(period => period.Election).Distinct().Count() <= 1;

    /// <summary>Whether writes have tokens here, although not every line shows them.</summary>
    private readonly bool _hasTokens = chronicle.Of(EventKind.WriteAccepted).Any(write => write.Number is not null);

    public IReadOnlyList<StaleWrite> Find() =>
    [
        .. chronicle.Of(EventKind.WriteRefused).Where(IsOfLeader).GroupBy(write => (write.Number, Election(write)))
            .Select(writes => Refused([.. writes])),
        .. Accepted().Aggregate(new List<StaleWrite>(), Join),
    ];

    /// <summary>The writer and the store both report a write.</summary>
    private static List<StaleWrite> Join(List<StaleWrite> writes, StaleWrite next)
    {
        if (writes.Count > 0 && writes[^1] is { } last && last.Who == next.Who
            && next.Proof[^1].Time - last.Proof[^1].Until < Scene.Unsharp)
            writes[^1] = last with { Number = last.Number ?? next.Number, Proof = [.. last.Proof.Union(next.Proof)] };
        else writes.Add(next);
        return writes;
    }

    /// <summary>The writer and the fence both report a refusal.</summary>
    private StaleWrite Refused(LogEvent[] writes)
    {
        LeadershipPeriod? period = Holder(writes[0]);
        long? highest = writes.Max(write => write.Highest) ?? period?.Next?.Number;
        return new StaleWrite(
            WriteFate.Refused,
            period?.Who ?? writes.Select(write => write.Who).FirstOrDefault(who => who is not null),
            writes[0].Number,
            highest,
            writes);
    }

    /// <summary>Goes through the accepted writes in the order of time, and compares each with the highest token before it.</summary>
    private IEnumerable<StaleWrite> Accepted()
    {
        // Tokens of different elections cannot be compared.
        Dictionary<string, LogEvent> highest = [];
        foreach (LogEvent write in chronicle.Of(EventKind.WriteAccepted).OrderBy(found => found.Until))
        {
            if (Election(write) is not { } election) continue;
            LogEvent? before = highest.GetValueOrDefault(election);
            if (Stale(write, before) is { } stale) yield return stale;
            if (write.Number is not null && !(before?.Number >= write.Number)) highest[election] = write;
        }
    }

    private StaleWrite? Stale(LogEvent write, LogEvent? highest)
    {
        LeadershipPeriod? period = Holder(write);
        LogEvent? next = period?.Next?.Start;
        if (write.Number is { } token)
        {
            LogEvent? higher = highest?.Number > token && IsLater(write, highest)
                ? highest
                : period is not null && next is not null && IsLater(write, next) ? next : null;
            if (higher is null || IsCountedLate(write, higher) || (period is null && IsCut(write, higher))) return null;
            if (period is null && !IsFenced(write) && !_byNumber.Contains(higher.Number)) return null;
            return new StaleWrite(WriteFate.Landed, period?.Who ?? write.Who, token, higher.Number, [higher, write]);
        }

        // The store has to name the writer, and the tokens of both leaderships have to show that it was replaced.
        return !_hasTokens && write.Who is not null && next?.Number > period?.Number && IsLater(write, next) && !HadEnded(period, write)
            ? new StaleWrite(WriteFate.Unguarded, period.Who, Number: null, next.Number, [next, write])
            : null;
    }

    /// <summary>Whether the line itself calls its number a fencing token. Otherwise a leadership has to have that number.</summary>
    private static bool IsFenced(LogEvent write) => !write.IsPlain || Fencing().IsMatch(write.Line.Text);

    /// <summary>Maps and graphics drivers have numbered fences, too.</summary>
    [GeneratedRegex(@"\bfenc(?:ing|ed\b|e[=""_]|e\b.*token)|token.*\bfence\b", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Fencing();

    /// <summary>
    /// Tenure's fences count their writes, and log the sum a second later, or after a pause. So such a line does not
    /// show when the write was. It counts only if more of them keep coming.
    /// </summary>
    private static bool IsCountedLate(LogEvent write, LogEvent higher) =>
        !write.IsPlain && (write.Time < higher.Time || write.Until - write.Time < Late);

    /// <summary>Whether the line ends in the middle of the present token, as the last one of a log may.</summary>
    private static bool IsCut(LogEvent write, LogEvent higher) =>
        write.Count == 1 && write.Line.Text.EndsWith($"{write.Number}", StringComparison.Ordinal)
        && $"{higher.Number}".StartsWith($"{write.Number}", StringComparison.Ordinal);

    /// <summary>Applications refuse all sorts of things. Only the refusal of a former leader counts.</summary>
    private bool IsOfLeader(LogEvent write)
    {
        if (!write.IsPlain) return true;
        if (write.Number is null) return false;
        LeadershipPeriod? period = Holder(write);
        return write.Highest > write.Number
            ? period is not null || _byNumber.Contains(write.Highest) || IsFenced(write)
            : period?.Next?.From <= write.Until + Late;
    }

    /// <summary>
    /// Whether the writer had given up its leadership, or knew for a while that it was lost. Then it wrote something
    /// else.
    /// </summary>
    private static bool HadEnded(LeadershipPeriod period, LogEvent write) => period.Ends.Any(end =>
        end.Speaker == period.Who && end.Until < write.Until && (end.Kind == EventKind.Resigned || write.Until - end.Until > Late));

    /// <summary>The election to which a write belongs; null if there are several, and nothing shows which it is.</summary>
    private string? Election(LogEvent write) => write.Election ?? (_isOne ? "" : Holder(write)?.Election);

    /// <summary>The leadership that the writer assumed it held. In different elections, several can have the same token.</summary>
    private LeadershipPeriod? Holder(LogEvent write)
    {
        if (write.Number is not { } token) return _byName[write.Who ?? write.Speaker!].LastOrDefault(period => period.From <= write.Until);
        IEnumerable<LeadershipPeriod> same = _byNumber[token];
        return _isOne ? same.LastOrDefault() : same.LastOrDefault(period => period.Election == write.Election)
            ?? same.LastOrDefault(period => period.Who == write.Who || period.Who == write.Speaker) ?? same.LastOrDefault();
    }

    /// <summary>
    /// Lines of one log are in order if their times are equal: <c>kubectl</c> prints one pod after the other. Those of
    /// two logs must be apart by more than their clocks may differ.
    /// </summary>
    private static bool IsLater(LogEvent write, LogEvent other)
    {
        if (TokenClock.Made(write.Time) != TokenClock.Made(other.Time)) return false;
        Lines.LogLine last = write.Last ?? write.Line;
        if (last.File != other.Line.File) return write.Until > other.Time + Scene.Unsharp;
        return write.Until == other.Time ? last.Number > other.Line.Number : write.Until > other.Time;
    }
}
