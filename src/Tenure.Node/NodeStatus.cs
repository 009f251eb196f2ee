using Tenure.Raft;

namespace Tenure.Node;

/// <summary>The state of a node after its last batch of events.</summary>
internal sealed record NodeStatus(
    ulong ClusterId,
    NodeId Member,
    Role Role,
    Term Term,
    NodeId Leader,
    LogIndex Commit,
    LogIndex Applied,
    long LogBytes)
{
    public MemberCondition Condition { get; init; }

    /// <summary>The end of the log, committed or not.</summary>
    public LogPosition Last { get; init; }

    /// <summary>Whether clients must use another member, because this one has stopped or the cluster continues without it.</summary>
    public bool IsUnavailable { get; init; }

    /// <summary>Whether this member knows of committed entries that it has not applied. A linearizable read waits for them.</summary>
    public bool IsBehind { get; init; }

    /// <summary>Whether it applies a long entry, which is not overdue. That is no lag, because no other member does better.</summary>
    public bool AwaitsLongEntry { get; init; }

    /// <inheritdoc cref="Loop.LagMonitor.Lag"/>
    public TimeSpan Lag { get; init; }

    /// <summary>How long the oldest write of this member's clients has waited because of an overload; zero without one.</summary>
    public TimeSpan WriteDelay { get; init; }

    /// <summary>Whether watches are so late here that another member would serve them better. None is ahead of the leader.</summary>
    public bool IsLaggingFollower => Role != Role.Leader && Lag >= TimeSpan.FromSeconds(1);

    public bool ServesData => !IsUnavailable && !Condition.HasFlag(MemberCondition.DataDiffers);
}
