namespace Tenure.Local;

/// <summary>
/// Observes an election for a process that only wants to know who leads. It creates no files, and does not join the
/// queue.
/// </summary>
internal sealed class LocalObserver(ElectionContext context, ElectionFolder folder, MachineClock clock) : IDisposable
{
    private readonly ElectionView _view = new(folder, clock);
    private readonly ReadRetry _retry = new(context);
    private FolderWatch? _watch;
    private LivenessProbe? _liveness;
    private ClaimStatus? _seen;

    /// <summary>Returns the present leader.</summary>
    public async Task<LeaderInfo?> PollAsync(CancellationToken cancellationToken)
    {
        ClaimStatus seen = await folder.RunAsync(context.Runtime, ReadStatus, CancellationToken.None);
        if (!seen.IsHeld) return null;

        if (_liveness is null || _seen!.Number != seen.Number)
        {
            _liveness?.Dispose();
            _liveness = await LivenessProbe.TryReachAsync(folder.SocketPath(seen.Claim!.Mark), joinsQueue: false, cancellationToken);
        }

        _seen = seen;
        return _liveness is null ? null : seen.Leader;
    }

    /// <summary>
    /// Returns the present leader: the first time at once, and then whenever there may be a new one. Failures that can
    /// pass are retried.
    /// </summary>
    public async Task<LeaderInfo?> NextPollAsync(CancellationToken cancellationToken)
    {
        // Start to watch before the first read, so that no later change is missed.
        if (_watch is null) _watch = new FolderWatch(folder.FullName);
        else await ChangedAsync(cancellationToken);
        return await _retry.RunAsync(PollAsync, cancellationToken);
    }

    public void Dispose()
    {
        _watch?.Dispose();
        _liveness?.Dispose();
    }

    /// <summary>
    /// Reads the election. It refuses a directory of another machine, because there every leader would look as if its
    /// process had ended.
    /// </summary>
    private ClaimStatus ReadStatus()
    {
        if (_seen is null) folder.ThrowIfElsewhere();
        return _view.ReadStatus();
    }

    private async Task ChangedAsync(CancellationToken cancellationToken)
    {
        if (_liveness is not { } liveness)
        {
            await _watch!.ChangedAsync(context.Runtime, cancellationToken);
            return;
        }

        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task changed = _watch!.ChangedAsync(context.Runtime, over.Token);
        if (await liveness.HasEndedAsync(changed, cancellationToken)) DropProbe();
        await context.Runtime.CancelAsync(over);
    }

    /// <summary>
    /// Closes the connection. The next read tries to connect again, and so finds out whether the leader still lives.
    /// </summary>
    private void DropProbe()
    {
        _liveness!.Dispose();
        _liveness = null;
    }
}
