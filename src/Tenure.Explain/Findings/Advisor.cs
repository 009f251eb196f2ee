using Tenure.Explain.Events;

namespace Tenure.Explain.Findings;

/// <summary>Says what to do about an incident, the most important thing first: where the write lands, before any timeout.</summary>
internal static class Advisor
{
    public const string LiftTokens = "If the backend was replaced, restored or failed over, its tokens are below the fences. "
        + "Run `tenure repair`, which lifts the tokens of all elections; `tenure lift` does that for one.";

    public const string UseOneServer = "Check that all replicas reach the same server, and stop a former primary that still runs. "
        + "Then run `tenure repair`, which lifts the tokens, and check the writes that no fence guards.";

    public static IReadOnlyList<string> Advise(Explanation explanation)
    {
        // An error that names a mistake in the setup says more than its kind. A known cause says more than both.
        IEnumerable<ErrorGroup> errors = explanation.Findings
            .Where(finding => finding.Verdict.Cause is Cause.Unknown or Cause.Outage or Cause.Fault).SelectMany(finding => finding.Nearby)
            .Concat(explanation.HasLosses ? [] : explanation.Errors);
        string[] obstacles = [.. errors.Select(group => group.Advice).OfType<string>()];
        IEnumerable<string?> advice = explanation.HasLosses
            ? explanation.Findings.Where(finding => finding.Verdict.Fault is null)
                .OrderByDescending(finding => finding.Processes.Any()).Select(Advice)
            : explanation.Warnings.Select(warning =>
                Advice(warning.Error) ?? Advice(warning.Kind) ?? (obstacles.Length == 0 ? WithoutLeader(warning) : null));
        IEnumerable<string?> present = explanation.Failing.Select(found => Advice(found.Error));
        IEnumerable<string?> Faults(bool areUrgent) => explanation.Findings.Where(finding => finding.Verdict.Fault?.IsUrgent == areUrgent)
            .OrderByDescending(finding => (finding.Verdict.Fault!.IsCurrent, finding.Verdict.Fault.IsOpen)).Select(Advice);
        string?[] all =
            [.. Faults(areUrgent: true), .. obstacles, .. present, .. advice, Refusals(explanation), .. Faults(areUrgent: false)];
        return [.. Writes(explanation), .. all.OfType<string>().Distinct()];
    }

    /// <summary>Above the level Debug, a refusal is the only line about a partition or a set's job, so no finding has it.</summary>
    private static string? Refusals(Explanation explanation)
    {
        HashSet<(string, long?)> ended =
            [.. explanation.Changes.Select(change => (change.LeadershipPeriod.Election, change.LeadershipPeriod.Number))];
        return explanation.StaleWrites.SelectMany(write => write.Proof)
            .Any(refusal => refusal.HasValidLease && !ended.Contains((refusal.Election!, refusal.Number))) ? LiftTokens : null;
    }

    private static IEnumerable<string> Writes(Explanation explanation)
    {
        StaleWrite[] passed = [.. explanation.StaleWrites.Where(write => write.Fate != WriteFate.Refused)];
        if (passed.Length > 0)
            yield return "Check whether the former leader replaced what its successor wrote. If so, restore that.";
        foreach (WriteFate fate in passed.Select(write => write.Fate).Distinct().OrderDescending())
        {
            yield return fate switch
            {
                WriteFate.Unguarded =>
                    "Send the leader's token with every write, and let the resource refuse a lower one than the highest that it has seen. "
                        + "No timeout can replace this.",
                _ => "Check the token where the write lands, in the same transaction as the write. "
                    + "Let each new leader present its token there at once: until then, the old one is the highest.",
            };
        }

        bool isOverlap = explanation.Changes.Any(change =>
            change.Overlap > Scene.Unsharp && !Clusters.Has(change.LeadershipPeriod.Election) && change.Verdict.Cause != Cause.Handover);
        if (isOverlap && !explanation.HasWrites)
            yield return "Make sure that the resource checks the leader's token with every write. "
                + "For a while, two processes considered themselves leader, and these logs do not show their writes.";
    }

    /// <summary>Without a cause, the advice follows from the error or the complaints that the lines show.</summary>
    private static string? Advice(Finding finding) => finding switch
    {
        { Verdict.Advice: { } advice } => advice,
        _ when HasReason(finding, "Stalled") => "Find out what the work waited for when its watchdog expired.",
        { Verdict: { Cause: Cause.Crash, Proof: [{ Kind: EventKind.Crashed }, ..] } } => "Read the fatal error that is quoted above.",
        { Verdict.Proof: [{ Kind: EventKind.RecordLost }, ..] } =>
            "Find out whether the backend was restarted, restored or failed over. It must not lose a write that it has confirmed.",
        { Verdict.Cause: not Cause.Unknown } => Advice(finding.Verdict.Cause),
        _ when finding.Verdict.Proof.Any(found => found.Kind == EventKind.Starved) => Advice(EventKind.Starved),
        _ => Advice(finding.Verdict.Error)
            ?? finding.Verdict.Proof.Select(found => Advice(found.Kind)).FirstOrDefault(text => text is not null)
            ?? WithoutEvidence(finding),
    };

    private static bool HasReason(Finding finding, string reason) =>
        finding.Losses.SelectMany(loss => loss.Ends).Any(end => end.Reason == reason);

    private static string WithoutEvidence(Finding finding) => finding.Losses[0] switch
    {
        _ when HasReason(finding, "DeadlinePassed") || finding.Losses[0].Period?.Notice?.Reason == "deadline" =>
            "Read the log of the backend, and check the CPU limit of the process: no renewal was confirmed in time.",
        { End: null, Takeover: not null } loss when loss.Period?.Notice is null && loss.Start.Speaker == loss.Who
            && (loss.Start.Kind == EventKind.Led || loss.Start.IsOfReplica) =>
            "The former leader's lines do not mention the end. Add its later lines, if it has any. Otherwise find out whether it was "
            + "killed: check its exit code and the kernel's log (out of memory).",
        _ => "Add the logs of all candidates and of the backend, from some minutes before the change. "
            + "The former leader's log matters most.",
    };

    private static string? WithoutLeader(Warning warning) => warning.Kind == EventKind.Campaigned
        ? "If there is still no leader, check that a majority of the members runs, and that they can reach each other."
        : null;

    private static string? Advice(Cause cause) => cause switch
    {
        Cause.Pause => "Find what stopped the process: garbage collection, a CPU limit, swapping, or a suspended "
            + "machine. A longer lease, or in a cluster a longer election timeout, hides shorter pauses, "
            + "and makes every takeover slower.",
        Cause.Partition =>
            "Check the network of the former leader. A longer timeout only helps against interruptions that are shorter.",
        Cause.Outage => "Read the log of the backend, and check the network to it: it was down, overloaded or cut off from all replicas.",
        Cause.WorkFailed => "Read the exception or the error of the former leader's work, which is quoted above.",
        Cause.Crash => "Find out why the process exited: check its last log lines, the kernel's log (out of memory) and the exit code.",
        Cause.SlowDisk => "Give the log of the backend a dedicated disk, and monitor its sync latency.",
        Cause.FullDisk => "Free space on the disk, and raise an alarm long before it is full.",
        Cause.ClockJump => "Let the clock run smoothly (chrony or ntpd with slewing), and measure leases by a clock that cannot jump.",
        Cause.Removed => "If nobody meant to remove the leader or its entry, find out who did and who else may.",
        _ => null,
    };

    private static string? Advice(EventKind complaint) => complaint switch
    {
        EventKind.DiskSlow => Advice(Cause.SlowDisk),
        EventKind.Starved => "Limit the parallelism of blocking work: the renewal may have waited for the thread pool.",
        EventKind.Terminated => "Read what `tenure run` printed: it sends that signal itself if its lease is not renewed in time. "
            + "Otherwise find out who sent it.",
        EventKind.DiskFull => Advice(Cause.FullDisk),
        EventKind.HeartbeatLate or EventKind.RequestSlow => "Check the disk latency and the CPU of the member that was slow.",
        _ => null,
    };

    private static string? Advice(ErrorKind error) => error switch
    {
        ErrorKind.TimedOut => "Read the log of the backend, and check the CPU limit of the process. "
            + "A timeout does not show whether the backend, the connection or the process was slow.",
        ErrorKind.Cancelled => "Find out what stopped the process: a rollout, an eviction, or an error in its earlier lines.",
        ErrorKind.Conflict => "Find out who else wrote the lease, and whether two processes use the same identity.",
        ErrorKind.Unavailable => "Read the log of the backend: it may have restarted, or had no leader itself.",
        ErrorKind.RateLimited => "Check whether the election shares its client's rate limit with other requests, "
            + "and whether the backend throttles this client.",
        ErrorKind.SlowStorage => "Check the disk latency and the load of the database behind the backend, such as etcd.",
        ErrorKind.Unreachable => "Check the backend's address, its DNS name and the route to it.",
        ErrorKind.Refused => "Find out why nothing listened at the address in the quoted lines: the backend was down or restarting.",
        ErrorKind.Forbidden => "Check the credentials of the process, and its permission to read, create and update the lease.",
        _ => null,
    };
}
