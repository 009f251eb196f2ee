using Google.Protobuf;
using Tenure.Node;
using Tenure.Node.Leases;
using Tenure.Node.Peers;
using Tenure.Server.Grpc;
using Tenure.Server.Mapping;
using Tenure.Server.Responses;
using Tenure.Store;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Server.Services;

/// <summary>
/// Grants, renews and revokes leases. The store contains the leases. Only the leader knows their remaining time.
/// </summary>
internal sealed class LeaseService(IClusterNode node, Proposals proposals, ResponseHeaders headers, LeaseTerms terms, ScanRunner scans)
{
    private readonly PipelineLimit _limit = new();

    public async ValueTask<GrpcReply<LeaseGrantResponse>> GrantAsync(LeaseGrantRequest request, CancellationToken cancellationToken)
    {
        LeaseId lease = request.ID == 0 ? LeaseTerms.NewId() : new LeaseId(request.ID);
        LeaseGrantCommand command = new(lease, terms.Granted(request.TTL));
        return (await proposals.RunAsync<LeaseGrantResult>(command, cancellationToken)).As(result => new LeaseGrantResponse
        {
            Header = headers.At(result.Revision),
            ID = result.Lease.Value,
            TTL = result.TtlSeconds,
        });
    }

    public async ValueTask<GrpcReply<LeaseRevokeResponse>> RevokeAsync(LeaseRevokeRequest request, CancellationToken cancellationToken) =>
        (await proposals.RunAsync<LeaseRevokeResult>(new LeaseRevokeCommand(new LeaseId(request.ID)), cancellationToken))
            .As(result => new LeaseRevokeResponse { Header = headers.At(result.Revision) });

    public async ValueTask<GrpcStatus> KeepAliveAsync(
        RequestStream<LeaseKeepAliveRequest> requests,
        ResponseStream<LeaseKeepAliveResponse> responses,
        CancellationToken cancellationToken)
    {
        await using RequestPipeline<LeaseKeepAliveRequest, LeaseKeepAliveResponse> renewals =
            new(requests, RenewAsync, _limit, cancellationToken);
        while (true)
        {
            Incoming<LeaseKeepAliveResponse> next = await renewals.NextAsync();
            if (next.Message is not { } response) return next.Refusal ?? GrpcStatus.Ok;

            await responses.WriteAsync(response, cancellationToken);
        }
    }

    private async ValueTask<LeaseKeepAliveResponse> RenewAsync(LeaseKeepAliveRequest request, CancellationToken cancellationToken)
    {
        // The term is that from before the renewal. A client compares it with a later one, to notice a change of the leader.
        ResponseHeader header = headers.WithoutRevision();
        LeaseQueryResult renewed = await node.QueryLeaseAsync(new(LeaseQuestionKind.KeepAlive, new LeaseId(request.ID)), cancellationToken);
        header.Revision = renewed.Revision.Value;
        return new() { Header = header, ID = request.ID, TTL = renewed.Found?.GrantedSeconds ?? 0 };
    }

    public async ValueTask<GrpcReply<IMessage>> TimeToLiveAsync(LeaseTimeToLiveRequest request, CancellationToken cancellationToken)
    {
        LeaseId lease = new(request.ID);
        LeaseQueryResult result = await node.QueryLeaseAsync(new(LeaseQuestionKind.TimeToLive, lease), cancellationToken);
        StoreRoot? root = request.Keys && result.Found is not null ? await node.ReadAsync(cancellationToken) : null;
        ResponseHeader header = headers.At(root?.Revision ?? result.Revision);
        bool hasEndedSince = root is not null && root.FindLease(lease) is null;
        if (result.Found is not { } response || hasEndedSince)
            return new LeaseTimeToLiveResponse { Header = header, ID = request.ID, TTL = -1 };

        LeaseTimeToLiveResponse rest = new()
        {
            Header = header,
            ID = request.ID,
            TTL = response.RemainingSeconds,
            GrantedTTL = response.GrantedSeconds,
        };
        if (root is null) return rest;
        return await new ResponseBuilder(scans, cancellationToken).ListAsync(
            rest, LeaseTimeToLiveResponse.KeysFieldNumber, root.ScanAttachedKeys(lease).Select(key => key.ToByteString()));
    }

    /// <summary>Lists the leases. As in etcd, it works without a quorum.</summary>
    public async ValueTask<GrpcReply<IMessage>> LeasesAsync(LeaseLeasesRequest request, CancellationToken cancellationToken)
    {
        StoreRoot root = await node.ReadOrFallBackAsync(cancellationToken);
        return await new ResponseBuilder(scans, cancellationToken).ListAsync(
            new LeaseLeasesResponse { Header = headers.At(root.Revision) },
            LeaseLeasesResponse.LeasesFieldNumber,
            root.ScanLeases().Select(lease => new LeaseStatus { ID = lease.Id.Value }));
    }
}
