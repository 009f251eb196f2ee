using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>
/// Keeps the work of a leader or a job from running beside a group of its name. Winning the election is not enough: members
/// without the permission make no <see cref="NameClaim"/>, and the others work on while it changes hands. See docs/dev/adr/0045.
/// </summary>
internal sealed class GroupExclusion(LeaderElection election)
{
    /// <summary>Each campaign for a seat may take a connection.</summary>
    private const int MaxSeats = 32;

    /// <summary>Most names never have a group. Their leaders keep no watch, but read the record once in this many leases.</summary>
    private const int LeasesBetweenReads = 3;

    private static readonly Versioned<GroupState> None = new(GroupState.Empty, Version: null);

    private readonly ElectionRuntime _runtime = election.Runtime;
    private volatile string? _lastFailure;

    private GroupDocument Record => field ??= new(election);

    /// <summary>Reads as a standby, so that a takeover does not wait for a connection or the compiler.</summary>
    public void WarmUp() => _ = _runtime.Run(() => ReadAsync(retryFor: TimeSpan.Zero, CancellationToken.None));

    /// <summary>Returns how many members the group lists, or 0 if none of them has its seat.</summary>
    /// <param name="leaderOf">Reads who leads a seat.</param>
    /// <param name="cancellationToken">Ends the requests.</param>
    public async Task<int> CountMembersAsync(Func<LeaderElection, Task<LeaderInfo?>> leaderOf, CancellationToken cancellationToken)
    {
        GroupState state = (await ReadAsync(retryFor: TimeSpan.Zero, cancellationToken) ?? None).State;
        foreach (MemberState member in state.Members)
        {
            using LeaderElection seat = election.OpenSeat(member.Seat, isOwn: false);
            if ((await leaderOf(seat))?.TokenNumber == member.Token) return state.Members.Length;
        }

        return 0;
    }

    /// <summary>Waits until the group has no member. If one joins later, the leadership is handed over.</summary>
    /// <returns>False if the leadership has ended first.</returns>
    public async Task<bool> AdmitAsync(Leadership leadership, CancellationToken stopping)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(leadership.Lost, stopping);
        try
        {
            if (await ReadAsync(retryFor: election.Options.LeaseDuration, either.Token) is not { } seen) return true;
            if (!seen.State.Members.IsEmpty) seen = await OutlastAsync(seen, either.Token);
            leadership.Token.OtherKindBelow = seen.State.Version;
            _ = _runtime.Run(() => WatchAsync(seen, leadership));
            return true;
        }
        catch (OperationCanceledException) when (leadership.Lost.IsCancellationRequested && !stopping.IsCancellationRequested)
        {
            return false;
        }
        finally
        {
            election.Health.Problems.Clear(ElectionProblem.OtherKind);
        }
    }

    /// <summary>
    /// Returns null if the record can never be read. An election needs neither records nor a permission for them, so that is no
    /// reason to stop it. Nor is a failure that lasts while the lease is renewed: a store's adapter may call every error transient.
    /// </summary>
    private async Task<Versioned<GroupState>?> ReadAsync(TimeSpan retryFor, CancellationToken cancellationToken)
    {
        if (election.Backend.Capabilities.IsSingleElection) return null;
        long began = _runtime.Time.GetTimestamp();
        for (Backoff backoff = new(_runtime); ; await backoff.PauseAsync(cancellationToken))
        {
            try
            {
                return await Record.ReadAsync(cancellationToken);
            }
            catch (Exception exception) when (exception is NotSupportedException or LeaderElectionException { LacksRecords: true })
            {
                return null;
            }
            catch (LeaderElectionException exception) when (exception.IsTransient)
            {
                if (_runtime.Time.GetElapsedTime(began) < retryFor) continue;
                Report(exception);
                return None;
            }
            catch (Exception exception)
            {
                cancellationToken.ThrowIfCancellationRequested();
                Report(exception);
                return null;
            }
        }
    }

    private void Report(Exception exception)
    {
        if (_lastFailure == exception.Message) return;
        election.Context.OncePerFamily(election.Context.Failures.For(exception))
            .GroupUnseen(election.Name, OneLine.Of(exception.Message));
        _lastFailure = exception.Message;
    }

    /// <summary>
    /// Removes the group's members as their seats become free, and returns when none is left. Once members were seen, no failure lets the
    /// work start.
    /// </summary>
    private async Task<Versioned<GroupState>> OutlastAsync(Versioned<GroupState> seen, CancellationToken cancellationToken)
    {
        election.Health.Problems.Raise(OtherKindMonitor.WaitsForGroup);
        election.Logger.WaitsForGroup(election.Name, seen.State.Members.Length);
        for (Backoff backoff = new(election.Options.RetryDelay, _runtime); ; await backoff.PauseAsync(cancellationToken))
        {
            try
            {
                while (!(seen = await Record.ReadAsync(cancellationToken)).State.Members.IsEmpty)
                    await Task.WhenAll(seen.State.Members.Take(MaxSeats).Select(member => VacateAsync(member.Seat, cancellationToken)));
                return seen;
            }
            catch (LeaderElectionException exception)
            {
                election.Context.Failures.For(exception).GroupRequestFailed(election.Name, exception.Message);
            }
        }
    }

    /// <summary>
    /// Wins a seat, and removes its member from the record. After the last member has crashed, nobody else would remove it. Rule 4
    /// applies: only who leads its seat may.
    /// </summary>
    private async Task VacateAsync(byte number, CancellationToken cancellationToken)
    {
        LeaderElection candidate = election.OpenSeat(number, isOwn: false);
        await using Seat seat = await Seat.WinAsync(candidate, number, awaitsDeposed: true, cancellationToken);
        TimeSpan pause = KindChange.PauseAfterCrash(election);
        await election.Clock.CheckAsync(cancellationToken);
        await Record.UpdateAsync(RemoveAsync, cancellationToken);

        async Task<GroupState?> RemoveAsync(Versioned<GroupState> seen)
        {
            MemberState? member = seen.State.MemberAt(number);
            if (member is null || seat.Leadership.Remaining <= TimeSpan.Zero) return null;
            await _runtime.DelayAsync(pause, cancellationToken);
            pause = TimeSpan.Zero;
            GroupDraft draft = new(seen.State, election.Clock.Date);
            draft.Remove(member, GroupEventKind.Expired);
            return draft.Build();
        }
    }

    /// <summary>Members without the permission join whoever leads. They wait a moment before they work in an empty group.</summary>
    private async Task WatchAsync(Versioned<GroupState> seen, Leadership leadership)
    {
        CancellationToken lost = leadership.Lost;
        TimeSpan interval = LeasesBetweenReads * election.Options.LeaseDuration;
        while (seen.State.Members.IsEmpty)
        {
            Task change = seen.Version is null
                ? _runtime.DelayAsync(election.Backend.Capabilities.UntilPoll(interval, _runtime.Clock), lost)
                : Record.WaitForChangeAsync(seen.Version, lost);
            await change.SuppressThrowing();
            if (lost.IsCancellationRequested) return;
            seen = (change.IsCompletedSuccessfully ? await ReadAsync(retryFor: TimeSpan.Zero, lost) : null) ?? None;
        }

        leadership.HandOver(new(ElectionProblem.OtherKind) { LogEnd = log => log.YieldsToGroup(election.Name, leadership.Token.Number) });
    }
}
