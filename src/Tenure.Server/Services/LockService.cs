using Tenure.Server.Grpc;
using Tenure.Server.Mapping;
using Tenure.Server.Recipes;
using Tenure.Store;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;

namespace Tenure.Server.Services;

/// <summary>Locks with etcd's recipe, which is the recipe for elections without a value.</summary>
internal sealed class LockService(ContestKeys keys, ContestQueue queue, SessionLeases leases, ResponseHeaders headers)
{
    public async ValueTask<GrpcReply<LockResponse>> LockAsync(LockRequest request, CancellationToken cancellationToken)
    {
        GrpcReply<SessionLease> lease = await leases.ForAsync(new LeaseId(request.Lease), cancellationToken);
        if (lease.Value is not { } session) return lease.Status;

        Contest contest = Contest.Named(request.Name.ToBytes());
        return (await queue.ContendAsync(contest, session.Id, Bytes.Empty, EtcdErrors.LockSessionExpired, cancellationToken))
            .As(won => new LockResponse { Header = headers.At(won.HeldAt), Key = won.Entry.Place.Key.ToByteString() });
    }

    /// <summary>
    /// Deletes the key, even if it belongs to another client or does not exist. A client needs only the key to unlock.
    /// </summary>
    public async ValueTask<GrpcReply<UnlockResponse>> UnlockAsync(
        UnlockRequest request, CancellationToken cancellationToken) =>
        (await keys.LeaveAsync(request.Key.ToBytes(), cancellationToken))
            .As(result => new UnlockResponse { Header = headers.At(result.Revision) });
}
