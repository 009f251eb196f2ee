using Tenure.Protocols.Schedules;
using Tenure.Records;

namespace Tenure.Jobs;

/// <summary>
/// Lists the jobs of a set, and announces their changes, so that a replica watches one record however many jobs it has. No
/// guarantee depends on it: a lost announcement only delays a change until the job's record is next read.
/// </summary>
/// <remarks>The methods throw <see cref="LeaderElectionException"/> if a request fails.</remarks>
/// <param name="set">The election with the set's name.</param>
internal sealed class JobCatalog(LeaderElection set)
{
    private const int MaxConcurrentReads = 8;

    private readonly CatalogDocument _changes = new(set, CatalogFormat.ChangesKey);

    /// <summary>Whether the set has ever had a job.</summary>
    public async Task<bool> ExistsAsync(CancellationToken cancellationToken) =>
        (await Page(0).ReadAsync(cancellationToken)).State is not null;

    /// <summary>Returns the elections of the set's jobs.</summary>
    public async Task<HashSet<string>> ReadNamesAsync(CancellationToken cancellationToken) =>
        [.. (await ReadPagesAsync(cancellationToken)).SelectMany(page => page.Names)];

    public async Task AddAsync(IEnumerable<string> names, CancellationToken cancellationToken)
    {
        // Replicas that start together fill the pages in the same order, so that each finds the others' work.
        List<string> missing = [.. names.Except(await ReadNamesAsync(cancellationToken)).Order(StringComparer.Ordinal)];
        for (int number = 0; missing.Count > 0; number++)
        {
            IReadOnlyList<string> stored = [];
            await Page(number).UpdateAsync(Fill, cancellationToken);
            missing = [.. missing.Except(stored)];

            CatalogState? Fill(Versioned<CatalogState?> seen)
            {
                IReadOnlyList<string> present = seen.State?.Names ?? [];
                int room = CatalogFormat.PageSize - present.Sum(CatalogFormat.SizeOf);
                stored = [.. present, .. missing.Except(present).TakeWhile(name => (room -= CatalogFormat.SizeOf(name)) >= 0)];
                return stored.Count > present.Count ? new CatalogState(Sequence: 0, stored) : null;
            }
        }
    }

    public async Task RemoveAsync(IReadOnlyCollection<string> names, CancellationToken cancellationToken)
    {
        foreach ((int number, CatalogState page) in (await ReadPagesAsync(cancellationToken)).Index())
        {
            if (Without(page) is not null) await Page(number).UpdateAsync(seen => Without(seen.State), cancellationToken);
        }

        CatalogState? Without(CatalogState? page) =>
            page?.Names.Intersect(names).Any() == true ? page with { Names = [.. page.Names.Except(names)] } : null;
    }

    /// <summary>Creates the record of changes. If it exists, this changes nothing, but still needs the permission to write.</summary>
    public Task TryCreateAsync(CancellationToken cancellationToken) =>
        _changes.TryWriteAsync(NoChanges(), expected: null, cancellationToken);

    /// <summary>Returns null if nothing was announced yet.</summary>
    public async Task<CatalogState?> ReadChangesAsync(CancellationToken cancellationToken) =>
        (await _changes.ReadAsync(cancellationToken)).State;

    /// <summary>Makes the replicas read these jobs. Call it after the write.</summary>
    public Task AnnounceAsync(IReadOnlyCollection<string> names, CancellationToken cancellationToken) =>
        _changes.UpdateAsync(seen => (seen.State ?? NoChanges()).WithChanges(names), cancellationToken);

    /// <summary>Waits until the changes differ from this version. It creates a missing record, so that its loss shows.</summary>
    /// <inheritdoc cref="Document{T}.ReadNextAsync"/>
    public async Task<Versioned<CatalogState>> ReadNextAsync(string? version, Action responded, CancellationToken cancellationToken)
    {
        Versioned<CatalogState?> seen = version is null
            ? await _changes.ReadAsync(cancellationToken)
            : await _changes.ReadNextAsync(version, responded, cancellationToken);
        while (seen.State is null)
        {
            await _changes.UpdateAsync(found => found.State is null ? NoChanges() : null, cancellationToken);
            seen = await _changes.ReadAsync(cancellationToken);
        }

        return new Versioned<CatalogState>(seen.State, seen.Version);
    }

    /// <summary>Claims a pass of the <see cref="TenantRetention"/>, unless another replica has begun one within the interval.</summary>
    /// <returns>Whether it is this replica's turn, and when the last pass has begun.</returns>
    public async Task<(bool IsClaimed, long Began)> TryClaimRetentionAsync(long now, long interval, CancellationToken cancellationToken)
    {
        CatalogDocument record = new(set, CatalogFormat.RetentionKey);
        Versioned<CatalogState?> seen = await record.ReadAsync(cancellationToken);
        if (seen.State is { Sequence: var began } && Math.Abs(now - began) < interval) return (false, began);
        return (await record.TryWriteAsync(new CatalogState(now, []), seen.Version, cancellationToken) is not null, now);
    }

    private CatalogState NoChanges() => new(set.Runtime.Random.NextInt64(1L << 50), []);

    private CatalogDocument Page(int number) => new(set, CatalogFormat.PageKey(number));

    private async Task<List<CatalogState>> ReadPagesAsync(CancellationToken cancellationToken)
    {
        List<CatalogState> pages = [];
        while (true)
        {
            // Most sets have one page. One that has had many tenants keeps all of its pages, even if they are empty now.
            IEnumerable<int> numbers = Enumerable.Range(pages.Count, pages.Count < 2 ? 1 : MaxConcurrentReads);
            foreach (var page in await Task.WhenAll(numbers.Select(number => Page(number).ReadAsync(cancellationToken))))
            {
                if (page.State is null) return pages;
                pages.Add(page.State);
            }
        }
    }

    private sealed class CatalogDocument(LeaderElection set, string key) : Document<CatalogState?>(set.OpenRecord(key))
    {
        protected override CatalogState? Missing => null;

        protected override CatalogState Parse(ReadOnlySpan<byte> content) =>
            CatalogFormat.Read(content, out string problem)
            ?? throw new LeaderElectionException($"Job set '{set.Name}': {Name} {problem}", isTransient: false);

        protected override byte[] Serialize(CatalogState? state) => CatalogFormat.Write(state!);
    }
}
