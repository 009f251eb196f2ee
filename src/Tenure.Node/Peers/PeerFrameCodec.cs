using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Tenure.Node.Integrity;
using Tenure.Node.Leases;
using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node.Peers;

/// <summary>
/// The binary format of a frame between members: its length (4 bytes, little-endian, without these 4), a type byte, and
/// the content.
/// </summary>
internal static class PeerFrameCodec
{
    public const int LengthSize = 4;

    /// <summary>
    /// The longest accepted frame. It is far above what <see cref="RaftOptions.MaxAppendBytes"/> and the largest
    /// request need. So a longer length is not valid, and the connection closes before anything is allocated.
    /// </summary>
    public const int MaxLength = 64 << 20;

    private enum Kind : byte
    {
        Raft = 1,
        Proposal = 2,
        LeaseQuestion = 3,
        SnapshotPart = 5,
        SnapshotPartResponse = 6,
        MembershipResponse = 8,
        Membership = 9,
        KeepAlive = 11,
        Integrity = 13,
        Timing = 14,

        // The missing numbers belonged to frames of earlier versions.
        LeaseQuestionWithCaller = 17,
        LeaseResponse = 18,
    }

    /// <summary>Appends a whole frame, including its length.</summary>
    public static void Write(ArrayBufferWriter<byte> into, PeerFrame frame)
    {
        int start = into.WrittenCount;
        into.Int32(0);
        switch (frame)
        {
            case RaftFrame f:
                into.Byte((byte)Kind.Raft);
                RaftMessageCodec.Write(into, f.Message);
                break;
            case KeepAliveFrame:
                into.Byte((byte)Kind.KeepAlive);
                break;
            case ProposalFrame f:
                into.Byte((byte)Kind.Proposal);
                into.UInt64(f.Term.Value);
                into.Int32(f.Envelopes.Length);
                foreach (ReadOnlyMemory<byte> envelope in f.Envelopes) into.Bytes(envelope.Span);
                break;
            case LeaseQuestionFrame f:
                WriteLeaseQuestion(into, f);
                break;
            case LeaseResponseFrame f:
                WriteLeaseResponse(into, f);
                break;
            case SnapshotPartFrame f:
                into.Byte((byte)Kind.SnapshotPart);
                RaftMessageCodec.Position(into, f.Snapshot);
                into.Int64(f.Offset);
                into.Int64(f.Total);
                into.Bytes(f.Bytes.Span);
                break;
            case SnapshotPartResponseFrame f:
                into.Byte((byte)Kind.SnapshotPartResponse);
                RaftMessageCodec.Position(into, f.Snapshot);
                into.Int64(f.Next);
                break;
            case MembershipFrame f:
                WriteMembership(into, f);
                break;
            case MembershipResponseFrame f:
                into.Byte((byte)Kind.MembershipResponse);
                into.UInt64(f.Number);
                into.Byte((byte)(f.Refusal ?? 0));
                into.UInt64(f.Begun.Value);
                break;
            case IntegrityFrame f:
                into.Byte((byte)Kind.Integrity);
                IntegrityFrameCodec.Write(into, f);
                break;
            case TimingFrame f:
                WriteTiming(into, f);
                break;
            default:
                throw new ArgumentException($"{frame.GetType().Name} has no encoding.", nameof(frame));
        }

        Span<byte> written = MemoryMarshal.AsMemory(into.WrittenMemory).Span;
        BinaryPrimitives.WriteInt32LittleEndian(written[start..], into.WrittenCount - start - LengthSize);
    }

    /// <summary>Reads the content of a frame, without its length. Returns null if the bytes are not valid.</summary>
    public static PeerFrame? TryRead(ReadOnlyMemory<byte> content)
    {
        var from = new ByteReader(content);
        PeerFrame? frame = (Kind)from.Byte() switch
        {
            Kind.Raft => RaftMessageCodec.TryRead(ref from) is { } message ? new RaftFrame(message) : null,
            Kind.KeepAlive => KeepAliveFrame.Instance,
            Kind.Proposal => new ProposalFrame(new Term(from.UInt64()), Envelopes(ref from)),
            Kind.LeaseQuestion => new LeaseQuestionFrame(from.UInt64(), Query(ref from)),
            Kind.LeaseQuestionWithCaller => new LeaseQuestionFrame(
                from.UInt64(), Query(ref from) with { Caller = ReadCaller(ref from), Key = new Bytes(from.Bytes()) }),
            Kind.LeaseResponse => LeaseResponse(ref from),
            Kind.SnapshotPart => new SnapshotPartFrame(RaftMessageCodec.Position(ref from), from.Int64(), from.Int64(), from.Bytes()),
            Kind.SnapshotPartResponse => new SnapshotPartResponseFrame(RaftMessageCodec.Position(ref from), from.Int64()),
            Kind.Membership => MembershipChange(ref from),
            Kind.MembershipResponse => new MembershipResponseFrame(from.UInt64(), Refusal(from.Byte()), new LogIndex(from.UInt64())),
            Kind.Integrity => IntegrityFrameCodec.TryRead(ref from),
            Kind.Timing => Timing(ref from),
            _ => null,
        };
        return from.Complete ? frame : null;
    }

    private static void WriteLeaseQuestion(ArrayBufferWriter<byte> into, LeaseQuestionFrame frame)
    {
        bool isPlain = frame.Query is { Caller: null, Kind: not LeaseQuestionKind.KeyExists };
        into.Byte((byte)(isPlain ? Kind.LeaseQuestion : Kind.LeaseQuestionWithCaller));
        into.UInt64(frame.Question);
        into.Byte((byte)frame.Query.Kind);
        into.Int64(frame.Query.Lease.Value);
        if (isPlain) return;
        WriteCaller(into, frame.Query.Caller ?? Caller.Server);
        into.Bytes(frame.Query.Key.Span);
    }

    private static LeaseQuery Query(ref ByteReader from) => new((LeaseQuestionKind)from.Byte(), new LeaseId(from.Int64()));

    private static void WriteLeaseResponse(ArrayBufferWriter<byte> into, LeaseResponseFrame frame)
    {
        into.Byte((byte)Kind.LeaseResponse);
        into.UInt64(frame.Question);
        into.Int64(frame.Granted);
        into.Int64(frame.Remaining);
        into.Int64(frame.Revision.Value);
        into.Bool(frame.IsRefused);
    }

    private static LeaseResponseFrame LeaseResponse(ref ByteReader from) =>
        new(from.UInt64(), from.Int64(), from.Int64(), new Revision(from.Int64())) { IsRefused = from.Bool() };

    private static void WriteCaller(ArrayBufferWriter<byte> into, Caller caller)
    {
        into.Bytes(caller.User.Span);
        into.Int64(caller.KnownAt);
    }

    private static Caller ReadCaller(ref ByteReader from) => new(new Bytes(from.Bytes()), from.Int64());

    private static void WriteMembership(ArrayBufferWriter<byte> into, MembershipFrame frame)
    {
        into.Byte((byte)Kind.Membership);
        WriteCaller(into, frame.Caller);
        into.UInt64(frame.Number);
        into.Bool(frame.IsRepeated);
        ConfigurationChangeCodec.Write(into, frame.Change);
    }

    private static MembershipFrame? MembershipChange(ref ByteReader from)
    {
        Caller caller = ReadCaller(ref from);
        ulong number = from.UInt64();
        bool isRepeated = from.Bool();
        return ConfigurationChangeCodec.TryRead(ref from) is { } change ? new MembershipFrame(number, change, isRepeated, caller) : null;
    }

    private static void WriteTiming(ArrayBufferWriter<byte> into, TimingFrame frame)
    {
        into.Byte((byte)Kind.Timing);
        into.UInt64(frame.Term.Value);
        into.Int64(frame.HeartbeatInterval.Ticks);
        into.Int64(frame.ElectionTimeout.Ticks);
    }

    private static TimingFrame? Timing(ref ByteReader from)
    {
        var frame = new TimingFrame(new Term(from.UInt64()), new TimeSpan(from.Int64()), new TimeSpan(from.Int64()));
        bool isValid = frame.HeartbeatInterval > TimeSpan.Zero
            && frame.HeartbeatInterval < frame.ElectionTimeout
            && frame.ElectionTimeout <= TimingFrame.MaxTime;
        return isValid ? frame : null;
    }

    private static NodeFailure? Refusal(byte number) => number == 0 ? null : (NodeFailure)number;

    private static ReadOnlyMemory<byte>[] Envelopes(ref ByteReader from)
    {
        var envelopes = new ReadOnlyMemory<byte>[from.Count(minItemSize: 4)];
        for (int i = 0; i < envelopes.Length; i++) envelopes[i] = from.Bytes();
        return envelopes;
    }
}
