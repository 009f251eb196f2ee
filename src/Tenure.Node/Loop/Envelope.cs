using System.Buffers;
using System.Buffers.Binary;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Loop;

/// <summary>
/// The content of a log entry: a kind (1), the member that proposed it (8), that member's number for it (8), and the
/// data. With the member and the number, a member recognises its own proposals when they are applied, and can respond
/// the clients that wait for them.
/// </summary>
internal readonly record struct Envelope(EnvelopeKind Kind, NodeId Origin, ulong Number, ReadOnlyMemory<byte> Content)
{
    private const int HeaderSize = 1 + 8 + 8;

    private const int MaxScratchBytes = 16 << 10;

    [ThreadStatic]
    private static ArrayBufferWriter<byte>? _scratch;

    /// <summary>The number of a proposal without a waiting client.</summary>
    public const ulong NoResponse = 0;

    /// <summary>Whether a leader has proposed it for itself.</summary>
    public bool IsFromLeader => Number == NoResponse;

    /// <summary>Returns the envelope in an array of its exact length, because the log counts that length and keeps the array.</summary>
    public static ReadOnlyMemory<byte> Seal(EnvelopeKind kind, NodeId origin, ulong number, Action<IBufferWriter<byte>> content)
    {
        ArrayBufferWriter<byte> bytes = _scratch ?? new ArrayBufferWriter<byte>(MaxScratchBytes);
        bytes.ResetWrittenCount();
        Span<byte> header = bytes.GetSpan(HeaderSize);
        header[0] = (byte)kind;
        BinaryPrimitives.WriteUInt64LittleEndian(header[1..], origin.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(header[9..], number);
        bytes.Advance(HeaderSize);
        content(bytes);
        _scratch = bytes.Capacity <= MaxScratchBytes ? bytes : null;
        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>Returns the envelope of a command that the leader proposes for itself.</summary>
    public static ReadOnlyMemory<byte> OfLeader(NodeId leader, Command command) =>
        Seal(EnvelopeKind.StoreCommand, leader, NoResponse, into => CommandCodec.Write(into, command));

    public static bool TryOpen(ReadOnlyMemory<byte> bytes, out Envelope envelope)
    {
        envelope = default;
        if (bytes.Length < HeaderSize) return false;
        envelope = new Envelope(
            (EnvelopeKind)bytes.Span[0],
            new NodeId(BinaryPrimitives.ReadUInt64LittleEndian(bytes.Span[1..])),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes.Span[9..]),
            bytes[HeaderSize..]);
        return true;
    }
}

internal enum EnvelopeKind : byte
{
    /// <summary>A command of the store.</summary>
    StoreCommand = 1,

    /// <summary>A member's name and client URLs.</summary>
    MemberAttributes = 2,
}
