using System.Buffers;
using Tenure.Node.Peers;
using Tenure.Raft;

namespace Tenure.Node.Integrity;

/// <summary>The binary format of an <see cref="IntegrityFrame"/>: a type byte, and the fields.</summary>
internal static class IntegrityFrameCodec
{
    private enum Kind : byte
    {
        LogLost = 1,
        CheckRequest = 2,
        HashRequest = 3,
        HashResponse = 4,
        HashResult = 5,
    }

    public static void Write(IBufferWriter<byte> into, IntegrityFrame frame)
    {
        switch (frame)
        {
            case LogLostFrame f:
                into.Byte((byte)Kind.LogLost);
                into.UInt64(f.Acknowledged.Value);
                RaftMessageCodec.Position(into, f.Committed);
                break;
            case CheckRequestFrame:
                into.Byte((byte)Kind.CheckRequest);
                break;
            case HashRequestFrame f:
                into.Byte((byte)Kind.HashRequest);
                WriteRequest(into, f);
                break;
            case HashResponseFrame f:
                into.Byte((byte)Kind.HashResponse);
                WriteRequest(into, f.Request);
                into.UInt64(f.Applied.Value);
                into.UInt64(f.Hash);
                into.Bool(f.StopsIfDifferent);
                break;
            case HashResultFrame f:
                into.Byte((byte)Kind.HashResult);
                into.Byte((byte)f.Result);
                into.UInt64(f.Index.Value);
                break;
            default:
                throw new ArgumentException($"{frame.GetType().Name} has no encoding.", nameof(frame));
        }
    }

    /// <summary>Returns null if the bytes are not valid.</summary>
    public static IntegrityFrame? TryRead(ref ByteReader from) => (Kind)from.Byte() switch
    {
        Kind.LogLost => new LogLostFrame(new LogIndex(from.UInt64()), RaftMessageCodec.Position(ref from)),
        Kind.CheckRequest => new CheckRequestFrame(),
        Kind.HashRequest => ReadRequest(ref from),
        Kind.HashResponse => new HashResponseFrame(ReadRequest(ref from), new LogIndex(from.UInt64()), from.UInt64(), from.Bool()),
        Kind.HashResult when (HashResult)from.Byte() is <= HashResult.Different and var result =>
            new HashResultFrame(result, new LogIndex(from.UInt64())),
        _ => null,
    };

    private static void WriteRequest(IBufferWriter<byte> into, HashRequestFrame request)
    {
        into.UInt64(request.Term.Value);
        into.UInt64(request.Index.Value);
    }

    private static HashRequestFrame ReadRequest(ref ByteReader from) => new(new Term(from.UInt64()), new LogIndex(from.UInt64()));
}
