using Tenure.Explain.Events;

namespace Tenure.Explain.Logs;

/// <summary>
/// Puts the events of a log without times in order. Consoles often print none, but tokens rise with each leader. So the
/// highest number that a log has mentioned shows how far it has come.
/// </summary>
internal static class TokenClock
{
    /// <summary>Times before this are no times, but positions in this order.</summary>
    private static readonly TimeSpan First = TimeSpan.FromDays(365);

    public static bool Made(TimeSpan time) => time < First;

    /// <summary>Returns nothing if no event has a number or is about a leader, because then the text may be no log at all.</summary>
    /// <param name="events">The events of one log.</param>
    /// <param name="numbers">The numbers of all logs without times, in ascending order. Tokens can be too large to be positions.</param>
    public static IEnumerable<LogEvent> Order(IReadOnlyList<LogEvent> events, long[] numbers)
    {
        long highest = 0;
        if (!events.Any(found => found.Number is > 0 || found is { IsPlain: false } or { Kind: EventKind.Lost })) yield break;
        foreach (LogEvent found in events)
        {
            highest = Math.Max(highest, Math.Max(found.Number ?? 0, found.Highest ?? 0));
            // A leader begins before anybody can notice that it has replaced another.
            double position = Math.Max(0, Array.BinarySearch(numbers, highest) + 1) + (found.Kind == EventKind.Led ? 0 : 0.5)
                + (found.Line.Number * 1e-7);
            yield return found with { Time = TimeSpan.FromSeconds(position), Until = TimeSpan.FromSeconds(position) };
        }
    }
}
