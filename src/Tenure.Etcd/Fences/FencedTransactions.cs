using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Etcd;

/// <summary>Transactions that the cluster carries out only while the key that represents a token is unchanged.</summary>
internal abstract class FencedTransactions(EtcdClient client)
{
    private readonly Lock _gate = new();

    /// <summary>The leader that this object last found. Its key may be gone by now.</summary>
    private LeaderKey? _leader;

    protected EtcdClient Client => client;

    /// <summary>What the keys of the fence begin with.</summary>
    protected abstract string Prefix { get; }

    /// <summary>Reads the key of the present token.</summary>
    protected abstract RangeRequest Query { get; }

    protected RequestOp Read => new() { RequestRange = Query };

    public abstract Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken);

    /// <exception cref="FenceRefusedException">The token does not belong to the present leader.</exception>
    public async Task CheckAsync(FencingToken token, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        await AdmitAsync(token, found: null, cancellationToken);
    }

    /// <summary>
    /// Runs the operations in one atomic step. If an attempt fails for a reason that another member may not have, it
    /// makes a second one.
    /// </summary>
    /// <exception cref="FenceRefusedException">The token does not belong to the present leader. Nothing was
    /// changed.</exception>
    public async Task<IReadOnlyList<ResponseOp>> RunAsync(
        FencingToken token, IReadOnlyList<RequestOp> operations, CancellationToken cancellationToken)
    {
        EtcdException? uncertainFailure = null;
        try
        {
            while (true)
            {
                LeaderKey leader = await FindAsync(token, cancellationToken);
                try
                {
                    TxnResponse response = await AttemptAsync(leader, operations, cancellationToken);
                    if (response.Succeeded) return response.Responses;
                    // If the token still leads, only the key's version was new.
                    await AdmitAsync(token, response.Responses[0].ResponseRange, cancellationToken);
                }
                catch (EtcdException exception) when (exception.IsTransient && uncertainFailure is null)
                {
                    uncertainFailure = exception;
                }
            }
        }
        catch (FenceRefusedException) when (uncertainFailure is not null)
        {
            // The first attempt may have changed the keys before the leadership ended.
            throw uncertainFailure;
        }
    }

    /// <summary>
    /// Returns the key of the token's leadership. If a request has had no response, the key first gets its next version.
    /// Otherwise the cluster could carry out this request after a later one, and undo that.
    /// </summary>
    private async Task<LeaderKey> FindAsync(FencingToken token, CancellationToken cancellationToken)
    {
        LeaderKey? known = Volatile.Read(ref _leader);
        if (known?.Token != token) return await AdmitAsync(token, found: null, cancellationToken);
        if (!known.IsInDoubt) return known;
        TxnRequest request = new() { Compare = { known.Conditions }, Success = { known.NextVersion, Read }, Failure = { Read } };
        TxnResponse response = await ExplainAsync(client.TxnAsync(request, cancellationToken));
        return await AdmitAsync(token, response.Responses[^1].ResponseRange, cancellationToken);
    }

    private async Task<TxnResponse> AttemptAsync(LeaderKey leader, IReadOnlyList<RequestOp> operations, CancellationToken cancellationToken)
    {
        try
        {
            TxnRequest request = new() { Compare = { leader.Conditions }, Success = { operations }, Failure = { Read } };
            return await ExplainAsync(client.TxnOnceAsync(request, cancellationToken));
        }
        catch (Exception exception) when (exception is OperationCanceledException or EtcdException { IsTransient: true })
        {
            leader.IsInDoubt = true;
            throw;
        }
    }

    /// <summary>Returns the token's key, or refuses the token.</summary>
    /// <param name="token">The token to check.</param>
    /// <param name="found">The response to <see cref="Query"/>; null to send it.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    protected abstract Task<LeaderKey> AdmitAsync(FencingToken token, RangeResponse? found, CancellationToken cancellationToken);

    protected LeaderKey Remember(FencingToken token, KeyValue key)
    {
        lock (_gate)
        {
            // Another call may have found the same version, and may wait in vain for a response by now.
            if (_leader?.Token != token || _leader.Version < key.Version || _leader.CreateRevision != key.CreateRevision)
                _leader = new LeaderKey(token, key.Key, key.CreateRevision, key.Version);
            return _leader;
        }
    }

    /// <summary>etcd only says that a permission is missing. This adds which one.</summary>
    protected async Task<T> ExplainAsync<T>(Task<T> request)
    {
        try
        {
            return await request;
        }
        catch (EtcdException exception) when (exception.Status.Code == GrpcStatusCode.PermissionDenied)
        {
            throw new LeaderElectionException(
                $"{exception.Message}: a role of the user needs the permission readwrite on the prefix '{Prefix}' "
                + "and on the guarded keys",
                isTransient: false,
                exception);
        }
    }
}
