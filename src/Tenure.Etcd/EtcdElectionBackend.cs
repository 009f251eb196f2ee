using System.Runtime.CompilerServices;
using Tenure.Wire.Protos;

namespace Tenure.Etcd;

/// <summary>One candidate's access to an election on etcd.</summary>
/// <param name="owned">An object that is disposed of together with the candidate, or null if others use it too.</param>
internal sealed class EtcdElectionBackend(ElectionContext context, EtcdClient client, EtcdLeases leases, IDisposable? owned)
    : IElectionBackend
{
    private readonly CancellationTokenSource _disposed = new();

    private CandidateLifetime Lifetime => field ??= new(place: null, _disposed.Token);

    BackendCapabilities IElectionBackend.Capabilities =>
        new() { HasQueue = true, DeposeAsync = DeposeAsync, WarmUpAsync = WarmUpAsync, FindFault = FindFault, Monitor = Monitor };

    /// <inheritdoc cref="BackendCapabilities.FindFault"/>
    public Func<string?>? FindFault { private get; set; }

    /// <inheritdoc cref="BackendCapabilities.Monitor"/>
    public IWorkloadMonitor? Monitor { private get; set; }

    /// <summary>Adds the rules of an embedded cluster to each campaign.</summary>
    public Func<IElectionSession, IElectionSession> Decorate { private get; set; } = session => session;

    public IElectionSession OpenSession()
    {
        LeaseShare share = leases.Join(context.Name, context.Options.StoredLease);
        share.IsDebugged = context.Options.IsDebugged;
        return new CandidateBoundSession(Decorate(new EtcdElectionSession(context, client, share)), Lifetime);
    }

    public async Task<LeaderInfo?> GetLeaderAsync(CancellationToken cancellationToken) =>
        (await Lifetime.RunAsync(SearchAsync, cancellationToken)).Leader;

    public async IAsyncEnumerable<LeaderInfo?> ObserveAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Backoff backoff = new(context.Runtime);
        ReadRetry retry = new(context);
        while (true)
        {
            EtcdQueue queue = await Lifetime.RunAsync(alive => retry.RunAsync(SearchAsync, alive), cancellationToken);
            LeaderInfo? leader = queue.Leader;
            yield return leader;
            await Lifetime.RunAsync(alive => WaitForChangeAsync(leader, backoff, alive), cancellationToken);
        }
    }

    /// <summary>
    /// Deletes the leader's key. A revocation can have no condition, so a late one would also end the campaigns that
    /// have joined the lease since. But the renewals of other clients notice only the end of their lease, so theirs is
    /// revoked if it has no other key.
    /// </summary>
    public async Task<LeaderInfo?> DeposeAsync(CancellationToken cancellationToken)
    {
        EtcdQueue queue = await SearchAsync(cancellationToken);
        if (queue.Candidate is not { } leader) return null;
        LeaseTimeToLiveRequest keys = new() { ID = leader.Lease, Keys = true };
        bool revokes = !EtcdElectionKeys.NoticesDeletion(context.Name, leader)
            && await client.LeaseTimeToLiveAsync(keys, cancellationToken) is { Keys: [var only] } && only == leader.Key;
        if (revokes) await client.LeaseRevokeAsync(new LeaseRevokeRequest { ID = leader.Lease }, cancellationToken);
        else await TryDeleteAsync(leader, cancellationToken);
        return queue.Leader;
    }

    /// <summary>Deletes only the key, because elections without a fast takeover may share the lease.</summary>
    public Task<bool> TryEvictAsync(LeaderInfo leader, CancellationToken cancellationToken) => Lifetime.RunAsync(
        async alive =>
        {
            EtcdQueue queue = await SearchAsync(alive);
            return queue.Leader == leader && await TryDeleteAsync(queue.Candidate!, alive);
        },
        cancellationToken);

    public IVersionedObject OpenRecord(string key) => new EtcdRecord(client, context.Name, key);

    public void Dispose()
    {
        _ = context.Runtime.CancelAsync(_disposed);
        owned?.Dispose();
    }

    /// <summary>
    /// Runs a takeover in memory. On the cluster it leaves no trace: it takes a lease and gives it back at once, and
    /// reads the election.
    /// </summary>
    public async Task WarmUpAsync()
    {
        await InMemoryWarmUp.RunAsync();
        LeaseShare lease = new EtcdLeases(client, context.Runtime, context.Logger).Join(context.Name, context.Options.LeaseDuration);
        await lease.KeepAsync(CancellationToken.None);
        await lease.LeaveAsync(CancellationToken.None);

        using CancellationTokenSource over = new();
        await using IAsyncEnumerator<WatchResponse> changes =
            client.WatchAsync(EtcdElectionKeys.Changes(context.Name), over.Token).GetAsyncEnumerator(CancellationToken.None);
        await changes.MoveNextAsync(); // Waits until the watch has begun.
        Task change = changes.MoveNextAsync().AsTask();
        await over.CancelAsync();
        await change.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Deletes the key unless it was created again: other clients use one name for many campaigns.</summary>
    private async Task<bool> TryDeleteAsync(KeyValue key, CancellationToken cancellationToken)
    {
        Compare isSame =
            new() { Key = key.Key, Target = Compare.Types.CompareTarget.Create, CreateRevision = key.CreateRevision };
        TxnRequest deletion = new()
        {
            Compare = { isSame },
            Success = { new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = key.Key } } },
        };
        return (await client.TxnAsync(deletion, cancellationToken)).Succeeded;
    }

    private Task<EtcdQueue> SearchAsync(CancellationToken cancellationToken) =>
        EtcdQueue.SearchAsync(
            context.Name, EtcdElectionKeys.LeaderQuery(context.Name), query => client.RangeAsync(query, cancellationToken));

    /// <summary>
    /// Returns when there may be a new leader, or when that is unknown. Changes from before the watch began are found
    /// by a read after that.
    /// </summary>
    private async Task WaitForChangeAsync(LeaderInfo? known, Backoff backoff, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (WatchResponse change in client.WatchAsync(EtcdElectionKeys.Changes(context.Name), cancellationToken))
            {
                if (change.Events.Any(each => EtcdElectionKeys.IsDirectlyBelow(context.Name, each.Kv))) return;
                if (change.Created && (await SearchAsync(cancellationToken)).Leader != known) return;
            }
        }
        catch (EtcdException exception) when (exception.IsTransient)
        {
            await backoff.PauseAsync(cancellationToken);
        }
    }
}
