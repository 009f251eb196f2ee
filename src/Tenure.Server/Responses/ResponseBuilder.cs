using Google.Protobuf;
using Tenure.Server.Mapping;
using Tenure.Store;
using Proto = Tenure.Wire.Protos;

namespace Tenure.Server.Responses;

/// <summary>
/// Builds one response of any length. It scans each list once to find its length, and keeps only short ones. The result
/// is a <see cref="LazyMessage"/>, which scans the long ones again while it is sent.
/// </summary>
/// <param name="maxLength">When the lists are longer, the builder stops scanning, and its result must not be
/// sent.</param>
internal sealed class ResponseBuilder(ScanRunner scans, CancellationToken cancellationToken, long maxLength = int.MaxValue)
{
    /// <summary>The most keys that a response keeps references to.</summary>
    private const int MaxKeptKeys = 1024;

    private int _inlineCost;
    private int _keptKeys;
    private long _length;

    private bool IsTooLong => _length > maxLength;

    /// <summary>A list of references, which may have grown to twice the room that it needs.</summary>
    public static long SortBytes(DeferredRange range, long count) =>
        range.IsSorted ? 2L * IntPtr.Size * (range.Query.Limit > 0 && range.Query.Limit < count / 2 ? 2 * range.Query.Limit : count) : 0;

    /// <summary>Returns null if the response would be too long.</summary>
    public async ValueTask<IMessage?> BuildAsync(CommandResult result, Proto.ResponseHeader header)
    {
        IMessage message = await PartAsync(result, header);
        return IsTooLong || LazyMessage.LengthOf(message) > maxLength ? null : message;
    }

    /// <summary>
    /// Whether the reads of a transaction fit, whichever branches run. It does not take its writes into account.
    /// </summary>
    public async ValueTask<bool> FitsAsync(StoreRoot root, TransactionCommand transaction)
    {
        long before = _length;
        long longest = before;
        foreach (IReadOnlyList<Operation> branch in new[] { transaction.Success, transaction.Failure })
        {
            _length = before;
            foreach (Operation operation in branch)
            {
                if (operation is TransactionCommand nested) await FitsAsync(root, nested);
                else if (operation is RangeQuery { CountOnly: false } query && root.Read(query) is DeferredRange range)
                    await RangeAsync(range, new());
                if (IsTooLong) return false;
            }

            longest = Math.Max(longest, _length);
        }

        _length = longest;
        return true;
    }

    /// <summary>Returns a message with a list.</summary>
    /// <param name="items">Messages or byte strings. They are enumerated again while the message is sent.</param>
    public async ValueTask<LazyMessage> ListAsync(IMessage rest, int listField, IEnumerable<object> items)
    {
        long length = 0;
        foreach (object item in items)
        {
            if (++_inlineCost > ScanRunner.MaxInlineCost) break;
            length += FieldLength(item);
        }

        bool isCostly = _inlineCost > ScanRunner.MaxInlineCost;
        if (isCostly) length = await scans.RunAsync(isCostly, () => items.Sum(FieldLength), cancellationToken);
        _length += length;
        return new(rest, listField, items, length) { IsCostly = isCostly };
    }

    private static long FieldLength(object item) =>
        LazyMessage.FieldLength(item is ByteString bytes ? bytes.Length : ((IMessage)item).CalculateSize());

    private async ValueTask<IMessage> PartAsync(CommandResult result, Proto.ResponseHeader header) => result switch
    {
        DeferredRange range => await RangeAsync(range, header),
        DeleteRangeResult { Previous.Count: > 0 } delete => await ListAsync(
            new Proto.DeleteRangeResponse { Header = header, Deleted = delete.Deleted },
            Proto.DeleteRangeResponse.PrevKvsFieldNumber,
            delete.Previous.Select(KvMessages.ToMessage)),
        TransactionResult transaction => await TransactionAsync(transaction, header),
        _ => KvMessages.ToMessage(result, header),
    };

    private async ValueTask<IMessage> TransactionAsync(TransactionResult transaction, Proto.ResponseHeader header)
    {
        List<IMessage> responses = [];
        foreach (CommandResult result in transaction.Results.TakeWhile(_ => !IsTooLong))
        {
            IMessage response = await PartAsync(result, new() { Revision = result.Revision.Value });
            responses.Add(response is LazyMessage
                ? LazyMessage.Around(new Proto.ResponseOp(), FieldOf(result), [response])
                : KvMessages.ToOperation(response));
        }

        return LazyMessage.Around(
            new Proto.TxnResponse { Header = header, Succeeded = transaction.Succeeded },
            Proto.TxnResponse.ResponsesFieldNumber,
            responses);
    }

    private static int FieldOf(CommandResult result) => result switch
    {
        DeferredRange => Proto.ResponseOp.ResponseRangeFieldNumber,
        DeleteRangeResult => Proto.ResponseOp.ResponseDeleteRangeFieldNumber,
        _ => Proto.ResponseOp.ResponseTxnFieldNumber,
    };

    private async ValueTask<IMessage> RangeAsync(DeferredRange range, Proto.ResponseHeader header)
    {
        List<KeyValue>? kept = [];
        long length = 0;
        _inlineCost += range.ScanCost(ScanRunner.MaxInlineCost - _inlineCost);
        bool isCostly = _inlineCost > ScanRunner.MaxInlineCost && !range.Query.Range.IsSingleKey;
        (long count, bool more) = await scans.RunAsync(isCostly, () => range.Evaluate(Add), cancellationToken);
        _length += length;
        _keptKeys += kept?.Count ?? 0;
        Proto.RangeResponse rest = new() { Header = header, More = more, Count = count };
        return new LazyMessage(rest, Proto.RangeResponse.KvsFieldNumber, (kept ?? range.KeyValues()).Select(KvMessages.ToMessage), length)
        {
            IsCostly = kept is null,
            SortBytes = kept is null ? SortBytes(range, count) : 0,
        };

        void Add(KeyValue stored)
        {
            length += LazyMessage.FieldLength(KvMessages.LengthOf(stored));
            if (_keptKeys + kept?.Count >= MaxKeptKeys) kept = null;
            kept?.Add(stored);
        }
    }
}
