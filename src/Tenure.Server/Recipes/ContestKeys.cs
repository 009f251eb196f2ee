using Tenure.Node;
using Tenure.Server.Grpc;
using Tenure.Server.Mapping;
using Tenure.Server.Services;
using Tenure.Store;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Recipes;

/// <summary>
/// Writes the keys of participants. A command may be applied long after its client has given up and continued through
/// another member. So each request first reads with a quorum, and writes only to the key that it has read (ADR 43).
/// </summary>
internal sealed class ContestKeys(IClusterNode node, Proposals proposals)
{
    private readonly KeyGate _gate = new();

    /// <summary>
    /// Takes a place for the lease, or adopts the existing one. It writes even if nothing changes, because that voids
    /// the withdrawals and releases that are still on their way.
    /// </summary>
    public async ValueTask<GrpcReply<Entry>> EnterAsync(
        Contest contest, LeaseId lease, Bytes value, CancellationToken cancellationToken)
    {
        PutCommand put = new(contest.KeyOf(lease), value) { Lease = lease };
        using IDisposable turn = await _gate.EnterAsync(put.Key, cancellationToken);
        while (true)
        {
            StoreRoot root = await ReadAsync(cancellationToken);
            if ((root.Refuse(put) ?? root.Rights.RefuseRead(contest.Contenders)) is { } refusal)
                return Failures.ToStatus(refusal);

            KeyValue? found = root.Find(put.Key);
            // This step is not cancelled, because a withdrawal needs the revision of the write. If the node's own
            // deadline passes, the key must stay: it looks exactly like the key of a retry.
            GrpcReply<TransactionResult> reply = await PutIfUnchangedAsync(put, found, CancellationToken.None);
            if (reply.Value is not { } result) return reply.Status;
            if (!result.Succeeded) continue;
            return found is null
                ? new Entry(new Place(put.Key, result.Revision), result.Revision, result.Revision)
                : new Entry(Place.Of(found), root.Revision, result.Revision);
        }
    }

    /// <summary>Changes the value of the place's key. Returns ElectionNotLeader if the place is lost.</summary>
    public ValueTask<GrpcReply<TransactionResult>> ShowAsync(
        Place place, LeaseId lease, Bytes value, CancellationToken cancellationToken) =>
        RewriteAsync(place, new(place.Key, value) { Lease = lease }, EtcdErrors.ElectionNotLeader, cancellationToken);

    /// <summary>Adopts a place that another call has written. That call came later, so its value stays.</summary>
    public ValueTask<GrpcReply<TransactionResult>> AdoptAgainAsync(
        Place place, GrpcStatus lost, CancellationToken cancellationToken)
    {
        PutCommand put = new(place.Key, Bytes.Empty) { IgnoreValue = true, IgnoreLease = true };
        return RewriteAsync(place, put, lost, cancellationToken);
    }

    /// <summary>Removes the place if it is still valid.</summary>
    public async ValueTask<GrpcReply<TransactionResult>> LeaveAsync(Place place, CancellationToken cancellationToken) =>
        await ReleaseAsync(place, await ReadAsync(cancellationToken), cancellationToken);

    /// <summary>Removes the place that has this key now, but no later place of the same lease.</summary>
    public async ValueTask<GrpcReply<TransactionResult>> LeaveAsync(Bytes key, CancellationToken cancellationToken)
    {
        StoreRoot root = await ReadAsync(cancellationToken);
        Place place = new(key, root.Find(key)?.CreateRevision ?? Revision.None);
        // A user who may only write can delete the key, but cannot compare it. Such a user cannot lock either.
        return root.Rights.RefuseRead(KeyRange.Single(key)) is null
            ? await ReleaseAsync(place, root, cancellationToken)
            : await DeleteAsync(key, [], cancellationToken);
    }

    /// <summary>
    /// Removes a place that no call has adopted after the revision <paramref name="written"/>. The command itself
    /// checks that, so it may be applied at any time.
    /// </summary>
    public async ValueTask WithdrawAsync(Bytes key, Revision written)
    {
        if (node.Root.Find(key) is { } own && own.ModRevision == written)
            await DeleteAsync(key, [IsUnchanged(key, own)], CancellationToken.None);
    }

    private static Comparison IsUnchanged(Bytes key, KeyValue? found) => new(
        KeyRange.Single(key),
        ComparisonTarget.ModRevision,
        ComparisonOperator.Equal,
        (found?.ModRevision ?? Revision.None).Value,
        Bytes.Empty);

    private async ValueTask<GrpcReply<TransactionResult>> RewriteAsync(
        Place place, PutCommand put, GrpcStatus lost, CancellationToken cancellationToken)
    {
        using IDisposable turn = await _gate.EnterAsync(put.Key, cancellationToken);
        while (true)
        {
            StoreRoot root = await ReadAsync(cancellationToken);
            StoreError? refusal =
                CommandRules.Check(put) ?? root.Refuse(put) ?? root.Rights.RefuseRead(KeyRange.Single(put.Key));
            if (refusal is not null) return Failures.ToStatus(refusal.Value);

            KeyValue? found = root.Find(put.Key);
            if ((found?.CreateRevision ?? Revision.None) != place.Created) return lost;
            GrpcReply<TransactionResult> reply = await PutIfUnchangedAsync(put, found, cancellationToken);
            if (reply.Value is not { Succeeded: false }) return reply;
        }
    }

    private async ValueTask<GrpcReply<TransactionResult>> ReleaseAsync(
        Place place, StoreRoot root, CancellationToken cancellationToken)
    {
        while (true)
        {
            // If the place is gone, the command can delete nothing. It still checks the request and its permissions.
            KeyValue? held = place.IsHeldIn(root) ? root.Find(place.Key) : null;
            GrpcReply<TransactionResult> reply =
                await DeleteAsync(place.Key, [IsUnchanged(place.Key, held)], cancellationToken);
            if (held is null || reply.Value is not { Succeeded: false }) return reply;
            root = await ReadAsync(cancellationToken);
        }
    }

    /// <summary>At a member that is cut off, a request waits here, where it can be given up without effect.</summary>
    private async ValueTask<StoreRoot> ReadAsync(CancellationToken cancellationToken)
    {
        StoreRoot root = await node.ReadAsync(cancellationToken);
        // If the client has given up meanwhile, the root may already show its next request.
        cancellationToken.ThrowIfCancellationRequested();
        return root;
    }

    private ValueTask<GrpcReply<TransactionResult>> PutIfUnchangedAsync(
        PutCommand put, KeyValue? found, CancellationToken cancellationToken) =>
        proposals.RunAsync<TransactionResult>(
            new TransactionCommand([IsUnchanged(put.Key, found)], [put], []), cancellationToken);

    private ValueTask<GrpcReply<TransactionResult>> DeleteAsync(
        Bytes key, Comparison[] conditions, CancellationToken cancellationToken) =>
        proposals.RunAsync<TransactionResult>(
            new TransactionCommand(conditions, [new DeleteRangeCommand(KeyRange.Single(key))], []), cancellationToken);
}

/// <summary>The place that a call has taken or adopted.</summary>
/// <param name="Revision">The revision at which the call took or found it. As in etcd, a Campaign responds with it.</param>
/// <param name="Written">The revision at which the call wrote the key.</param>
internal sealed record Entry(Place Place, Revision Revision, Revision Written);
