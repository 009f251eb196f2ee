using Tenure.Explain.Events;
using Tenure.Explain.Findings;
using Tenure.Explain.Findings.Faults;
using Tenure.Explain.Logs;

namespace Tenure.Explain.Reports;

/// <summary>Puts a finding into words.</summary>
internal static class FindingPhrases
{
    /// <summary>So many losses are named. A replica may run the jobs of hundreds of tenants.</summary>
    private const int MaxLosses = 5;

    /// <summary>What ended, and who went on with it.</summary>
    public static string Title(Finding finding, Explanation explanation) => finding switch
    {
        { Verdict.Fault: { } fault } =>
            $"{fault.Who} reported {fault.Name} in {Words.List(Shorten([.. fault.Elections], "more"))}{Period(fault, explanation)}",
        { Verdict.Cause: Cause.TwoLeaders } => $"{Elections(finding)} had two leaders at a time",
        { Verdict.Cause: Cause.OldToken } => $"The tokens of {Elections(finding)} did not rise",
        { Change: { } change } => OfChange(change, explanation),
        _ => Losses(finding),
    };

    /// <summary>All that is said about a finding after its <see cref="Title"/>.</summary>
    public static string Details(Finding finding) => string.Join(" ", Sentences(finding).OfType<string>());

    private static string?[] Sentences(Finding finding) => finding switch
    {
        { Verdict.Fault: { } fault } =>
        [
            .. fault.Details.Take(1).Select(details => $"Its details: {Secrets.Hide(details)}."),
            finding.Losses.Count > 0 ? $"Likely because of that, {Losses(finding)}." : null,
        ],
        { Change: { } change } => [Why(finding.Verdict), Timeout(change), Gap(change), Overlap(change)],
        _ => [Why(finding.Verdict)],
    };

    private static string Period(Fault fault, Explanation explanation) => fault.End switch
    {
        null => fault.IsOpen ? ", and logged no end of it" : "",
        var end when TokenClock.Made(end.Time) => end.Kind == EventKind.FaultEnded ? ", and later its end" : " until its restart",
        var end => $" until {(end.Kind == EventKind.FaultEnded ? "" : "its restart at ")}{explanation.When(end.Time)}",
    };

    private static string Elections(Finding finding) =>
        Words.List(Shorten([.. finding.Losses.Select(loss => loss.Name).Distinct()], "more"));

    private static string Losses(Finding finding)
    {
        string verb = finding.Verdict.Cause == Cause.Handover ? "gave up" : "lost";
        string[] parts = [.. finding.Losses.DistinctBy(loss => (loss.Who, loss.Kind, loss.Name))
            .GroupBy(loss => loss.Who).OrderBy(own => (own.Min(loss => loss.Kind), own.Key))
            .Select(own => $"{own.Key} {verb} {Words.List(Shorten([.. own.OrderBy(loss => loss.Kind).Select(Thing)], "more"))}")];
        return string.Join("; ", Shorten(parts, "more replicas lost their work"));
    }

    private static string[] Shorten(string[] items, string rest) =>
        items.Length > MaxLosses ? [.. items.Take(MaxLosses - 1), $"{items.Length - MaxLosses + 1:N0} {rest}"] : items;

    private static string Thing(Loss loss) => loss switch
    {
        { Kind: WorkKind.Group, Names: > 0 and var names } => $"{Count(names, "name")} of the group {loss.Name}",
        { Kind: WorkKind.Group, Partitions: > 0 and var count } => $"{Count(count, "partition")} of the group {loss.Name}",
        { Kind: WorkKind.Group } => $"its membership in the group {loss.Name}",
        { Kind: WorkKind.Partition } => $"the partition {loss.Name}{Successor(loss)}",
        { Kind: WorkKind.Job } => $"the job {loss.Name}{Successor(loss)}",
        _ => $"the leadership of {loss.Name}{Successor(loss)}",
    };

    private static string Count(long? count, string unit) => count == 1 ? $"its one {unit}" : $"its {count:N0} {unit}s";

    private static string Successor(Loss loss)
    {
        if (loss.Next is not { } next) return "";
        bool hasGap = loss is { Kind: WorkKind.Leader, End: { } end, Takeover: { } takeover } && !TokenClock.Made(end.Time)
            && takeover.Time - end.Time >= Scene.Unsharp;
        return $" (next: {next}{(hasGap ? $", {Words.Of(loss.Takeover!.Time - loss.End!.Time)} later" : "")})";
    }

    /// <summary>Who followed whom, and in which election if there are several.</summary>
    private static string OfChange(Change change, Explanation explanation)
    {
        LeadershipPeriod period = change.LeadershipPeriod;
        string place = explanation.HasSeveralElections && period.Election.Length > 0 ? $" in {period.Election}" : "";
        if (period.MayHaveLasted)
        {
            string loss = period.IsNamed ? $"stopped following the leader {Phrases.Leader(period)}"
                : period.Signs[0].Kind == EventKind.NoLeader ? "stopped following its leader"
                : "had no leader";
            string later = period.Next is not { } again ? ""
                : again.Who == period.Signs[0].Speaker ? ", and later became leader itself"
                : $", and later followed {(again.IsNamed ? Phrases.Leader(again) : "one again")}";
            return $"{period.Signs[0].Speaker} {loss}{place}{later}";
        }

        if (period is { Number: null, Next.Number: null } && period.Next.Who == period.Who && period.IsNamed)
            return $"{period.Who} lost the leadership{place}, and later led again";
        return period.Next is { IsNamed: true } next
            ? $"{Phrases.Leader(period)} was followed by {Phrases.Leader(next)}{place}"
            : $"The leadership of {Phrases.Leader(period)}{place} ended, and these logs name no successor";
    }

    private static string Why(Verdict verdict)
    {
        (Cause cause, Certainty certainty, string sentence, _) = verdict;
        string name = cause switch
        {
            Cause.Removed => "a removal",
            Cause.Outage => "an outage",
            Cause.WorkFailed => "a failure of the work",
            Cause.Refused => "a refused token",
            Cause.TwoLeaders => "a second backend, or one that went back",
            Cause.OldToken => "a backend that went back, or a second one",
            _ => $"a {Phrases.Name(cause).Replace('-', ' ')}",
        };
        return certainty switch
        {
            Certainty.Proven => $"The cause was {name} (proven): {sentence}.",
            Certainty.Likely => $"The cause was likely {name}: {sentence}.",
            _ => $"The cause is undecided: {sentence}.",
        };
    }

    private static string? Gap(Change change) =>
        change.Gap > TimeSpan.Zero ? $"For {Words.Of(change.Gap.Value)}, these logs show no leader." : null;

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
}
