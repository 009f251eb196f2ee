using Tenure.Explain.Events;
using static Tenure.Explain.Events.EventKind;

namespace Tenure.Explain.Dialects;

/// <summary>What Kubernetes' controllers log about their Lease: client-go writes these sentences for all of them.</summary>
internal static class ClientGoDialect
{
    private const string Ended = "stopped renewing its lease, because the renewals failed or the process was stopped";

    /// <summary>The callback for a new leader runs beside the elector. Another leader would be seen a retry period earlier.</summary>
    private static readonly TimeSpan SameMoment = TimeSpan.FromSeconds(1);

    /// <summary>The place in the source, the name of the logger, or the reason of an event.</summary>
    private static readonly string[] Signs =
    [
        "leaderelection.go:", "app/server.go:", "app/controllermanager.go:", "\tleaderelection\t", "\"leaderelection\"",
        "\"LeaderElection\"", "'LeaderElection'", "controller-runtime",
    ];

    public static readonly Dialect Instance = new(cluster: null, Signs)
    {
        Unique =
        [
            new(Started, "attempting to acquire leader lease {election}..."),
            new(Started, "Attempting to acquire leader lease...", "election=lock"),
            new(Led, "successfully acquired lease {election}"),
            new(Led, "Successfully acquired lease", "election=lock") { Needs = "election" },
            new(Leading, "successfully renewed lease {election}"),
            new(Leading, "Successfully renewed lease", "election=lock") { Needs = "election" },
            new(Seen, "lock is held by {who} and has not yet expired"),
            new(Seen, "Lease is held by and has not yet expired", "who=holder election=lock"),
            new(Lost, "failed to renew lease {election}: ") { States = Ended },
            new(Lost, "Failed to renew lease", "election=lock") { Needs = "election" },
            new(RenewalFailed, "error retrieving resource lock", "election=lock") { Needs = "election" },
            new(RenewalFailed, "error retrieving resource lock {election}: "),
            new(RenewalFailed, "Error retrieving lease lock", "election=lock"),
            new(RenewalFailed, "error initially creating leader election record"),
            new(RenewalFailed, "Error initially creating lease lock", "election=lock"),
            new(RenewalFailed, "Failed to update lock optimi"),
            new(RenewalFailed, "Failed to update lock: "),
            new(RenewalFailed, "Failed to update lock", "election=lock") { Needs = "election" },
            // The kubelet writes the same about the Lease of its node, which is no election.
            new(RenewalFailed, "Failed to update lease", "election=lock") { Needs = "election" },
            new(RenewalFailed, "Failed to update lease optimistically"),

            // controller-runtime reports a loss after each stop, also if the process never led.
            new(Stopping, "error received after stop sequence was engaged"),
            new(Stopping, "Stopping and waiting for {kind} runnables"),
            new(Stopping, "Wait completed, proceeding to shutdown the manager"),
            new(Lost, "eaderelection lost"),
            new(Lost, "leader election lost"),

            // k3s without etcd keeps its Leases in an SQL database.
            new(RequestSlow, "Slow SQL (started: {start}) (total time: {duration})"),
            new(RequestSlow, "Slow SQL", "duration=duration") { Needs = "duration" },
        ],
        Signed =
        [
            new(Started, "Starting Kubernetes Scheduler"),
            new(Started, "controllermanager.go:{line}] \"Starting\""),
            new(Led, "Successfully acquired lease"),
            new(Lost, "Failed to renew lease"),
            new(Lost, "leaderelection.go:{line}] failed to renew lease"),
            new(RenewalFailed, "leaderelection.go:{line}] err: "),
            new(Lost, "Leader election lost"),
            new(Lost, ".go:{line}] lost master"),
            new(Lost, ".go:{line}] leader lost"),
            new(Lost, "stopped leading"),
            new(Lost, "Stopped leading"),
            new(Seen, "new leader elected: {who}"),
            new(Seen, "new leader detected, current leader: {who}"),
            new(Seen, "New leader", "who=identity who=leader") { Needs = "who" },
            new(Routine, "became leader, starting"),
            new(Named, "{who} became leader"),
            new(Stopping, "Requested to terminate"),
            new(Stopping, "Received termination signal"),
            new(Stopping, "received SIGTERM"),
            new(Stopping, "Received SIGTERM"),
            .. Dialect.Routines("ailed to acquire lease", "Failed to release l", "--leader-elect"),
        ],
        HasForm = IsKlog,
        Refine = Refine,
    };

    private static IEnumerable<LogEvent> Refine(LogEvent found, Sentence sentence)
    {
        // A Lease is in a namespace. Without one, these are an application's own words.
        if (found.Election?.Contains('/', StringComparison.Ordinal) == false && !sentence.Has("leaderelection.go:")) return [];
        LogEvent? last = found.Time - sentence.History.Last?.Time < SameMoment && sentence.Entry.Stamp is not null
            ? sentence.History.Last
            : null;
        return found.Kind switch
        {
            // A controller campaigns once, when it starts. But k3s has several Leases.
            Started when found.Election is not null && found.Election != (sentence.History.Election ?? found.Election) =>
                [found with { Kind = Campaigned }],
            Seen when last is { Kind: Led } => [found with { Kind = Named }],
            Led when last is { Kind: Seen } => [found with { Kind = Named, Who = last.Who }, found],

            // A manager returns this error only if it could not renew, and may log the stop of its controllers before it.
            Lost when sentence.Has("problem running manager") => [found with { Reason = "deadline" }],

            // A candidate that is stopped writes this too.
            Lost when sentence.Has("lost/stopped") && sentence.History.Last?.Kind is not (Led or Leading or Lost) => [],
            RenewalFailed when IsDeleted(sentence) => [found with { Kind = Removed }],
            _ => [found],
        };
    }

    private static bool IsDeleted(Sentence sentence) => sentence.Has("Failed to update l")
        && (sentence.Has("Precondition failed: UID in precondition") || sentence.Has("\" not found"));

    /// <summary>klog puts the place in the source before each message: <c>leaderelection.go:257] </c>.</summary>
    private static bool IsKlog(ReadOnlySpan<char> line)
    {
        int place = line.IndexOf(".go:");
        if (place < 0) return false;
        ReadOnlySpan<char> rest = line[(place + 4)..];
        int digits = rest.IndexOfAnyExceptInRange('0', '9');
        return digits > 0 && rest[digits] == ']';
    }
}
