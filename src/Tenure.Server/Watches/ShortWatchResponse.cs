using System.Buffers;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Tenure.Node.Watches;
using Tenure.Server.Connections;
using Tenure.Server.Mapping;
using Tenure.Server.Responses;
using Tenure.Store;
using Tenure.Wire.Grpc;
using Proto = Tenure.Wire.Protos;

namespace Tenure.Server.Watches;

/// <summary>
/// A response with events that is encoded straight from the store's versions. One put may cause thousands of these. Generated
/// messages need four objects for each event, and measure it again at each level of their nesting.
/// </summary>
internal sealed class ShortWatchResponse(Proto.ResponseHeader header, WatchChanges changes, int length) : IMessage
{
    /// <summary>A longer response may have to be written in parts.</summary>
    private const int MaxLength = ResponseHold.PartLength / 2;

    public MessageDescriptor Descriptor => Proto.WatchResponse.Descriptor;

    /// <summary>Returns null if the response is too long.</summary>
    public static ShortWatchResponse? TryCreate(Proto.ResponseHeader header, WatchChanges changes)
    {
        long length = LazyMessage.FieldLength(header.CalculateSize()) + KvMessages.LengthOf(changes.Watch);
        foreach (WatchEvent happened in changes.Events)
        {
            length += LazyMessage.FieldLength(LengthOf(happened));
            if (length > MaxLength) return null;
        }

        return new(header, changes, (int)length);
    }

    public int CalculateSize() => length;

    /// <summary>Returns the same response of generated messages, for JSON, and for a client that has no room for it at once.</summary>
    public LazyMessage ToLazy()
    {
        Proto.WatchResponse rest = new() { Header = header, WatchId = changes.Watch };
        IEnumerable<Proto.Event> events = changes.Events.Select(WatchMessages.ToMessage);
        return new(rest, Proto.WatchResponse.EventsFieldNumber, events, length - rest.CalculateSize());
    }

    /// <summary>Writes a frame of gRPC with the same bytes as the generated message has.</summary>
    public void WriteFrame(IBufferWriter<byte> output)
    {
        byte[] frame = ArrayPool<byte>.Shared.Rent(GrpcFrame.PrefixLength + length);
        GrpcFrame.EncodePrefix(frame, length);
        Fields into = new(frame.AsSpan(GrpcFrame.PrefixLength, length));
        into.Begin(Proto.WatchResponse.HeaderFieldNumber, header.CalculateSize());
        into.Number(Proto.ResponseHeader.ClusterIdFieldNumber, (long)header.ClusterId);
        into.Number(Proto.ResponseHeader.MemberIdFieldNumber, (long)header.MemberId);
        into.Number(Proto.ResponseHeader.RevisionFieldNumber, header.Revision);
        into.Number(Proto.ResponseHeader.RaftTermFieldNumber, (long)header.RaftTerm);
        into.Number(Proto.WatchResponse.WatchIdFieldNumber, changes.Watch);
        foreach (WatchEvent happened in changes.Events)
        {
            into.Begin(Proto.WatchResponse.EventsFieldNumber, LengthOf(happened));
            into.Number(Proto.Event.TypeFieldNumber, TypeOf(happened));
            into.Version(Proto.Event.KvFieldNumber, happened.Change);
            if (happened.Previous is { } previous) into.Version(Proto.Event.PrevKvFieldNumber, previous);
        }

        // The array has the bytes of other responses.
        if (!into.IsFull) throw new InvariantException("A response is shorter than it was measured.");
        output.Write(frame.AsSpan(0, GrpcFrame.PrefixLength + length));
        ArrayPool<byte>.Shared.Return(frame);
    }

    public void WriteTo(CodedOutputStream output) => ToLazy().WriteTo(output);

    public void MergeFrom(CodedInputStream input) => throw new NotSupportedException("This message can only be written.");

    private static long TypeOf(WatchEvent happened) => (long)WatchMessages.TypeOf(happened);

    private static long LengthOf(WatchEvent happened) =>
        KvMessages.LengthOf(TypeOf(happened)) + LazyMessage.FieldLength(KvMessages.LengthOf(happened.Change)) +
        (happened.Previous is { } previous ? LazyMessage.FieldLength(KvMessages.LengthOf(previous)) : 0);

    /// <summary>Writes fields whose tags have one byte. As in protobuf, zero and empty bytes are left out.</summary>
    private ref struct Fields(Span<byte> bytes)
    {
        private readonly Span<byte> _bytes = bytes;
        private int _at;

        public readonly bool IsFull => _at == _bytes.Length;

        public void Begin(int field, long length) => Write(field, WireFormat.WireType.LengthDelimited, (ulong)length);

        public void Number(int field, long number)
        {
            if (number != 0) Write(field, WireFormat.WireType.Varint, (ulong)number);
        }

        public void Version(int field, KeyValue version)
        {
            Begin(field, KvMessages.LengthOf(version));
            Content(Proto.KeyValue.KeyFieldNumber, version.Key);
            Number(Proto.KeyValue.CreateRevisionFieldNumber, version.CreateRevision.Value);
            Number(Proto.KeyValue.ModRevisionFieldNumber, version.ModRevision.Value);
            Number(Proto.KeyValue.VersionFieldNumber, version.Version);
            Content(Proto.KeyValue.ValueFieldNumber, version.Value);
            Number(Proto.KeyValue.LeaseFieldNumber, version.Lease.Value);
        }

        private void Content(int field, Bytes content)
        {
            if (content.IsEmpty) return;
            Begin(field, content.Length);
            content.Span.CopyTo(_bytes[_at..]);
            _at += content.Length;
        }

        private void Write(int field, WireFormat.WireType type, ulong number)
        {
            _bytes[_at++] = (byte)WireFormat.MakeTag(field, type);
            _at += ProtobufSteps.EncodeVarint(_bytes[_at..], number);
        }
    }
}
