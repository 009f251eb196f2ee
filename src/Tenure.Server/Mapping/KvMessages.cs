using System.Numerics;
using Google.Protobuf;
using Tenure.Store;
using Proto = Tenure.Wire.Protos;

namespace Tenure.Server.Mapping;

/// <summary>Converts results of the store into responses of the KV service.</summary>
internal static class KvMessages
{
    /// <summary>A part of a range ends with the key that reaches this length, in bytes of keys and values.</summary>
    private const int PartLength = 1024 * 1024;

    /// <summary>
    /// A part also ends with so many keys, because a short key takes far more memory in a message than in bytes.
    /// </summary>
    private const int MaxPartKeys = 1024;

    public static Proto.KeyValue ToMessage(KeyValue stored) => new()
    {
        Key = stored.Key.ToByteString(),
        Value = stored.Value.ToByteString(),
        CreateRevision = stored.CreateRevision.Value,
        ModRevision = stored.ModRevision.Value,
        Version = stored.Version,
        Lease = stored.Lease.Value,
    };

    /// <summary>Returns the length of that message without creating it.</summary>
    public static int LengthOf(KeyValue stored) =>
        LengthOf(stored.Key) + LengthOf(stored.Value) + LengthOf(stored.CreateRevision.Value) + LengthOf(stored.ModRevision.Value) +
        LengthOf(stored.Version) + LengthOf(stored.Lease.Value);

    /// <summary>Returns the length of a number's field, whose tag has one byte.</summary>
    public static int LengthOf(long number) => number == 0 ? 0 : 2 + (BitOperations.Log2((ulong)number) / 7);

    /// <summary>
    /// Divides a range into messages that a client can read one by one. As in etcd, only the last one has a header, so
    /// a client that merges them gets the same message as for the whole range.
    /// </summary>
    /// <param name="rest">The message without the keys.</param>
    public static IEnumerable<Proto.RangeResponse> ToParts(IEnumerable<KeyValue> keys, Proto.RangeResponse rest)
    {
        Proto.RangeResponse part = new();
        int length = 0;
        foreach (KeyValue stored in keys)
        {
            if (length >= PartLength || part.Kvs.Count == MaxPartKeys)
            {
                yield return part;
                part = new();
                length = 0;
            }

            part.Kvs.Add(ToMessage(stored));
            length += stored.Key.Length + stored.Value.Length;
        }

        part.MergeFrom(rest);
        yield return part;
    }

    public static Proto.PutResponse ToMessage(PutResult result, Proto.ResponseHeader header) => new()
    {
        Header = header,
        PrevKv = result.Previous is null ? null : ToMessage(result.Previous),
    };

    /// <summary>Converts a result that is known to be small, and evaluates its reads.</summary>
    public static IMessage ToMessage(CommandResult result, Proto.ResponseHeader header) => result switch
    {
        DeferredRange range => ToMessage(range.Evaluated(), header),
        RangeResult range => new Proto.RangeResponse
        {
            Header = header,
            Kvs = { range.KeyValues.Select(ToMessage) },
            More = range.More,
            Count = range.Count,
        },
        PutResult put => ToMessage(put, header),
        DeleteRangeResult delete =>
            new Proto.DeleteRangeResponse { Header = header, Deleted = delete.Deleted, PrevKvs = { delete.Previous.Select(ToMessage) } },
        // The header of a response inside a transaction contains only the revision.
        TransactionResult transaction => new Proto.TxnResponse
        {
            Header = header,
            Succeeded = transaction.Succeeded,
            Responses = { transaction.Results.Select(inner => ToOperation(ToMessage(inner, new() { Revision = inner.Revision.Value }))) },
        },
        _ => throw new InvariantException($"The KV service cannot respond with a {result.GetType().Name}."),
    };

    public static Proto.ResponseOp ToOperation(IMessage response) => response switch
    {
        Proto.RangeResponse range => new() { ResponseRange = range },
        Proto.PutResponse put => new() { ResponsePut = put },
        Proto.DeleteRangeResponse delete => new() { ResponseDeleteRange = delete },
        _ => new() { ResponseTxn = (Proto.TxnResponse)response },
    };

    private static int LengthOf(Bytes bytes) => bytes.IsEmpty ? 0 : LengthOf(bytes.Length) + bytes.Length;
}
