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

    [ThreadStatic]
    private static Scratch? _scratch;

    /// <summary>The number of a proposal without a waiting client.</summary>
    public const ulong NoResponse = 0;

    /// <summary>Whether a leader has proposed it for itself.</summary>
    public bool IsFromLeader => Number == NoResponse;

    /// <summary>Returns the envelope in an array of about its length, because the log counts that length and keeps the array.</summary>
    /// <param name="content">If it writes more than the scratch buffer holds, it is called again, and must write the same.</param>
    public static ReadOnlyMemory<byte> Seal(EnvelopeKind kind, NodeId origin, ulong number, Action<IBufferWriter<byte>> content)
    {
        Scratch scratch = _scratch ??= new();
        scratch.Length = 0;
        Write(scratch);
        if (scratch.IsComplete) return scratch.ToArray();

        // A buffer that grows would allocate several times the length of a large value.
        ArrayBufferWriter<byte> bytes = new(scratch.Length + Scratch.MaxFieldBytes);
        Write(bytes);
        return bytes.WrittenMemory;

        void Write(IBufferWriter<byte> into)
        {
            Span<byte> header = into.GetSpan(HeaderSize);
            header[0] = (byte)kind;
            BinaryPrimitives.WriteUInt64LittleEndian(header[1..], origin.Value);
            BinaryPrimitives.WriteUInt64LittleEndian(header[9..], number);
            into.Advance(HeaderSize);
            content(into);
        }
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

    /// <summary>Keeps a short envelope, and only measures a long one.</summary>
    private sealed class Scratch : IBufferWriter<byte>
    {
        /// <summary>The most room that a writer asks for in one piece.</summary>
        public const int MaxFieldBytes = 32;

        private readonly byte[] _bytes = new byte[16 << 10];

        public int Length { get; set; }

        public bool IsComplete => Length <= _bytes.Length - MaxFieldBytes;

        public byte[] ToArray() => _bytes[..Length];

        public void Advance(int count) => Length += count;

        public Memory<byte> GetMemory(int sizeHint = 0) => _bytes.AsMemory(IsComplete ? Length : 0);

        public Span<byte> GetSpan(int sizeHint = 0) => _bytes.AsSpan(IsComplete ? Length : 0);
    }
}

internal enum EnvelopeKind : byte
{
    /// <summary>A command of the store.</summary>
    StoreCommand = 1,

    /// <summary>A member's name and client URLs.</summary>
    MemberAttributes = 2,
}
