namespace Tenure.Records;

/// <summary>A record with a typed content. A subclass supplies the format.</summary>
/// <remarks>The methods throw <see cref="LeaderElectionException"/> if a request fails.</remarks>
/// <param name="record">The result of <see cref="ILeaderElection.OpenRecord"/>.</param>
internal abstract class Document<T>(IVersionedObject record)
    where T : class?
{
    /// <inheritdoc cref="IVersionedObject.Name"/>
    protected string Name => record.Name;

    /// <summary>The state of a record that does not exist.</summary>
    protected abstract T Missing { get; }

    /// <summary>A user's own implementation of <see cref="ILeaderElection"/> has no runtime.</summary>
    private ElectionRuntime Runtime => (record as ServiceRecord)?.Runtime ?? ElectionRuntime.Of(time: null);

    public async Task<Versioned<T>> ReadAsync(CancellationToken cancellationToken) =>
        ToVersioned(await record.ReadAsync(cancellationToken));

    /// <summary>Returns null if the record no longer has the expected version.</summary>
    public Task<Versioned<T>?> TryWriteAsync(T state, string? expected, CancellationToken cancellationToken) =>
        TryWriteAsync(state, expected, retried: null, cancellationToken);

    /// <summary>Also calls <paramref name="retried"/> after an attempt that may have landed, unless the record is a user's own.</summary>
    public async Task<Versioned<T>?> TryWriteAsync(T state, string? expected, Action? retried, CancellationToken cancellationToken)
    {
        byte[] content = Serialize(state);
        string? version = record is ServiceRecord own
            ? await own.TryWriteAsync(content, expected, retried, cancellationToken)
            : await record.TryWriteAsync(content, expected, cancellationToken);
        return version is null ? null : new Versioned<T>(state, version);
    }

    /// <summary>Reads, changes and writes the record, and starts again if the store refuses the write.</summary>
    /// <param name="change">Returns the next state, or null to write nothing. It is called after each read.</param>
    /// <param name="cancellationToken">Ends the attempts.</param>
    public async Task UpdateAsync(Func<Versioned<T>, Task<T?>> change, CancellationToken cancellationToken)
    {
        Backoff backoff = new(Runtime);
        Versioned<T> seen = await ReadAsync(cancellationToken);
        while (true)
        {
            T? next = await change(seen);
            if (next is null || await TryWriteAsync(next, seen.Version, cancellationToken) is not null) return;

            string? refusedVersion = seen.Version;
            seen = await ReadAsync(cancellationToken);
            // A conflict is retried at once: another writer has made progress, and a test's clock may never advance.
            // But a store that refuses its own version must not be flooded.
            if (seen.Version == refusedVersion) await backoff.PauseAsync(cancellationToken);
        }
    }

    /// <inheritdoc cref="UpdateAsync(Func{Versioned{T}, Task{T}}, CancellationToken)"/>
    public Task UpdateAsync(Func<Versioned<T>, T?> change, CancellationToken cancellationToken) =>
        UpdateAsync(seen => Task.FromResult(change(seen)), cancellationToken);

    /// <inheritdoc cref="IVersionedObject.WaitForChangeAsync"/>
    public Task WaitForChangeAsync(string? version, CancellationToken cancellationToken) =>
        record.WaitForChangeAsync(version, cancellationToken);

    /// <inheritdoc cref="ServiceRecord.ReadNextAsync"/>
    /// <remarks>Only the records of a <see cref="LeaderElection"/> support it.</remarks>
    public async Task<Versioned<T>> ReadNextAsync(string? version, Action? responded, CancellationToken cancellationToken) =>
        ToVersioned(await ((ServiceRecord)record).ReadNextAsync(version, responded, cancellationToken));

    /// <exception cref="LeaderElectionException">The content can be neither used nor replaced.</exception>
    protected abstract T Parse(ReadOnlySpan<byte> content);

    protected abstract byte[] Serialize(T state);

    private Versioned<T> ToVersioned(VersionedContent? found) =>
        found is null ? new(Missing, Version: null) : new(Parse(found.Content.Span), found.Version);
}
