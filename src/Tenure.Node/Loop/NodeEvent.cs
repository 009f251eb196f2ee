using Tenure.Node.Leases;
using Tenure.Node.Peers;
using Tenure.Node.Snapshots;
using Tenure.Node.Watches;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Raft.Rosters;
using Tenure.Store;

namespace Tenure.Node.Loop;

/// <summary>An event for a node. The passing of time and completed writes are not among them.</summary>
internal abstract record NodeEvent
{
    /// <summary>Whether the event overtakes the others in the <see cref="NodeInbox"/>. It must be quick to handle.</summary>
    public bool IsUrgent =>
        this is FrameReceived { Frame.IsUrgent: true } or ClientLeaseQuestion or ClientLeadership or SnapshotResult or LongEntryExecuted;
}

/// <summary>A frame from another member has arrived.</summary>
internal sealed record FrameReceived(NodeId From, PeerFrame Frame) : NodeEvent;

/// <summary>The connection to a peer has closed, and its port refuses new ones.</summary>
internal sealed record PeerDied(NodeId Peer) : NodeEvent;

/// <summary>An embedded member reports which replicas run. It repeats this, and only a leader acts on it.</summary>
internal sealed record RosterReported(Introduction Own, IReadOnlyList<Introduction> Others) : NodeEvent;

/// <summary>A watcher wants to be woken when a key in this range changes.</summary>
/// <param name="SeesPast">Whether the watcher needs earlier changes, and must wait until this member knows all of them.</param>
internal sealed record WatchAdded(KeyRange Range, IWatcher Watcher, bool SeesPast = false) : NodeEvent;

internal sealed record WatchRemoved(KeyRange Range, IWatcher Watcher) : NodeEvent;

/// <summary>The result of a <see cref="LongEntry"/>.</summary>
internal sealed record LongEntryExecuted(AppliedCommand Command) : NodeEvent;

/// <summary>The result of a <see cref="SnapshotTask"/>.</summary>
internal abstract record SnapshotResult : NodeEvent;

/// <summary>A snapshot of this member is durable.</summary>
internal sealed record SnapshotSaved(bool IsWritten) : SnapshotResult;

/// <param name="Fault">What is wrong with the snapshot's file; null if nothing is.</param>
internal sealed record SnapshotChecked(LogPosition Snapshot, string? Fault) : SnapshotResult;

/// <summary>A part of a snapshot is ready to be sent.</summary>
/// <param name="Total">The length of the snapshot's file; 0 if the snapshot no longer exists.</param>
internal sealed record SnapshotPartRead(NodeId To, LogPosition Snapshot, long Offset, ReadOnlyMemory<byte> Bytes, long Total)
    : SnapshotResult;

/// <summary>A part of a snapshot from another member has been stored.</summary>
/// <param name="Next">How much of the file is here.</param>
/// <param name="Whole">The snapshot, when all of it is here and durable.</param>
/// <param name="Fault">Why the complete file was discarded.</param>
internal sealed record SnapshotPartReceived(NodeId From, LogPosition Snapshot, long Next, NodeSnapshot? Whole, string? Fault = null)
    : SnapshotResult;

/// <summary>A request of a client that waits for the response. It gets exactly one response, a value or a failure.</summary>
internal abstract record ClientRequest : NodeEvent
{
    /// <summary>When the request times out. The time in the queue of events counts.</summary>
    public MonotonicTime Deadline { get; set; } = MonotonicTime.Never;

    public abstract void Fail(NodeFailure failure);
}

internal abstract record ClientRequest<TResult> : ClientRequest
{
    /// <summary>The client's code must not continue inside the node's loop.</summary>
    private readonly TaskCompletionSource<TResult> _response = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<TResult> Response => _response.Task;

    /// <summary>Whether the node is done with the request. A client that stops waiting does not change this.</summary>
    public bool IsCompleted { get; private set; }

    /// <summary>Waits for the response. <see cref="Task.WaitAsync(CancellationToken)"/> would go through the thread pool.</summary>
    public async ValueTask<TResult> WaitAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenRegistration abandon = cancellationToken.UnsafeRegister(
            static (response, token) => ((TaskCompletionSource<TResult>)response!).TrySetCanceled(token), _response);
        return await _response.Task;
    }

    public void Succeed(TResult response)
    {
        IsCompleted = true;
        _response.TrySetResult(response);
    }

    public override void Fail(NodeFailure failure)
    {
        IsCompleted = true;
        _response.TrySetException(new NodeException(failure));
    }
}

/// <summary>A command for the log. Its number identifies this request.</summary>
internal sealed record ClientProposal(ulong Number, ReadOnlyMemory<byte> Envelope) : ClientRequest<CommandResult?>
{
    /// <summary>
    /// The term in which a leader got the command. If an entry of a later term is applied without it, the command is
    /// lost and may be proposed again.
    /// </summary>
    public Term HandedIn { get; set; }

    /// <inheritdoc cref="Command.IsPlainPut"/>
    public bool IsPlainPut { get; init; }

    /// <summary>When its client gives up, if the client has said so.</summary>
    public MonotonicTime ClientDeadline { get; init; } = MonotonicTime.Never;

    /// <summary>The batch in which a leader got it, if it is the last of that batch.</summary>
    public SendWindow.Batch? Batch { get; set; }
}

/// <summary>Requests a root that is at least as new as the request.</summary>
internal sealed record ClientRead : ClientRequest<StoreRoot>
{
    /// <summary>Whether the member's own root will do if there is no quorum: see <see cref="ReadFallback"/>.</summary>
    public bool MayFallBack { get; init; }
}

/// <summary>
/// Requests the term in which this member leads, which a quorum must confirm after the request. The response is null if
/// it does not lead.
/// </summary>
internal sealed record ClientLeadership : ClientRequest<Term?>;

internal sealed record ClientLeaseQuestion(ulong Number, LeaseQuery Query) : ClientRequest<LeaseQueryResult>;

/// <summary>Asks to move the leadership to this member. With a term, it fails in any other term.</summary>
/// <param name="Target">Null for the voter that is furthest along.</param>
internal sealed record ClientTransfer(NodeId? Target, Term? Term = null) : ClientRequest<bool>;

/// <summary>
/// Asks to free memory and disk space that nobody needs any more. It has no deadline, because a snapshot may take long.
/// </summary>
internal sealed record ClientDefragment : ClientRequest<bool>
{
    /// <summary>Whether no snapshot is needed.</summary>
    public bool IsInMemoryOnly { get; init; }
}

/// <summary>Asks to change the membership. The response is the new list of members.</summary>
internal sealed record ClientMemberChange(ulong Number, ConfigurationChange Change, Caller Caller) : ClientRequest<IReadOnlyList<Member>>
{
    /// <summary>The entry with which a leader began the change; null if no leader has confirmed one.</summary>
    public LogIndex? Begun { get; set; }

    /// <summary>Whether a leader got the request before. It may have begun the change and then failed before it responded.</summary>
    public bool WasSent { get; set; }
}
