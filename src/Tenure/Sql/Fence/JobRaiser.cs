using System.Transactions;

namespace Tenure;

/// <summary>
/// Raises the fences of jobs that start together with one command and one commit. A raise that finds no batch under way begins
/// at once, and those that arrive meanwhile form the next batch. It serves only the usual case of a free row without a former
/// leader's session, so no job waits for another's row. <see cref="FenceRaiser"/> does the rest.
/// </summary>
/// <remarks>The queue has at most one entry for each job of the set.</remarks>
#pragma warning disable CA1001 // A SemaphoreSlim needs no disposal unless its wait handle is used.
internal sealed class JobRaiser(SqlFence fence, DatabaseFence database)
#pragma warning restore CA1001
{
    /// <summary>The limit for batches, and again for the single raises of jobs that have no slot yet.</summary>
    private const int MaxConnections = 2;

    /// <summary>After this time, the next batch begins beside the last one, whose connection may hang.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// After this time, a call no longer counts for the limit, and its batch goes on without it. A firewall may have dropped its
    /// connection, on which a driver can wait for many minutes.
    /// </summary>
    internal static readonly TimeSpan MaxTurn = TimeSpan.FromSeconds(5);

    /// <summary>How long a batch collects the raises of a burst.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromMilliseconds(60);

    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _batchTurns = new(MaxConnections);
    private readonly SemaphoreSlim _aheadTurns = new(MaxConnections);
    private Batch? _collecting;
    private Task _last = Task.CompletedTask;

    /// <summary>Whether the last batch has raised anything.</summary>
    public bool Works { get; private set; }

    /// <param name="token">Any token of the fence.</param>
    /// <param name="alone">Raises it on a connection of its own, if no batch has done so.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task<bool> RaiseAsync(FencingToken token, Func<Task<bool>> alone, CancellationToken cancellationToken)
    {
        if (await TryRaiseAsync(token, cancellationToken)) return true;
        return await (token.Origin is { IsInBurst: true } ? InTurnAsync(_aheadTurns, alone, onHang: null, cancellationToken) : alone());
    }

    private static async Task<T> InTurnAsync<T>(
        SemaphoreSlim turns, Func<Task<T>> call, Action? onHang, CancellationToken cancellationToken)
    {
        await turns.WaitAsync(cancellationToken);

        // A timer ends the turn, because a driver may block instead of returning a task.
        using CancellationTokenSource hangs = new(MaxTurn);
        CancellationTokenRegistration late = hangs.Token.Register(() =>
        {
            turns.Release();
            onHang?.Invoke();
        });
        try
        {
            return await call();
        }
        finally
        {
            if (late.Unregister()) turns.Release();
        }
    }

    private async Task<bool> TryRaiseAsync(FencingToken token, CancellationToken cancellationToken)
    {
        // The rollback of a caller's transaction would undo the raises of other jobs.
        if (!fence.CanRaiseTogether(token) || Transaction.Current is not null) return false;
        while (true)
        {
            Batch batch;
            Task? previous = null;
            lock (_gate)
            {
                if (_collecting is null)
                    previous = token.Origin!.IsInBurst ? Task.WhenAll(_last, Task.Delay(Linger, cancellationToken)) : _last;
                batch = _collecting ??= new Batch();
                _last = batch.Raised.Task;
                if (!batch.Tokens.TryAdd(token.Scope, token)) return false;
            }

            HashSet<string>? raised = previous is null
                ? await batch.Raised.Task.WaitAsync(cancellationToken)
                : await RunAsync(batch, previous, cancellationToken);
            if (raised is not null) return raised.Contains(token.Scope);
        }
    }

    /// <summary>If the batch's first caller fails or is cancelled, each of the others tries by itself.</summary>
    private async Task<HashSet<string>> RunAsync(Batch batch, Task previous, CancellationToken cancellationToken)
    {
        HashSet<string> raised = [];
        try
        {
            await previous.WaitAsync(MaxWait, cancellationToken).SuppressThrowing();
            return raised = await InTurnAsync(_batchTurns, SendAsync, onHang: () => batch.Raised.TrySetResult(null), cancellationToken);
        }
        finally
        {
            Close(batch);
            Works = raised.Count > 0;
            batch.Raised.TrySetResult(raised);
        }

        async Task<HashSet<string>> SendAsync()
        {
            Close(batch);
            HashSet<string>? done = await database.UseAsync(
                (_, connection) => fence.RaiseTogetherAsync(connection, batch.Tokens.Values, cancellationToken), cancellationToken);

            // Without a default database, the works raise their own fences.
            return done ?? [.. batch.Tokens.Keys];
        }
    }

    private void Close(Batch batch)
    {
        lock (_gate)
        {
            if (_collecting == batch) _collecting = null;
        }
    }

    private sealed class Batch
    {
        public Dictionary<string, FencingToken> Tokens { get; } = [];

        /// <summary>The jobs whose raises are complete; null if the batch hangs.</summary>
        public TaskCompletionSource<HashSet<string>?> Raised { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
