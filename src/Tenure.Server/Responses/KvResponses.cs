using Google.Protobuf;
using Tenure.Node;
using Tenure.Server.Grpc;
using Tenure.Server.Mapping;
using Tenure.Store;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Server.Responses;

/// <summary>Evaluates the reads of a result on the member that got the request, and limits the length of responses.</summary>
/// <param name="maxLength">The longest response to a read, unless the store is larger.</param>
internal sealed class KvResponses(IClusterNode node, ScanRunner scans, long maxLength)
{
    /// <summary>A result with up to so many keys and operations becomes an ordinary message.</summary>
    private const int MaxSmallCost = 256;

    /// <summary>A result with up to so many costs little more than its call, and needs no turn.</summary>
    private const int MaxTinyCost = 32;

    public ScanRunner Scans => scans;

    /// <summary>
    /// A single range is shorter than the store, so only a read of the same keys again and again passes this.
    /// </summary>
    private long MaxLength => Math.Min(Math.Max(maxLength, node.Root.Size), int.MaxValue);

    /// <summary>Returns the response to a request that only reads, or refuses it.</summary>
    public async ValueTask<GrpcReply<IMessage>> OfReadAsync(CommandResult result, ResponseHeader header, ServerCall call)
    {
        long max = MaxLength;
        int cost = CostOf(result, MaxSmallCost);
        // Callers in the same process have their own threads.
        if (cost > MaxTinyCost && scans != ScanRunner.Inline && !Turns.Messages.IsCompleted)
        {
            call.HoldRoot();
            await Turns.Messages;
        }

        IMessage? message = cost <= MaxSmallCost
            ? KvMessages.ToMessage(result, header)
            : await BuildAsync(result, header, max, call);
        return message is null || (result is TransactionResult && message.CalculateSize() > max) ? TooLong(max) : GrpcReply.Of(message);
    }

    /// <summary>
    /// Returns the response to a write. The write is applied, so the response is sent if gRPC can carry it.
    /// </summary>
    public async ValueTask<GrpcReply<IMessage>> OfWriteAsync(CommandResult result, ResponseHeader header, ServerCall call)
    {
        if (CostOf(result, MaxSmallCost) <= MaxSmallCost) return GrpcReply.Of(KvMessages.ToMessage(result, header));
        if (await BuildAsync(result, header, int.MaxValue, call) is { } message) return GrpcReply.Of(message);
        return new GrpcStatus(
            GrpcStatusCode.DataLoss,
            $"etcdserver: the request was applied at revision {result.Revision}, but its response is longer than 2 GiB and cannot be sent");
    }

    /// <summary>Returns why a transaction that writes must not be proposed, or null.</summary>
    /// <param name="root">The store as the caller may see it.</param>
    public async ValueTask<GrpcStatus?> RefuseAsync(StoreRoot root, TransactionCommand transaction, CancellationToken cancellationToken)
    {
        long max = MaxLength;
        if (transaction.CountReads() * root.Size <= max || root.Refuse(transaction) is not null) return null;
        return await new ResponseBuilder(scans, cancellationToken, max).FitsAsync(root, transaction) ? null : TooLong(max);
    }

    private ValueTask<IMessage?> BuildAsync(CommandResult result, ResponseHeader header, long max, ServerCall call)
    {
        call.HoldRoot();
        return new ResponseBuilder(scans, call.Cancellation, max).BuildAsync(result, header);
    }

    private static GrpcStatus TooLong(long max) => new(
        GrpcStatusCode.ResourceExhausted,
        $"etcdserver: the response would be longer than {max} bytes, so the request was not executed; "
        + "read in several requests, or set a limit");

    /// <summary>Counts keys and operations, and stops above <paramref name="max"/>.</summary>
    private static int CostOf(CommandResult result, int max)
    {
        if (result is DeferredRange range) return range.ScanCost(max);
        if (result is not TransactionResult transaction) return (result as DeleteRangeResult)?.Previous.Count ?? 0;
        int cost = transaction.Results.Count;
        for (int i = 0; i < transaction.Results.Count && cost <= max; i++) cost += CostOf(transaction.Results[i], max - cost);
        return cost;
    }
}
