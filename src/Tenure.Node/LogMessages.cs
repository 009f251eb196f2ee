using System.Net;
using Microsoft.Extensions.Logging;
using Tenure.Node.Peers;
using Tenure.Raft;

namespace Tenure.Node;

/// <summary>All log messages of a node. Each has a number that never changes its meaning.</summary>
internal static partial class LogMessages
{
    [LoggerMessage(1001, LogLevel.Information, "Member {Member} at {Host}:{Port} is connected.")]
    public static partial void PeerConnected(ILogger logger, NodeId member, string host, int port);

    [LoggerMessage(1002, LogLevel.Information, "Lost the connection to member {Member}.")]
    public static partial void PeerLost(ILogger logger, NodeId member);

    [LoggerMessage(1003, LogLevel.Warning, "Member {Member} at {Host}:{Port} refused the connection: {Verdict}.")]
    public static partial void PeerDeclined(ILogger logger, NodeId member, string host, int port, HandshakeVerdict verdict);

    [LoggerMessage(1004, LogLevel.Warning,
        "Refused a connection from {Remote}, which claims to be member {Member} of cluster {Cluster:x}: {Verdict}.")]
    public static partial void PeerTurnedAway(ILogger logger, EndPoint? remote, NodeId member, ulong cluster, HandshakeVerdict verdict);

    [LoggerMessage(1005, LogLevel.Warning, "Closed a connection from {Remote}: {Reason}")]
    public static partial void PeerSentGarbage(ILogger logger, EndPoint? remote, string reason);

    [LoggerMessage(1006, LogLevel.Warning, "Could not accept a connection.")]
    public static partial void AcceptFailed(ILogger logger, Exception failure);

    [LoggerMessage(1007, LogLevel.Error, "Cannot send any more messages to member {Member} on this connection, so it was closed.")]
    public static partial void PeerSendFailed(ILogger logger, NodeId member, Exception failure);

    [LoggerMessage(1008, LogLevel.Information, "Member {Member} is older, so this member uses version {Version} of the protocol with it.")]
    public static partial void PeerIsOlder(ILogger logger, NodeId member, ushort version);

    [LoggerMessage(1009, LogLevel.Warning, "Refused a TLS connection from {Remote}: {Reason}.")]
    public static partial void CallerRefused(ILogger logger, EndPoint? remote, string reason);

    [LoggerMessage(1010, LogLevel.Warning, "Cannot open a TLS connection to member {Member} at {Host}:{Port}: {Reason}.")]
    public static partial void PeerNotTrusted(ILogger logger, NodeId member, string host, int port, string reason);

    [LoggerMessage(1011, LogLevel.Warning, "The new content of files cannot be used, so the old one stays in use: {Problem}.")]
    public static partial void OldFilesKept(ILogger logger, string problem);

    [LoggerMessage(1012, LogLevel.Warning,
        "Created the certificate {File} for {Years} years. It encrypts, but does not prove who this member is.")]
    public static partial void SelfSigned(ILogger logger, string file, int years);

    [LoggerMessage(1013, LogLevel.Warning, "Cannot reach member {Member} ({Name}) at {Url} for {Seconds} s: {Reason}.")]
    public static partial void PeerUnreachable(ILogger logger, NodeId member, string name, string url, long seconds, string reason);

    [LoggerMessage(1014, LogLevel.Information, "Member {Member} ({Name}) at {Url} ({Remote}) is reachable again.")]
    public static partial void PeerReachable(ILogger logger, NodeId member, string name, string url, EndPoint remote);

    [LoggerMessage(1015, LogLevel.Warning,
        "No response from member {Member} ({Name}) at {Url} ({Remote}) for {Milliseconds} ms. Opening a new connection.")]
    public static partial void PeerSilent(ILogger logger, NodeId member, string name, string url, EndPoint remote, long milliseconds);

    [LoggerMessage(1016, LogLevel.Information,
        "Closed a connection from member {Member} at {Remote}, which was silent for {Milliseconds} ms.")]
    public static partial void SilentConnectionClosed(ILogger logger, NodeId member, EndPoint? remote, long milliseconds);

    [LoggerMessage(1017, LogLevel.Error, "The connection to member {Member} failed unexpectedly, so this member connects again.")]
    public static partial void PeerDialFailed(ILogger logger, NodeId member, Exception failure);

    [LoggerMessage(1018, LogLevel.Error,
        "The link to member {Member} ({Name}) at {Url} ({Remote}) passes small packets and drops large ones, so writes over it fail. "
        + "Lower the MTU of both machines to what the network between them carries.")]
    public static partial void LargePacketsDropped(ILogger logger, NodeId member, string name, string url, EndPoint remote);

    [LoggerMessage(1019, LogLevel.Information, "The link to member {Member} ({Name}) passes large packets again.")]
    public static partial void LargePacketsPass(ILogger logger, NodeId member, string name);

    [LoggerMessage(1030, LogLevel.Warning,
        "The certificate of '{Subject}' in {Flag} expires on {Expiry}. Replace the file before then; no restart is needed.")]
    public static partial void CertificateExpiresSoon(ILogger logger, string subject, string flag, string expiry);

    [LoggerMessage(1031, LogLevel.Warning,
        "The certificate of '{Subject}' in {Flag} has expired on {Expiry}. New connections that need it fail until you replace the file.")]
    public static partial void CertificateExpired(ILogger logger, string subject, string flag, string expiry);

    [LoggerMessage(1101, LogLevel.Information, "This member is {Role} in term {Term}; the leader is {Leader}. Cause: {Cause}.")]
    public static partial void RoleChanged(ILogger logger, Role role, Term term, NodeId leader, RoleCause cause);

    [LoggerMessage(1102, LogLevel.Information, "The connection to member {Member} has closed, and its port refuses new ones.")]
    public static partial void PeerRefused(ILogger logger, NodeId member);

    [LoggerMessage(1103, LogLevel.Warning,
        "This member was paused for {Milliseconds} ms. Its process or its machine was paused, or too busy.")]
    public static partial void StoodStill(ILogger logger, long milliseconds);

    [LoggerMessage(1104, LogLevel.Warning,
        "The clock of this machine jumped by {Milliseconds} ms. It was set, or the machine was suspended.")]
    public static partial void ClockJumped(ILogger logger, long milliseconds);

    [LoggerMessage(2010, LogLevel.Information, "Other users had access to {Count} files in {Directory}. These files are now private.")]
    public static partial void FilesMadePrivate(ILogger logger, int count, string directory);

    [LoggerMessage(2011, LogLevel.Warning, "Other users may have access to {File}, and this member cannot change that: {Reason}")]
    public static partial void FileNotPrivate(ILogger logger, string file, string reason);

    [LoggerMessage(1201, LogLevel.Information, "Recovered the state: term {Term}, a snapshot at {Snapshot}, and {Entries} later entries.")]
    public static partial void Recovered(ILogger logger, Term term, LogPosition snapshot, int entries);

    [LoggerMessage(1202, LogLevel.Warning, "Removed the last {Bytes} bytes of the log, an incomplete write from before a crash.")]
    public static partial void TornTailCut(ILogger logger, long bytes);

    [LoggerMessage(1220, LogLevel.Warning,
        "Skipped a part of the log that is no longer needed: {Reason}. Nothing is lost, but check this member's disk.")]
    public static partial void DamageSkipped(ILogger logger, string reason);

    [LoggerMessage(1204, LogLevel.Information, "Replaced the state of this member by a snapshot from another member, at {Snapshot}.")]
    public static partial void Restored(ILogger logger, LogPosition snapshot);

    [LoggerMessage(1205, LogLevel.Warning,
        "The disk took {Milliseconds} ms for one sync of the log, but heartbeats are due every {Heartbeat} ms.")]
    public static partial void DiskSlow(ILogger logger, long milliseconds, long heartbeat);

    [LoggerMessage(1206, LogLevel.Warning,
        "The snapshot at {Snapshot} does not fit into memory beside the present store. "
        + "The member closes its connections, drops the store, and loads the snapshot.")]
    public static partial void SnapshotTooLarge(ILogger logger, LogPosition snapshot);

    [LoggerMessage(1203, LogLevel.Critical, "The node stops, because its state can no longer be trusted.")]
    public static partial void Failed(ILogger logger, Exception failure);
}
