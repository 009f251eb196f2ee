using Google.Protobuf;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;

namespace Tenure.Etcd;

/// <summary>One campaign with etcd's election recipe: see <see cref="EtcdElectionKeys"/>.</summary>
internal sealed class EtcdElectionSession(ElectionContext context, EtcdClient client, LeaseShare share) : IElectionSession
{
    private readonly Backoff _backoff = new(context.Runtime);
    private long _createRevision;
    private long _offset;
    private volatile bool _hasWon;

    /// <summary>Whether a standby may delete this candidate's key while it leads: see <see cref="RenewAsync"/>.</summary>
    private bool IsEvictable => context.Options.FastTakeover || context.Options.IsDebugged;

    public bool CanRepeatRelease => true;

    public async Task<LeaseGrant?> TryAcquireLeaseAsync(CancellationToken cancellationToken) => await share.KeepAsync(cancellationToken);

    public async Task<long?> StandAsync(CancellationToken cancellationToken)
    {
        share.HasCampaigned = true;
        if (await PutKeyAsync(cancellationToken) is not { } createRevision) return null;
        _createRevision = createRevision;
        while (await PredecessorAsync(cancellationToken) is { } predecessor)
        {
            if (DebugMark.IsIn(predecessor.Value.ToStringUtf8())) await EvictOrPauseAsync(predecessor, cancellationToken);
            else await WaitForDeletionAsync(predecessor.Key, predecessor.CreateRevision, cancellationToken);
        }

        // This candidate's own key may have disappeared while it waited for others, with or without the lease.
        return await IsThereAsync(share.Key, createRevision, cancellationToken) ? createRevision + _offset : null;
    }

    /// <summary>The value is what clients show as the leader's name if they do not know offsets.</summary>
    public Task LiftTokensAsync(long above, CancellationToken cancellationToken)
    {
        PutRequest put = new()
        {
            Key = EtcdElectionKeys.OffsetKey(context.Name, above - _createRevision),
            Value = ByteString.CopyFromUtf8("(the tokens were lifted: upgrade Tenure)"),
        };
        return client.TxnAsync(new TxnRequest { Success = { new RequestOp { RequestPut = put } } }, cancellationToken);
    }

    /// <summary>
    /// An eviction leaves the lease alive, and the watch needs the thread pool. So a leader that may be evicted also counts its
    /// key, which needs no pool. Otherwise it could lead beside its successor for as long as the pool is starved.
    /// An operator may delete any leader's key, so the others count it if the renewal's own read has missed it.
    /// </summary>
    public async Task<LeaseGrant> RenewAsync(CancellationToken cancellationToken)
    {
        Task<LeaseGrant> kept = share.KeepAsync(cancellationToken);
        // On a slow cluster, a lease has no time for one request after the other.
        Task<RangeResponse>? counted = _hasWon && IsEvictable ? CountAsync() : null;
        await Task.WhenAll(kept, counted ?? Task.CompletedTask);
        if (_hasWon && share.WasKeyMissing) counted = CountAsync();
        return counted is null || (await counted).Count > 0 ? await kept : TimeSpan.Zero;

        Task<RangeResponse> CountAsync() => client.RangeAsync(new RangeRequest { Key = share.Key, CountOnly = true }, cancellationToken);
    }

    public Task WaitForRemovalAsync(CancellationToken cancellationToken)
    {
        _hasWon = true;
        return WaitForDeletionAsync(share.Key, _createRevision, cancellationToken);
    }

    public Task ReleaseAsync(CancellationToken cancellationToken) => share.LeaveAsync(cancellationToken);

    /// <summary>
    /// Deletes a debugged candidate's key if that is abandoned, and otherwise pauses. A debugged standby holds up the queue just as a
    /// debugged leader does.
    /// </summary>
    private async Task EvictOrPauseAsync(KeyValue debugged, CancellationToken cancellationToken)
    {
        LeaseTimeToLiveResponse lease = await client.LeaseTimeToLiveAsync(new() { ID = debugged.Lease }, cancellationToken);
        // etcd rounds the time down.
        if (DebugLease.IsAbandoned(debugged.Value.ToStringUtf8(), TimeSpan.FromSeconds(lease.TTL + 1), context.Options))
            await client.DeleteRangeAsync(new DeleteRangeRequest { Key = debugged.Key }, cancellationToken);
        else await context.Runtime.DelayAsync(DebugLease.PollInterval, cancellationToken);
    }

    /// <summary>
    /// Writes the candidate's key, unless an earlier attempt has done so, and returns its create revision. Returns null
    /// if the lease no longer exists.
    /// </summary>
    private async Task<long?> PutKeyAsync(CancellationToken cancellationToken)
    {
        ByteString candidateId = ByteString.CopyFromUtf8(context.Options.CandidateId);
        TxnRequest request = new()
        {
            Compare = { new Compare { Key = share.Key, Target = Compare.Types.CompareTarget.Create, CreateRevision = 0 } },
            Success =
            {
                new RequestOp
                {
                    RequestPut = new PutRequest { Key = share.Key, Value = candidateId, Lease = share.LeaseId },
                },
            },
            Failure = { new RequestOp { RequestRange = new RangeRequest { Key = share.Key } } },
        };
        try
        {
            TxnResponse response = await client.TxnAsync(request, cancellationToken);
            return response.Succeeded
                ? response.Header.Revision
                : response.Responses[0].ResponseRange.Kvs[0].CreateRevision;
        }
        catch (EtcdException exception) when (exception.Status.Code == GrpcStatusCode.NotFound)
        {
            share.Gone(); // Other candidates of this process need not find this out themselves.
            return null;
        }
        catch (EtcdException exception) when (exception.Status.Code == GrpcStatusCode.PermissionDenied)
        {
            throw share.PermissionDenied(exception);
        }
    }

    /// <summary>A search that finds no predecessor has passed all offsets that are older than this candidate.</summary>
    private async Task<KeyValue?> PredecessorAsync(CancellationToken cancellationToken)
    {
        EtcdQueue older = await EtcdQueue.SearchAsync(
            context.Name, EtcdElectionKeys.PredecessorQuery(context.Name, _createRevision), query => ReadAsync(query, cancellationToken));
        _offset = older.Offset;
        return older.Candidate;
    }

    /// <summary>
    /// Returns when this version of the key has been deleted. It reads the key again after the watch has begun, and
    /// after the watch has ended early, so it misses nothing. A watch from the revision of an earlier read would not be
    /// enough: etcd before 3.4.36 and 3.5.18 does not report a deletion at the first revision of a watch if that
    /// revision was compacted in the meantime.
    /// </summary>
    private async Task WaitForDeletionAsync(ByteString key, long createRevision, CancellationToken cancellationToken)
    {
        WatchCreateRequest request = new() { Key = key, Filters = { WatchCreateRequest.Types.FilterType.Noput } };
        do
        {
            try
            {
                await foreach (WatchResponse change in client.WatchAsync(request, cancellationToken))
                {
                    bool isNews = change.Created || change.Events.Count > 0;
                    if (isNews && !await IsThereAsync(key, createRevision, cancellationToken)) return;
                }
            }
            catch (EtcdException exception) when (exception.IsTransient)
            {
                await _backoff.PauseAsync(cancellationToken);
            }
        }
        while (await IsThereAsync(key, createRevision, cancellationToken));
    }

    /// <summary>
    /// Whether this version of the key exists. Another version belongs to somebody else, or to an attempt that was
    /// given up and whose request arrived late.
    /// </summary>
    private async Task<bool> IsThereAsync(ByteString key, long createRevision, CancellationToken cancellationToken)
    {
        RangeResponse range = await ReadAsync(new RangeRequest { Key = key }, cancellationToken);
        return range.Kvs is [var found] && found.CreateRevision == createRevision;
    }

    private async Task<RangeResponse> ReadAsync(RangeRequest request, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await client.RangeAsync(request, cancellationToken);
            }
            catch (EtcdException exception) when (exception.IsTransient)
            {
                await _backoff.PauseAsync(cancellationToken);
            }
        }
    }
}
