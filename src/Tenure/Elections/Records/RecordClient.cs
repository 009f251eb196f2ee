using System.Diagnostics;

namespace Tenure.Records;

/// <summary>
/// Calls a store's adapter. Each call starts on a thread of its own, so the adapter may block. The timeout also holds if
/// the adapter ignores cancellation, and every failure becomes a <see cref="LeaderElectionException"/>.
/// </summary>
/// <param name="disposed">Cancelled when the candidate is disposed of.</param>
internal sealed class RecordClient(
    IVersionedObject record, AttemptTimeouts timeouts, ElectionRuntime runtime, CancellationToken disposed) : IVersionedObject, IServerProbe
{
    /// <summary>A listing takes many requests.</summary>
    private static readonly TimeSpan ListTimeout = TimeSpan.FromMinutes(1);

    private readonly OverdueCall _overdue = new(timeouts.Usual, runtime, disposed);

    public string Name => record.Name;

    public Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken) =>
        CallAsync(record.ReadAsync, timeouts.ForRequest, reachesStore: true, cancellationToken);

    public Task<string?> TryWriteAsync(
        ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken) =>
        CallAsync(ended => record.TryWriteAsync(content, expected, ended), timeouts.ForRequest, reachesStore: true, cancellationToken);

    public Task WaitForChangeAsync(string? version, CancellationToken cancellationToken) => CallAsync(
        async ended =>
        {
            await record.WaitForChangeAsync(version, ended);
            return true;
        },
        Timeout.InfiniteTimeSpan,
        reachesStore: false,
        cancellationToken);

    public Task<IReadOnlyList<string>> CheckStoreAsync(CancellationToken cancellationToken) =>
        CallAsync(record.CheckStoreAsync, timeouts.ForRequest, reachesStore: false, cancellationToken);

    /// <inheritdoc cref="IListableStore.ListNamesAsync"/>
    public Task<IReadOnlyList<string?>> ListNamesAsync(string ending, CancellationToken cancellationToken) =>
        record is IListableStore store
            ? CallAsync(ended => store.ListNamesAsync(ending, ended), ListTimeout, reachesStore: true, cancellationToken)
            : throw IListableRecord.Unsupported();

    /// <summary>Only for an adapter that is an <see cref="IServerProbe"/>.</summary>
    public Task<ServerStatus?> ReadServerAsync(CancellationToken cancellationToken) =>
        CallAsync(((IServerProbe)record).ReadServerAsync, timeouts.ForRequest, reachesStore: false, cancellationToken);

    public bool IsTransient(Exception exception) => exception is LeaderElectionException { IsTransient: true };

    public LeaderElectionException Failure(string problem, bool isTransient, Exception? inner = null) =>
        new(OneLine.Of($"'{Name}': {problem}"), isTransient, inner) { SharedCause = isTransient ? problem : null };

    public UnfitStoreException Unfit(string problem, Exception? inner = null) =>
        new(OneLine.Of($"'{Name}': {problem}"), inner);

    /// <param name="reachesStore">Whether a result proves that the store responds.</param>
    private async Task<T> CallAsync<T>(
        Func<CancellationToken, Task<T>> call, TimeSpan limit, bool reachesStore, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        using CancellationTokenSource abandoned = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, disposed);
        // The adapter's callbacks may block too, so its token is cancelled in the background.
        CancellationTokenSource ended = new();
        Task<T>? running = null;
        try
        {
            abandoned.Token.ThrowIfCancellationRequested();
            long began = runtime.Time.GetTimestamp();
            running = StartAsync();
            T result = await running.WaitAsync(limit, runtime.Time, abandoned.Token);
            if (!reachesStore) return result;
            _overdue.Responded();
            timeouts.Responded(limit == ListTimeout ? null : runtime.Time.GetElapsedTime(began));
            return result;
        }
        catch (TimeoutException exception) when (!abandoned.IsCancellationRequested)
        {
            timeouts.TimedOut(server: 0, limit);
            throw _overdue.TimedOut(running!, ended) ?? NoResponse(exception);
        }
        catch (Exception exception)
        {
            _ = runtime.CancelAsync(ended);
            cancellationToken.ThrowIfCancellationRequested();
            if (disposed.IsCancellationRequested) throw Failure(CandidateLifetime.DisposedMessage, isTransient: false);
            throw exception as LeaderElectionException ?? NoResponse(exception);
        }

        LeaderElectionException NoResponse(Exception cause) =>
            Failure($"no response within {limit.TotalSeconds:0.###} s", isTransient: true, cause);

        async Task<T> StartAsync()
        {
            try
            {
                if (record is IQueuedStore) return await call(ended.Token);
                return await await runtime.RunBlocking(() =>
                {
                    using Activity untraced = Untraced.Start();
                    return call(ended.Token);
                });
            }
            catch (Exception) when (ended.IsCancellationRequested)
            {
                throw new OperationCanceledException(); // Nobody waits, and a failed task would count as unobserved.
            }
            catch (Exception exception) when (exception is not LeaderElectionException)
            {
                bool isTransient = exception is not NotSupportedException && record.IsTransient(exception);
                bool isUnfit = !isTransient && exception is (NotSupportedException or InvalidDataException);
                throw isUnfit ? Unfit(Describe(exception), exception) : Failure(Describe(exception), isTransient, exception);
            }
        }
    }

    /// <summary>
    /// Returns an exception's reason in one line. Some clients add the whole response to the message, after the first line.
    /// </summary>
    private static string Describe(Exception exception)
    {
        string outer = FirstLine(exception.Message), inner = FirstLine(Reason.Of(exception));
        // An exception without a message names only its type, as in the AWS SDK.
        bool isEmpty = inner.Contains($"'{exception.GetBaseException().GetType()}'", StringComparison.Ordinal);
        return isEmpty || outer.Contains(inner, StringComparison.Ordinal) ? outer : $"{outer}: {inner}";

        static string FirstLine(string text) => text.Split('\n', 2)[0].TrimEnd('\r', '.');
    }
}
