using Tenure.Explain.Events;

namespace Tenure.Explain.Findings;

/// <summary>Finds the line that shows that somebody led before the first leader of the logs.</summary>
internal static class EarlierEvents
{
    /// <summary>Whoever waits longer than this for a free leadership waits for somebody else.</summary>
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(2);

    /// <param name="chronicle">The events of all logs.</param>
    /// <param name="election">The election.</param>
    /// <param name="first">The first line about a leader or a candidate of that election.</param>
    public static LogEvent? Find(Chronicle chronicle, string election, LogEvent first)
    {
        if (first is { Kind: EventKind.Led, Statement: not null }) return first;
        LogEvent[] before = [.. chronicle.Between(TimeSpan.Zero, first.Time).TakeWhile(found => !ReferenceEquals(found, first))
            .Where(found => found.Election == first.Election)];
        return Clusters.Has(election) ? NewTerm(before, election, first) : Waited(before, first);
    }

    /// <summary>A later term than the first, unless the logs show the cluster's first start or only a member that joins.</summary>
    private static LogEvent? NewTerm(LogEvent[] before, string election, LogEvent first)
    {
        long firstTerm = Clusters.FirstTerm(election);
        bool isNewCluster = before.Any(found => found.Number < firstTerm);
        bool hasJoined = first.Kind != EventKind.Led
            && before.Any(found => found.Kind == EventKind.Started && found.Speaker == first.Speaker);
        return first.Number > firstTerm && !isNewCluster && !hasJoined ? first : null;
    }

    /// <summary>A candidate waited, although the service responded.</summary>
    private static LogEvent? Waited(LogEvent[] before, LogEvent first)
    {
        LogEvent[] own = [.. before.Where(found => found.Speaker == first.Who)];
        // A candidate of Tenure says for whom it waits, so its silence is no sign.
        LogEvent? began = own.LastOrDefault(found =>
            found is { Kind: EventKind.Started, IsPlain: false } or { Kind: EventKind.Campaigned, IsPlain: true });
        return first.Time - began?.Time > Wait && !own.Any(found => found.Kind == EventKind.RenewalFailed) ? began : null;
    }
}
