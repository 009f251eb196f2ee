namespace Tenure.Raft;

/// <summary>Why the role, the term or the known leader of a node has changed. Logs contain these names, so they never change.</summary>
internal enum RoleCause : byte
{
    /// <summary>The node has started, and has not learned of a leader since then.</summary>
    Started,

    /// <summary>The leader was silent for an election timeout.</summary>
    LeaderSilent,

    /// <summary>The connection to the leader has closed, and the leader's port refuses new ones.</summary>
    LeaderPortRefuses,

    /// <summary>Another node has a higher term.</summary>
    HigherTerm,

    /// <summary>The leader steps down, because it had no contact with a quorum for an election timeout.</summary>
    QuorumSilent,

    /// <summary>The leader asked another node to take over.</summary>
    Transfer,

    /// <summary>No candidate got enough votes in time.</summary>
    ElectionUndecided,

    /// <summary>The node gave its vote to another candidate.</summary>
    VoteGiven,

    /// <summary>The node won the election.</summary>
    Elected,

    /// <summary>The node received a message from the leader of the term.</summary>
    LeaderHeard,

    /// <summary>The leader steps down, because the cluster has removed it.</summary>
    Removed,
}
