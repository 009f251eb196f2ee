using Tenure.Node.Leases;
using Tenure.Node.Watches;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node;

/// <summary>
/// A running member of the cluster, as the server for clients sees it. In production this is a
/// <see cref="ClusterNode"/>, and in the simulator a simulated one. If a request fails through no fault of its own, the
/// exception is a <see cref="NodeException"/>.
/// </summary>
internal interface IClusterNode
{
    /// <summary>
    /// The newest root of this member. Other members may have newer data, so use it only for reads that may be stale.
    /// </summary>
    StoreRoot Root { get; }

    /// <summary>
    /// Whether <see cref="Root"/> has everything that was committed an election timeout ago. Only then may its rules allow
    /// a request without a question to the leader. Read this first, and then the root.
    /// </summary>
    bool IsRootRecent { get; }

    /// <summary>
    /// Every watcher that must see a change up to this revision has been woken. A published root has never forgotten a
    /// later revision. The only exception is a root from a snapshot, and all watchers are notified about that one.
    /// </summary>
    Revision WokenThrough { get; }

    NodeStatus Status { get; }

    IReadOnlyList<Member> Members { get; }

    /// <summary>Sends a command through the log. It completes when this member has applied the command.</summary>
    ValueTask<CommandResult> ProposeAsync(Command command, CancellationToken cancellationToken);

    /// <summary>Returns a root with everything that any member had confirmed before the call.</summary>
    ValueTask<StoreRoot> ReadAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Does the same while there is a leader. Without one, it returns this member's own root, but only if the member has
    /// been current since its start. Otherwise it fails with <see cref="NodeFailure.RulesUnknown"/>.
    /// </summary>
    ValueTask<StoreRoot> ReadOrFallBackAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Renews a lease, or returns its time. It fails with <see cref="NodeFailure.PermissionDenied"/> if the leader refuses the
    /// query's caller.
    /// </summary>
    ValueTask<LeaseQueryResult> QueryLeaseAsync(LeaseQuery query, CancellationToken cancellationToken);

    /// <summary>Moves the leadership to another member. It completes when this member sees that the other one leads.</summary>
    ValueTask MoveLeaderAsync(NodeId target, CancellationToken cancellationToken);

    /// <summary>
    /// Frees memory and disk space of this member that nobody needs after compactions. It completes when a snapshot of the
    /// present state is durable.
    /// </summary>
    ValueTask DefragmentAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Changes the members of the cluster. It returns all members as soon as this one has applied the change. A new
    /// voter gets its vote automatically when it has caught up.
    /// </summary>
    ValueTask<IReadOnlyList<Member>> ChangeMembersAsync(MemberChange request, CancellationToken cancellationToken);

    /// <summary>
    /// Wakes the watcher once soon, and then after every root with a changed key in the range, until the result is
    /// disposed of.
    /// </summary>
    /// <param name="range">The keys that are watched.</param>
    /// <param name="watcher">Who watches them.</param>
    /// <param name="seesPast">Whether the watcher also needs earlier changes. In that case it is first woken when this
    /// member has applied everything that any member had confirmed, or when there is no leader to query. Otherwise a
    /// member that is behind could show changes that the cluster has already forgotten.</param>
    IDisposable Watch(KeyRange range, IWatcher watcher, bool seesPast = false);
}
