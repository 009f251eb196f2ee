using Tenure.Node;
using Tenure.Server.Grpc;
using Tenure.Server.Mapping;
using Tenure.Server.Services;
using Tenure.Store;
using Tenure.Wire.Etcd;

namespace Tenure.Server.Recipes;

/// <summary>
/// Writes the keys of participants. A command may be applied long after its client has given up and continued through
/// another member. So each request first reads with a quorum, and writes only to the key that it has read (ADR 43).
/// </summary>
internal sealed class ContestKeys(IClusterNode node, Proposals proposals)
{
    /// <summary>Takes a place for the lease, or adopts the existing one.</summary>
    public async ValueTask<GrpcReply<Entry>> EnterAsync(
        Contest contest, LeaseId lease, Bytes value, CancellationToken cancellationToken)
    {
        PutCommand put = new(contest.KeyOf(lease), value) { Lease = lease };
        while (true)
        {
            StoreRoot root = await ReadAsync(cancellationToken);
            if ((root.Refuse(put) ?? root.Rights.RefuseRead(contest.Contenders)) is { } refusal)
                return Failures.ToStatus(refusal);

            // A waiting place is adopted by a write, which voids the withdrawals of earlier calls. The first place is
            // never withdrawn, so it needs no write, as in etcd.
            KeyValue? found = root.Find(put.Key);
            if (found?.Value == value && contest.Predecessor(root, Place.Of(found)) is null)
                return new Entry(Place.Of(found), root.Revision, Written: Revision.None);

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
    public async ValueTask<GrpcReply<TransactionResult>> ShowAsync(
        Place place, LeaseId lease, Bytes value, CancellationToken cancellationToken)
    {
        PutCommand put = new(place.Key, value) { Lease = lease };
        while (true)
        {
            StoreRoot root = await ReadAsync(cancellationToken);
            StoreError? refusal =
                CommandRules.Check(put) ?? root.Refuse(put) ?? root.Rights.RefuseRead(KeyRange.Single(put.Key));
            if (refusal is not null) return Failures.ToStatus(refusal.Value);

            KeyValue? found = root.Find(put.Key);
            if ((found?.CreateRevision ?? Revision.None) != place.Created) return EtcdErrors.ElectionNotLeader;
            GrpcReply<TransactionResult> reply = await PutIfUnchangedAsync(put, found, cancellationToken);
            if (reply.Value is not { Succeeded: false }) return reply;
        }
    }

    /// <summary>Removes the place if it is still valid.</summary>
    public async ValueTask<GrpcReply<TransactionResult>> LeaveAsync(Place place, CancellationToken cancellationToken)
    {
        await ReadAsync(cancellationToken);
        return await DeleteAsync(place.Key, [place.IsHeld], cancellationToken);
    }

    /// <summary>Removes the place that has this key now, but no later place of the same lease.</summary>
    public async ValueTask<GrpcReply<TransactionResult>> LeaveAsync(Bytes key, CancellationToken cancellationToken)
    {
        StoreRoot root = await ReadAsync(cancellationToken);
        // A user who may only write can delete the key, but cannot compare it. Such a user cannot lock either.
        Comparison[] isSame = root.Rights.RefuseRead(KeyRange.Single(key)) is null
            ? [new Place(key, root.Find(key)?.CreateRevision ?? Revision.None).IsHeld]
            : [];
        return await DeleteAsync(key, isSame, cancellationToken);
    }

    /// <summary>
    /// Removes a place that still waits, and that no call has adopted after the revision <paramref name="written"/>.
    /// The command itself checks both, so it may be applied at any time.
    /// </summary>
    public async ValueTask WithdrawAsync(Contest contest, Bytes key, Revision written)
    {
        for (StoreRoot root = node.Root; root.Find(key) is { } own && own.ModRevision == written; root = node.Root)
        {
            // A client can learn by a mere read that its place is the first, so that place may have a holder.
            if (contest.Predecessor(root, Place.Of(own)) is not { } predecessor) return;

            // Any older key proves that the place waits. The predecessor lasts longest, unless it gives up as well.
            DeleteRangeCommand delete = new(KeyRange.Single(key));
            TransactionCommand ifBehindFirst = new(Precedes(contest.First(root)!.Key, own), [delete], []);
            TransactionCommand ifWaiting = new(Precedes(predecessor.Key, own), [delete], [ifBehindFirst]);
            TransactionCommand withdraw = new([IsUnchanged(key, own)], [ifWaiting], []);
            if ((await proposals.RunAsync<TransactionResult>(withdraw, CancellationToken.None)).Value is null) return;
        }
    }

    private static Comparison IsUnchanged(Bytes key, KeyValue? found) =>
        Compare(key, ComparisonTarget.ModRevision, ComparisonOperator.Equal, found?.ModRevision ?? Revision.None);

    /// <summary>The dashboard would take a failed test for equality for a refused write of a former leader.</summary>
    private static Comparison[] Precedes(Bytes key, KeyValue later) =>
    [
        Compare(key, ComparisonTarget.CreateRevision, ComparisonOperator.Greater, Revision.None),
        Compare(key, ComparisonTarget.CreateRevision, ComparisonOperator.Less, later.CreateRevision),
    ];

    private static Comparison Compare(Bytes key, ComparisonTarget target, ComparisonOperator relation, Revision to) =>
        new(KeyRange.Single(key), target, relation, to.Value, Bytes.Empty);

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
/// <param name="Revision">The revision of the response.</param>
/// <param name="Written">The revision at which the call wrote the key, or none.</param>
internal sealed record Entry(Place Place, Revision Revision, Revision Written);
