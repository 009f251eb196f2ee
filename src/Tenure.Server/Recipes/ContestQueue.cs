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
    public async ValueTask<GrpcReply<Entry>> ContendAsync(
        Contest contest, LeaseId lease, Bytes value, GrpcStatus lost, CancellationToken cancellationToken)
    {
        Bytes key = contest.KeyOf(lease);
        Revision written = Revision.None;
        bool hasWon = false;
        _calls.Begin(key);
        try
        {
            GrpcReply<Entry> entered = await keys.EnterAsync(contest, lease, value, cancellationToken);
            if (entered.Value is not { } entry) return entered;
            written = entry.Written;
            GrpcStatus turn = await WaitForTurnAsync(contest, entry.Place, lost, cancellationToken);
            hasWon = turn.IsOk;
            return hasWon ? entered : turn;
        }
        finally
        {
            if (_calls.End(key, written) is { } newest && !hasWon) await WithdrawAsync(contest, key, newest);
        }
    }

    /// <summary>
    /// Waits for one attempt. Further ones follow in the background, until there is a quorum or the node stops. They
    /// cannot pile up, because nobody gets a place without a quorum.
    /// </summary>
    private async Task WithdrawAsync(Contest contest, Bytes key, Revision written)
    {
        try
        {
            await keys.WithdrawAsync(contest, key, written);
        }
        catch (NodeException exception) when (exception.Failure == NodeFailure.TimedOut)
        {
            _ = WithdrawAsync(contest, key, written);
        }
        catch (Exception exception) when (exception is NodeException or AccessException)
        {
            // The place ends with its lease, and the client gets the error of its own request.
        }
    }

    /// <summary>
    /// Waits until the place is the first. Ok means that this is so, and that the place was still valid at the last
    /// answer of the cluster.
    /// </summary>
    private async ValueTask<GrpcStatus> WaitForTurnAsync(Contest contest, Place place, GrpcStatus lost, CancellationToken cancellationToken)
    {
        // This member has already applied the command that took the place. So its own root shows who is before it.
        StoreRoot root = node.Root;
        while (true)
        {
            if (!place.IsHeldIn(root)) return lost;
            if (contest.Predecessor(root, place) is not { } predecessor) return GrpcStatus.Ok;

            await WaitForEndAsync(Place.Of(predecessor), place, cancellationToken);
            // The participant before this one has gone, but there may be another one. Our own lease may also have
            // ended. So ask the cluster about both.
            root = await node.ReadAsync(cancellationToken);
        }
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
