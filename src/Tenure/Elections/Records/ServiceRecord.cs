namespace Tenure.Records;

/// <summary>
/// What <see cref="ILeaderElection.OpenRecord"/> returns. It adds what is the same for every backend: the limits,
/// the envelope, retries, the candidate's lifetime, and a wait that ends only with a change.
/// </summary>
/// <param name="stored">The backend's record.</param>
/// <param name="disposed">Cancelled when the candidate is disposed of.</param>
internal sealed class ServiceRecord(ElectionContext context, IVersionedObject stored, CancellationToken disposed) : IVersionedObject
{
    /// <summary>The tightest service is Kubernetes, whose annotations hold 256 KiB of text.</summary>
    public const int MaxContentLength = 128 * 1024;

    private const int MaxKeyLength = 128;

    private static readonly RetryPolicy Retries = new() { MaxAttempts = 3 };

    private readonly CandidateLifetime _lifetime = new(stored.Name, disposed);

    public string Name => stored.Name;

    public ElectionRuntime Runtime => context.Runtime;

    /// <summary>The candidate that has opened the record, also through a decorator.</summary>
    public LeaderElection? Owner { get; init; }

    /// <summary>How often a wait reads the record, in case a notification is lost.</summary>
    private TimeSpan ReadInterval => context.Options.LeaseDuration;

    public static void ThrowIfNotKey(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (key.Length <= MaxKeyLength && OptionRules.IsUnicode(key) && FencingToken.IsName(key)) return;
        throw new ArgumentException(
            $"The key of a record needs 1 to {MaxKeyLength} characters of valid Unicode. It must not be blank or "
            + "contain a control character.",
            nameof(key));
    }

    public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken) =>
        _lifetime.RunAsync(async alive => Unwrap(await RetryAsync(stored.ReadAsync, alive)), cancellationToken);

    public Task<string?> TryWriteAsync(
        ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken) =>
        TryWriteAsync(content, expected, retried: null, cancellationToken);

    /// <summary>As the overload, for a caller that must not repeat a write which has landed and was replaced since.</summary>
    /// <param name="content">The whole new content.</param>
    /// <param name="expected">The version that the store must have.</param>
    /// <param name="retried">Called after an attempt whose outcome is unknown.</param>
    /// <param name="cancellationToken">Ends the wait for the response.</param>
    public Task<string?> TryWriteAsync(
        ReadOnlyMemory<byte> content, string? expected, Action? retried, CancellationToken cancellationToken) =>
        content.Length <= MaxContentLength
            ? _lifetime.RunAsync(alive => WriteAsync(content, expected, retried, alive), cancellationToken)
            : Task.FromException<string?>(new LeaderElectionException(
                $"{Name}: the content has {content.Length} bytes, but a record holds at most {MaxContentLength} "
                + "(128 KiB); nothing was written",
                isTransient: false));

    public Task WaitForChangeAsync(string? version, CancellationToken cancellationToken)
    {
        bool pollsItself = stored is IPollingRecord polling && polling.PollInterval <= ReadInterval;
        TimeSpan interval = pollsItself ? Timeout.InfiniteTimeSpan : ReadInterval;
        return _lifetime.RunAsync(
            alive => ReadChangeAsync(version, interval, readsFirst: true, responded: null, alive), cancellationToken);
    }

    /// <summary>Waits for a change like <see cref="WaitForChangeAsync"/>, and returns the record without a further read.</summary>
    /// <param name="version">The version that the caller has just read or written, or <see cref="RecordVersion.Unknown"/>.</param>
    /// <param name="responded">Called after each successful read, whatever it has found.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public Task<VersionedContent?> ReadNextAsync(string? version, Action? responded, CancellationToken cancellationToken)
    {
        // A watch also reports a change from before its start, so a known version needs no read before it.
        bool readsFirst = version == RecordVersion.Unknown;
        // The polls of an IPollingRecord cannot replace the periodic reads here, because the caller would not learn of them.
        return _lifetime.RunAsync(
            async alive => Unwrap(await ReadChangeAsync(version, ReadInterval, readsFirst, responded, alive)), cancellationToken);
    }

    public Task<IReadOnlyList<string>> CheckStoreAsync(CancellationToken cancellationToken) =>
        _lifetime.RunAsync(stored.CheckStoreAsync, cancellationToken);

    /// <inheritdoc cref="IListableRecord.ListElectionsAsync"/>
    public Task<IReadOnlyList<string?>> ListElectionsAsync(CancellationToken cancellationToken) =>
        stored is IListableRecord listable
            ? _lifetime.RunAsync(alive => RetryAsync(listable.ListElectionsAsync, alive), cancellationToken)
            : throw IListableRecord.Unsupported();

    public bool IsTransient(Exception exception) =>
        exception is LeaderElectionException failure ? failure.IsTransient : stored.IsTransient(exception);

    private VersionedContent? Unwrap(VersionedContent? found) =>
        found is null ? null : found with { Content = RecordEnvelope.Unwrap(found.Content, Name) };

    /// <summary>
    /// Writes the record with retries, and returns its new version, or null after a conflict. A retry is safe, because the store refuses
    /// it if the first attempt has landed. A read distinguishes that case from a conflict. It follows every refusal, because the store's
    /// client may retry too.
    /// </summary>
    private async Task<string?> WriteAsync(
        ReadOnlyMemory<byte> content, string? expected, Action? retried, CancellationToken cancellationToken)
    {
        byte[] value = RecordEnvelope.Wrap(content, Runtime.NewGuid());
        RetryPolicy retries = retried is null ? Retries : Retries with { OnRetry = _ => retried() };
        string? version = await Runtime.RetryAsync(alive => stored.TryWriteAsync(value, expected, alive), retries, cancellationToken);
        if (version is not null) return version;

        VersionedContent? found = await RetryAsync(stored.ReadAsync, cancellationToken);
        if (found is not null && found.Content.Span.SequenceEqual(value)) return found.Version;
        Unwrap(found); // Throws if the record is somebody else's, which no later write could replace either.
        return null;
    }

    private Task<T> RetryAsync<T>(Func<CancellationToken, Task<T>> attempt, CancellationToken cancellationToken) =>
        Runtime.RetryAsync(attempt, Retries, cancellationToken);

    /// <summary>
    /// Waits until the record has another version, and returns it. One watch lasts over the periodic reads, because a new one costs the
    /// service further requests.
    /// </summary>
    private async Task<VersionedContent?> ReadChangeAsync(
        string? version, TimeSpan interval, bool readsFirst, Action? responded, CancellationToken cancellationToken)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Backoff backoff = new(Runtime);
        FailureLog failures = new(Name, context.Log, Runtime.Time);
        Task? hint = null;
        try
        {
            if (!readsFirst)
            {
                hint = WaitForHintAsync(version, over.Token);
                await WaitAsync(hint);
            }

            while (true)
            {
                // A watch that ends during the read may announce a change that the read has missed.
                bool hasEnded = hint is { IsCompleted: true };
                try
                {
                    VersionedContent? found = await stored.ReadAsync(cancellationToken);
                    failures.Recovered();
                    responded?.Invoke();
                    if (found?.Version != version) return found;
                }
                catch (LeaderElectionException exception) when (exception.IsTransient)
                {
                    failures.For(exception).RecordUnreadable(Name, exception.Message);
                }

                if (hasEnded) await backoff.PauseAsync(cancellationToken);
                if (hasEnded || hint is null) hint = WaitForHintAsync(version, over.Token);
                await WaitAsync(hint);
            }
        }
        finally
        {
            over.Cancel();
        }

        async Task WaitAsync(Task watch)
        {
            await watch.WaitAsync(interval, Runtime.Time, cancellationToken).SuppressThrowing();
            cancellationToken.ThrowIfCancellationRequested();
            if (watch.IsCompleted) await watch;
        }
    }

    /// <summary>If the watch fails or is forbidden, the caller polls at the pace of its backoff.</summary>
    private async Task WaitForHintAsync(string? version, CancellationToken cancellationToken)
    {
        try
        {
            await stored.WaitForChangeAsync(version, cancellationToken);
        }
        catch (LeaderElectionException exception)
        {
            if (!cancellationToken.IsCancellationRequested) context.Log.RecordWatchFailed(Name, exception.Message);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The store's client has timed out.
        }
    }
}
