using Tenure.Explain.Logs;

namespace Tenure.Explain.Findings;

/// <summary>The end of one leadership.</summary>
/// <param name="LeadershipPeriod">The leadership.</param>
/// <param name="Verdict">Why it ended.</param>
/// <param name="Gap">How long nobody led, as far as the logs show; null if nobody followed.</param>
/// <param name="Timeout">How long a leader may be silent before it is replaced; null if no line shows it.</param>
internal sealed record Change(LeadershipPeriod LeadershipPeriod, Verdict Verdict, TimeSpan? Gap, TimeSpan? Timeout = null)
{
    /// <summary>How long the former leader still acted as one after the next had begun.</summary>
    public TimeSpan? Overlap => LeadershipPeriod.LastAct is { } act && LeadershipPeriod.Next is { } next && !TokenClock.Made(next.From)
        ? act.Until - next.From
        : null;
}
