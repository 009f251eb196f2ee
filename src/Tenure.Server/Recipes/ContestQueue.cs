using Tenure.Node;
using Tenure.Server.Grpc;
using Tenure.Store;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Recipes;

/// <summary>Lets a client take a place in a contest, and wait until it is the first.</summary>
internal sealed class ContestQueue(IClusterNode node, ContestKeys keys)
{
    private readonly ContestCalls _calls = new();

    /// <summary>
    /// Takes a place for the lease, or uses the existing one, and waits until it is the first. If the wait ends early,
    /// for example because the client gives up or a deadline passes, the place is withdrawn. Otherwise others would
    /// wait behind a participant that no longer exists.
    /// </summary>
    /// <param name="lost">The error for a client that loses its place while it waits, usually because its lease has
    /// ended.</param>
    public async ValueTask<GrpcReply<Win>> ContendAsync(
        Contest contest, LeaseId lease, Bytes value, GrpcStatus lost, CancellationToken cancellationToken)
    {
        Bytes key = contest.KeyOf(lease);
        Revision withdrawable = Revision.None;
        _calls.Begin(key);
        try
        {
            GrpcReply<Entry> entered = await keys.EnterAsync(contest, lease, value, cancellationToken);
            if (entered.Value is not { } entry) return entered.Status;

            // This member has already applied the write. If the place still waits, nobody has won with it before that
            // write. Otherwise it may have a holder, and must stay.
            if (contest.Predecessor(node.Root, entry.Place) is not null) withdrawable = entry.Written;
            GrpcReply<Win> turn = await WaitForTurnAsync(contest, entry, lost, cancellationToken);
            if (turn.Value is null) return turn;
            withdrawable = Revision.None;
            return turn;
        }
        finally
        {
            if (_calls.End(key, withdrawable) is { } newest) await WithdrawAsync(contest, key, newest);
        }
    }

    /// <summary>
    /// Waits for one attempt. Further ones follow in the background, until there is a quorum or the node stops. They
    /// cannot pile up, because nobody gets a place without a quorum.
    /// </summary>
    private async Task WithdrawAsync(Contest contest, Bytes key, Revision written, bool isRepeated = false)
    {
        try
        {
            // After a long partition, a first place may have a holder that has not written: a client of an older member.
            if (isRepeated && contest.First(await node.ReadAsync(CancellationToken.None))?.Key == key) return;
            await keys.WithdrawAsync(key, written);
        }
        catch (NodeException exception) when (exception.Failure == NodeFailure.TimedOut)
        {
            _ = WithdrawAsync(contest, key, written, isRepeated: true);
        }
        catch (Exception exception) when (exception is NodeException or AccessException)
        {
            // The place ends with its lease, and the client gets the error of its own request.
        }
    }

    /// <summary>
    /// Waits until the place is the first. A win means that this is so, that the place was still valid at the last response
    /// of the cluster, and that no other call can withdraw it.
    /// </summary>
    private async ValueTask<GrpcReply<Win>> WaitForTurnAsync(
        Contest contest, Entry entry, GrpcStatus lost, CancellationToken cancellationToken)
    {
        Place place = entry.Place;
        // This member has already applied the command that took the place. So its own root shows who is before it.
        StoreRoot root = node.Root;
        while (true)
        {
            if (!place.IsHeldIn(root)) return lost;
            if (contest.Predecessor(root, place) is not { } predecessor) break;

            await WaitForEndAsync(Place.Of(predecessor), place, cancellationToken);
            // The participant before this one has gone, but there may be another one. Our own lease may also have
            // ended. So query the cluster about both.
            root = await node.ReadAsync(cancellationToken);
        }

        // A win that nobody receives would block the queue.
        cancellationToken.ThrowIfCancellationRequested();
        // Another call may withdraw its own write. One more write voids that, and all later ones find the place first.
        return root.Find(place.Key)?.ModRevision == entry.Written
            ? new Win(entry, root.Revision)
            : (await keys.AdoptAgainAsync(place, lost, cancellationToken)).As(adopted => new Win(entry, adopted.Revision));
    }

    private async ValueTask WaitForEndAsync(Place predecessor, Place own, CancellationToken cancellationToken)
    {
        ChangeSignal changed = new();
        using IDisposable theirs = node.Watch(KeyRange.Single(predecessor.Key), changed);
        using IDisposable ours = node.Watch(KeyRange.Single(own.Key), changed);
        for (StoreRoot root = node.Root; predecessor.IsHeldIn(root) && own.IsHeldIn(root); root = node.Root)
            await changed.WaitAsync(cancellationToken);
    }
}

/// <summary>A place that has become the first.</summary>
/// <param name="HeldAt">A revision at which it was the first. So it is above that of each earlier holder, and below that
/// of each later one.</param>
internal sealed record Win(Entry Entry, Revision HeldAt);
