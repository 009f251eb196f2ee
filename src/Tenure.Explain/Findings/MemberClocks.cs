using Tenure.Explain.Events;
using Tenure.Explain.Logs;

namespace Tenure.Explain.Findings;

/// <summary>
/// Finds the members of a cluster whose clocks are wrong. The members that elect a leader learn of it in the same
/// moment. Others may learn of it later, but nobody before the leader itself.
/// </summary>
internal sealed class MemberClocks
{
    /// <summary>So many of the newest lines about leaders are compared, each with each.</summary>
    private const int Max = 100;

    /// <summary>Some logs have whole seconds only.</summary>
    private static readonly TimeSpan Unsharp = TimeSpan.FromSeconds(1.5);

    private readonly LogEvent[] _news;
    private readonly Dictionary<string, TimeSpan> _shifts = [];

    /// <param name="events">The events of all logs, with the names of their writers.</param>
    public MemberClocks(IEnumerable<LogEvent> events)
    {
        _news =
        [
            .. events.Where(IsNews).OrderBy(found => found.Time)
                .DistinctBy(found => (found.Election, found.Number, found.Speaker)).TakeLast(Max),
        ];
        while (BestGuess() is { } guess) _shifts[guess.Member] = guess.Shift;
    }

    /// <summary>Shows the reader which times are not those of the logs.</summary>
    public IEnumerable<string> Notes => _shifts.Select(shift =>
        $"The clock of {shift.Key} is about {Words.Of(shift.Value.Duration())} "
        + $"{(shift.Value > TimeSpan.Zero ? "behind" : "ahead of")} that of other members, "
        + "judged by when each learned of the same leaders. The times below are corrected.");

    /// <summary>Returns what has to be added to the times of a process.</summary>
    public TimeSpan ShiftOf(string process) => _shifts.GetValueOrDefault(process);

    public LogEvent Correct(LogEvent found) => _shifts.TryGetValue(found.Speaker!, out TimeSpan shift)
        ? found with { Time = found.Time + shift, Until = found.Until + shift }
        : found;

    private static bool IsNews(LogEvent found) =>
        found is { Kind: EventKind.Led or EventKind.Seen, Number: not null, Election: { } election }
        && Clusters.Has(election) && !TokenClock.Made(found.Time);

    /// <summary>Of equal guesses, the largest shift is best, because news may come late but not early.</summary>
    private Guess? BestGuess() => _news.Select(found => found.Speaker!).Except(_shifts.Keys)
        .SelectMany(Guesses).MaxBy(guess => (guess.Support, guess.Shift));

    /// <summary>One late line proves nothing. A line that is too early does, and so does one distance twice.</summary>
    private IEnumerable<Guess> Guesses(string member)
    {
        Pair[] pairs = [.. PairsOf(member)];
        if (pairs.Any(pair => pair.Agrees(TimeSpan.Zero))) yield break;
        bool isWrong = pairs.Any(pair => pair.IsImpossible(TimeSpan.Zero));
        foreach (TimeSpan shift in pairs.Select(pair => pair.Distance))
        {
            Pair[] agreed = [.. pairs.Where(pair => pair.Agrees(shift))];
            bool isProven = isWrong || agreed.DistinctBy(pair => pair.Own.Number).Count() > 1;
            if (isProven && !pairs.Any(pair => pair.IsImpossible(shift)))
                yield return new Guess(member, shift, agreed.Length);
        }
    }

    private IEnumerable<Pair> PairsOf(string member) =>
        from own in _news
        where own.Speaker == member
        from other in _news
        where other.Speaker != member && other.Election == own.Election && other.Number == own.Number
        select new Pair(own, Correct(other));

    private sealed record Guess(string Member, TimeSpan Shift, int Support);

    /// <summary>The lines in which two members learn of one leader.</summary>
    private sealed record Pair(LogEvent Own, LogEvent Other)
    {
        public TimeSpan Distance => Other.Time - Own.Time;

        public bool Agrees(TimeSpan shift) => (Distance - shift).Duration() <= Unsharp;

        /// <summary>Whether the leader would be the later one to know.</summary>
        public bool IsImpossible(TimeSpan shift) =>
            !Agrees(shift) && (Distance > shift ? Other : Own).Kind == EventKind.Led;
    }
}
