using Google.Protobuf;
using Tenure.Node;
using Tenure.Node.Leases;
using Tenure.Node.Observation;
using Tenure.Node.Peers;
using Tenure.Server.Access;
using Tenure.Server.Grpc;
using Tenure.Server.Mapping;
using Tenure.Server.Responses;
using Tenure.Store;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Server.Services;

/// <summary>Reads and writes keys. Reads use a root, and writes go through the log.</summary>
internal sealed class KvService(
    IClusterNode node, Proposals proposals, ResponseHeaders headers, KvResponses results, OperationCounts? counts)
{
    /// <summary>The messages of one part of a streamed range.</summary>
    private const int StreamBytes = 256 << 10;

    /// <summary>With more reads, even the check before a transaction is proposed may take long.</summary>
    private const int FewReads = 8;

    public async ValueTask<GrpcReply<IMessage>> RangeAsync(RangeRequest request, ServerCall call)
    {
        if (IsKeyCheck(request) && IsForLeader(request)) return await CheckAtLeaderAsync(request, call.Cancellation);

        GrpcReply<DeferredRange> read = await ReadAsync(request, call.Cancellation);
        return read.Value is { } range ? await results.OfReadAsync(range, headers.At(range.Revision), call) : read.Status;
    }

    /// <summary>
    /// Sends a range in parts. They all come from one root, so they belong to one revision, whatever is written or
    /// compacted in the meantime.
    /// </summary>
    public async ValueTask<GrpcStatus> RangeStreamAsync(
        RangeRequest request, ResponseStream<RangeStreamResponse> responses, CancellationToken cancellationToken)
    {
        GrpcReply<DeferredRange> read = await ReadAsync(request, cancellationToken);
        if (read.Value is not { } range) return read.Status;

        bool isCostly = range.ScanCost(ScanRunner.MaxInlineCost) > ScanRunner.MaxInlineCost;
        (long count, bool more) = await results.Scans.RunAsync(isCostly, () => range.Evaluate(_ => { }), cancellationToken);
        await responses.BeginSeriesAsync(count > 1 ? StreamBytes + ResponseBuilder.SortBytes(range, count) : 0, cancellationToken);
        RangeResponse rest = new() { Header = headers.At(range.Revision), More = more, Count = count };
        using IEnumerator<RangeResponse> parts = KvMessages.ToParts(range.KeyValues(), rest).GetEnumerator();
        while (await results.Scans.RunAsync(isCostly, parts.MoveNext, cancellationToken))
            await responses.WriteAsync(new RangeStreamResponse { RangeResponse = parts.Current }, cancellationToken);
        return GrpcStatus.Ok;
    }

    public async ValueTask<GrpcReply<PutResponse>> PutAsync(PutRequest request, CancellationToken cancellationToken)
    {
        PutCommand command = KvRequests.ToCommand(request);
        return (await proposals.RunAsync<PutResult>(command, request.CalculateSize(), cancellationToken))
            .As(result => KvMessages.ToMessage(result, headers.At(result.Revision)));
    }

    public async ValueTask<GrpcReply<IMessage>> DeleteRangeAsync(DeleteRangeRequest request, ServerCall call)
    {
        DeleteRangeCommand command = KvRequests.ToCommand(request);
        GrpcReply<DeleteRangeResult> reply =
            await proposals.RunAsync<DeleteRangeResult>(command, request.CalculateSize(), call.Cancellation);
        return reply.Value is { } result ? await results.OfWriteAsync(result, headers.At(result.Revision), call) : reply.Status;
    }

    public async ValueTask<GrpcReply<IMessage>> TxnAsync(TxnRequest request, ServerCall call)
    {
        if (KvRequests.Refuse(request) is { } refusal) return refusal;

        TransactionCommand command = KvRequests.ToCommand(request);
        if (command.CountReads() > FewReads) call.HoldRoot();
        bool onlyReads = command.OnlyReads();
        GrpcReply<TransactionResult> reply = onlyReads
            ? await proposals.ReadAsync(command, request.CalculateSize(), KvRequests.IsSerializable(request), call.Cancellation)
            : await proposals.RunAsync<TransactionResult>(command, request.CalculateSize(), call.Cancellation);
        if (reply.Value is not { } result) return reply.Status;
        if (onlyReads) counts?.Read(command, result);
        ResponseHeader header = headers.At(result.Revision);
        return await (onlyReads ? results.OfReadAsync(result, header, call) : results.OfWriteAsync(result, header, call));
    }

    /// <summary>
    /// Compacts the store. The option `physical` has no effect, because a compaction is complete as soon as it is
    /// applied.
    /// </summary>
    public async ValueTask<GrpcReply<CompactionResponse>> CompactAsync(
        CompactionRequest request, CancellationToken cancellationToken)
    {
        CompactCommand command = new(new Revision(request.Revision));
        return (await proposals.RunAsync<CompactResult>(command, cancellationToken))
            .As(result => new CompactionResponse { Header = headers.At(result.Revision) });
    }

    /// <summary>Whether the request only counts one key. The library confirms each renewal with such a read.</summary>
    private static bool IsKeyCheck(RangeRequest request) =>
        request is { CountOnly: true, Key.Length: > 0 and <= LeaseQuery.MaxKeyLength }
        && request.Equals(new RangeRequest { Key = request.Key, CountOnly = true, Limit = request.Limit });

    /// <summary>The library adds a limit to learn whether this member lags, so that count has to wait for a lagging member's log.</summary>
    private bool IsForLeader(RangeRequest check) => check.Limit == 0 ? node.Status.IsBehind : node.Status.AwaitsLongEntry;

    private async ValueTask<RangeResponse> CheckAtLeaderAsync(RangeRequest request, CancellationToken cancellationToken)
    {
        LeaseQuery query = new(LeaseQuestionKind.KeyExists, LeaseId.None) { Key = new Bytes(request.Key.Memory) };
        LeaseQueryResult result = await node.QueryLeaseAsync(query, cancellationToken);
        counts?.Read();
        return new RangeResponse { Header = headers.At(result.Revision), Count = result.Found is null ? 0 : 1 };
    }

    private async ValueTask<GrpcReply<DeferredRange>> ReadAsync(RangeRequest request, CancellationToken cancellationToken)
    {
        if (request.Key.IsEmpty) return EtcdErrors.EmptyKey;
        if (KvRequests.Refuse(request) is { } refusal) return refusal;

        RangeQuery query = KvRequests.ToQuery(request);
        StoreRoot root =
            await (request.Serializable ? node.ReadLocalAsync(query.Range, cancellationToken) : node.ReadAsync(cancellationToken));

        // The client may have this revision from a response that the leader has decided for this member.
        if (request.Serializable && query.Revision > root.Revision) root = await node.ReadOrFallBackAsync(cancellationToken);
        counts?.Read();
        return Proposals.Expect<DeferredRange>(root.Read(query));
    }
}
