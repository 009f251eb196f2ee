namespace Tenure.Raft;

/// <summary>The role of a member in the configuration. A configuration with incoming or outgoing members is joint.</summary>
internal enum Suffrage : byte
{
    /// <summary>Receives every entry, but has no vote (dissertation §4.2.1).</summary>
    Learner = 1,

    /// <summary>A learner that becomes a voter as soon as it has caught up.</summary>
    Joining = 2,

    /// <summary>Votes only in the new half of a joint configuration.</summary>
    Incoming = 3,

    /// <summary>Votes. In a joint configuration it votes in both halves.</summary>
    Voter = 4,

    /// <summary>Votes only in the old half of a joint configuration, and is no longer a member after that.</summary>
    Outgoing = 5,
}

/// <summary>One member of a configuration.</summary>
/// <param name="Context">Data that the driver replicates together with the membership, such as addresses. The protocol
/// does not read it.</param>
internal readonly record struct ClusterMember(NodeId Id, Suffrage Suffrage, ReadOnlyMemory<byte> Context)
{
    public bool IsLearner => Suffrage is Suffrage.Learner or Suffrage.Joining;

    public bool VotesInNew => Suffrage is Suffrage.Voter or Suffrage.Incoming;

    public bool VotesInOld => Suffrage is Suffrage.Voter or Suffrage.Outgoing;

    public void Describe(ref StateHash hash)
    {
        hash.Add(Id.Value);
        hash.Add((ulong)Suffrage);
        hash.Add(Context.Span);
    }
}
