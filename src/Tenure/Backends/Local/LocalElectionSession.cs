namespace Tenure.Local;

/// <summary>One campaign for an election in a directory. A candidate leads as long as it holds the lease.</summary>
internal sealed class LocalElectionSession(ElectionContext context, ElectionFolder folder, MachineClock clock, Action throwIfClosed)
    : IElectionSession
{
    /// <summary>
    /// How long a waiting candidate lets each one before it in the queue go first. All of them notice at the same
    /// moment that the leader has gone. This is about the time that taking the election needs, so most of them find it
    /// taken.
    /// </summary>
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan LongestStep = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan PollAgain = TimeSpan.FromSeconds(1);

    /// <summary>How many connections may end without a pause while their socket still exists.</summary>
    private const int AbruptEnds = 2;

    private readonly ElectionView _view = new(folder, clock);
    private readonly Backoff _backoff = new(context.Runtime);
    private readonly SemaphoreSlim _renewing = new(1);
    private readonly CancellationTokenSource _released = new();
    private OwnClaim? _ownClaim;

    public async Task<LeaseGrant?> TryAcquireLeaseAsync(CancellationToken cancellationToken)
    {
        throwIfClosed();
        cancellationToken.ThrowIfCancellationRequested();
        _ownClaim ??= await AttemptAsync(Prepare);
        ClaimStatus seen = await AttemptAsync(_view.ReadStatus);
        if (seen.IsHeld && await HasWaitedAsync(seen, cancellationToken)) return null;

        // The attempt cannot be cancelled. So nothing is still running when the campaign gives up and releases its
        // files.
        return await AttemptAsync(() => Take(seen.Number + 1)) ? context.Options.StoredLease : null;
    }

    /// <summary>The token came with the lease. Now that nobody waits, it deletes the files of former leaders.</summary>
    public Task<long?> StandAsync(CancellationToken cancellationToken)
    {
        _ = context.Runtime.Run(TidyAsync);
        return Task.FromResult<long?>(_ownClaim!.Number);
    }

    /// <summary>
    /// Claims the number itself, so that the next claim is higher. That is no atomic step after this campaign's claim:
    /// if this process was paused in between, another candidate leads by now. Then the new claim is held until that
    /// leader's lease has certainly ended.
    /// </summary>
    public async Task LiftTokensAsync(long above, CancellationToken cancellationToken)
    {
        using OwnClaim lifted = await AttemptAsync(Prepare);
        LeaseGrant grant = await RenewAsync(cancellationToken);
        if (grant.Duration == TimeSpan.Zero || !await AttemptAsync(() => lifted.TryTake(above))) return;
        TimeSpan remaining = await AttemptAsync(LeaseOfSuccessor);
        while (remaining > TimeSpan.Zero && await AttemptAsync(lifted.Renew))
        {
            await context.Runtime.DelayAsync(context.Options.Terms.RenewEvery, CancellationToken.None);
            remaining -= context.Options.Terms.RenewEvery;
        }

        TimeSpan LeaseOfSuccessor()
        {
            long last = folder.Highest(above - 1);
            Claim? successor = last > _ownClaim!.Number ? folder.ReadClaim(last) : null;
            return successor?.Duration ?? TimeSpan.Zero;
        }
    }

    /// <summary>
    /// Renews the lease. If the disk hangs, only one write waits for it, and later attempts wait for that write.
    /// </summary>
    public async Task<LeaseGrant> RenewAsync(CancellationToken cancellationToken)
    {
        throwIfClosed();
        await _renewing.WaitAsync(CancellationToken.None); // A wait with a token would continue on the thread pool.
        Task<bool> renewal = AttemptAsync(() =>
        {
            try
            {
                cancellationToken.ThrowIfCancellationRequested();
                return _ownClaim!.Renew();
            }
            finally
            {
                _renewing.Release();
            }
        });
        bool isRenewed = await renewal.WaitAsync(context.Options.LeaseDuration, context.Runtime.Time, cancellationToken);
        return isRenewed ? context.Options.StoredLease : TimeSpan.Zero;
    }

    /// <summary>
    /// Checks from time to time, because only an operator removes a lease. A file watcher would notice at once, but the
    /// kernel needs 10 ms to end a process that has one, and a takeover would have to wait for that.
    /// </summary>
    public async Task WaitForRemovalAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (await IsCurrentAsync()) await context.Runtime.DelayAsync(PollAgain, cancellationToken);
        }
        finally
        {
            _ = context.Runtime.Run(LeaveWhenOverAsync);
        }
    }

    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        await context.Runtime.CancelAsync(_released);
        if (_ownClaim is { } ownClaim) await AttemptAsync(() => Leave(ownClaim));
    }

    /// <summary>Takes the election, unless the candidate was disposed of in the meantime.</summary>
    private bool Take(long number)
    {
        throwIfClosed();
        return _ownClaim!.TryTake(number);
    }

    private OwnClaim Prepare()
    {
        Claim claim = new(
            folder.Election, context.Options.CandidateId, LocalNames.NewMark(context.Runtime.Random), context.Options.StoredLease, clock);
        return OwnClaim.Prepare(folder, claim, context.Runtime);
    }

    /// <summary>
    /// Waits until a new attempt makes sense: the lease has ended or has a new owner, or the socket has gone. Returns
    /// false if that was already so.
    /// </summary>
    private async Task<bool> HasWaitedAsync(ClaimStatus seen, CancellationToken cancellationToken)
    {
        int place = 0, ends = 0;
        for (; await ReachAsync(seen.Claim!, cancellationToken) is { } liveness; ends++)
        {
            using LivenessProbe watched = liveness;
            // When a process ends, this connection may close a moment before the liveness socket. If a living process closes its
            // connections again and again, we must pause.
            if (ends > AbruptEnds) await _backoff.PauseAsync(cancellationToken);
            bool isOver = await IsOverAsync(seen.Number, liveness, cancellationToken);
            place = Math.Max(place, liveness.Place);
            if (!isOver) continue;
            ends++;
            break;
        }

        if (ends == 0) return false;
        _backoff.Reset();
        await context.Runtime.DelayAsync(TurnOf(place), cancellationToken);
        return true;
    }

    /// <summary>Returns true when the lease has ended or has a new owner, and false if the connection ended first.</summary>
    private async Task<bool> IsOverAsync(long number, LivenessProbe liveness, CancellationToken cancellationToken)
    {
        while (true)
        {
            ClaimStatus now = await AttemptAsync(_view.ReadStatus);
            if (!now.IsHeld || now.Number != number) return true;
            if (await liveness.HasEndedAsync(now.Remaining, context.Runtime, cancellationToken)) return false;
        }
    }

    private Task<LivenessProbe?> ReachAsync(Claim claim, CancellationToken cancellationToken) =>
        LivenessProbe.TryReachAsync(folder.SocketPath(claim.Mark), joinsQueue: true, cancellationToken);

    private TimeSpan TurnOf(int place)
    {
        if (place == 0) return LongestStep * context.Runtime.Random.NextDouble();
        return ((place - 1) * Step).AtMost(LongestStep);
    }

    /// <summary>
    /// Whether this candidate still holds the lease. If the directory cannot be read, the result is yes: the leadership
    /// then lasts until its deadline, which the library checks.
    /// </summary>
    private async Task<bool> IsCurrentAsync()
    {
        try
        {
            return await AttemptAsync(() => _ownClaim!.IsCurrent);
        }
        catch (LeaderElectionException)
        {
            return true;
        }
    }

    /// <summary>
    /// Removes the socket and the claim's files when the lease has ended, because the owner may never dispose of a lost
    /// leadership. It does not do so earlier, because the work may still be ending.
    /// </summary>
    private async Task LeaveWhenOverAsync()
    {
        try
        {
            while (_ownClaim!.Remaining is var left && left > TimeSpan.Zero)
                await context.Runtime.DelayAsync(left + Step, _released.Token);
            Leave(_ownClaim);
        }
        catch (Exception exception) when (exception is OperationCanceledException || LocalErrors.Is(exception))
        {
            // The election was already given back, or the files cannot be changed and the lease has ended anyway.
        }
    }

    private async Task TidyAsync()
    {
        try
        {
            await folder.TidyAsync(_ownClaim!.Number, _released.Token);
        }
        catch (Exception exception) when (LocalErrors.Is(exception) || exception is LeaderElectionException or OperationCanceledException)
        {
            // The next leader tries again.
        }
    }

    private static bool Leave(OwnClaim ownClaim)
    {
        ownClaim.Dispose();
        return true;
    }

    private Task<T> AttemptAsync<T>(Func<T> attempt) => folder.RunAsync(context.Runtime, attempt);
}
