using Tenure.Node;
using Tenure.Server.Grpc;
using Tenure.Server.Mapping;
using Tenure.Server.Recipes;
using Tenure.Store;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Server.Services;

/// <summary>
/// Elections with etcd's recipe on the server. Clients that use this service and clients that run the recipe themselves
/// compete in the same queue.
/// </summary>
internal sealed class ElectionService(
    IClusterNode node, ContestKeys keys, ContestQueue queue, SessionLeases leases, ResponseHeaders headers)
{
    public async ValueTask<GrpcReply<CampaignResponse>> CampaignAsync(CampaignRequest request, CancellationToken cancellationToken)
    {
        GrpcReply<SessionLease> lease = await leases.ForAsync(new LeaseId(request.Lease), cancellationToken);
        if (lease.Value is not { } session) return lease.Status;

        Contest contest = Contest.Named(request.Name.ToBytes());
        return (await queue.ContendAsync(contest, session.Id, request.Value.ToBytes(), EtcdErrors.LeaseNotFound, cancellationToken))
            .As(won => new CampaignResponse
            {
                Header = headers.At(won.Entry.Revision),
                Leader = new()
                {
                    Name = request.Name,
                    Key = won.Entry.Place.Key.ToByteString(),
                    Rev = won.Entry.Place.Created.Value,
                    Lease = session.Id.Value,
                },
            });
    }

    public async ValueTask<GrpcReply<ProclaimResponse>> ProclaimAsync(ProclaimRequest request, CancellationToken cancellationToken)
    {
        if (request.Leader is not { } leader) return EtcdErrors.MissingLeaderKey;
        // The new value needs a lease in any case. Otherwise nothing would ever end it.
        GrpcReply<SessionLease> lease = await leases.ForAsync(new LeaseId(leader.Lease), cancellationToken);
        if (lease.Value is not { } session) return lease.Status;
        return (await keys.ShowAsync(PlaceOf(leader), session.Id, request.Value.ToBytes(), cancellationToken))
            .As(result => new ProclaimResponse { Header = headers.At(result.Revision) });
    }

    public async ValueTask<GrpcReply<LeaderResponse>> LeaderAsync(LeaderRequest request, CancellationToken cancellationToken)
    {
        StoreRoot root = await node.ReadAsync(cancellationToken);
        return Contest.Named(request.Name.ToBytes()).First(root) is { } leader
            ? new LeaderResponse { Header = headers.At(root.Revision), Kv = KvMessages.ToMessage(leader) }
            : EtcdErrors.ElectionNoLeader;
    }

    public ValueTask<GrpcStatus> ObserveAsync(
        LeaderRequest request, ResponseStream<LeaderResponse> responses, CancellationToken cancellationToken) =>
        new LeaderObserver(node, Contest.Named(request.Name.ToBytes()), headers, responses).RunAsync(cancellationToken);

    public async ValueTask<GrpcReply<ResignResponse>> ResignAsync(ResignRequest request, CancellationToken cancellationToken)
    {
        if (request.Leader is not { } leader) return EtcdErrors.MissingLeaderKey;
        return (await keys.LeaveAsync(PlaceOf(leader), cancellationToken))
            .As(result => new ResignResponse { Header = headers.At(result.Revision) });
    }

    private static Place PlaceOf(LeaderKey leader) => new(leader.Key.ToBytes(), new Revision(leader.Rev));
}
