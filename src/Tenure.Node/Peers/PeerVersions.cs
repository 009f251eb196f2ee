namespace Tenure.Node.Peers;

/// <summary>
/// The versions of the members' protocol that a member supports. Two members use the highest version that both support,
/// so a cluster can be upgraded one member at a time (ADR 18).
/// </summary>
internal readonly record struct PeerVersions(ushort Oldest, ushort Newest)
{
    /// <summary>
    /// The versions that this member supports. If you add a frame, or a field to a frame, raise the newest version, and
    /// continue to send older members only what they know. Raise the oldest version only when nobody may upgrade
    /// directly from a release that needs it.
    /// </summary>
    public static readonly PeerVersions Known = new(2, 7);

    /// <summary>
    /// From this version on, members read commands and snapshots with alarms, users and roles. The frames between them are those of
    /// version 2.
    /// </summary>
    public const ushort WithAlarms = 3;

    /// <summary>From this version on, a request to change the membership carries its caller.</summary>
    public const ushort WithCallers = 4;

    /// <summary>From this version on, the dialer sends keep-alive frames, and the other end responds to what it receives.</summary>
    public const ushort WithKeepAlives = 4;

    /// <summary>From this version on, members compare hashes, and a leader sends entries again that a follower has lost.</summary>
    public const ushort WithIntegrityChecks = 4;

    /// <summary>From this version on, a leader with an automatic election timeout announces it.</summary>
    public const ushort WithTimings = 5;

    /// <summary>From this version on, members read commands and snapshots with checkpoints of leases.</summary>
    public const ushort WithLeaseCheckpoints = 6;

    /// <summary>From this version on, members know <see cref="NodeFailure.Unhealthy"/>.</summary>
    public const ushort WithLiveVoterChecks = 6;

    /// <summary>From this version on, urgent frames have a connection of their own, and heartbeats can overtake entries.</summary>
    public const ushort WithUrgentFrames = 7;

    /// <summary>From this version on, a leader checks the caller of a <see cref="LeaseQuestionFrame"/>, and returns its revision.</summary>
    public const ushort WithLeaseCallers = 7;

    public bool Contains(ushort version) => version >= Oldest && version <= Newest;

    /// <summary>Returns the highest version that both support, or null if there is none.</summary>
    /// <param name="theirNewest">The newest version that the other member supports.</param>
    public ushort? InCommonWith(ushort theirNewest) => theirNewest < Oldest ? null : Math.Min(theirNewest, Newest);
}
