using Tenure.Explain.Events;
using Tenure.Explain.Findings;

namespace Tenure.Explain.Reports;

/// <summary>The sentences that all reports have in common.</summary>
internal static class Phrases
{
    public static string Name(Cause cause) => cause switch
    {
        Cause.Handover => "handover",
        Cause.Crash => "crash",
        Cause.Pause => "pause",
        Cause.Partition => "partition",
        Cause.SlowDisk => "slow-disk",
        Cause.FullDisk => "full-disk",
        Cause.ClockJump => "clock-jump",
        Cause.Removed => "removed",
        _ => "unknown",
    };

    public static string Name(WriteFate fate) => fate switch
    {
        WriteFate.Refused => "refused",
        WriteFate.Landed => "landed",
        _ => "unguarded",
    };

    public static string Name(Certainty certainty) => certainty switch
    {
        Certainty.Proven => "proven",
        Certainty.Likely => "likely",
        _ => "undecided",
    };

    public static string? Name(ErrorKind error) => error switch
    {
        ErrorKind.TimedOut => "timed-out",
        ErrorKind.Cancelled => "cancelled",
        ErrorKind.Conflict => "conflict",
        ErrorKind.Unavailable => "unavailable",
        ErrorKind.RateLimited => "rate-limited",
        ErrorKind.SlowStorage => "slow-storage",
        ErrorKind.Unreachable => "unreachable",
        ErrorKind.Refused => "refused",
        ErrorKind.Forbidden => "forbidden",
        _ => null,
    };

    public static string Leader(LeadershipPeriod period) => !period.IsNamed
        ? "An earlier leader"
        : period.Number is { } number ? $"{period.Who} ({(Clusters.Has(period.Election) ? "term" : "token")} {number})" : period.Who;

    /// <summary>The sentences with which each report begins.</summary>
    public static IEnumerable<string> Summary(Explanation explanation)
    {
        if (Outcome(explanation) is { } outcome) yield return outcome;
        foreach ((string election, List<LeadershipPeriod> periods) in explanation.Elections) yield return Last(election, periods[^1]);
        if (explanation.StaleWrites.Count > 0 || !explanation.Elections.Keys.All(Clusters.Has)) yield return Writes(explanation);
        (long lines, long recognized, long unknown, _) = explanation.Coverage;
        yield return $"Recognized {recognized:N0} of {lines:N0} lines."
            + (unknown > 0 ? $" Lines about leadership that were not understood: {unknown:N0}." : "");
    }

    /// <summary>Logs can never show that nothing happened, so no sentence says that.</summary>
    private static string? Outcome(Explanation explanation) => explanation.Outcome switch
    {
        Findings.Outcome.NotUnderstood when explanation.Coverage.NotUnderstood == 0 => "Not understood: the leader may have changed.",
        Findings.Outcome.NotUnderstood =>
            "Not understood: the leader may have changed. The recognized lines show no change, but read those quoted below.",
        Findings.Outcome.NoChange when explanation.Elections.Values.Any(all => all.Exists(one => one.HasEndedAsPlanned))
            => "The leaders changed between runs, as they do in a job set. No recognized line shows another change.",
        Findings.Outcome.NoChange => "The recognized lines show no change of the leader. That does not rule one out.",
        Findings.Outcome.NoLeader when explanation.Coverage.Recognized > 0 => "No recognized line proves who led.",
        Findings.Outcome.NoLeader => "No recognized line proves who led. An application has to state it in English, "
            + "such as: worker-1 acquired the lock, token=7",
        _ => null,
    };

    private static string Last(string election, LeadershipPeriod last) =>
        $"The last leader{(election.Length > 0 ? $" of {election}" : "")} that these logs name is {last.Who}"
        + $"{(last.Until is null || last.MayHaveLasted ? "" : ", whose leadership ended")}.";

    /// <summary>What became of the writes of former leaders, in one sentence.</summary>
    private static string Writes(Explanation explanation)
    {
        int passed = explanation.StaleWrites.Count(write => write.Fate != WriteFate.Refused);
        if (passed > 0) return $"Writes of former leaders that were accepted: {passed}. Data may be wrong.";
        if (explanation.StaleWrites.Count > 0) return "The stale writes that these logs show were refused.";
        return explanation.HasWrites
            ? "No recognized write has a stale token."
            : "These logs show no writes with tokens, so they do not show whether one was stale.";
    }

    /// <summary>Who followed whom, and in which election if there are several.</summary>
    public static string Turn(Change change, Explanation explanation)
    {
        LeadershipPeriod period = change.LeadershipPeriod;
        string place = explanation.HasSeveralElections && period.Election.Length > 0 ? $" in {period.Election}" : "";
        if (period.MayHaveLasted)
        {
            string loss = period.IsNamed ? $"stopped following the leader {Leader(period)}"
                : period.Signs[0].Kind == EventKind.NoLeader ? "stopped following its leader"
                : "had no leader";
            string later = period.Next is not { } again ? ""
                : again.Who == period.Signs[0].Speaker ? ", and later became leader itself"
                : $", and later followed {(again.IsNamed ? Leader(again) : "one again")}";
            return $"{period.Signs[0].Speaker} {loss}{place}{later}";
        }

        if (period is { Number: null, Next.Number: null } && period.Next.Who == period.Who && period.IsNamed)
            return $"{period.Who} lost the leadership{place}, and later led again";
        return period.Next is { IsNamed: true } next
            ? $"{Leader(period)} was followed by {Leader(next)}{place}"
            : $"The leadership of {Leader(period)}{place} ended, and these logs name no successor";
    }

    private static string Why(Change change)
    {
        (Cause cause, Certainty certainty, string sentence, _) = change.Verdict;
        string name = cause == Cause.Removed ? "removal" : Name(cause).Replace('-', ' ');
        return certainty switch
        {
            Certainty.Proven => $"The cause was a {name} (proven): {sentence}.",
            Certainty.Likely => $"The cause was likely a {name}: {sentence}.",
            _ => $"The cause is undecided: {sentence}.",
        };
    }

    private static string? Gap(Change change) =>
        change.Gap > TimeSpan.Zero ? $"For {Words.Of(change.Gap.Value)}, these logs show no leader." : null;

    /// <summary>All that is said about a change after <see cref="Turn"/>.</summary>
    public static string Details(Change change) =>
        string.Join(" ", new[] { Why(change), Timeout(change), Gap(change), Overlap(change), Interruption(change) }.OfType<string>());

    private static string? Interruption(Change change) =>
        change.InterruptedTick is { } tick ? $"The job's run for the tick {tick} was interrupted." : null;

    /// <summary>Names the setting that made the change likely.</summary>
    private static string? Timeout(Change change) =>
        change is { Timeout: { } timeout, Verdict.Cause: Cause.Pause or Cause.Partition or Cause.SlowDisk }
            ? $"A leader that is silent for {Words.Of(timeout)} is replaced here."
            : null;

    private static string? Overlap(Change change) => change.Overlap > TimeSpan.Zero && change.Verdict.Cause != Cause.Handover
        ? $"{change.LeadershipPeriod.Who} still considered itself leader for {Words.Of(change.Overlap.Value)} more{Harm(change)}."
        : null;

    private static string Harm(Change change) =>
        Clusters.Has(change.LeadershipPeriod.Election) ? ". It could write nothing in that time, because each write needs a majority" : "";

    public static string Write(StaleWrite write)
    {
        string who = write.Who ?? "A former leader";
        string known = write.Highest is { } highest ? $" The highest token was {highest}." : "";
        string certainty = Name(write.Certainty);
        return write.Fate switch
        {
            WriteFate.Refused => $"A stale write was refused ({certainty}): {who} wrote with {Token(write)}.{known}",
            WriteFate.Landed =>
                $"A STALE WRITE LANDED ({certainty}): {who} wrote with {Token(write)}, and nothing refused it.{known}",
            _ => $"A STALE WRITE LANDED ({certainty}): {who} wrote after another leader had followed. "
                + "The quoted lines show no token, and without one nothing can refuse a write.",
        };
    }

    private static string Token(StaleWrite write) => write.Number is { } number ? $"the old token {number}" : "an old token";
}
