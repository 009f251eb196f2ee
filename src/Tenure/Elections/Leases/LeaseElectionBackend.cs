using System.Runtime.CompilerServices;

namespace Tenure.Leases;

/// <summary>The election loop for every store that has one lease for each election, and no queue.</summary>
internal sealed class LeaseElectionBackend<T>(ElectionContext context, ILeaseStore<T> store) : IElectionBackend
    where T : class, ILeaseSnapshot
{
    /// <summary>Is cancelled and replaced after each eviction.</summary>
    private CancellationTokenSource _evicted = new();

    BackendCapabilities IElectionBackend.Capabilities => field ??= new()
    {
        BatchesRequests = store.BatchesRequests,
        CheckLeasesAsync = store.CheckLeasesAsync,
        ReadersTimeLeases = !store.ExpiresLeases,
        PollInterval = store.PollInterval,
        TakeoverDelay = store.TakeoverDelay + (store.ExpiresLeases ? TimeSpan.Zero : Drift),
        ReadLeaseAsync = ReadLeaseAsync,
        Server = store.Server,
        ReadLastTokenAsync = store.ReadLastTokenAsync,
        TokensFollowDate = store.TokensFollowDate,
        MissingLease = store as IMissingLeaseWait,
        DeposeAsync = DeposeAsync,
    };

    /// <summary>What a <see cref="LeaseTimer"/> adds to a lease.</summary>
    private TimeSpan Drift => context.Options.LeaseDuration * context.Options.ClockDrift;

    public IElectionSession OpenSession() => new LeaseSession<T>(context, store, () => Volatile.Read(ref _evicted).Token);

    public async Task<LeaderInfo?> GetLeaderAsync(CancellationToken cancellationToken) =>
        ActiveLeaderIn(await store.ReadAsync(cancellationToken));

    /// <summary>Returns the holder as soon as it renews the lease, or null if the lease expires first.</summary>
    async Task<LeaderInfo?> IElectionBackend.GetLivingLeaderAsync(CancellationToken cancellationToken)
    {
        if (store.ExpiresLeases) return await GetLeaderAsync(cancellationToken);
        using ILeaseWatch<T> watch = store.CreateWatch();
        T last = await store.ReadAsync(cancellationToken);
        while (last.Leader is not null && !IsAbandoned(last))
        {
            await watch.WaitAsync(last, last.Remaining, cancellationToken);
            T next = await store.ReadAsync(cancellationToken);
            if (next.Version != last.Version) return next.Leader;
            last = next;
        }

        return null;
    }

    public async IAsyncEnumerable<LeaderInfo?> ObserveAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using LeaseReader<T> reader = new(context, store);
        T snapshot = await reader.ReadAsync(cancellationToken);
        while (true)
        {
            LeaderInfo? leader = ActiveLeaderIn(snapshot);
            yield return leader;
            snapshot = await reader.ReadNextAsync(snapshot, trusts: next => next.Leader == leader, cancellationToken);
        }
    }

    /// <summary>Ends only the leadership of the first read, however late the store refuses a write.</summary>
    public async Task<LeaderInfo?> DeposeAsync(CancellationToken cancellationToken)
    {
        T snapshot = await store.ReadAsync(cancellationToken);
        if (LeaderIn(snapshot) is not { } leader) return null;
        string? acquired = snapshot.AcquireTime;
        Backoff backoff = new(context.Runtime);
        while (LeaderIn(snapshot) == leader && snapshot.AcquireTime == acquired
            && !await store.TryDeposeAsync(snapshot, cancellationToken))
        {
            await backoff.PauseAsync(cancellationToken);
            snapshot = await store.ReadAsync(cancellationToken);
        }

        return leader;
    }

    public async Task<bool> TryEvictAsync(LeaderInfo leader, CancellationToken cancellationToken)
    {
        for (Backoff backoff = new(context.Runtime); ; await backoff.PauseAsync(cancellationToken))
        {
            T snapshot = await store.ReadAsync(cancellationToken);
            bool leads = LeaderIn(snapshot) == leader;
            if (leads && !await store.TryEvictAsync(snapshot, cancellationToken)) continue;
            // A waiting campaign would otherwise find the free lease only with its next poll, or after its jitter.
            if (leads || snapshot.Leader is null) _ = context.Runtime.CancelWorkAsync(Interlocked.Exchange(ref _evicted, new()));
            return leads;
        }
    }

    public IVersionedObject OpenRecord(string key) => store.OpenRecord(key);

    public void Dispose() => store.Dispose();

    private async Task<LeaseReading> ReadLeaseAsync(CancellationToken cancellationToken)
    {
        T snapshot = await store.ReadAsync(cancellationToken);
        TimeSpan? remaining = snapshot.Remaining == TimeSpan.MaxValue ? null : snapshot.Remaining;
        return new LeaseReading(LeaderIn(snapshot), remaining, snapshot.Version) { LeaseId = snapshot.LeaseId, WasHeld = snapshot.WasHeld };
    }

    private bool IsAbandoned(T snapshot) => DebugLease.IsAbandoned(snapshot.Leader?.CandidateId, snapshot.Remaining, context.Options);

    /// <summary>Some callers campaign only while nobody leads, and only a campaign ends an abandoned lease.</summary>
    private LeaderInfo? ActiveLeaderIn(T snapshot) => LeaderIn(snapshot) is { } leader && !IsAbandoned(snapshot) ? leader : null;

    private LeaderInfo? LeaderIn(T snapshot)
    {
        store.ThrowIfForeign(snapshot);
        return snapshot.Leader;
    }
}
