namespace Tenure.Raft;

/// <summary>
/// One role, with the state that only this role needs. Each event returns the role after that event. A role has no
/// reference to the node. It gets the common state as <see cref="RaftState"/>.
/// </summary>
internal abstract class RoleState
{
    public abstract Role Role { get; }

    public virtual NodeId KnownLeader => NodeId.None;

    public abstract MonotonicTime Deadline { get; }

    /// <summary>Returns an independent copy.</summary>
    public abstract RoleState Copy();

    /// <summary>Adds everything that influences the future behaviour of the role.</summary>
    public abstract void Describe(ref StateHash hash);

    /// <summary>
    /// Handles a message of the current term. Votes are handled in <see cref="Voting"/>, in the same way for all
    /// roles.
    /// </summary>
    public abstract RoleState Step(RaftState state, Message message, RaftCall call);

    public abstract RoleState Tick(RaftState state, RaftCall call);

    public virtual RoleState Written(RaftState state, RaftCall call) => this;

    /// <inheritdoc cref="RaftNode.Stalled"/>
    public virtual void Stalled(TimeSpan stall)
    {
    }

    /// <summary>The election timeout has risen by this much, which also applies to a wait that has already begun.</summary>
    public virtual void TimeoutRose(RaftState state, TimeSpan growth, MonotonicTime now)
    {
    }

    public virtual RoleState PeerRefused(RaftState state, NodeId peer, RaftCall call) => this;

    /// <summary>Whether this node knows a live leader, for which it holds back its vote.</summary>
    public virtual bool HasLeaderContact(RaftState state, MonotonicTime now) => false;

    public virtual void Read(RaftState state, ReadId read, RaftCall call) => call.Effects.Reads.Add(new ReadOutcome(read, null));

    /// <summary>Called when the role or its term ends, to give the driver all outstanding results.</summary>
    public virtual void Leave(RaftCall call)
    {
    }
}
