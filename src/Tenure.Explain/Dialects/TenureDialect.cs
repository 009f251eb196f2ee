using System.Text.RegularExpressions;
using Tenure.Explain.Events;
using Tenure.Explain.Findings;
using Tenure.Explain.Lines;
using static Tenure.Explain.Events.EventKind;

namespace Tenure.Explain.Dialects;

/// <summary>
/// What Tenure logs. Its events are read by their ids and fields, which never change. Where a logger leaves those out, their
/// sentences count.
/// </summary>
internal static partial class TenureDialect
{
    private const string Threw = "its work threw an exception", Stalled = "its work reported no progress";
    private const string Overdue = "its work did not end in time", DisposalFailed = "the disposal of its work failed";

    /// <summary>These come first, because their details may quote any other sentence.</summary>
    private static readonly Phrase[] Faults =
    [
        Event(450, FaultFound,
            "Election '{election}': '{name}' reports {reason}: {details...}", "name=candidate reason=cause details=details"),
        Event(451, FaultEnded, "Election '{election}': '{name}' no longer reports {reason}", "name=candidate reason=cause"),
    ];

    private static readonly Phrase[] Elections =
    [
        Event(23, Seen, "Election '{election}': '{name}' waits; '{who}' leads with token {token}", "name=candidate who=leader"),
        Event(1, Led, "Election '{election}': '{name}' leads with token {token}", "name=candidate"),
        Event(19, Campaigned, "Election '{election}': '{name}' is campaigning", "name=candidate"),
        Event(2, Resigned, "Election '{election}': resigning the leadership with token {token}"),
        Event(16, Resigned, "Election '{election}': a preferred candidate waits; handing over the leadership with token {token}"),
        Event(285, Resigned, "Election '{election}': this host has no work, so it hands over the leadership with token {token} to "),
        Event(615, Resigned, "Election '{election}': no work runs here any more, so this host hands over the leadership with token {token}",
            states: "its service had returned"),
        Event(9, Resigned, "Election '{election}': the leader's work threw an exception; resigning the leadership with token {token}",
            states: Threw),
        Event(262, Resigned, "Election '{election}': a group has started under this name, so the work of token {token} stops"),
        Event(327, Resigned, "Job '{election}': giving up the leadership, because ",
            states: "its clock was wrong, or could not be checked"),
        Event(364, Resigned, "Job '{election}': resigning, because the leadership of '{first}' has ended",
            states: "the leadership of the job's first name had ended"),
        Event(3, Lost, "Election '{election}': lost the leadership with token {token}: {reason}", "reason=reason"),
        Event(4, RenewalFailed, "Election '{election}': the campaign failed: {error...}", "error=trouble"),
        Event(18, RenewalFailed, "Election '{election}': the campaign failed, and a retry cannot help: {error...}", "error=trouble"),
        Event(5, RenewalFailed, "Election '{election}': could not renew the lease: {error...}", "error=trouble"),
        Event(12, RenewalFailed, "Election '{election}': cannot read the current leader: {error...}", "error=trouble"),
        Event(13, Recovered, "Election '{election}': can read the current leader again"),
        Event(24, Recovered, "Election '{election}': a renewal was confirmed late: only {left} of the leadership with token {token}"),
        Event(6, ReleaseFailed,
            "Election '{election}': could not release the lease, so others must wait until it expires: {error...}", "error=trouble"),

        Event(101, RecordLost, "Election '{election}': the backend has lost the write of token {token} to '"),
        Event(313, RecordLost, "Election '{election}': its row in {table} was deleted, dropped or restored. This candidate has seen the "
            + "token {token}, and takes"),
        Event(324, RecordLost, "Job '{election}': the backend has lost its record; the job "),
        Event(85, Starved, "Election '{election}': the thread pool of this process is starved"),
        Event(25, PauseEnded,
            "Election '{election}': this process was paused for at least {duration} while it led with token {token}", "duration=pause"),
        Event(14, WriteRefused,
            "Election '{election}': the fence refused a write with token {token}; its highest is {highest}: ", "token=presented"),
        Event(26, WriteAccepted,
            "Election '{election}': a fence ({fence} of '{scope}') accepted '{who}' with token {token}; its highest is {highest};",
            "who=candidate token=presented"),
        Event(27, WriteRefused,
            "Election '{election}': a fence ({fence} of '{scope}') refused '{who}' with token {token}: {problem}; "
            + "its highest is {highest}",
            "who=candidate token=presented"),
        Event(400, WriteRefused,
            "Election '{election}': refused a request of '{who}' with token {token}; the fence's highest is {highest}:",
            "who=candidate token=presented"),
        Event(250, PeerRefused, "Election '{election}': evicted '{other}' with token {token} as crashed: its connection", "other=leader"),
        Event(251, Seen, "Election '{election}': ready for a fast takeover from '{who}' with token {token}", "who=leader"),
        Event(501, Terminated, "Election '{election}': the command '{command}' of token {token} has exited: {status} signal {signal}",
            "signal=signal status=exitcode"),
        Event(502, RenewalFailed, "Election '{election}': terminated the command of token {token}, because the lease was about to"),
        Event(32, Stopping, "This process has received SIGTERM"),
    ];

    private static readonly Phrase[] WorkFailures =
    [
        Event(7, WorkFailed, "Election '{election}': the work of token {token} did not finish within ", states: Overdue),
        Event(8, WorkFailed, "Election '{election}': a callback threw an exception after the loss of token {token}",
            states: "a callback of its work threw an exception"),
        Event(15, WorkFailed, "Election '{election}': another candidate could lead before the work of token {token} had", states: Overdue),
        Event(60, WorkFailed, "Election '{election}': the work of token {token} reported no progress for ", states: Stalled),
        Event(227, WorkFailed, "Election '{election}': the disposal of a work, a source or one of their", states: DisposalFailed),
        Event(228, WorkFailed, "Election '{election}': a disposal was cancelled after its work had returned", states: DisposalFailed),
        Event(230, WorkFailed, "Election '{election}': {service} was not created within {limit}, so the work of token {token} is given up",
            states: "a service of its work was not created in time"),
        Event(213, WorkFailed, "Group '{election}': the fences of {count} partitions could not be raised",
            states: "it could not raise the fence"),
        Event(208, WorkFailed, "Partition '{election}': the work of token {token} failed, and will restart", "election=scope", Threw),
        Event(210, WorkFailed, "Partition '{election}': the work of token {token} was cancelled, but is still", "election=scope", Overdue),
        Event(211, WorkFailed, "Partition '{election}': the work of token {token} reported no progress for ", "election=scope", Stalled),
        Event(530, WorkFailed, "Partition '{election}': the command of token {token} has not exited within", "election=scope", Overdue),
    ];

    /// <summary>A failure that repeats is logged once, by whichever request meets it first.</summary>
    private static readonly Phrase[] Requests =
    [
        Event(115, RenewalFailed, "; the wait for its change continues: {error...}", "error=reason"),
        Event(177, RenewalFailed, "Job '{job}': a request for its record failed, and will be retried: {error...}", "error=reason"),
        Event(205, RenewalFailed, "Group '{group}': a request failed, and will be retried: {error...}", "error=reason"),
        Event(341, RenewalFailed, "Job set '{set}': a request for job '{job}' failed, and will be retried: {error...}", "error=reason"),
        Event(342, RenewalFailed, "Job set '{set}': a request for its catalog failed, and will be retried: {error...}", "error=reason"),
    ];

    private static readonly Phrase[] Jobs =
    [
        Job(170, Leading, "': this candidate runs '{expression}' in {zone}; next tick: {next}"),
        Job(171, Leading, "': tick {tick} starts, attempt {attempt}, with token {token}"),
        Job(174, Interrupted, "': tick {tick} was {result} in attempt {attempt} by the end of the leadership, and {outlook}; "
            + "it ran for {duration}; next tick: {next}"),
        Job(175, Interrupted, "': tick {tick} was {result} in attempt {attempt}, because '{who}' reported no result, and {outlook...}"),
        Job(173, RunFailed, "': tick {tick} {result} in attempt {attempt} with {reason}, and {outlook}; it ran for {duration}; "
            + "next tick: {next}"),
        Job(172, RunSucceeded, "': tick {tick} {result} in {duration}, attempt {attempt}; next tick: {next}"),
        Job(176, TicksSkipped, "': skipped {count} missed ticks, beginning with {tick}"),
        Job(320, TicksSkipped, "': skipped {count} ticks from {tick} to {last}: {reason...}"),
        Job(321, TicksSkipped, "': had to skip {count} ticks from {tick} to {last}: {reason...}"),
        Job(323, JobBlocked, "': tick {tick} ignores its cancellation and still runs", "a run ignored its cancellation"),
        Job(361, JobBlocked, "' is disabled on this replica", "the job is disabled"),
        Event(347, JobBlocked, "Job set '{set}': job '{election}' is not enabled on this replica", "election=job", "the job is disabled"),
        Event(340, Campaigned, "Job set '{election}': '{name}' has {count} jobs and {sources} sources, and runs up to", "name=candidate"),
    ];

    private static readonly Phrase[] Groups =
    [
        Event(200, Joined, "Group '{election}': '{name}' has joined on seat {seat}", "name=candidate"),
        Event(201, Owns, "Group '{election}': this member owns {owned} of {partitions} partitions", "owned=owned"),
        Event(225, Owns, "Group '{election}': this member owns {owned} of {names} names", "owned=owned"),
        Event(202, Left, "Group '{election}': '{name}' has left", "name=candidate"),
        Event(203, MembershipLost, "Group '{election}': '{name}' gives up seat {seat} and all partitions, because {reason...}",
            "name=candidate reason=reason"),
        Event(204, MemberExpired, "Group '{election}': member '{who}' has lost its lease, and was removed", "who=member"),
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

    /// <summary>What the command prints, the texts of exceptions, and the wording of stored ledgers and incidents.</summary>
    private static readonly Phrase[] WithoutId =
    [
        new(Seen, "waiting: '{who}' leads '{election}' with token {token}"),
        new(Lost, "the leadership of '{election}' was lost: {reason...}"),
        new(Lost, "the leadership of '{election}' was about to expire: {reason...}"),
        new(Resigned, "Election '{election}': the leader's work has finished; resigning the leadership with token {token}"),
        new(Named, "member {name} ({who}) serves clients at"),
        new(WriteRefused, "refused: the token {token} is lower than the highest so far, {highest} of"),
        new(WriteRefused, "refuses the token {scope}#{token}@{who}: it was replaced by the token {scope}#{highest}@{other}"),
        new(WriteRefused, "Election '{election}': a write with token {token} was refused: "),
        new(Campaigned, "Election '{election}': '{name}' stands for election"),
        new(Seen, "This member is {role} in term {term}; the leader is {who}"),
        new(PeerRefused, "The connection to the leader {other} has closed, and its port refuses new ones"),
        .. Dialect.Routines(
            "Job '{job}': tick ", "Job set '{set}': ", "': before it resigns", "only the next leader runs it again",
            "' was renamed, and keeps the election '", ". This is normal while a change is deployed",
            " jobs that cannot be read, such as '",
            "': the backend of '{record}' can lose writes: ",
            "': cannot check for a group of this name", "': the work of token {token} is still running ",
            "' does not exist. Because of WaitIfMissing", " and works only among the processes of ",
            "so the work does not wait for a deposed leader", "': an operator has made the former leader resign",
            "': cannot take part in the election of this name", "' runs this name as a leader or a job",
            "' has no leaseDurationSeconds", "': no permission to watch the Lease", "': could not watch the Lease",
            ", so a takeover from it waits for its lease", "': no fast takeover, so", "': ZooKeeper grants a session timeout of",
            "because the node was created without this candidate", ", which is not a candidate: ", "' did not raise the fence to token",
            "': the host stops its services after", ", so the host starts without its check", "': the configuration now names PostgreSQL",
            ", so its work may finish its writes", "': after an outage, a former leader has ",
            "add CreatePerLeadership for it", "': the new schedule repeats a period",
            "': the leader's work has returned, and has run again",
            "': a fenced write of the leader has failed", "': a decorator of IHostedService", " is started a second time, which a host",
            " shuts its scheduler down for good", "': this replica has lost its lease in the startup step",
            "': this candidate has failed, so it lets", ", although it was not cancelled. If it", ", as StopHostOnLoss asks",
            "This replica is taken out of all elections", "This replica is put back into its elections",
            "': cannot join the list of replicas", "cannot use the record tenure-reserve",
            "': its jobs could not be compared with their fences", "': repaired ", "': its record is from before an operator "),
    ];

    private static readonly (string Words, string Name)[] Reasons =
    [
        ("not renewed in time", "DeadlinePassed"), ("deadline passed", "DeadlinePassed"), ("no longer exists", "LeaseGone"),
        ("no progress", "Stalled"), ("was paused", "Paused"), ("was removed", "Removed"), ("refused to continue", "Refused"),
        ("it resigned", "Resigned"), ("handed over", "HandedOver"),
    ];

    /// <summary>An application's own categories have ids, too.</summary>
    private static readonly string[] Categories =
        ["Tenure.LeaderElection", "Tenure.IFence", "Tenure.Dependencies", "Tenure.Node.", "Tenure.Server."];

    public static readonly Dialect Instance = new(Clusters.Tenure, ["Election '", "Tenure.", "tenure: ", "The fence refuses"])
    {
        Unique = [.. Faults, .. Elections, .. WorkFailures, .. Requests, .. Jobs, .. Groups, .. Members, .. WithoutId],
        IdMarks = [Ledger.Mark, .. Categories],
        HasForm = Ledger.Has,
        Id = IdOf,
        CommonSlots = CommonSlots,
        Refine = (found, sentence) => IsDamaged(found) ? [] : Interpret(WithReplicaNames(found), sentence),
    };

    /// <summary>The fields that most events have are named like their slots.</summary>
    private static Phrase Event(int id, EventKind kind, string template, string fields = "", string? states = null) =>
        new(kind, template, $"{fields} election=election token=token highest=highest milliseconds=milliseconds")
        {
            Id = id,
            States = states,
        };

    private static Phrase Job(int id, EventKind kind, string template, string? states = null) => Event(
        id,
        kind,
        "Job '{election}" + template,
        "tick=tick attempt=attempt next=next count=count duration=duration outlook=outlook reason=reason reason=error who=runner",
        states);

    private static long? IdOf(Entry entry)
    {
        if (Ledger.SourceIn(entry.Fields) is not null) return Numbers.Read(entry.Fields["id"]);
        (string? category, int? id) = DotnetFields.EventOf(entry);
        return id > 0 && Array.Exists(Categories, own => category?.StartsWith(own, StringComparison.Ordinal) == true) ? id : null;
    }

    private static Dictionary<string, string>? CommonSlots(string text) => Common().Match(text) is { Success: true } match
        ? new() { ["election"] = match.Groups["election"].Value, ["token"] = match.Groups["token"].Value }
        : null;

    [GeneratedRegex(@"\b(?:Election|Job|Group|Partition) '(?<election>[^']+)'(?:.*?\btoken (?<token>\d+))?", RegexOptions.CultureInvariant)]
    private static partial Regex Common();

    /// <summary>In a line of JSON that cannot be parsed, the sentence has the template's slots, or names with escapes.</summary>
    private static bool IsDamaged(LogEvent found) => $"{found.Election}{found.Name}{found.Who}".AsSpan().ContainsAny('{', '\\');

    private static LogEvent WithReplicaNames(LogEvent found) => found with
    {
        Name = ReplicaName.Of(found.Name),
        Who = ReplicaName.Of(found.Who),
        Other = ReplicaName.Of(found.Other),
    };

    private static IEnumerable<LogEvent> Interpret(LogEvent found, Sentence sentence) => IsOfLibrary(found, sentence)
        ? Refine(found, sentence).SelectMany(one => sentence.History.Candidates.Attribute(
            one with { IsOfReplica = true, IsOfCampaign = sentence.Id is 4 or 18, IsOfPartition = sentence.Id is 206 or 207 }))
        : [sentence["role"] is { } role ? RoleChanged(found, role, sentence["cause"]) : found];

    /// <summary>The events of a cluster's members have ids from 510 on, except one of <c>tenure run</c>.</summary>
    private static bool IsOfLibrary(LogEvent found, Sentence sentence) =>
        sentence.Id is { } id ? id is < 510 or 530 : found.Election != Clusters.Tenure;

    private static IEnumerable<LogEvent> Refine(LogEvent found, Sentence sentence) => found switch
    {
        // Such a request can also fail for reasons of its own, such as a full group.
        _ when Array.Exists(Requests, request => request.Id == sentence.Id) =>
            [found with { Kind = found.Error == ErrorKind.None ? Routine : found.Kind, Election = null }],
        { Kind: JobBlocked } when sentence.Id == 323 => [found with { Run = RunIn(sentence) }, found with { Kind = WorkFailed }],
        _ when Array.Exists(Jobs, job => job.Id == sentence.Id) => [found with { Run = RunIn(sentence) }],
        { Kind: Owns } when sentence.Id == 225 => [found with { Names = Numbers.Read(sentence["owned"]) }],
        { Kind: Owns } => [found with { Partitions = Numbers.Read(sentence["owned"]) }],
        { Kind: Seen } when sentence["who"] is null => [found with { Kind = Routine }],
        { Kind: Terminated } when sentence["signal"] is not ("9" or "15") => [CommandExited(found, sentence["status"])],
        { Kind: FaultFound or FaultEnded, Reason: null } => [found with { Kind = Routine }],
        { Kind: FaultFound } => [found with { Statement = DetailsIn(sentence) }],
        { Kind: WriteRefused } => [found with { HasValidLease = sentence.Has("knows, it still ") }],

        // A fast takeover.
        { Kind: PeerRefused, Number: not null } =>
            [found with { Error = ErrorKind.Refused }, found with { Kind = NoLeader, Who = found.Other, Other = null }],

        // A partition's work can end while its member still owns it.
        { Kind: Lost, Reason: null or "null" } when sentence.Id == 207 => [found with { Kind = Routine }],
        { Kind: Lost, Reason: "Resigned" or "HandedOver" } => [found with { Kind = Resigned }],

        // The command puts the reasons into words.
        { Kind: Lost, Reason: { } reason } when Array.Find(Reasons, known => reason.Contains(known.Words)).Name is { } name =>
            Refine(found with { Reason = name }, sentence),
        _ => [found],
    };

    private static RunFacts RunIn(Sentence sentence) => new(
        StampReader.Instant(sentence["tick"]), Numbers.Read(sentence["attempt"]), StampReader.Instant(sentence["next"]))
    {
        Skipped = Numbers.Read(sentence["count"]) ?? 0,
        Outlook = sentence["outlook"],
        IsPaused = sentence["next"] is ['n', 'o', 'n', 'e', ..] && sentence.Has("(paused)"),
    };

    /// <summary>A slot loses the quotes at its ends, but details may begin with the quoted name of a job.</summary>
    private static string? DetailsIn(Sentence sentence) => sentence["details"] is { } details
        ? LogLine.Cut(sentence.Has($"'{details}") ? $"'{details}" : details).TrimEnd('.')
        : null;

    /// <summary>A shell that is stopped with SIGINT or SIGTERM exits with 130 or 143.</summary>
    private static LogEvent CommandExited(LogEvent found, string? status) =>
        Numbers.Read(status?.Split(' ')[^1]) is { } code and not (0 or 130 or 143)
            ? found with { Kind = WorkFailed, Statement = $"its command exited with code {code}" }
            : found with { Kind = Routine };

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
