using System.Diagnostics.CodeAnalysis;

namespace Tenure.Store;

/// <summary>
/// etcd's multi-version store as a deterministic state machine. One caller applies commands. Readers on any thread use
/// the roots that it publishes.
/// </summary>
internal sealed class StoreMachine
{
    private StoreState _state;
    private CompactionSweep _sweep;
    private volatile StoreRoot _root;
    private bool _hasStaged;

    public StoreMachine() => Restore(StoreRoot.Empty);

    /// <summary>The state that was published last. A root never changes.</summary>
    public StoreRoot Root => _root;

    /// <summary>Continues with another root. It must come from a snapshot, and no other machine may use it.</summary>
    [MemberNotNull(nameof(_state), nameof(_sweep), nameof(_root))]
    public void Restore(StoreRoot root)
    {
        _state = root.Thaw();
        _state.FreedSize = _root is { } replaced ? replaced.FreedSize + replaced.Size : 0;
        _sweep = new CompactionSweep(_state);
        _root = _state.Seal();
    }

    /// <summary>
    /// Applies a command. A refused command changes nothing, on every member. The store may keep a value without a
    /// copy, so the command's buffer belongs to the store from now on.
    /// </summary>
    /// <param name="command">The command, which must have its caller while users are enabled.</param>
    /// <param name="isFromLeader">Whether the leader has sent the command for itself, and not for a caller.</param>
    public CommandResult Apply(Command command, bool isFromLeader = false)
    {
        CommandResult result = Stage(command, isFromLeader);
        Publish();
        return result;
    }

    /// <summary>
    /// Applies a command, which readers may not see before <see cref="Publish"/>. The commands between two roots copy each
    /// node of a tree only once.
    /// </summary>
    public CommandResult Stage(Command command, bool isFromLeader = false)
    {
        CommandResult result = Execute(command, isFromLeader);
        Executed();
        return result;
    }

    /// <summary>
    /// The first half of <see cref="Stage"/>, which any thread may do after a <see cref="Publish"/>. Until
    /// <see cref="Executed"/>, the machine's owner may call only that method again, and gets the same root.
    /// </summary>
    public CommandResult Execute(Command command, bool isFromLeader)
    {
        Caller? caller = isFromLeader ? Caller.Server : null;
        if (command is CallerCommand from) (caller, command) = (from.Caller, from.Command);
        StoreError? refusal = CommandRules.CheckApplicable(command) ?? Refuse(caller, command) ?? _state.Alarms.Refuse(command);
        CommandResult result = refusal is { } error ? Failed(error) : Dispatch(command);
        _sweep.Advance();
        _state.EndCommand();
        return result;
    }

    /// <summary>The second half of <see cref="Stage"/>.</summary>
    public void Executed()
    {
        _hasStaged = true;
        // The published root would keep in memory what the sweep has freed.
        if (_state.FreedSize != _root.FreedSize) Publish();
    }

    /// <summary>Returns the root with all commands so far, and makes it the <see cref="Root"/>.</summary>
    public StoreRoot Publish()
    {
        if (_hasStaged) _root = _state.Seal();
        _hasStaged = false;
        return _root;
    }

    /// <summary>
    /// Removes more versions that a compaction has made invisible, which changes nothing that a reader sees. Returns whether
    /// there may be more of them.
    /// </summary>
    public bool Sweep(int steps)
    {
        if (!_sweep.IsPending) return false;
        _sweep.Advance(steps);
        _root = _state.Seal();
        return _sweep.IsPending;
    }

    private CommandResult Dispatch(Command command) => command switch
    {
        PutCommand put => Put(put),
        DeleteRangeCommand delete => OperationExecution.Delete(_state, delete),
        TransactionCommand transaction => new TransactionRun(_state).Run(transaction),
        RangeQuery query => DeferredRange.Of(_state.Freeze(), query),
        CompactCommand compact => Compact(compact),
        RevisionBumpCommand rise => Rise(rise),
        LeaseGrantCommand grant => Grant(grant),
        LeaseRevokeCommand revoke => Revoke(revoke),
        LeaseCheckpointCommand checkpoints => Checkpoint(checkpoints),
        AlarmCommand alarm => Change(alarm),
        AccessCommand access => Change(access),
        _ => throw new InvariantException($"The store does not support {command}."),
    };

    private CommandResult Put(PutCommand put) =>
        (PutCheck.Lease(_state, put) ?? PutCheck.WhatIsKept(_state, put)) is { } error
            ? Failed(error)
            : OperationExecution.Put(_state, put);

    private CommandResult Compact(CompactCommand compact)
    {
        if (compact.At <= _state.CompactRevision) return Failed(StoreError.Compacted);
        if (compact.At > _state.Visible) return Failed(StoreError.FutureRevision);
        _state.CompactRevision = compact.At;
        _sweep.Start();
        return new CompactResult(_state.Visible);
    }

    private CommandResult Rise(RevisionBumpCommand rise)
    {
        if (!_state.Alarms.AwaitsRise || rise.To <= _state.Visible) return Failed(StoreError.Compacted);
        _state.Alarms = _state.Alarms.Without(Alarm.Restored);
        _state.SkipTo(rise.To);
        return Compact(new CompactCommand(rise.To));
    }

    private CommandResult Grant(LeaseGrantCommand grant)
    {
        if (_state.Leases.Contains(grant.Lease)) return Failed(StoreError.LeaseExists);
        _state.Leases.Grant(new Lease(grant.Lease, grant.TtlSeconds));
        return new LeaseGrantResult(_state.Visible, grant.Lease, grant.TtlSeconds);
    }

    private CommandResult Revoke(LeaseRevokeCommand revoke)
    {
        if (!_state.Leases.Contains(revoke.Lease)) return Failed(StoreError.LeaseNotFound);
        long keysBefore = _state.KeyCount;
        foreach (Bytes key in _state.Leases.Current.KeysOf(revoke.Lease)) _state.Delete(KeyRange.Single(key));
        _state.Leases.Remove(revoke.Lease);
        return new LeaseRevokeResult(_state.Visible, keysBefore - _state.KeyCount);
    }

    private LeaseCheckpointResult Checkpoint(LeaseCheckpointCommand command)
    {
        foreach ((LeaseId id, long remaining) in command.Checkpoints)
        {
            if (_state.Leases.Current.Find(id) is not { } lease) continue;
            _state.Leases.SetRemaining(id, remaining == 0 || lease.HasCheckpoint ? remaining : lease.TtlSeconds);
        }

        return new(_state.Visible);
    }

    private AlarmResult Change(AlarmCommand command)
    {
        Alarm alarm = command.Alarm;
        if (alarm.Kind == AlarmKind.None || _state.Alarms.Contains(alarm) == command.Raises) return new(_state.Visible, null);
        _state.Alarms = command.Raises ? _state.Alarms.With(alarm) : _state.Alarms.Without(alarm);
        return new(_state.Visible, alarm);
    }

    private CommandResult Change(AccessCommand command)
    {
        AccessRules rules = _state.Access;
        if (AccessChanges.Apply(command, ref rules) is { } error) return Failed(error);
        _state.KeysSize += StoreSize.Growth(_state.Access, rules, command);
        _state.Access = rules;
        return new AccessResult(_state.Visible);
    }

    private StoreError? Refuse(Caller? caller, Command command)
    {
        if (!_state.Access.IsEnabled) return null;
        return caller is null ? StoreError.CallerNeeded : AccessRights.Of(caller, _state.Access).Refuse(command, _state.Leases.Current);
    }

    private CommandFailure Failed(StoreError error) => new(_state.Visible, error);
}
