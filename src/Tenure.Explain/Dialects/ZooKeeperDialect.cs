using System.Text.RegularExpressions;
using Tenure.Explain.Events;
using Tenure.Explain.Findings;
using static Tenure.Explain.Events.EventKind;

namespace Tenure.Explain.Dialects;

/// <summary>What ZooKeeper's servers log, from 3.4 on.</summary>
internal static partial class ZooKeeperDialect
{
    private const string FollowerEnds = "shutdown Follower";
    private const string RoleEnds = "PeerState set to LOOKING";

    /// <summary>Debian's pattern has no column with the number, so the names of threads and classes count.</summary>
    private static readonly string[] Signs =
    [
        "[myid:", "[myid=", ":QuorumPeer", ".QuorumPeer", " QuorumPeer", "QuorumCnxManager", "[LearnerHandler", "[SyncThread:",
        "FastLeaderElection", "zookeeper.server.", "o.a.z.s.",
    ];

    public static readonly Dialect Instance = new(Clusters.ZooKeeper, Signs)
    {
        Unique =
        [
            new(Led, "starting up and setting last processed zxid: {zxid}"),
            new(Leading, "Peer state changed: leading - broadcast"),
            new(Voted, "n.state:LOOKING, n.leader:{who}, n.round"),
            new(Voted, "my state:LOOKING; {sender}n.state:LEADING, n.leader:{who}, n.round"),
            new(Voted, "{who} (n.leader), "),
            new(Seen, "Learner received NEWLEADER message"),
            new(Seen, "Getting a diff from the leader"),
            new(Seen, "Getting a snapshot from leader"),
            new(Seen, "Peer state changed: following - broadcast"),
            new(Followed, "FOLLOWING - LEADER ELECTION TOOK"),

            // Before 3.6, the reason is in an exception on the next line.
            new(QuorumLost, "Not sufficient followers synced"),
            new(QuorumLost, "shutdown Leader! reason: Only "),
            new(Lost, "zxid lower 32 bits have rolled over, forcing re-election") { States = "stepped down, because its zxid rolled over" },
            new(Resigned, "this leader is not the designated leader anymore"),
            new(Leaderless, "Timeout while waiting for epoch from quorum"),
            new(Leaderless, "Timeout while waiting for epoch to be acked by quorum"),
            new(Leaderless, "Waiting for a quorum of followers, only synced with"),
            new(Leaderless, "Leader failed to initialize any of the following sockets"),
            new(Leaderless, "Peer state changed: looking"),
            new(Followed, FollowerEnds),
            new(Followed, RoleEnds),
            new(Stopping, " quorum Peer shutdown"),
            new(NoLeader, "Exception when following the leader"),
            new(NoLeader, "Exception when observing the leader"),
            new(Campaigned, "New election. My id = "),
            new(PeerClosed, "Connection broken for id {other}, my id"),
            new(PeerClosed, "Cannot open channel to {other} at election address"),
            new(PeerClosed, "Unexpected exception in LearnerHandler"),
            new(PeerClosed, "Unexpected exception causing shutdown while sock still open"),
            new(DiskSlow, "fsync-ing the write ahead log in SyncThread:{id} took {duration} which"),
            .. Dialect.Routines(
                "Successfully connected to leader, using address", // That server may never get a quorum.
                "LEADING - LEADER ELECTION TOOK", "Peer state changed: ", "Notification: my state:", "skip designatedLeader",
                "Disconnected from leader (with address", "zxid of leader is", "Truncating log to get in sync with the leader"),
        ],
        Signed =
        [
            new(Lost, "Shutdown called. For the reason Unexpected internal error") { States = "stepped down after an internal error" },
            // A server that was elected, but never had a quorum, also shuts its leader down.
            new(Followed, "Shutdown called"),
            new(Campaigned, "Notification time out"),
            new(Leaderless, "] - LOOKING"),
            new(Leaderless, "INFO LOOKING"),
            new(DiskFull, "No space left on device"),
            new(PauseEnded, "Detected pause in JVM or host machine (eg GC): pause of approximately {milliseconds}ms"),
            new(Started, "Starting quorum peer"),
            new(Stopping, "Exiting JVM with code 0"),
            new(Crashed, "Severe unrecoverable error"),
            new(Crashed, "Exiting JVM with code"),
            .. Dialect.Routines(
                "zookeeper.leader.", "zookeeper.fastleader.", "leaderConnectDelay",
                "election bind port", "Election port bind", "quorum communication",
                "quorum cnxn", "quorum.cnxn.", "quorumCnxn"),
        ],
        Speaker = entry => OwnNumber().Match(entry.Message) is { Success: true } id ? $"server {id.Groups[1]}" : null,
        Peer = id => $"server {id}",
        Refine = Refine,
    };

    /// <summary>A follower also shuts down when its server stops. Only if an election follows, it has lost its leader.</summary>
    private static IEnumerable<LogEvent> Refine(LogEvent found, Sentence sentence) => (found, sentence.History.Last) switch
    {
        ({ Words: FollowerEnds }, { Kind: NoLeader }) => [found with { Kind = Routine }],
        ({ Words: RoleEnds }, { Kind: NoLeader or Followed or QuorumLost or Lost or Resigned }) => [found with { Kind = Routine }],
        ({ Kind: Campaigned or Leaderless }, { Words: FollowerEnds or RoleEnds } last) when found.Time - last.Time < Scene.Unsharp =>
            [found with { Kind = NoLeader }, found],
        ({ Kind: Voted }, null) when sentence.Has("my state:LOOKING") || sentence.Has("LOOKING (my state)") =>
            [found, found with { Kind = Leaderless, Who = null }],
        _ => [found],
    };

    /// <summary>With logback, the column is empty in most lines, but a thread's name or the sentence may have the number.</summary>
    [GeneratedRegex("(?:myid[:=]|[Mm]y id = |SyncThread:)([0-9]+)")]
    private static partial Regex OwnNumber();
}
