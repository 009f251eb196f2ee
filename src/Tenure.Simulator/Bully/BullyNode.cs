using Tenure.Protocols;
using Tenure.Raft;

namespace Tenure.Simulator.Bully;

// How the protocol works.
//
// Every process has an id that all others know. The living process with the highest id is the coordinator. A process
// that no longer gets messages from the coordinator asks all processes with higher ids whether they live (`Election`). Each living one
// responds (`Answer`), and asks those with still higher ids. A process that gets no response in time is the highest that
// lives. It notifies all lower ones that it is the coordinator (`Coordinator`), and repeats this, so that others can notice
// its silence. A process that got a response waits for this message, and asks again if it does not come. A process that
// starts or comes back asks at once. If it is the highest, it takes over from the present coordinator. This gave the
// algorithm its name.
//
// In the worst case the lowest process asks first, and every living process above it asks all those above itself. So
// the number of messages for one election grows with the square of the number of processes.
//
// Limits and conditions:
// - The paper assumes that no message is lost and that no living process ever pauses. If this is not true, there can be
//   two coordinators: one on each side of a partition, or a paused one that still considers itself the coordinator
//   when it continues.
// - There are no terms, and nothing is durable. So a resource cannot distinguish the requests of an old coordinator
//   from those of a new one.
// - In the paper, a new coordinator first stops all lower processes and then gives them a task. Here it only announces
//   itself.

/// <summary>
/// The bully algorithm for one process (Garcia-Molina, "Elections in a distributed computing system", IEEE Transactions
/// on Computers C-31, 1982, the first of its two algorithms). It is synchronous and pure: each call takes an event and
/// the time, and adds the results to a buffer. The record contains only plain values, so <c>with</c> copies it.
/// </summary>
internal sealed record BullyNode
{
    private readonly BullyOptions _options;
    private readonly NodeId[] _members;
    private readonly int _self;

    /// <param name="options">Valid options.</param>
    /// <param name="now">When the process starts. It starts its first election at once.</param>
    public BullyNode(BullyOptions options, MonotonicTime now)
    {
        Invariant.Holds(options.FailureTimeout > options.HeartbeatInterval);
        Invariant.Holds(options.CoordinatorTimeout > options.ResponseTimeout);
        _options = options;
        _members = [.. options.Members.Order()];
        _self = Array.BinarySearch(_members, options.Id);
        Invariant.Holds(_self >= 0);
        NextDeadline = now;
    }

    public NodeId Id => _options.Id;

    public BullyRole Role { get; private set; }

    /// <summary>The coordinator that this process knows.</summary>
    public NodeId KnownCoordinator { get; private set; }

    /// <summary>The time of the next call of <see cref="Tick"/>.</summary>
    public MonotonicTime NextDeadline { get; private set; }

    private ReadOnlySpan<NodeId> Lower => _members.AsSpan(0, _self);

    private ReadOnlySpan<NodeId> Higher => _members.AsSpan(_self + 1);

    /// <summary>Handles a message.</summary>
    public void Step(BullyMessage message, MonotonicTime now, BullyEffects effects)
    {
        if (message.To != Id || Array.BinarySearch(_members, message.From) < 0) return;

        switch (message)
        {
            case Election when message.From.CompareTo(Id) < 0:
                HandleElection(message.From, now, effects);
                break;
            case Answer when Role == BullyRole.Electing:
                Become(BullyRole.Yielding, NodeId.None, now + _options.CoordinatorTimeout, effects);
                break;
            case Coordinator when message.From.CompareTo(Id) > 0:
                Become(BullyRole.Follower, message.From, now + _options.FailureTimeout, effects);
                break;
        }
    }

    /// <summary>Handles the passing of time.</summary>
    public void Tick(MonotonicTime now, BullyEffects effects)
    {
        if (now < NextDeadline) return;

        if (Role is BullyRole.Electing or BullyRole.Coordinator) Coordinate(now, effects);
        else HoldElection(now, effects);
    }

    /// <summary>The connection to a peer closed and its port refuses new ones, so its process is dead.</summary>
    public void PeerRefused(NodeId peer, MonotonicTime now, BullyEffects effects)
    {
        if (peer != NodeId.None && peer == KnownCoordinator) HoldElection(now, effects);
    }

    /// <summary>
    /// Responds to an election message. A coordinator does not start a new election. It repeats its announcement, because
    /// the sender has missed it.
    /// </summary>
    private void HandleElection(NodeId requester, MonotonicTime now, BullyEffects effects)
    {
        if (Role == BullyRole.Coordinator)
        {
            effects.Sends.Add(new Coordinator(Id, requester));
            return;
        }

        effects.Sends.Add(new Answer(Id, requester));
        if (Role == BullyRole.Follower) HoldElection(now, effects);
    }

    private void HoldElection(MonotonicTime now, BullyEffects effects)
    {
        if (Higher.IsEmpty)
        {
            Coordinate(now, effects);
            return;
        }

        Become(BullyRole.Electing, NodeId.None, now + _options.ResponseTimeout, effects);
        foreach (NodeId higher in Higher) effects.Sends.Add(new Election(Id, higher));
    }

    private void Coordinate(MonotonicTime now, BullyEffects effects)
    {
        Become(BullyRole.Coordinator, Id, now + _options.HeartbeatInterval, effects);
        foreach (NodeId lower in Lower) effects.Sends.Add(new Coordinator(Id, lower));
    }

    private void Become(BullyRole role, NodeId coordinator, MonotonicTime deadline, BullyEffects effects)
    {
        NextDeadline = deadline;
        if (role == Role && coordinator == KnownCoordinator) return;

        (Role, KnownCoordinator) = (role, coordinator);
        effects.Changes.Add(new BullyChange(role, coordinator));
    }
}
