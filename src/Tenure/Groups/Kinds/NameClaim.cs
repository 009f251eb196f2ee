namespace Tenure.Groups;

/// <summary>
/// A member's part in keeping leaders and jobs from its group's name, for one membership: one of the members leads the election
/// of that name, and all leave if somebody else does. No partition depends on who holds this claim. See docs/dev/adr/0045.
/// </summary>
internal sealed class NameClaim : IAsyncDisposable
{
    /// <summary>Begins the name under which a member campaigns for the claim. This is a stored format.</summary>
    public const string Mark = "(group)";

    private static readonly TimeSpan RetryAfterRefusal = TimeSpan.FromMinutes(10);

    private readonly LeaderElection _candidate;
    private readonly IElectionBackend _reader;
    private readonly GroupJournal _journal;
    private readonly ElectionRuntime _runtime;

    /// <summary>With asynchronous continuations, a wait would pass through the thread pool, which the simulator lacks.</summary>
    private readonly TaskCompletionSource _settled = new();

    // Never disposed of: that would drop the callbacks which a cancellation has left to the thread pool.
    private readonly CancellationTokenSource _lost = new(), _over = new();

    private Task _following = Task.CompletedTask;
    private Task _campaigns = Task.CompletedTask;
    private long _token;
    private volatile bool _isConfirmed;

    /// <param name="election">The candidate with the group's name.</param>
    /// <param name="claimant">The candidate for the claim.</param>
    /// <param name="journal">Receives the reasons for waiting.</param>
    public NameClaim(LeaderElection election, LeaderElection claimant, GroupJournal journal)
    {
        _candidate = claimant;
        _journal = journal;
        _runtime = election.Runtime;
        // Where a lease expires by the reader's clock, the campaign must share that timer. Elsewhere, this saves a connection.
        _reader = (election.Backend.Capabilities.HasQueue ? election : _candidate).Backend;
    }

    /// <summary>Is cancelled when a leader or a job has won the name.</summary>
    public CancellationToken Lost => _lost.Token;

    public static bool IsGroup(LeaderInfo leader) => leader.CandidateId.StartsWith(Mark, StringComparison.Ordinal);

    /// <summary>Waits until no leader or job has the name, and then follows the election.</summary>
    /// <param name="hasRecord">Whether the group has a record. Its first member has then waited for a lost lease.</param>
    /// <param name="stopping">Ends the wait.</param>
    public async Task BeginAsync(bool hasRecord, CancellationToken stopping)
    {
        if (hasRecord && _candidate.Backend.Capabilities.MissingLease is { } missing) missing.WaitsIfMissing = false;
        for (LeaderInfo? leader = await ReadAsync(stopping); IsOtherKind(leader); leader = await _reader.GetLeaderAsync(stopping))
        {
            _journal.WaitsForLeader(leader!);
            await foreach (LeaderInfo? next in _reader.ObserveAsync(stopping))
            {
                if (!IsOtherKind(next)) break;
            }

            // Its standbys come first, so that a deployment changes the kind once, after the last of them has gone.
            await _runtime.DelayAsync(KindChange.PauseAfterLeader(_candidate), stopping);
        }

        _journal.NameIsFree();
        _following = _runtime.Run(() => RetryAsync(FollowAsync, _over.Token));
    }

    /// <summary>Returns when a member holds the claim, or the service has refused it.</summary>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        ElectionHealth? seat = _journal.SeatHealth;
        _journal.SeatHealth = _candidate.Health;
        await _settled.Task.WaitAsync(cancellationToken);
        _journal.SeatHealth = seat;
    }

    /// <summary>
    /// Call this as a listed member, before work starts. A leader wins and then reads the list, so at least one sees the other.
    /// </summary>
    /// <returns>A number above the tokens of all former leaders; 0 if none is known.</returns>
    /// <exception cref="OperationCanceledException">The name is lost.</exception>
    public async Task<long> ConfirmAsync(CancellationToken cancellationToken)
    {
        if (!_isConfirmed && IsOtherKind(await ReadAsync(cancellationToken))) await _runtime.CancelWorkAsync(_lost);
        Lost.ThrowIfCancellationRequested();
        _isConfirmed = true;
        return Volatile.Read(ref _token);
    }

    public async ValueTask DisposeAsync()
    {
        _ = _runtime.CancelWorkAsync(_over);
        await _following;
        await _campaigns;
    }

    /// <summary>Also takes note of a claim.</summary>
    private bool IsOtherKind(LeaderInfo? leader)
    {
        if (leader is null) return false;
        if (!IsGroup(leader)) return true;
        Claimed(leader.TokenNumber);
        return false;
    }

    private void Claimed(long token)
    {
        lock (_settled) _token = Math.Max(_token, token);
        _settled.TrySetResult();
    }

    private async Task<LeaderInfo?> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await _reader.GetLeaderAsync(cancellationToken);
        }
        catch (LeaderElectionException exception) when (!exception.IsTransient)
        {
            Refused(exception);
            return null;
        }
    }

    /// <summary>In a queue, all members campaign, ahead of later leaders. Elsewhere, campaigning would only double the polls.</summary>
    private async Task FollowAsync(CancellationToken over)
    {
        CancellationTokenSource? campaigning = null;
        try
        {
            await foreach (LeaderInfo? leader in _reader.ObserveAsync(over))
            {
                if (IsOtherKind(leader))
                {
                    _ = _runtime.CancelWorkAsync(_lost);
                    Withdraw();
                }
                else if (leader is null || _reader.Capabilities.HasQueue || leader.CandidateId == _candidate.Options.CandidateId)
                    Campaign();
                else Withdraw();
            }
        }
        finally
        {
            Withdraw();
        }

        void Campaign()
        {
            if (campaigning is not null) return;
            CancellationToken withdrawn = (campaigning = new()).Token;
            _campaigns = Task.WhenAll(_campaigns, _runtime.Run(() => RetryAsync(HoldAsync, withdrawn)));
        }

        void Withdraw()
        {
            if (campaigning is not null) _ = _runtime.CancelWorkAsync(campaigning);
            campaigning = null;
        }
    }

    /// <summary>A late report of another holder may end the campaign, but not a claim that was won.</summary>
    private async Task HoldAsync(CancellationToken withdrawn)
    {
        await using Leadership claim = await _candidate.CampaignAsync(withdrawn);
        Claimed(claim.Token.Number);
        await _runtime.WaitForCancellationAsync(claim.Lost, _over.Token);
    }

    private async Task RetryAsync(Func<CancellationToken, Task> attempt, CancellationToken over)
    {
        await _runtime.RepeatAsync<Exception>(() => attempt(over), FailedAsync, _candidate.Options.RetryDelay, over).SuppressThrowing();

        async Task FailedAsync(Exception exception)
        {
            // The requests for the seat and the record report an outage.
            if (over.IsCancellationRequested || exception is LeaderElectionException { IsTransient: true }) return;
            Refused(exception);
            // A member that has seen a claim had the permission. Its refusal may pass soon, as when a password is rotated.
            if (Volatile.Read(ref _token) == 0) await _runtime.DelayAsync(RetryAfterRefusal, over).SuppressThrowing();
        }
    }

    /// <summary>
    /// Logs that the claim is not permitted, and lets the group start without it. A group's permissions may name only its seats
    /// and its records.
    /// </summary>
    private void Refused(Exception exception)
    {
        _journal.ClaimRefused(exception);
        _settled.TrySetResult();
    }
}
