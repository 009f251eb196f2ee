namespace Tenure.Raft;

internal enum EntryKind : byte
{
    /// <summary>
    /// The empty entry at the beginning of a leader's term (§8). When it is committed, all earlier entries are
    /// committed, too.
    /// </summary>
    NoOp = 0,

    /// <summary>A command for the state machine. The protocol does not read it.</summary>
    Command = 1,

    /// <summary>A new configuration of the cluster, in the format of <see cref="ConfigurationCodec"/>.</summary>
    Configuration = 2,
}

/// <summary>One entry of the replicated log. Its <see cref="Data"/> never changes.</summary>
internal readonly record struct Entry(Term Term, LogIndex Index, EntryKind Kind, ReadOnlyMemory<byte> Data)
{
    public LogPosition Position => new(Term, Index);

    /// <summary>The memory for the entry in a log: its data, an array's header, and its place in the lists.</summary>
    public long MemoryBytes => Data.Length + 100L;

    public void Describe(ref StateHash hash)
    {
        Position.Describe(ref hash);
        hash.Add((ulong)Kind);
        hash.Add(Data.Span);
    }
}

/// <summary>
/// The term and the index of an entry. Logs are compared by the position of their last entries. The order is that of
/// §5.4.1, first the term and then the index, so <c>&gt;=</c> means "at least as up to date".
/// </summary>
internal readonly record struct LogPosition(Term Term, LogIndex Index) : IComparable<LogPosition>
{
    public static readonly LogPosition Start;

    public static bool operator <(LogPosition left, LogPosition right) => left.CompareTo(right) < 0;

    public static bool operator >(LogPosition left, LogPosition right) => left.CompareTo(right) > 0;

    public static bool operator <=(LogPosition left, LogPosition right) => left.CompareTo(right) <= 0;

    public static bool operator >=(LogPosition left, LogPosition right) => left.CompareTo(right) >= 0;

    public int CompareTo(LogPosition other)
    {
        int byTerm = Term.CompareTo(other.Term);
        return byTerm != 0 ? byTerm : Index.CompareTo(other.Index);
    }

    public void Describe(ref StateHash hash)
    {
        hash.Add(Term.Value);
        hash.Add(Index.Value);
    }

    public override string ToString() => $"{Index}@{Term}";
}

/// <summary>
/// The state that a node must remember in addition to its log. <see cref="Term"/> and <see cref="Vote"/> must be
/// durable before any message that depends on them is sent (§5.1, §5.2). <see cref="Commit"/> is only a hint. Losing it
/// costs time but not safety, so a change of the commit index alone never forces a sync.
/// </summary>
internal readonly record struct HardState(Term Term, NodeId Vote, LogIndex Commit)
{
    public void Describe(ref StateHash hash)
    {
        hash.Add(Term.Value);
        hash.Add(Vote.Value);
        hash.Add(Commit.Value);
    }
}
