using System.Collections.Concurrent;
using Google.Protobuf;
using Tenure.Cli.Backups;
using Tenure.Etcd;
using Tenure.Store;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos;
using KeyValue = Tenure.Store.KeyValue;

namespace Tenure.Cli.Import;

/// <summary>
/// A copy of the keys and leases of another server, which follows it while it is in use. All revisions stay as they are. The
/// copy knows the history since it began, so that watchers can go on from there.
/// </summary>
internal sealed class StoreCopy : IAsyncDisposable
{
    /// <summary>The keys in one response, unless their values are large.</summary>
    private const int MaxInPage = 5000;

    private const int LeasesAtOnce = 32;

    /// <summary>In etcd, a range from and to this key contains all keys.</summary>
    private static readonly ByteString All = ByteString.CopyFrom(0);

    private readonly SourceMember _source;
    private readonly StoreBuilder _store = new();
    private readonly ConcurrentDictionary<long, long> _leases = [];
    private readonly IEtcdWatch _watch;

    /// <summary>The first revision whose changes are known.</summary>
    private readonly Revision _first;

    private StoreCopy(SourceMember source, long revision)
    {
        (_source, Revision, _first) = (source, revision, new Revision(revision + 1));
        // A lease or a range with many keys is deleted in one revision, so its changes must be allowed to come in parts.
        _watch = source.Client.Watch(new WatchCreateRequest { Key = All, RangeEnd = All, StartRevision = _first.Value, Fragment = true });
    }

    /// <summary>The latest revision of which all changes are here.</summary>
    public long Revision { get; private set; }

    /// <summary>How many keys there were when the copy began.</summary>
    public long Keys { get; private set; }

    /// <summary>How many keys were written since then.</summary>
    public long Puts { get; private set; }

    /// <summary>Copies all keys at one revision. Changes since then are kept for <see cref="FollowAsync"/>.</summary>
    public static async Task<StoreCopy> BeginAsync(SourceMember source, CancellationToken cancellationToken)
    {
        var copy = new StoreCopy(source, await RevisionAsync(source, cancellationToken));
        try
        {
            await copy.ReadWatchAsync(cancellationToken); // The confirmation: from now on the source sends all changes.
            await copy.ReadKeysAsync(cancellationToken);
            await copy.ReadLeasesAsync(cancellationToken);
            return copy;
        }
        catch
        {
            await copy.DisposeAsync();
            throw;
        }
    }

    /// <summary>Follows the source until the token is cancelled, or until nothing has changed for a while.</summary>
    /// <param name="quiet">How long nothing must change; null for no end.</param>
    public async Task FollowAsync(TimeSpan? quiet, CancellationToken cancellationToken)
    {
        while (true)
        {
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            if (quiet is { } limit) timeout.CancelAfter(limit);
            try
            {
                await ReadWatchAsync(timeout.Token);
            }
            catch (OperationCanceledException)
            {
                return;
            }
        }
    }

    /// <summary>Reads every change that the source has confirmed by now.</summary>
    public async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        long target = await RevisionAsync(_source, cancellationToken);
        while (Revision < target) await ReadWatchAsync(cancellationToken);
    }

    /// <summary>Returns the store of the source as it is now, with its leases.</summary>
    public async Task<StoreRoot> FinishAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await CatchUpAsync(cancellationToken);
            IReadOnlyCollection<long> alive = await ReadLeasesAsync(cancellationToken);
            // If a key's lease is gone, the lease has ended a moment ago, and the deletion of the key is on its way.
            if (LeasesOfKeys().Except(alive).Any()) continue;
            foreach (long lease in alive) _store.Grant(new Lease(new LeaseId(lease), _leases[lease]));
            return Build();
        }
    }

    public ValueTask DisposeAsync() => _watch.DisposeAsync();

    private StoreRoot Build() => _store.Build(new Revision(Math.Max(Revision, _first.Value)), _first, AlarmList.Empty, AccessRules.Empty);

    private IEnumerable<long> LeasesOfKeys() =>
        ((RangeResult)Build().Range(new RangeQuery(KeyRange.All))).KeyValues.Select(key => key.Lease.Value)
            .Where(lease => lease != 0).Distinct();

    private static async Task<long> RevisionAsync(SourceMember source, CancellationToken cancellationToken) =>
        (await source.CallAsync(
            EtcdMethods.Range,
            new RangeRequest { Key = All, CountOnly = true },
            RangeResponse.Parser,
            cancellationToken)).Header.Revision;

    private async Task ReadKeysAsync(CancellationToken cancellationToken)
    {
        RangeRequest page = new() { Key = All, RangeEnd = All, Revision = Revision, Limit = MaxInPage, Serializable = true };
        while (true)
        {
            if (await _source.TryRangeAsync(page, cancellationToken) is not { } response)
            {
                page.Limit = Math.Max(page.Limit / 8, 1);
                continue;
            }

            foreach (Wire.Protos.KeyValue key in response.Kvs) _store.AddBase(Version(key));
            Keys += response.Kvs.Count;
            if (!response.More) return;
            page.Key = ByteString.CopyFrom([.. response.Kvs[^1].Key.Span, 0]);
        }
    }

    /// <summary>Requests the durations of new leases, and returns the ids of all.</summary>
    private async Task<IReadOnlyCollection<long>> ReadLeasesAsync(CancellationToken cancellationToken)
    {
        LeaseLeasesResponse all = await _source.CallAsync(
            EtcdMethods.LeaseLeases, new LeaseLeasesRequest(), LeaseLeasesResponse.Parser, cancellationToken);
        ParallelOptions together = new() { MaxDegreeOfParallelism = LeasesAtOnce, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(
            all.Leases.Select(lease => lease.ID).Where(lease => !_leases.ContainsKey(lease)), together, async (id, end) =>
            {
                LeaseTimeToLiveResponse lease = await _source.CallAsync(
                    EtcdMethods.LeaseTimeToLive, new LeaseTimeToLiveRequest { ID = id }, LeaseTimeToLiveResponse.Parser, end);
                if (lease.GrantedTTL > 0) _leases[id] = lease.GrantedTTL;
            });
        return [.. all.Leases.Select(lease => lease.ID).Where(_leases.ContainsKey)];
    }

    private async Task ReadWatchAsync(CancellationToken cancellationToken)
    {
        try
        {
            WatchResponse update = await _watch.ReadAsync(cancellationToken)
                ?? throw new CommandFailedException($"{_source.Url} cancelled the watch: start again");
            if (update.Canceled)
                throw new CommandFailedException($"{_source.Url} cancelled the watch ({update.CancelReason}): start again");
            foreach (Event change in update.Events) Add(change);
            if (update.Events.Count > 0 && !update.Fragment) Revision = update.Events[^1].Kv.ModRevision;
        }
        catch (EtcdException exception)
        {
            throw _source.Failure(exception);
        }
    }

    private void Add(Event change)
    {
        bool isPut = change.Type == Event.Types.EventType.Put;
        if (isPut) Puts++;
        _store.AddChange(
            isPut ? Version(change.Kv) : KeyValue.Tombstone(new Bytes(change.Kv.Key.Memory), new Revision(change.Kv.ModRevision)), _first);
    }

    private static KeyValue Version(Wire.Protos.KeyValue key) => new(
        new Bytes(key.Key.Memory),
        new Bytes(key.Value.Memory),
        new Revision(key.CreateRevision),
        new Revision(key.ModRevision),
        key.Version,
        new LeaseId(key.Lease));
}
