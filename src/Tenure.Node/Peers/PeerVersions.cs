namespace Tenure.Node.Peers;

/// <summary>
/// The versions of the members' protocol that a member supports. Two members use the highest version that both support,
/// so a cluster can be upgraded one member at a time (ADR 18).
/// </summary>
internal readonly record struct PeerVersions(ushort Oldest, ushort Newest)
{
    /// <summary>
    /// The versions that this member supports. If you add a frame, or a field to a frame, raise the newest version, and
    /// continue to send older members only what they know. The oldest version is that of the previous release.
    /// </summary>
    public static readonly PeerVersions Known = new(7, 7);

    public bool Contains(ushort version) => version >= Oldest && version <= Newest;

    /// <summary>Returns the highest version that both support, or null if there is none.</summary>
    /// <param name="theirNewest">The newest version that the other member supports.</param>
    public ushort? InCommonWith(ushort theirNewest) => theirNewest < Oldest ? null : Math.Min(theirNewest, Newest);
}
