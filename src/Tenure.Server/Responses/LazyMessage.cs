using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Tenure.Server.Watches;

namespace Tenure.Server.Responses;

/// <summary>
/// A response whose long list does not exist in memory. The items are created one by one while the response is written.
/// Only their length is known, because protobuf needs it first.
/// </summary>
/// <param name="rest">The message without the list.</param>
/// <param name="listField">The number of the list's field. If that field is not repeated, there is exactly one
/// item.</param>
/// <param name="items">Messages or byte strings. Each enumeration must return the same ones.</param>
/// <param name="itemsLength">The sum of their <see cref="FieldLength"/>.</param>
internal sealed class LazyMessage(IMessage rest, int listField, IEnumerable<object> items, long itemsLength) : IMessage
{
    private readonly IMessage _rest = rest;
    private readonly int _listField = listField;
    private readonly IEnumerable<object>? _items = itemsLength > 0 ? items : null;

    public long Length { get; } = rest.CalculateSize() + itemsLength;

    /// <summary>Whether the items come from a scan that belongs on a <see cref="ScanRunner"/>.</summary>
    public bool IsCostly { get; init; }

    /// <summary>The memory that the enumeration needs for sorting.</summary>
    public long SortBytes { get; init; }

    public MessageDescriptor Descriptor => _rest.Descriptor;

    /// <summary>Returns a message with a list of messages that may be lazy themselves.</summary>
    public static LazyMessage Around(IMessage rest, int listField, IReadOnlyList<IMessage> items) =>
        new(rest, listField, items, items.Sum(item => FieldLength(LengthOf(item))))
        {
            IsCostly = items.Any(item => item is LazyMessage { IsCostly: true }),
            SortBytes = items.Max(item => (item as LazyMessage)?.SortBytes) ?? 0,
        };

    public static long LengthOf(IMessage message) => message is LazyMessage lazy ? lazy.Length : message.CalculateSize();

    /// <summary>The length of an item with its tag and length. All of etcd's lists have a tag of one byte.</summary>
    public static long FieldLength(long itemLength) => 1 + CodedOutputStream.ComputeInt64Size(itemLength) + itemLength;

    /// <summary>
    /// Returns the fields of any message that are set, in their order, each with its value or values.
    /// </summary>
    public static IEnumerable<(FieldDescriptor Field, IEnumerable Values)> FieldsOf(IMessage message)
    {
        LazyMessage? lazy = message as LazyMessage ?? (message as ShortWatchResponse)?.ToLazy();
        message = lazy?._rest ?? message;
        foreach (FieldDescriptor field in message.Descriptor.Fields.InFieldNumberOrder())
        {
            object? value = field.Accessor.GetValue(message);
            if (field.FieldNumber == lazy?._listField && lazy._items is not null) yield return (field, lazy._items);
            else if (field.HasPresence ? field.Accessor.HasValue(message) : !IsDefault(value))
                yield return (field, value as IList ?? (object[])[value]);
        }
    }

    /// <exception cref="MessageTooLongException">Protobuf cannot carry it.</exception>
    public int CalculateSize() => Length <= int.MaxValue ? (int)Length : throw new MessageTooLongException(Length);

    /// <summary>Writes the whole message at once, for a caller in the same process.</summary>
    public void WriteTo(CodedOutputStream output)
    {
        _rest.WriteTo(output);
        foreach (object item in _items ?? [])
        {
            output.WriteTag(_listField, WireFormat.WireType.LengthDelimited);
            output.WriteBytes(item as ByteString ?? ((IMessage)item).ToByteString());
        }
    }

    public void MergeFrom(CodedInputStream input) => throw new NotSupportedException("A lazy message can only be written.");

    private static bool IsDefault(object value) =>
        value is false or 0 or 0u or 0L or 0UL or "" or ByteString { IsEmpty: true } or IList { Count: 0 } ||
        (value is Enum && (int)value == 0);
}

/// <summary>A response is longer than 2 GiB. The text is that of etcd's gRPC library.</summary>
internal sealed class MessageTooLongException(long length)
    : Exception($"grpc: trying to send message larger than max ({length} vs. {int.MaxValue})");
