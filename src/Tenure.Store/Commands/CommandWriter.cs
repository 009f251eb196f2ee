namespace Tenure.Store;

/// <summary>Writes the fields of commands in the format of <see cref="CommandCodec"/>.</summary>
internal readonly struct CommandWriter(FieldWriter fields)
{
    public void Command(Command command, int depth = CommandRules.MaxDepth)
    {
        switch (command)
        {
            case PutCommand put: Put(put); break;
            case DeleteRangeCommand delete: DeleteRange(delete); break;
            case RangeQuery query: Range(query); break;
            case TransactionCommand transaction: Transaction(transaction, depth); break;
            case CompactCommand compact: Compact(compact); break;
            case LeaseGrantCommand grant: LeaseGrant(grant); break;
            case LeaseRevokeCommand revoke: LeaseRevoke(revoke); break;
            case LeaseCheckpointCommand checkpoints: LeaseCheckpoints(checkpoints); break;
            case AlarmCommand alarm: Alarm(alarm); break;
            case CallerCommand from: Caller(from); break;
            case AccessCommand access: Access(access); break;
            case RevisionBumpCommand rise: Rise(rise); break;
            default: throw new InvariantException($"The log has no format for {command}.");
        }
    }

    private void Put(PutCommand put)
    {
        Kind(CommandKind.Put);
        Flags(
            (put.PrevKv ? CommandFlags.PrevKv : 0) |
            (put.IgnoreValue ? CommandFlags.IgnoreValue : 0) |
            (put.IgnoreLease ? CommandFlags.IgnoreLease : 0));
        fields.Number(put.Lease.Value);
        fields.Bytes(put.Key);
        fields.Bytes(put.Value);
    }

    private void DeleteRange(DeleteRangeCommand delete)
    {
        Kind(CommandKind.DeleteRange);
        Flags(delete.PrevKv ? CommandFlags.PrevKv : 0);
        KeyRange(delete.Range);
    }

    private void Range(RangeQuery query)
    {
        Kind(CommandKind.Range);
        Flags((query.KeysOnly ? CommandFlags.KeysOnly : 0) | (query.CountOnly ? CommandFlags.CountOnly : 0));
        KeyRange(query.Range);
        fields.Number(query.Revision.Value);
        fields.Number(query.Limit);
        fields.Byte((byte)query.Order);
        fields.Byte((byte)query.Target);
        fields.Number(query.MinModRevision.Value);
        fields.Number(query.MaxModRevision.Value);
        fields.Number(query.MinCreateRevision.Value);
        fields.Number(query.MaxCreateRevision.Value);
    }

    private void Transaction(TransactionCommand transaction, int depth)
    {
        Invariant.Holds(depth > 0);
        Kind(CommandKind.Transaction);
        fields.Number(transaction.Comparisons.Count);
        foreach (Comparison comparison in transaction.Comparisons) Comparison(comparison);
        Branch(transaction.Success, depth - 1);
        Branch(transaction.Failure, depth - 1);
    }

    private void Comparison(Comparison comparison)
    {
        KeyRange(comparison.Range);
        fields.Byte((byte)comparison.Target);
        fields.Byte((byte)comparison.Operator);
        fields.Number(comparison.Number);
        fields.Bytes(comparison.Value);
    }

    private void Branch(IReadOnlyList<Operation> branch, int depth)
    {
        fields.Number(branch.Count);
        foreach (Operation operation in branch) Command(operation, depth);
    }

    private void Compact(CompactCommand compact)
    {
        Kind(CommandKind.Compact);
        fields.Number(compact.At.Value);
    }

    private void LeaseGrant(LeaseGrantCommand grant)
    {
        Kind(CommandKind.LeaseGrant);
        fields.Number(grant.Lease.Value);
        fields.Number(grant.TtlSeconds);
    }

    private void LeaseRevoke(LeaseRevokeCommand revoke)
    {
        Kind(CommandKind.LeaseRevoke);
        fields.Number(revoke.Lease.Value);
    }

    private void LeaseCheckpoints(LeaseCheckpointCommand command)
    {
        Kind(CommandKind.LeaseCheckpoint);
        fields.Number(command.Checkpoints.Count);
        foreach (LeaseCheckpoint checkpoint in command.Checkpoints)
        {
            fields.Number(checkpoint.Lease.Value);
            fields.Number(checkpoint.RemainingSeconds);
        }
    }

    private void Alarm(AlarmCommand alarm)
    {
        Kind(CommandKind.Alarm);
        fields.Byte((byte)(alarm.Raises ? 1 : 0));
        fields.Byte((byte)alarm.Alarm.Kind);
        fields.Number((long)alarm.Alarm.Member);
    }

    private void Rise(RevisionBumpCommand rise)
    {
        Kind(CommandKind.Rise);
        fields.Number(rise.To.Value);
    }

    private void Caller(CallerCommand from)
    {
        Invariant.Holds(from.Command is not CallerCommand);
        Kind(CommandKind.Caller);
        fields.Bytes(from.Caller.User);
        fields.Number(from.Caller.KnownAt);
        Command(from.Command);
    }

    private void Access(AccessCommand access)
    {
        Kind(CommandKind.Access);
        fields.Byte((byte)access.Action);
        fields.Bytes(access.User);
        fields.Bytes(access.Role);
        KeyRange(access.Permission.Range);
        fields.Byte((byte)access.Permission.Access);
        fields.Bytes(access.Secret.Value);
        fields.Byte((byte)(access.HasNoPassword ? 1 : 0));
    }

    private void Kind(CommandKind kind) => fields.Byte((byte)kind);

    private void Flags(CommandFlags flags) => fields.Byte((byte)flags);

    private void KeyRange(KeyRange range)
    {
        fields.Bytes(range.Start);
        fields.Bytes(range.End);
    }
}
