using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>Watches a set's catalog, and writes a replica's changes to it in batches. A failure here stops no job.</summary>
/// <remarks>Each collection has at most one entry for each job.</remarks>
internal sealed class CatalogChannel(LeaderElection set, JobSetJournal journal)
{
    /// <summary>The name with which a change of the sources is announced. No job has it.</summary>
    public const string Sources = ":";

    /// <summary>So many names in one batch show that a large set is starting.</summary>
    private const int LargeBatch = 100;

    private const int ManyNames = 50;

    private static readonly TimeSpan BatchTime = TimeSpan.FromMilliseconds(250);

    /// <summary>Each batch reads the whole catalog, so a large set writes fewer of them.</summary>
    private static readonly TimeSpan LargeBatchTime = TimeSpan.FromSeconds(2);

    /// <summary>How long a store that does not respond can delay the stop.</summary>
    private static readonly TimeSpan FlushTime = TimeSpan.FromSeconds(3);

    private readonly JobCatalog _catalog = new(set);
    private readonly Mailbox<object> _wake = new(capacity: 1);
    private readonly Lock _gate = new();
    private Dictionary<string, bool> _listings = [];
    private HashSet<string> _changes = [];

    public void SetListed(string election, bool isListed)
    {
        lock (_gate) _listings[election] = isListed;
        _wake.Post(null);
    }

    public void Announce(string election)
    {
        lock (_gate) _changes.Add(election);
        _wake.Post(null);
    }

    /// <param name="changed">Gets the changed elections, or null if any job may have changed.</param>
    /// <param name="stopping">Ends the watch with an exception.</param>
    public Task WatchAsync(Action<IEnumerable<string>?> changed, CancellationToken stopping)
    {
        Versioned<CatalogState>? last = null;
        return set.Runtime.RepeatAsync<LeaderElectionException>(FollowAsync, FailedAsync, set.Options.RetryDelay, stopping);

        async Task FollowAsync()
        {
            while (true)
            {
                Versioned<CatalogState> next = await _catalog.ReadNextAsync(last?.Version, journal.StoreResponded, stopping);
                changed(last is null ? null : next.State.ChangesSince(last.State));
                last = next;
            }
        }

        Task FailedAsync(LeaderElectionException exception)
        {
            journal.CatalogFailed(exception);
            return Task.CompletedTask;
        }
    }

    /// <param name="stopping">Ends the writes with an exception.</param>
    public async Task WriteAsync(CancellationToken stopping)
    {
        while (true)
        {
            await _wake.ReceiveAsync(OptionRules.OneDay, set.Runtime.Time, stopping);
            TimeSpan pause;
            lock (_gate) pause = _listings.Count < LargeBatch ? BatchTime : LargeBatchTime;
            await CollectListingsAsync(stopping);
            bool isWritten = await TryWriteAsync(stopping);
            await set.Runtime.DelayAsync(isWritten ? pause : set.Options.RetryDelay, stopping);
        }
    }

    /// <summary>Writes what <see cref="WriteAsync"/> has left. No other replica may have these jobs, and list them instead.</summary>
    public async Task FlushAsync()
    {
        Task flush = set.Runtime.WithTimeoutAsync(FlushTime, TryWriteAsync, CancellationToken.None);
        await flush.SuppressThrowing();
    }

    /// <summary>Each write reads all pages, so it waits while a start keeps adding many names and nothing is urgent.</summary>
    private async Task CollectListingsAsync(CancellationToken stopping)
    {
        for (int known = 0; ; await set.Runtime.DelayAsync(BatchTime, stopping))
        {
            lock (_gate)
            {
                if (_changes.Count > 0 || _listings.Count < known + ManyNames) return;
                known = _listings.Count;
            }
        }
    }

    private async Task<bool> TryWriteAsync(CancellationToken stopping)
    {
        Dictionary<string, bool> listings;
        HashSet<string> changes;
        lock (_gate)
        {
            listings = Interlocked.Exchange(ref _listings, []);
            changes = Interlocked.Exchange(ref _changes, []);
        }

        try
        {
            if (changes.Count > 0) await _catalog.AnnounceAsync(changes, stopping);
            changes.Clear();
            ILookup<bool, string> listed = listings.ToLookup(entry => entry.Value, entry => entry.Key);
            if (listed.Contains(true)) await _catalog.AddAsync(listed[true], stopping);
            if (listed.Contains(false)) await _catalog.RemoveAsync([.. listed[false]], stopping);
            listings.Clear();
            return true;
        }
        catch (LeaderElectionException exception)
        {
            journal.CatalogFailed(exception);
            _wake.Post(null);
            return false;
        }
        finally
        {
            lock (_gate)
            {
                foreach ((string election, bool isListed) in listings) _listings.TryAdd(election, isListed);
                _changes.UnionWith(changes);
            }
        }
    }
}
