using System.Runtime.CompilerServices;
using Tenure.Records;

namespace Tenure;

/// <summary>
/// Wraps a backend that a user wrote. Each request of a campaign starts on a thread of its own, under the default task
/// scheduler. So the backend may block without delaying other elections, and if it uses blocking I/O, it does not need
/// the thread pool.
/// </summary>
internal sealed class CustomBackend(IElectionBackend backend, ElectionRuntime runtime) : IElectionBackend
{
    public IElectionSession OpenSession() => new Session(UnderDefaultScheduler(backend.OpenSession), runtime);

    public Task<LeaderInfo?> GetLeaderAsync(CancellationToken cancellationToken) =>
        UnderDefaultScheduler(() => backend.GetLeaderAsync(cancellationToken));

    public async IAsyncEnumerable<LeaderInfo?> ObserveAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using IAsyncEnumerator<LeaderInfo?> leaders = backend.ObserveAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
        while (await UnderDefaultScheduler(() => leaders.MoveNextAsync().AsTask())) yield return leaders.Current;
    }

    public IVersionedObject OpenRecord(string key) =>
        new RecordClient(
            backend.OpenRecord(key), AttemptTimeouts.Fixed(Timeout.InfiniteTimeSpan, runtime.Time), runtime, CancellationToken.None);

    public async Task<bool> TryEvictAsync(LeaderInfo leader, CancellationToken cancellationToken) =>
        await await runtime.RunBlocking(() => backend.TryEvictAsync(leader, cancellationToken));

    public void Dispose() => backend.Dispose();

    /// <summary>Calls the function on this thread.</summary>
    private static T UnderDefaultScheduler<T>(Func<T> call)
    {
        Task<T> task = new(call, TaskCreationOptions.DenyChildAttach);
        task.RunSynchronously(TaskScheduler.Default);
        return task.GetAwaiter().GetResult();
    }

    private sealed class Session(IElectionSession session, ElectionRuntime runtime) : DelegatingSession(session)
    {
        protected override async Task<T> SendAsync<T>(Func<CancellationToken, Task<T>> request, CancellationToken cancellationToken) =>
            await await runtime.RunBlocking(() => request(cancellationToken));

        protected override async Task SendAsync(Func<CancellationToken, Task> request, CancellationToken cancellationToken) =>
            await await runtime.RunBlocking(() => request(cancellationToken));
    }
}
