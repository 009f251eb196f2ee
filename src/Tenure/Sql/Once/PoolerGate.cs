using System.Collections.Concurrent;
using System.Data.Common;

namespace Tenure;

/// <summary>
/// Keeps atomic jobs from holding all sessions of a pooler in transaction mode, where renewals and requests would then wait. A pooler
/// reveals neither its size nor what other replicas hold, so a run tries whether there is room.
/// </summary>
#pragma warning disable CA1001 // A SemaphoreSlim needs no disposal unless its wait handle is used.
internal sealed class PoolerGate
#pragma warning restore CA1001
{
    /// <summary>The run's own session, and those that it leaves free.</summary>
    private const int Sessions = 5;

    /// <summary>So many runs of a replica never wait, so that one long job does not stop all others.</summary>
    private const int FreeRuns = 2;

    /// <summary>A probe that fails has filled the pooler for this long.</summary>
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromMilliseconds(200);

    private readonly SemaphoreSlim _turn = new(1);
    private bool? _hasPooler;
    private int _runs;

    /// <summary>Returns null if there is no such pooler, or the application has chosen the number of runs.</summary>
    public static PoolerGate? Of(WorkServices services, DbConnection connection)
    {
        if (services.Host.OptionsOf<JobSetOptions>(services.Election).MaxConcurrentRuns is not null) return null;
        PoolerGate gate = services.Features.Get<ByDatabase>().GetOrAdd((connection.DataSource, connection.Database), _ => new());
        return gate._hasPooler == false ? null : gate;
    }

    /// <param name="row">The fence, on the run's connection.</param>
    /// <param name="run">Calls its argument as soon as its transaction has begun. Only then does the next run try.</param>
    /// <param name="lost">The run's token.</param>
    public async Task RunAsync(FenceRow row, Func<Action, Task> run, CancellationToken lost)
    {
        await _turn.WaitAsync(lost);
        bool hasBegun = false;
        try
        {
            _hasPooler ??= await DetectAsync(row, lost);
            Backoff backoff = new(TimeSpan.FromSeconds(5), ElectionRuntime.Of(time: null));
            while (_hasPooler == true && Volatile.Read(ref _runs) >= FreeRuns && !await HasRoomAsync(row, lost))
                await backoff.PauseAsync(lost);
            await run(() =>
            {
                Interlocked.Increment(ref _runs);
                hasBegun = true;
                _turn.Release();
            });
        }
        finally
        {
            if (hasBegun) Interlocked.Decrement(ref _runs);
            else _turn.Release();
        }
    }

    private static async Task<bool?> DetectAsync(FenceRow row, CancellationToken lost)
    {
        try
        {
            return row.Connection is ICloneable && await row.Provider.SharesSessionsAsync(token => OpenCopyAsync(row, token), lost);
        }
        catch (DbException exception)
        {
            // A copy lacks a password that an interceptor adds.
            return exception.IsTransient ? null : false;
        }
    }

    private static async ValueTask<DbConnection> OpenCopyAsync(FenceRow row, CancellationToken lost)
    {
        DbConnection copy = row.Provider.Copy(row.Connection)!;
        await copy.OpenAsync(lost);
        return copy;
    }

    private static async Task<bool> HasRoomAsync(FenceRow row, CancellationToken lost)
    {
        TaskCompletionSource allHeld = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task inTime = allHeld.Task.WaitAsync(ProbeTimeout, lost);
        int held = 0;
        await Task.WhenAll([inTime, .. Enumerable.Range(0, Sessions).Select(_ => HoldAsync())]).SuppressThrowing();
        return inTime.IsCompletedSuccessfully;

        async Task HoldAsync()
        {
            await using DbConnection other = await OpenCopyAsync(row, lost);
            await using DbTransaction transaction = await other.BeginTransactionAsync(lost);
            await other.ReadValueAsync("SELECT 1", transaction, lost);
            if (Interlocked.Increment(ref held) == Sessions) allHeld.SetResult();
            await inTime;
        }
    }

    private sealed class ByDatabase : ConcurrentDictionary<(string, string), PoolerGate>;
}
