namespace Tenure.Store;

/// <summary>Reads the fields of commands in the format of <see cref="CommandCodec"/>.</summary>
internal ref struct CommandReader(Bytes input)
{
    /// <summary>The minimum size of an item of a list. It limits how many of them an input can contain.</summary>
    private const int MinItemLength = 2;

    private FieldReader _fields = new(input, "command");

    public readonly string? Failure => _fields.Failure;

    public void Version(byte expected)
    {
        byte version = _fields.Byte();
        if (version != expected) _fields.Fail($"its format has version {version}, but this build reads {expected}");
    }

    public void End() => _fields.End();

    public Command? Command()
    {
        var kind = (CommandKind)_fields.Byte();
        return kind switch
        {
            CommandKind.Compact => new CompactCommand(new(_fields.Number())),
            CommandKind.LeaseGrant => new LeaseGrantCommand(new(_fields.Number()), _fields.Number()),
            CommandKind.LeaseRevoke => new LeaseRevokeCommand(new(_fields.Number())),
            CommandKind.LeaseCheckpoint => LeaseCheckpoints(),
            CommandKind.Alarm => Alarm(),
            CommandKind.Caller => Caller(),
            CommandKind.Access => Access(),
            CommandKind.Rise => new RevisionBumpCommand(new(_fields.Number())),
            _ => Operation(kind, CommandRules.MaxDepth),
        };
    }

    private LeaseCheckpointCommand LeaseCheckpoints()
    {
        var checkpoints = new LeaseCheckpoint[_fields.Count(MinItemLength)];
        for (int i = 0; i < checkpoints.Length; i++) checkpoints[i] = new(new(_fields.Number()), _fields.Number());
        return new(checkpoints);
    }

    private AlarmCommand Alarm()
    {
        bool raises = _fields.Choice(1) == 1;
        var kind = (AlarmKind)_fields.Choice((byte)AlarmKind.Corrupt);
        return new(new Alarm((ulong)_fields.Number(), kind), raises);
    }

    private CallerCommand? Caller()
    {
        Caller caller = new(_fields.Bytes(), _fields.Number());
        if (_fields.Peek() == (byte)CommandKind.Caller) _fields.Fail("a command has two callers");
        return Command() is { } command ? new(caller, command) : null;
    }

    private AccessCommand Access()
    {
        AccessAction action = (AccessAction)_fields.Choice((byte)AccessAction.RevokePermission);
        if (action == 0) _fields.Fail("it changes nothing");
        return new(action)
        {
            User = _fields.Bytes(),
            Role = _fields.Bytes(),
            Permission = new(KeyRange(), (KeyAccess)_fields.Choice((byte)KeyAccess.ReadWrite)),
            Secret = new(_fields.Bytes()),
            HasNoPassword = _fields.Choice(1) == 1,
        };
    }

    private Operation? Operation(CommandKind kind, int depth)
    {
        switch (kind)
        {
            case CommandKind.Put: return Put();
            case CommandKind.DeleteRange: return DeleteRange();
            case CommandKind.Range: return Range();
            case CommandKind.Transaction when depth > 0: return Transaction(depth);
            case CommandKind.Transaction: _fields.Fail($"transactions nest deeper than {CommandRules.MaxDepth}"); return null;
            default: _fields.Fail($"kind {(byte)kind} is not allowed here"); return null;
        }
    }

    private PutCommand Put()
    {
        CommandFlags flags = Flags(CommandFlags.PrevKv | CommandFlags.IgnoreValue | CommandFlags.IgnoreLease);
        var lease = new LeaseId(_fields.Number());
        return new(_fields.Bytes(), _fields.Bytes())
        {
            Lease = lease,
            PrevKv = (flags & CommandFlags.PrevKv) != 0,
            IgnoreValue = (flags & CommandFlags.IgnoreValue) != 0,
            IgnoreLease = (flags & CommandFlags.IgnoreLease) != 0,
        };
    }

    private DeleteRangeCommand DeleteRange()
    {
        CommandFlags flags = Flags(CommandFlags.PrevKv);
        return new(KeyRange()) { PrevKv = (flags & CommandFlags.PrevKv) != 0 };
    }

    private RangeQuery Range()
    {
        CommandFlags flags = Flags(CommandFlags.KeysOnly | CommandFlags.CountOnly);
        return new(KeyRange())
        {
            KeysOnly = (flags & CommandFlags.KeysOnly) != 0,
            CountOnly = (flags & CommandFlags.CountOnly) != 0,
            Revision = new(_fields.Number()),
            Limit = _fields.Number(),
            Order = (SortOrder)_fields.Choice((byte)SortOrder.Descend),
            Target = (SortTarget)_fields.Choice((byte)SortTarget.Value),
            MinModRevision = new(_fields.Number()),
            MaxModRevision = new(_fields.Number()),
            MinCreateRevision = new(_fields.Number()),
            MaxCreateRevision = new(_fields.Number()),
        };
    }

    private TransactionCommand Transaction(int depth)
    {
        var comparisons = new Comparison[_fields.Count(MinItemLength)];
        for (int i = 0; i < comparisons.Length && Failure is null; i++) comparisons[i] = Comparison();
        return new(comparisons, Branch(depth - 1), Branch(depth - 1));
    }

    private Comparison Comparison() => new(
        KeyRange(),
        (ComparisonTarget)_fields.Choice((byte)ComparisonTarget.Lease),
        (ComparisonOperator)_fields.Choice((byte)ComparisonOperator.NotEqual),
        _fields.Number(),
        _fields.Bytes());

    private Operation[] Branch(int depth)
    {
        var branch = new Operation[_fields.Count(MinItemLength)];
        for (int i = 0; i < branch.Length && Failure is null; i++) branch[i] = Operation((CommandKind)_fields.Byte(), depth)!;
        return branch;
    }

    private CommandFlags Flags(CommandFlags known)
    {
        var flags = (CommandFlags)_fields.Byte();
        if ((flags & ~known) != 0) _fields.Fail($"the flags {(byte)flags:x} are not allowed here");
        return flags;
    }

    private KeyRange KeyRange() => new(_fields.Bytes(), _fields.Bytes());
}
