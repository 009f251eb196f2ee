using System.Runtime.InteropServices;
using Tenure.Raft;

namespace Tenure.Node.Log;

/// <summary>Writes that have collected while the disk was busy, divided into frames.</summary>
internal sealed class LogBatch
{
    /// <summary>
    /// The approximate size of the entries in one frame. The writer and the recovery each hold a whole frame in
    /// memory.
    /// </summary>
    private const long MaxBytesInFrame = 4 << 20;

    private readonly List<Write> _writes = [];

    public void Add(in Write write) => _writes.Add(write);

    /// <summary>Makes all collected writes durable and removes them from the batch. Returns the id of the last one.</summary>
    public WriteId WriteTo(WriteAheadLog log)
    {
        WriteId last = _writes[^1].Id;
        for (ReadOnlySpan<Write> rest = CollectionsMarshal.AsSpan(_writes); rest.Length > 0;)
        {
            int count = CountForFrame(rest);
            log.Append(rest[..count]);
            rest = rest[count..];
        }

        _writes.Clear();
        return last;
    }

    private static int CountForFrame(ReadOnlySpan<Write> writes)
    {
        int count = 0;
        for (long bytes = 0; count < writes.Length && bytes < MaxBytesInFrame; count++)
            foreach (ref readonly Entry entry in writes[count].Entries.AsSpan()) bytes += entry.Data.Length;
        return count;
    }
}
