using System.Buffers;
using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Tenure.Server.Responses;

/// <summary>
/// Writes a message in protobuf in small steps, so that the caller can wait for the client between them.
/// </summary>
internal static class ProtobufSteps
{
    /// <summary>The most bytes of a key or value that one step writes.</summary>
    public const int StepLength = 16 << 10;

    /// <summary>A longer item would waste much of a block if it had to be in one piece.</summary>
    private const int MaxShortLength = 512;

    private const int MaxPrefixLength = 10;

    /// <summary>Each step writes to <paramref name="output"/>, and returns how many bytes.</summary>
    public static IEnumerable<int> Write(IBufferWriter<byte> output, IMessage message)
    {
        foreach ((FieldDescriptor field, IEnumerable values) in LazyMessage.FieldsOf(message))
        {
            foreach (object value in values)
            {
                if (value is ByteString bytes)
                {
                    yield return WritePrefix(output, field, bytes.Length);
                    for (int at = 0; at < bytes.Length; at += StepLength)
                    {
                        int length = Math.Min(StepLength, bytes.Length - at);
                        output.Write(bytes.Span.Slice(at, length));
                        yield return length;
                    }
                }
                else if (value is IMessage nested)
                {
                    int length = nested.CalculateSize();
                    if (length <= MaxShortLength && nested is not LazyMessage)
                    {
                        yield return WriteShort(output, field, nested, length);
                        continue;
                    }

                    yield return WritePrefix(output, field, length);
                    if (nested is LazyMessage || length > StepLength)
                    {
                        foreach (int step in Write(output, nested)) yield return step;
                    }
                    else
                    {
                        WriteWhole(output, nested);
                        yield return length;
                    }
                }
                else
                {
                    yield return WriteScalar(output, field, value);
                }
            }
        }
    }

    /// <summary>Returns how many bytes it has written.</summary>
    public static int EncodeVarint(Span<byte> bytes, ulong value)
    {
        int length = 0;
        for (; value >= 0x80; value >>= 7) bytes[length++] = (byte)(value | 0x80);
        bytes[length++] = (byte)value;
        return length;
    }

    /// <summary>
    /// Protobuf begins with an empty <c>Advance</c>. After the first flush of a response, Kestrel refuses that until it
    /// has been asked for a buffer.
    /// </summary>
    private static void WriteWhole(IBufferWriter<byte> output, IMessage message)
    {
        _ = output.GetSpan();
        message.WriteTo(output);
    }

    /// <summary>Kestrel takes a lock for each use of its buffer, which costs more than writing a short item.</summary>
    private static int WriteShort(IBufferWriter<byte> output, FieldDescriptor field, IMessage item, int length)
    {
        Span<byte> bytes = output.GetSpan(MaxPrefixLength + length);
        int prefix = EncodePrefix(bytes, field, length);
        item.WriteTo(bytes.Slice(prefix, length));
        output.Advance(prefix + length);
        return prefix + length;
    }

    private static int WritePrefix(IBufferWriter<byte> output, FieldDescriptor field, int length)
    {
        int prefix = EncodePrefix(output.GetSpan(MaxPrefixLength), field, length);
        output.Advance(prefix);
        return prefix;
    }

    private static int EncodePrefix(Span<byte> bytes, FieldDescriptor field, int length)
    {
        int tag = EncodeVarint(bytes, WireFormat.MakeTag(field.FieldNumber, WireFormat.WireType.LengthDelimited));
        return tag + EncodeVarint(bytes[tag..], (uint)length);
    }

    /// <summary>
    /// Writes a message that has only this value. In protobuf, that is the same as the field. No response of etcd has a
    /// packed list of numbers, for which it would not be.
    /// </summary>
    private static int WriteScalar(IBufferWriter<byte> output, FieldDescriptor field, object value)
    {
        IMessage alone = field.ContainingType.Parser.ParseFrom(ByteString.Empty);
        if (field.IsRepeated) ((IList)field.Accessor.GetValue(alone)).Add(value);
        else field.Accessor.SetValue(alone, value);
        WriteWhole(output, alone);
        return alone.CalculateSize();
    }
}
