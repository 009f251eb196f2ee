using Tenure.Explain.Events;
using Tenure.Explain.Findings;
using Tenure.Explain.Lines;
using static Tenure.Explain.Events.EventKind;

namespace Tenure.Explain.Dialects;

/// <summary>
/// What Tenure logs. A console and a journal have the sentences of its log messages. The ledger is read by the ids and the
/// fields of the events, which never change.
/// </summary>
internal static class TenureDialect
{
    private static readonly Phrase[] Elections =
    [
        Event(23, Seen, "Election '{election}': '{speaker}' waits; '{who}' leads with token {token}", "who=leader"),
        Event(1, Led, "Election '{election}': '{name}' leads with token {token}", "name=candidate"),
        Event(19, Campaigned, "Election '{election}': '{name}' is campaigning", "name=candidate"),
        Event(2, Resigned, "Election '{election}': resigning the leadership with token {token}"),
        Event(16, Resigned, "Election '{election}': a preferred candidate waits; handing over the leadership with token {token}"),
        Event(10, Resigned, "Election '{election}': the leader's work has {ended}; resigning the leadership with token {token}"),
        Event(9, Resigned, "Election '{election}': the leader's work threw an exception; resigning the leadership with token {token}"),
        Event(3, Lost, "Election '{election}': lost the leadership with token {token}: {reason}", "reason=reason"),
        Event(4, RenewalFailed, "Election '{election}': the campaign failed: {error...}", "error=trouble"),
        Event(18, RenewalFailed, "Election '{election}': the campaign failed, and a retry cannot help: {error...}", "error=trouble"),
        Event(5, RenewalFailed, "Election '{election}': could not renew the lease: {error...}", "error=trouble"),
        Event(12, RenewalFailed, "Election '{election}': cannot read the current leader: {error...}", "error=trouble"),
        Event(6, ReleaseFailed,
            "Election '{election}': could not release the lease, so others must wait until it expires: {error...}", "error=trouble"),
        Event(85, Starved, "Election '{election}': the thread pool of this process is starved"),
        Event(25, PauseEnded,
            "Election '{election}': this process {paused} for at least {duration} while it led with token {token}", "duration=pause"),
        Event(14, WriteRefused,
            "Election '{election}': the fence refused a write with token {token}; its highest is {highest}: ", "token=presented"),
        Event(26, WriteAccepted,
            "Election '{election}': a fence ({fence} of '{scope}') accepted '{who}' with token {token}; its highest is {highest};",
            "who=candidate token=presented"),
        Event(27, WriteRefused,
            "Election '{election}': a fence ({fence} of '{scope}') refused '{who}' with token {token}: {problem}; "
            + "its highest is {highest} of",
            "who=candidate token=presented"),
        Event(400, WriteRefused,
            "Election '{election}': refused a request of '{who}' with token {token}; the fence's highest is {highest}:",
            "who=candidate token=presented"),
        Event(250, PeerRefused, "Election '{election}': evicted '{other}' with token {token} as crashed: its connection", "other=leader"),
        Event(251, Seen, "Election '{election}': ready for a fast takeover from '{who}' with token {token}", "who=leader"),
        Event(501, Terminated, "Election '{election}': the command '{command}' of token {token} has exited: {status} signal {signal}",
            "signal=signal"),
        Event(502, RenewalFailed, "Election '{election}': terminated the command of token {token}, because the lease was about to"),
        Event(32, Stopping, "This process has received SIGTERM"),
    ];

    private static readonly Phrase[] JobsAndPartitions =
    [
        Event(170, Leading, "Job '{election}': this candidate runs '"),
        Event(171, Leading, "Job '{election}': tick {tick} starts, attempt {attempt}, with token {token}"),
        Event(174, Interrupted, "Job '{election}': tick {reason} was interrupted in attempt {attempt} by the end of the leadership",
            "reason=tick"),
        Event(175, Interrupted, "Job '{election}': tick {reason} was interrupted in attempt {attempt}, because '{who}' reported no result",
            "reason=tick who=runner"),
        Event(204, PeerSilent, "Group '{group}': member '{other}' has lost its lease, and was removed", "other=member group=election"),
        Event(206, Led, "Partition '{election}': its work starts with token {token}", "election=scope"),
        Event(207, Lost, "Partition '{election}': the work of token {token} has ended ({reason})", "election=scope reason=reason"),
        Event(209, WriteRefused, "Partition '{election}': a fence refused token {token}:", "election=scope"),
    ];

    private static readonly Phrase[] Members =
    [
        Event(511, Stopping, "This member received a stop signal"),
        Event(510, Named, "Member {who} has the name '{speaker}'", "who=member speaker=name"),
        Event(1101, Seen, "This member is {role} in term {term}; the leader is {who}. Cause: {cause}",
            "role=role term=term who=leader cause=cause"),
        Event(1103, Late, "This member was paused for {milliseconds} ms"),
        Event(1104, ClockOff, "The clock of this machine jumped by {milliseconds} ms"),
        Event(1205, DiskSlow, "The disk took {milliseconds} ms for one sync of the log"),
        Event(1102, PeerRefused, "The connection to member {other} has closed, and its port refuses new ones", "other=member"),
        Event(1002, PeerClosed, "Lost the connection to member {other}", "other=member"),
        Event(1015, PeerSilent, "No response from member {other} (", "other=member"),
        Event(1001, PeerBack, "Member {other} at {host} is connected", "other=member"),
        Event(1203, Crashed, "The node stops, because its state can no longer be trusted", "error=exception"),
        Event(1201, Started, "Recovered the state: term {term}", "term=term"),
    ];

    /// <summary>What the command prints, the texts of exceptions, and the wording of earlier releases.</summary>
    private static readonly Phrase[] WithoutId =
    [
        new(Seen, "waiting: '{who}' leads '{election}' with token {token}"),
        new(Lost, "the leadership of '{election}' was lost: {reason...}"),
        new(Lost, "the leadership of '{election}' was about to expire: {reason...}"),
        new(Named, "member {name} ({who}) serves clients at"),
        new(WriteRefused, "refused: the token {token} is lower than the highest so far, {highest} of"),
        new(WriteRefused, "refuses the token {scope}#{token}@{who}: it was replaced by the token {scope}#{highest}@{other}"),
        new(WriteRefused, "Election '{election}': the fence refused a write: {refusal}"),
        new(WriteRefused, "Election '{election}': a write with token {token} was refused: "),
        new(Campaigned, "Election '{election}': '{name}' stands for election"),
        new(Seen, "This member is {role} in term {term}; the leader is {who}"),
        new(Stopping, "This member was told to stop"),
        new(Late, "This member stood still for {milliseconds} ms"),
        new(PeerRefused, "The connection to the leader {other} has closed, and its port refuses new ones"),
        .. Dialect.Routines(
            "Job '{job}': tick ", "Job '{job}': skipped ", "': a request for its record failed", "Job set '{set}': ",
            "Job '{job}': had to skip ", "': the store has lost its record; the job ", "' is disabled on this replica",
            "' was renamed, and keeps the election '", "': resigning, because the leadership of '",
            ". This is normal while a change is deployed", " jobs that cannot be read, such as '",
            "': before it resigns", "Group '{group}': this member owns ", "' has joined on seat ", "' gives up seat ",
            "': another candidate could lead before the work of token", "': a renewal was confirmed late",
            "': can read the current leader again", "': the store of '{record}' can lose writes: ",
            "' does not exist. Because of WaitIfMissing", "' has no coordination service and works only among",
            "': the work of token {token} reported no progress for ", "': the work of token {token} failed, and will restart"),
    ];

    private static readonly (string Words, string Name)[] Reasons =
        [("not renewed in time", "DeadlinePassed"), ("no longer exists", "LeaseGone"), ("no progress", "Stalled")];

    public static readonly Dialect Instance = new(Clusters.Tenure, ["Election '", "Tenure.", "tenure: ", "The fence refuses"])
    {
        Unique = [.. Elections, .. JobsAndPartitions, .. Members, .. WithoutId],
        Signed = [new(Routine, Ledger.Mark)],
        HasForm = Ledger.Has,
        Id = entry => Ledger.SourceIn(entry.Fields) is null ? null : Numbers.Read(entry.Fields["id"]),
        Refine = Refine,
    };

    /// <summary>The fields that most events have are named like their slots.</summary>
    private static Phrase Event(int id, EventKind kind, string template, string fields = "") =>
        new(kind, template, $"{fields} election=election token=token highest=highest milliseconds=milliseconds") { Id = id };

    private static IEnumerable<LogEvent> Refine(LogEvent found, Sentence sentence) => found switch
    {
        _ when sentence["role"] is { } role => [RoleChanged(found, role, sentence["cause"])],
        _ when sentence["group"] is not null => [found with { Election = null }],

        { Kind: Terminated } when sentence["signal"] is not ("9" or "15") => [found with { Kind = Routine }],

        // A fast takeover.
        { Kind: PeerRefused, Number: not null } =>
            [found with { Error = ErrorKind.Refused }, found with { Kind = NoLeader, Who = found.Other, Other = null }],

        // A partition's work can end while its member still owns it.
        { Kind: Lost, Reason: null or "null" } => [found with { Kind = Routine }],
        { Kind: Lost, Reason: "Resigned" or "HandedOver" } => [found with { Kind = Resigned }],
        { Kind: Resigned } when sentence.Text.Contains("threw an exception", StringComparison.Ordinal) || sentence.Entry.Value("id") == "9"
            => [found with { Reason = "Threw" }],

        // The command puts the reasons into words.
        { Kind: Lost, Reason: { } reason } when Array.Find(Reasons, known => reason.Contains(known.Words)).Name is { } name =>
            [found with { Reason = name }],
        _ => [found],
    };

    private static LogEvent RoleChanged(LogEvent found, string role, string? cause)
    {
        EventKind kind = (role, cause) switch
        {
            ("Leader", _) => Led,
            (_, "Removed") => Removed,
            (_, "QuorumSilent") => QuorumLost,
            ("Candidate", "Transfer") => Invited,
            ("Follower", _) => found.Who == "nobody" ? Followed : Seen,
            _ => Campaigned,
        };
        return kind == Seen ? found : found with { Kind = kind, Who = null };
    }
}
