using Tenure.Raft;

namespace Tenure.Simulator.Bully;

/// <summary>
/// What a <see cref="BullyNode"/> asks its driver to do. The driver owns this buffer, executes everything in it, and
/// clears it. Messages may be lost.
/// </summary>
internal sealed class BullyEffects
{
    /// <summary>The messages to send. They need not wait for a disk, because a node stores nothing.</summary>
    public List<BullyMessage> Sends { get; } = [];

    /// <summary>Changes of the role or of the known coordinator, in their order.</summary>
    public List<BullyChange> Changes { get; } = [];

    public void Clear()
    {
        Sends.Clear();
        Changes.Clear();
    }
}

internal enum BullyRole : byte
{
    /// <summary>Follows a coordinator, or has just started.</summary>
    Follower,

    /// <summary>Has asked all processes with higher ids whether they live, and has no response yet.</summary>
    Electing,

    /// <summary>Knows that a higher process lives, and waits for a coordinator to announce itself.</summary>
    Yielding,

    /// <summary>Assumes that no higher process lives.</summary>
    Coordinator,
}

/// <summary>What an observer may see of a process: its role and the coordinator that it knows.</summary>
internal readonly record struct BullyChange(BullyRole Role, NodeId Coordinator);
