using Tenure.Explain.Events;
using Tenure.Explain.Lines;
using Tenure.Explain.Logs;

namespace Tenure.Explain.Findings;

/// <summary>What the logs of an incident say.</summary>
/// <param name="Elections">The named leaders of each election, in the order of time.</param>
/// <param name="Changes">Each change of a leader, and its cause.</param>
/// <param name="StaleWrites">The writes of former leaders.</param>
/// <param name="Logs">The logs that were read.</param>
/// <param name="Notes">What the reader has to know about all of this, in whole sentences.</param>
internal sealed record Explanation(
    IReadOnlyDictionary<string, List<LeadershipPeriod>> Elections,
    IReadOnlyList<Change> Changes,
    IReadOnlyList<StaleWrite> StaleWrites,
    IReadOnlyList<LogFile> Logs,
    IReadOnlyList<string> Notes)
{
    /// <summary>When the last log ends.</summary>
    public TimeSpan End { get; private init; }

    /// <summary>The failures that the logs report besides the changes.</summary>
    public IReadOnlyList<Warning> Warnings { get; private init; } = [];

    public Coverage Coverage { get; } = Coverage.Of(Logs);

    /// <summary>Whether the logs say on which day they were written. Otherwise the day of each time is that of a file.</summary>
    public bool HasDates => Logs.Any(log => log.HasDate);

    public bool HasSeveralElections { get; } =
        Changes.Select(change => change.LeadershipPeriod.Election).Union(Elections.Keys).Count() > 1;

    public Outcome Outcome => Changes.Count > 0 ? Outcome.Changed
        : Coverage.NotUnderstood > 0 || Logs.Any(IsReversed) ? Outcome.NotUnderstood
        : Elections.Count > 0 ? Outcome.NoChange
        : Outcome.NoLeader;

    /// <summary>Whether any line reports a write with a token, stale or not.</summary>
    public bool HasWrites => Logs.SelectMany(log => log.Events)
        .Any(found => found is { Kind: EventKind.WriteAccepted or EventKind.WriteRefused, Number: not null });

    /// <summary>Explains the logs of each cluster by themselves, and puts the responses together.</summary>
    public static Explanation Of(IReadOnlyList<LogFile> logs)
    {
        logs = [.. logs.Select(log => log.InOrder())];
        LogFile.ShareOrder(logs);
        Explanation[] parts = [.. ClusterSorter.Sort(logs).Select(group => Of(group.Files, group.Cluster))];
        return parts is [var only] ? only : new Explanation(
            parts.SelectMany(part => part.Elections).GroupBy(election => election.Key)
                .ToDictionary(same => same.Key, same => same.SelectMany(election => election.Value).ToList()),
            [.. parts.SelectMany(part => part.Changes).OrderBy(change => change.LeadershipPeriod.Until)],
            [.. parts.SelectMany(part => part.StaleWrites)],
            logs,
            [.. parts.SelectMany(part => part.Notes).Distinct()])
        {
            End = parts.Select(part => part.End).DefaultIfEmpty().Max(),
            Warnings = [.. parts.SelectMany(part => part.Warnings)],
        };
    }

    private static Explanation Of(IReadOnlyList<LogFile> logs, string? cluster)
    {
        HashSet<string?> timed = [.. logs.Where(log => log.HasTimes).SelectMany(ElectionsIn)];
        LogFile[] timeless = [.. logs.Where(log => !log.HasTimes && log.IsOrdered
            && (timed.Overlaps(ElectionsIn(log)) || (logs.Count > 1 && !log.Events.Any(found => found.Number is not null))))];
        Chronicle chronicle = Chronicle.Of([.. logs.Except(timeless).Where(log => !IsReversed(log))], cluster);
        List<string> notes = [.. logs.Select(log => log.Change).OfType<SummerTime>().Take(1).Select(Note)];
        notes.AddRange([.. chronicle.Notes, .. Names.Doubts(logs), .. timeless.Select(Timeless)]);
        notes.AddRange(logs.Where(IsReversed).Select(log =>
            $"'{log.Name}' was left out, because its newest line comes first. Reverse its lines, such as with tac."));
        notes.AddRange(logs.Where(log => log.Dropped > 0).Select(LeftOut));
        notes.AddRange(logs.Where(log => log.IsTruncated).Select(log => $"'{log.Name}' is truncated, so its later lines are missing."));
        LeadershipPeriod[] periods = [.. TimelineBuilder.Build(chronicle, notes).SelectMany(all => all)];
        TimeSpan shutdown = Shutdown(chronicle);
        Change[] changes =
        [
            .. periods.Where(period => period is { Until: not null, HasEndedAsPlanned: false } && !IsPrelude(period))
                .Select(period => Change(new Scene(chronicle, period)))
                .Where(change => !IsPartOfShutdown(change, shutdown)).OrderBy(change => change.LeadershipPeriod.Until),
        ];
        LeadershipPeriod[] named = [.. periods.Where(period => period.IsNamed)];
        return new Explanation(
            named.GroupBy(period => period.Election).ToDictionary(same => same.Key, same => same.ToList()),
            changes,
            new WriteAudit(chronicle, [.. named.Where(period => !Clusters.Has(period.Election))]).Find(),
            logs,
            notes)
        {
            End = chronicle.Pulses.Values.Select(pulse => pulse.Last).DefaultIfEmpty().Max(),
            Warnings = Warning.Besides(chronicle, changes),
        };
    }

    /// <summary>The meaning of a line depends on those before it, so such a log would give false findings.</summary>
    private static bool IsReversed(LogFile log) => log.IsNewestFirst && log.Events.Any();

    private static string Note(SummerTime change) => change.IsEnd
        ? "Summer time ended during these logs. The times below continue in summer time, so that they are in order."
        : "Summer time began during these logs. The times below continue without it, so that no hour is missing.";

    private static IEnumerable<string?> ElectionsIn(LogFile log) =>
        log.Events.Where(found => found.Kind is EventKind.Led or EventKind.Seen).Select(found => found.Election);

    private static string Timeless(LogFile log) =>
        $"'{log.Name}' was left out, because it has no timestamps to order it among the others. Explain it separately.";

    private static string LeftOut(LogFile log) =>
        $"'{log.Name}' has too many events, and {log.Dropped:N0} were left out. So changes and stale writes may be "
        + "missing. Explain only the hours of the incident.";

    private static Change Change(Scene scene)
    {
        LeadershipPeriod period = scene.Period;
        LogEvent? end = period.Ends.Find(end => end.Time <= period.Next?.From && !TokenClock.Made(end.Time));
        return new Change(period, CauseFinder.Find(scene), period.Next?.From - end?.Time, scene.Timeout())
        {
            InterruptedTick = scene.Around(Scene.LongestLease, EventKind.Interrupted)
                .FirstOrDefault(found => found.Election == period.Election && found.Who == period.Who)?.Reason,
        };
    }

    /// <summary>That somebody led before the logs began is news only if they show no other change.</summary>
    private static bool IsPrelude(LeadershipPeriod period) => period is { IsNamed: false, Onset: { } onset, Next: { Until: not null } next }
        && ReferenceEquals(onset, next.Start) && Clusters.Has(period.Election);

    /// <summary>While a whole cluster is stopped, its leader changes and loses its majority without meaning.</summary>
    private static bool IsPartOfShutdown(Change change, TimeSpan shutdown) =>
        change.Verdict.Cause == Cause.Handover
            ? change.LeadershipPeriod.Until >= shutdown - Scene.Unsharp
            : Clusters.Has(change.LeadershipPeriod.Election) && change.LeadershipPeriod.Onset!.Time >= shutdown;

    /// <summary>
    /// When the whole group was stopped: from then on, leaders change without meaning. That is when half of the
    /// processes have written their last word.
    /// </summary>
    private static TimeSpan Shutdown(Chronicle chronicle)
    {
        Dictionary<string, LogEvent> last = [];
        foreach (LogEvent found in chronicle.Of(EventKind.Started).Concat(chronicle.Of(EventKind.Stopping)).OrderBy(found => found.Time))
            last[found.Speaker!] = found;
        TimeSpan[] stops = [.. last.Values.Where(found => found.Kind == EventKind.Stopping).Select(found => found.Time).Order()];
        return stops.Length > 1 && stops.Length * 2 > chronicle.Pulses.Count
            ? stops[Math.Min(stops.Length - 1, chronicle.Pulses.Count / 2)]
            : TimeSpan.MaxValue;
    }
}
