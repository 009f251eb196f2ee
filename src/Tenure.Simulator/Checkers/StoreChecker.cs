using Tenure.Node.Loop;
using Tenure.Raft;
using Tenure.Simulator.Checkers.Linearizability;
using Tenure.Simulator.Clients;
using Tenure.Simulator.Faults;
using Tenure.Simulator.Histories;
using Tenure.Simulator.World;
using Tenure.Store;

namespace Tenure.Simulator.Checkers;

/// <summary>
/// Checks the guarantees for keys, leases and watches. A <see cref="ReferenceStore"/> executes the committed commands
/// once more, and the responses to the clients are compared with it.
/// </summary>
internal sealed class StoreChecker(LeaseRules leases) : IChecker
{
    /// <summary>How often to look for leases that nobody renews.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// How long a healthy cluster may need to report a change to a watch, even if the watch must be opened again.
    /// </summary>
    private static readonly TimeSpan TimeToWatch = TimeSpan.FromSeconds(3.2);

    private readonly ReferenceStore _reference = new();
    private readonly WatchOrder _watches = new();
    private readonly ContestOrder _contests = new("c", "e");
    private readonly LinearizabilityChecker _linearizability = new();
    private readonly List<KeyValueOperation> _history = [];

    /// <summary>The correct revision after each applied entry.</summary>
    private readonly List<long> _revisions = [1];

    private readonly List<(TimeSpan At, long Revision)> _changed = [];
    private readonly Dictionary<NodeId, TimeSpan> _paused = [];
    private NodeId _leader;

    /// <summary>The number of partitions and dead connections. While one lasts, there may be no quorum that could end a lease.</summary>
    private int _partitions;

    private int _stalledDisks;
    private TimeSpan _lastCommit;

    private TimeSpan _nextCheck;

    public int Undecided => _linearizability.Undecided;

    private UserRights Users => field ??= new(_reference);

    public Violation? Observe(TimeSpan at, Observation observation)
    {
        if (at >= _nextCheck)
        {
            _nextCheck = at + PollInterval;
            // A stalled disk excuses a late expiry only while it keeps the cluster from committing.
            bool isBlocked = _stalledDisks > 0 && at - _lastCommit > TimeSpan.FromSeconds(1);
            if (_partitions > 0 || isBlocked) leases.Disturbed(at);
            if (leases.FindOverdue(at) is { } overdue) return overdue;
        }

        return Users.Observe(at, observation) ?? observation switch
        {
            EntryApplied applied when applied.Entry.Index.Value == (ulong)_revisions.Count => Agreed(applied.Entry, at),
            StateReached reached => Reached(reached),
            RoleChanged { Role: Role.Leader } changed => LeaderBegan(changed.Node, at),
            FaultHappened fault => Faulted(fault, at),
            ConnectionDied => Partitioned(1, at),
            DeadConnectionClosed => Partitioned(-1, at),
            NodePaused paused => Paused(paused.Node, at),
            NodeResumed resumed => Resumed(resumed.Node, at),
            ClocksLeftTheBound => TrustNoClock(),
            OperationInvoked invoked => Invoked(invoked.Operation),
            OperationConcluded concluded => Concluded(concluded),
            LeaseRequested requested => Requested(requested, at),
            LeaseRenewed renewed => leases.Renewed(renewed.Lease, renewed.TimeToLive, renewed.RequestedAt, at),
            LeaseGone gone => leases.Gone(gone.Lease, at),
            LeaseReturned returned => Returned(returned),
            WatchBegan began => Began(began),
            WatchSent sent => _watches.Sent(sent.Watch, sent.Changes),
            WatchProgressed progressed => _watches.Progressed(progressed.Watch, progressed.Revision),
            WatchCompactedAt compacted => _watches.Cancelled(compacted.Watch, compacted.CompactRevision),
            WatchEnded ended => Ended(ended),
            ContestWon won => _contests.Won(won.Contest, won.Client, won.CreateRevision),
            ContestLeft left => _contests.Left(left.Contest, left.Client, left.CreateRevision),
            LeadershipBegan began => _contests.Won(began.Election, began.Candidate, began.Token),
            _ => null,
        };
    }

    public Violation? Finish(TimeSpan at) => _linearizability.Check(_history) ?? _watches.Finish(RevisionAt(at - TimeToWatch));

    /// <summary>An entry was applied for the first time. All members must agree on it.</summary>
    private Violation? Agreed(in Entry entry, TimeSpan at)
    {
        _lastCommit = at;
        Command? command = null;
        Caller? caller = null;
        if (entry.Kind == EntryKind.Command && Envelope.TryOpen(entry.Data, out Envelope envelope)
            && envelope.Kind == EnvelopeKind.StoreCommand)
        {
            CommandCodec.TryRead(envelope.Content, out command, out _);
            // The leader ends leases by itself, and nobody waits for the response.
            if (envelope.Number == Envelope.NoResponse) caller = Caller.Server;
        }

        if (command is CallerCommand from) (caller, command) = (from.Caller, from.Command);
        IReadOnlyList<KeyChange> changes = command is null ? [] : _reference.Apply(caller, command);
        _revisions.Add(_reference.Revision);
        Users.Applied(command, at);
        if (changes.Count > 0)
        {
            _watches.Applied(_reference.Revision, changes);
            _contests.Applied(changes);
            _changed.Add((at, _reference.Revision));
        }

        if (command is LeaseGrantCommand grant && _reference.Allows(caller, grant)) leases.Began(grant.Lease.Value);
        if (command is LeaseCheckpointCommand written)
        {
            foreach ((LeaseId lease, long seconds) in written.Checkpoints)
                if (leases.Checkpointed(lease.Value, TimeSpan.FromSeconds(seconds), at) is { } violation) return violation;
        }

        // The keys of users are not in the history, and their lease is granted again and again.
        return command is LeaseRevokeCommand { Lease.Value: not UserClient.Lease } revoke
            ? Ended(revoke.Lease.Value, changes.Count, at)
            : null;
    }

    /// <summary>A lease has ended and its keys were deleted. For the history of the keys, this is a normal operation.</summary>
    private Violation? Ended(long lease, int deleted, TimeSpan at)
    {
        _history.Add(
            new KeyValueOperation("the cluster", TimeSpan.Zero, KeyValueRequest.Of(new KeyStep(KeyStepKind.EndLease, "", Lease: lease)))
            {
                Returned = at,
                Response = new KeyValueResponse(true, _reference.Revision, [new StepResponse(null, deleted)]),
            });
        return leases.Ended(lease, at);
    }

    private Violation? Reached(StateReached reached)
    {
        long expected = _revisions[(int)reached.Applied.Value];
        return reached.Revision == expected
            ? null
            : new Violation(
                StateMachineSafety.Name,
                $"member {reached.Node} is at revision {reached.Revision} after entry {reached.Applied}, but should be at {expected}");
    }

    /// <summary>The last revision that was known at that moment.</summary>
    private long RevisionAt(TimeSpan at) => _changed.LastOrDefault(changed => changed.At <= at).Revision;

    private Violation? Invoked(KeyValueOperation operation)
    {
        _history.Add(operation);
        return null;
    }

    private Violation? Concluded(OperationConcluded concluded)
    {
        if (concluded.HadNoEffect) _history.RemoveAt(_history.LastIndexOf(concluded.Operation));
        return null;
    }

    private Violation? Faulted(FaultHappened fault, TimeSpan at)
    {
        int change = fault.IsOver ? -1 : 1;
        if (fault.Fault is StalledDisk) _stalledDisks += change;
        return Partitioned(fault.Fault is NetworkPartition ? change : 0, at);
    }

    private Violation? Partitioned(int change, TimeSpan at)
    {
        _partitions += change;
        return Disturbed(at);
    }

    private Violation? LeaderBegan(NodeId leader, TimeSpan at)
    {
        _leader = leader;
        return Disturbed(at);
    }

    private Violation? Paused(NodeId member, TimeSpan at)
    {
        _paused[member] = at;
        return null;
    }

    /// <summary>
    /// A member continues after a pause. Another one may have become the leader in the meantime, and restarted all
    /// leases.
    /// </summary>
    private Violation? Resumed(NodeId member, TimeSpan at)
    {
        if (member == _leader && _paused.TryGetValue(member, out TimeSpan from)) leases.LeaderStalled(from, at);
        return Disturbed(at);
    }

    private Violation? TrustNoClock()
    {
        leases.ClocksLeaveTheBound();
        return null;
    }

    private Violation? Disturbed(TimeSpan at)
    {
        leases.Disturbed(at);
        return null;
    }

    private Violation? Requested(LeaseRequested requested, TimeSpan at)
    {
        leases.Requested(requested.Lease, requested.TimeToLive, at, requested.Until);
        return null;
    }

    private Violation? Returned(LeaseReturned returned)
    {
        leases.Returned(returned.Lease);
        return null;
    }

    private Violation? Began(WatchBegan began)
    {
        _watches.Created(began.Watch, began.Prefix, began.From);
        return null;
    }

    private Violation? Ended(WatchEnded ended)
    {
        _watches.Ended(ended.Watch);
        return null;
    }
}
