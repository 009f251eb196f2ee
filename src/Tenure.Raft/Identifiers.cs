namespace Tenure.Raft;

/// <summary>Raft's epoch: at most one leader per term (§5.1).</summary>
internal readonly record struct Term(ulong Value) : IComparable<Term>
{
    public static readonly Term Zero;

    public Term Next => new(Value + 1);

    public static bool operator <(Term left, Term right) => left.Value < right.Value;

    public static bool operator >(Term left, Term right) => left.Value > right.Value;

    public static bool operator <=(Term left, Term right) => left.Value <= right.Value;

    public static bool operator >=(Term left, Term right) => left.Value >= right.Value;

    public int CompareTo(Term other) => Value.CompareTo(other.Value);

    public override string ToString() => Value.ToString();
}

/// <summary>A position in the replicated log. The first entry has index 1; 0 is the position before it.</summary>
internal readonly record struct LogIndex(ulong Value) : IComparable<LogIndex>
{
    public static readonly LogIndex Zero;

    public LogIndex Next => new(Value + 1);

    public LogIndex Previous => new(checked(Value - 1));

    public static bool operator <(LogIndex left, LogIndex right) => left.Value < right.Value;

    public static bool operator >(LogIndex left, LogIndex right) => left.Value > right.Value;

    public static bool operator <=(LogIndex left, LogIndex right) => left.Value <= right.Value;

    public static bool operator >=(LogIndex left, LogIndex right) => left.Value >= right.Value;

    public static LogIndex Smaller(LogIndex left, LogIndex right) => left < right ? left : right;

    public static LogIndex Larger(LogIndex left, LogIndex right) => left > right ? left : right;

    public int CompareTo(LogIndex other) => Value.CompareTo(other.Value);

    public override string ToString() => Value.ToString();
}

/// <summary>A member of the cluster. 0 means no member.</summary>
internal readonly record struct NodeId(ulong Value) : IComparable<NodeId>
{
    public static readonly NodeId None;

    public int CompareTo(NodeId other) => Value.CompareTo(other.Value);

    public override string ToString() => Value == 0 ? "nobody" : $"{Value:x}";
}

/// <summary>
/// Identifies a linearizable read. The driver of the node that got the request chooses the id, which is unique for the
/// lifetime of that node.
/// </summary>
internal readonly record struct ReadId(ulong Value);

/// <summary>
/// Identifies a group of changes to the durable state. Each group's id is one higher than the last, and groups become
/// durable in this order. 0 is the state with which the node was started.
/// </summary>
internal readonly record struct WriteId(ulong Value) : IComparable<WriteId>
{
    public static readonly WriteId None;

    public static bool operator <(WriteId left, WriteId right) => left.Value < right.Value;

    public static bool operator >(WriteId left, WriteId right) => left.Value > right.Value;

    public static bool operator <=(WriteId left, WriteId right) => left.Value <= right.Value;

    public static bool operator >=(WriteId left, WriteId right) => left.Value >= right.Value;

    public static WriteId Later(WriteId left, WriteId right) => left > right ? left : right;

    public int CompareTo(WriteId other) => Value.CompareTo(other.Value);
}
