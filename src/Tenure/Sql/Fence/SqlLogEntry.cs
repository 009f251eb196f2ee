namespace Tenure;

/// <summary>An entry of an election's log: see <c>SqlFence.AppendLogAsync</c>.</summary>
public sealed class SqlLogEntry
{
    /// <summary>Creates an entry, for example to test a reader.</summary>
    public SqlLogEntry(long number, ReadOnlyMemory<byte> content)
    {
        Number = number;
        Content = content;
    }

    /// <summary>The entry's position. The first entry has 1, and each later one has the next number.</summary>
    public long Number { get; }

    /// <summary>The bytes that the leader has appended.</summary>
    public ReadOnlyMemory<byte> Content { get; }
}
