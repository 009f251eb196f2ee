using System.Text.RegularExpressions;
using Tenure.Explain.Findings;
using static Tenure.Explain.Events.EventKind;

namespace Tenure.Explain.Dialects;

/// <summary>What etcd logs, from 3.3 on: its plain format and its JSON lines have mostly the same sentences.</summary>
internal static partial class EtcdDialect
{
    private const string Transfer = "began to transfer its leadership";

    /// <summary>
    /// JSON lines and those for a console name the place in the source. Plain ones have a letter for the level, and Raft has
    /// a format of its own. In a journal, 3.3 writes the bare sentence.
    /// </summary>
    private static readonly string[] Signs =
    [
        "etcdserver/", "etcdmain/", "rafthttp/", "membership/cluster.go:", "embed/", "osutil/interrupt", "wal/wal.go:",
        "backend/batch_tx.go:", "raft/raft.go:", "raft/node.go:", "v3@v3.", "v3/raft.go:", "v3/node.go:", " I | ", " W | ", " E | ",
        " N | ", " C | ", " F | ", " D | ", "raft2", "raft.node: ", " etcd[", " etcd: ", "\"local-member-id\"",
    ];

    public static readonly Dialect Instance = new(Clusters.Etcd, Signs)
    {
        Unique =
        [
            new(QuorumLost, "{who} stepped down to follower since quorum is not active"),
            new(Resigned, "{who} [term {term}] starts to transfer leadership to {other}") { States = Transfer },
            new(Resigned, "{other} [term {term}] received MsgTimeoutNow from {who} and starts"),
            new(Resigned, "{who} starts leadership transfer from {leader} to {other}") { States = Transfer },
            new(DiskSlow, "slow fdatasync", "duration=took"),
            new(DiskSlow, "sync duration of {duration}, expected less than"),
            new(HeartbeatLate, "failed to send out heartbeat on time (exceeded the {limit} timeout for {duration}, to {other})"),
            new(HeartbeatLate, "failed to send out heartbeat on time (exceeded the {limit} timeout for {duration})"),
            new(HeartbeatLate, "failed to send out heartbeat on time (deadline exceeded for {duration})"),
            new(NoLeader, "raft: lost leader {who} at term {term}"),
            new(HeartbeatLate, "leader failed to send out heartbeat on time", "duration=exceeded-duration other=to"),
            new(RequestSlow, "apply request took too long", "duration=took"),
            new(RequestSlow, " took too long ({duration}) to execute"),
            new(RequestSlow, "apply entries took too long [{duration} for"),
            new(ClockOff, "prober found high clock drift", "duration=clock-drift other=remote-peer-id"),
            new(ClockOff, "the clock difference against peer {other} is too high [{duration} >"),
            new(PeerClosed, "lost TCP streaming connection with remote peer", "other=remote-peer-id error=error"),
            new(PeerClosed, "lost the TCP streaming connection with peer {other}"),
            new(PeerClosed, "prober detected unhealthy status", "other=remote-peer-id error=error"),
            new(PeerClosed, "health check for peer {other} could not connect"),
            new(Removed, "the member has been permanently removed from the cluster"),
            new(Removed, "data-dir used by this member must be removed"),
        ],
        Signed =
        [
            new(Led, "{who} became leader at term {term}"),
            new(Campaigned, "{who} became candidate at term {term}"),
            new(Campaigned, "{who} became pre-candidate at term {term}"),
            new(Followed, "{who} became follower at term {term}"),
            new(NewerTerm, " message with higher term from {other} [term"),
            new(Lost, "ignored a MsgHeartbeatResp message with lower term from"),
            new(NoLeader, "ignored a MsgHeartbeat message with lower term from {who} [term"),
            new(Seen, "{speaker} elected leader {who} at term {term}"),
            new(Seen, "{speaker} changed leader from {other} to {who} at term {term}"),
            new(NoLeader, "{speaker} lost leader {who} at term {term}"),
            new(NoLeader, "raft.node: {speaker} lost leader {who} at"),
            new(Leaderless, " no leader at term "),
            new(Leaderless, " is starting a new election at term"),
            new(Leaderless, "] sent MsgVote request to "),
            new(Leaderless, "] sent MsgPreVote request to "),
            new(Leaderless, " cannot campaign at term "),
            new(Leaderless, "/health error; no leader"),
            new(Leaderless, "/health false; no leader"),
            new(Resigned, "leadership transfer starting", "who=current-leader-member-id other=transferee-member-id")
                { States = Transfer },
            new(ReleaseFailed, "leadership transfer failed", "error=error"),
            new(ReleaseFailed, "failed to transfer leadership"),
            new(Stopping, "received signal; shutting down"),
            new(Stopping, "signal, shutting down"),
            new(DiskFull, "no space left on device"),
            new(Crashed, "failed to save Raft hard state and entries", "error=error"),
            new(Crashed, "raft save state and entries error"),
            new(Crashed, "failed to commit tx", "error=error"),
            new(PeerClosed, "peer became inactive", "other=peer-id error=error"),
            new(PeerClosed, "failed to read {other} on stream"),
            new(PeerClosed, "failed to dial {other} on stream"),
            new(PeerClosed, "failed to write {other} on "),
            new(PeerClosed, "failed to heartbeat {other} on "),
            new(PeerClosed, "failed to reach the peer URL", "other=remote-member-id error=error"),
            new(PeerClosed, "failed to reach the peerURL({url}) of member {other}"),
            new(PeerBack, "peer became active", "other=peer-id"),
            new(PeerBack, "peer {other} became active"),
            new(Started, "restarting member {who} in cluster {cluster}"),
            new(Started, "restarting local member", "who=local-member-id cluster=cluster-id"),
            new(Named, "starting local member", "who=local-member-id cluster=cluster-id"),
            new(Named, "starting member {who} in cluster {cluster}"),
            new(Removed, "removed member {who} from cluster"),
            new(Removed, "removed member", "who=removed-remote-peer-id") { Needs = "who" },
            new(WaitTimeout, "embed: election = {duration}"),
            new(WaitTimeout, "etcdserver: election = {duration}"),
            new(WaitTimeout, "fast-forwarding election ticks", "duration=election-timeout"),
            new(Named, "added member {who} [{address}] to cluster {cluster}"),
            new(Named, "added member", "who=added-peer-id address=added-peer-peer-urls cluster=cluster-id"),
            new(Named, "initial cluster = {members...}"),
            new(Started, "starting an etcd server", "name=name members=initial-cluster"),
            new(Started, "etcdserver: name = {name}"),
            new(Started, "embed: name = {name}"),
            .. Dialect.Routines(
                "lease is not expired", "election tick", "skipped leadership transfer",
                "leadership transfer finished", "finished leadership transfer", "[quorum:",
                " message with lower term from ", "sends MsgTimeoutNow to", "server is likely overloaded"),
        ],
        HasForm = line => line.Contains(" at term ", StringComparison.Ordinal) && MemberId().IsMatch(line),
        // A heartbeat of an old term proves a leadership that is over. But it can arrive late, so any other line about roles is better.
        Refine = (found, sentence) =>
            [sentence.Has(" with lower term from ") && sentence.History.Last is not null ? found with { Kind = Routine } : found],
    };

    /// <summary>Whether a line reports a request of less than a second. A busy member writes millions, and they explain nothing.</summary>
    public static bool IsHarmless(ReadOnlySpan<char> line)
    {
        const string Slow = "took too long", Field = "\"took\":";
        if (line.IndexOf(Slow) is not (>= 0 and int at)) return false;
        ReadOnlySpan<char> rest = line[(at + Slow.Length)..];
        if (!rest.StartsWith(" (")) rest = rest.IndexOf(Field) is >= 0 and int field ? rest[(field + Field.Length)..] : [];
        return rest.TrimStart(" (\"\\.0123456789").StartsWith("ms");
    }

    /// <summary>Raft begins its sentences with the member's id. An application's own words have a name there.</summary>
    [GeneratedRegex(@"\b[0-9a-f]{14,16} (?:became|is starting|\[logterm)", RegexOptions.CultureInvariant)]
    private static partial Regex MemberId();
}
