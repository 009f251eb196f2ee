using Google.Protobuf;
using Tenure.Node;
using Tenure.Node.Leases;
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
        // Create the header first. Otherwise a renewal could have a later revision than the end of the lease.
        ResponseHeader header = headers.Now();
        LeaseResponse? renewed = await node.KeepAliveAsync(new LeaseId(request.ID), cancellationToken);
        return new() { Header = header, ID = request.ID, TTL = renewed?.GrantedSeconds ?? 0 };
    }

    public async ValueTask<GrpcReply<IMessage>> TimeToLiveAsync(LeaseTimeToLiveRequest request, CancellationToken cancellationToken)
    {
        LeaseId lease = new(request.ID);
        if (await node.TimeToLiveAsync(lease, cancellationToken) is not { } response)
            return new LeaseTimeToLiveResponse { Header = headers.Now(), ID = request.ID, TTL = -1 };

        StoreRoot? root = request.Keys ? await node.ReadAsync(cancellationToken) : null;
        LeaseTimeToLiveResponse rest = new()
        {
            Header = headers.Now(),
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
