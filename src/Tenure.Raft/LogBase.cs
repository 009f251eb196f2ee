namespace Tenure.Raft;

/// <summary>
/// Where a log begins: a snapshot replaces all entries up to and including <paramref name="Last"/> (§7). The driver keeps the
/// snapshot's content. The protocol needs only the snapshot's last position and the members of the cluster at that position.
/// </summary>
internal sealed record LogBase(LogPosition Last, Configuration Configuration)
{
    /// <summary>The base for a new cluster. All voters start with the same configuration and an empty log.</summary>
    public static LogBase Bootstrap(IEnumerable<NodeId> voters) => new(LogPosition.Start, Configuration.OfVoters(voters));

    public void Describe(ref StateHash hash)
    {
        Last.Describe(ref hash);
        Configuration.Describe(ref hash);
    }
}
