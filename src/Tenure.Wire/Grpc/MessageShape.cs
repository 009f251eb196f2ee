using System.Buffers;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Tenure.Wire.Grpc;

/// <summary>
/// The wire type of each field of a message. Our parser ignores a field with another type as if it were unknown. So a
/// put with a malformed lease would become a put without a lease. etcd refuses such a message, and so does this server.
/// It checks the bytes before the parser does, because two bytes of a message can become a whole object.
/// </summary>
internal sealed class MessageShape
{
    /// <summary>The most messages and unknown fields inside a message. An operation of a transaction has two.</summary>
    public const int MaxParts = 100_000;

    /// <summary>The parser has the same limit.</summary>
    private const int MaxDepth = 100;

    private readonly Dictionary<int, Field> _fields = [];

    private MessageShape()
    {
    }

    public static MessageShape Of(MessageDescriptor message) => Of(message, []);

    /// <summary>Returns what is wrong with a message, or null. The parser may still find more.</summary>
    /// <param name="parts">How many messages and unknown fields it contains.</param>
    public string? Mismatch(ReadOnlySequence<byte> message, out int parts)
    {
        parts = 0;
        return Mismatch(message, depth: 0, ref parts);
    }

    private string? Mismatch(ReadOnlySequence<byte> message, int depth, ref int parts)
    {
        if (depth > MaxDepth) return $"it has more than {MaxDepth} levels of nesting";
        var reader = new SequenceReader<byte>(message);
        int groups = 0;
        while (!reader.End)
        {
            var tag = (uint)ReadVarint(ref reader);
            WireFormat.WireType type = WireFormat.GetTagWireType(tag);
            if (!TryReadValue(ref reader, type, out ReadOnlySequence<byte> value)) return "it ends in the middle of a field";
            Field? field = groups > 0 ? null : _fields.GetValueOrDefault(WireFormat.GetTagFieldNumber(tag));
            groups += type switch { WireFormat.WireType.StartGroup => 1, WireFormat.WireType.EndGroup => -1, _ => 0 };
            if (field is not { Message: null } && ++parts > MaxParts) return $"it has more than {MaxParts} parts";
            if (field?.Fits(type) == false) return $"wrong wireType = {(int)type} for field {field.Name}";
            if (field?.Message?.Mismatch(value, depth + 1, ref parts) is { } reason) return reason;
        }
        return null;
    }

    // Messages may contain each other, such as a transaction and its operations. So a shape is registered before its
    // fields are read.
    private static MessageShape Of(MessageDescriptor message, Dictionary<MessageDescriptor, MessageShape> known)
    {
        if (known.TryGetValue(message, out MessageShape? shape)) return shape;
        known[message] = shape = new MessageShape();
        foreach (FieldDescriptor field in message.Fields.InFieldNumberOrder())
        {
            MessageShape? nested = field.FieldType == FieldType.Message ? Of(field.MessageType, known) : null;
            shape._fields[field.FieldNumber] = new Field(field.Name, TypeOf(field), field.IsRepeated, nested);
        }
        return shape;
    }

    private static WireFormat.WireType TypeOf(FieldDescriptor field) => field.FieldType switch
    {
        FieldType.Message or FieldType.String or FieldType.Bytes => WireFormat.WireType.LengthDelimited,
        FieldType.Double or FieldType.Fixed64 or FieldType.SFixed64 => WireFormat.WireType.Fixed64,
        FieldType.Float or FieldType.Fixed32 or FieldType.SFixed32 => WireFormat.WireType.Fixed32,
        _ => WireFormat.WireType.Varint,
    };

    private static bool TryReadValue(ref SequenceReader<byte> reader, WireFormat.WireType type, out ReadOnlySequence<byte> value)
    {
        ulong length = type switch
        {
            WireFormat.WireType.LengthDelimited => ReadVarint(ref reader),
            WireFormat.WireType.Fixed64 => 8,
            WireFormat.WireType.Fixed32 => 4,
            _ => 0,
        };
        if (type == WireFormat.WireType.Varint) ReadVarint(ref reader);
        return reader.TryReadExact((int)Math.Min(length, int.MaxValue), out value);
    }

    private static ulong ReadVarint(ref SequenceReader<byte> reader)
    {
        ulong value = 0;
        for (int shift = 0; reader.TryRead(out byte part); shift += 7)
        {
            value |= (ulong)(part & 0x7F) << shift;
            if (part < 0x80) break;
        }
        return value;
    }

    private sealed record Field(string Name, WireFormat.WireType Type, bool IsRepeated, MessageShape? Message)
    {
        /// <summary>Repeated numbers are either separate or packed into one value.</summary>
        public bool Fits(WireFormat.WireType type) => type == Type || (IsRepeated && type == WireFormat.WireType.LengthDelimited);
    }
}
