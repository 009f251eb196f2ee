using Tenure.Explain.Events;
using Tenure.Explain.Findings;
using static Tenure.Explain.Events.EventKind;

namespace Tenure.Explain.Dialects;

/// <summary>
/// What HashiCorp's Raft logs, and Consul, Vault and Nomad around it. Until 2019, the sentences began with a capital letter,
/// and had their values inside.
/// </summary>
internal static class RaftDialect
{
    /// <summary>Without its integrated storage, Vault holds a lock in another service.</summary>
    private const string VaultLock = "the active node of Vault";

    /// <summary>A new leader of Consul announces itself at once. What it receives later is the announcement of a successor.</summary>
    private static readonly TimeSpan AtOnce = TimeSpan.FromSeconds(1);

    /// <summary>The names of the loggers.</summary>
    private static readonly string[] Signs =
    [
        "] raft: ", "]  raft: ", ".raft: ", "] agent: ", "]  agent: ", "] agent.", "]  agent.", "] consul: ", "] nomad", "]  nomad",
        "]  core: ", "]: raft: ", "]: consul: ", "\"@module\":", "[ERR] http: ", "[ERR] worker: ", "] consul.",
        " consul[", " nomad[", " vault[",
    ];

    public static readonly Dialect Instance = new(Clusters.Raft, Signs)
    {
        Unique =
        [
            new(Led, "Node at {node} [Leader] entering Leader state"),
            new(Campaigned, "Node at {node} [Candidate] entering Candidate state in term {term}"),
            new(Campaigned, "Node at {node} [Candidate] entering Candidate state"),
            new(Followed, "Node at {node} [Follower] entering Follower state (Leader: {leader})"),
            new(Led, "entering leader state", "node=leader") { Needs = "node" },
            new(Campaigned, "entering candidate state", "node=node term=term") { Needs = "node" },
            new(Followed, "entering follower state", "node=follower leader=leader-address leader=leader") { Needs = "node" },
            new(Led, "election won", "term=term tally=tally") { Needs = "tally" },
            new(Led, "Election won. Tally: "),
            new(NoLeader, "Heartbeat timeout from {who} reached"),
            new(Campaigned, "Heartbeat timeout reached, starting election"),
            new(NoLeader, "heartbeat timeout reached, starting election", "who=last-leader-addr who=last-leader"),
            new(QuorumLost, "ailed to contact quorum of nodes, stepping down"),
            new(Lost, "ew leader elected, stepping down") { States = "stepped down, because another server was elected" },
            new(Leading, "cluster leadership acquired"),
            new(Lost, "cluster leadership lost"),
            new(Led, "acquired lock, enabling active operation"),
            new(Lost, "leadership lost, stopping active operation"),
            new(Resigned, "stepping down from active operation to standby"),
            new(Stopping, "==> Vault shutdown triggered"),
            new(Stopping, "==> Caught signal: terminated"),
            new(Stopping, "==> Caught signal: interrupt"),
            new(Named, "Node name: '{name}'"),
        ],
        Signed =
        [
            new(Seen, "New leader elected", "who=payload") { Needs = "who" },
            new(Seen, "New leader elected: {who}"),
            new(PeerSilent, "failed to contact", "other=server-id duration=time") { Needs = "other" },
            new(PeerSilent, "Failed to contact {other} in {duration}"),
            new(PeerClosed, "failed to heartbeat to", "other=peer error=error"),
            new(PeerClosed, "failed to appendEntries to", "other=peer error=error"),
            new(PeerClosed, "failed to make requestVote RPC", "other=target error=error"),
            new(PeerClosed, "Failed to heartbeat to {other}: {error...}"),
            new(PeerClosed, "Failed to AppendEntries to {other}: {error...}"),
            new(PeerClosed, "Failed to make RequestVote RPC to {other}: {error...}"),
            new(DiskFull, "no space left on device"),
            new(Routine, "lost leadership during transfer"),
            // Followers and candidates write this too.
            new(Followed, "lost leadership because received a request"),
            new(Lost, "raft: failed to commit logs") { States = "stepped down, because it could not write its own log" },
            new(NewerTerm, "peer has newer term, stopping replication", "other=peer"),
            new(NewerTerm, "peer {other} has newer term, stopping replication"),
            new(Resigned, "uccessfully transferred leadership"),
            new(Removed, "emoved ourself, "),
            new(Named, "Adding LAN server", "member=server") { Needs = "member" },
            new(Named, "Adding LAN server {member...}"),
            new(Stopping, "Caught signal: terminated"),
            new(Stopping, "Gracefully shutting down agent"),
            new(Stopping, "Graceful shutdown disabled"),
            new(Stopping, "server starting leave"),
            new(Stopping, "equesting shutdown"),
            new(Stopping, "marked as sealed"),
            new(Started, "nitial configuration"),
            new(Lost, "failed to wait for barrier{error}leadership lost while committing log"),
            new(Leaderless, "lection timeout reached, restarting election"),
            new(Leaderless, "aborting election"),
            new(Leaderless, "not triggering a leader election"),
            new(Leaderless, "No cluster leader"),
            .. Dialect.Routines(
                "ejecting vote ", "ejecting pre-vote request", "pre-vote successful, starting election", "pre-vote campaign",
                "leadership lost while committing log",
                "node is not the leader", "leader: started routine", "leader: stopping routine", "leader: stopped routine",
                "entering standby mode", "attempting to transfer leadership", "starting leadership transfer",
                "attempting to join possible raft leader", "lease restore complete", "creating Raft: config"),
        ],
        OwnsLog = true,
        Peer = member => member.TrimEnd('}').Split(' ')[^1] is { Length: > 0 } address ? address : null,
        Refine = Refine,
    };

    private static IEnumerable<LogEvent> Refine(LogEvent found, Sentence sentence)
    {
        History history = sentence.History;
        // While Vault is initialized, it elects itself in a Raft in memory, whose address has no port.
        if (sentence["tally"] == "1" || sentence["node"]?.Contains(':', StringComparison.Ordinal) == false)
            return [found with { Kind = Routine }];
        if (sentence["node"] is { } node) return AddressIn(node) is { } self ? RoleChanged(found, sentence, self) : [found];
        if (sentence["member"]?.Split(' ') is [var name, "(Addr:", var url, ..])
            return [Alias(found, name, url.TrimEnd(')').Split('/')[^1])];
        if (sentence["member"] is not null) return [];
        if (sentence.Has("active operation") && history.Election != Clusters.Raft) return [found with { Election = VaultLock }];
        if (found.Kind == Stopping) return [found with { Election = history.Election ?? Clusters.Raft }];
        bool isAtOnce = found.Time - history.Last?.Time <= AtOnce;
        return (found, history.Last) switch
        {
            ({ Kind: NoLeader, Who: null }, _) => [found with { Kind = Campaigned }],

            // Raft knows a server by its address, but Consul announces the leader by its name, also on the leader itself.
            ({ Kind: NoLeader, Who: { } address }, { Kind: Seen, Who: { } leader }) when !leader.Contains(':', StringComparison.Ordinal) =>
                [Alias(found, leader, address), found],
            ({ Kind: Seen }, { Kind: Led or Leading }) when isAtOnce => [found with { Kind = Named, Name = found.Who }],
            ({ Kind: QuorumLost or Lost }, { Kind: Seen, Who: { } own }) when !isAtOnce && history.Address is null =>
                [found with { Kind = Named, Who = own, Name = own }, found],
            _ => [found],
        };
    }

    private static IEnumerable<LogEvent> RoleChanged(LogEvent found, Sentence sentence, string address)
    {
        History history = sentence.History;
        history.Address ??= address;
        if (sentence.Entry.Speaker is null) history.Self = address == history.Address ? null : address;
        yield return found with { Kind = Named, Who = address, Number = null };
        yield return found;
        if (sentence["leader"] is { } leader) yield return found with { Kind = Seen, Who = leader };
    }

    /// <summary>Returns the address in <c>Node at 10.0.0.1:8300 [Leader]</c>; null if the line is cut off in it.</summary>
    private static string? AddressIn(string node) => node.Split(' ') switch
    {
        ["Node", "at", var address, _, ..] => address,
        ["Node", ..] => null,
        _ => node,
    };

    private static LogEvent Alias(LogEvent found, string name, string address) =>
        found with { Kind = Named, Who = address, Address = address, Members = $"{name}={address}" };
}
