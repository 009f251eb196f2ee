using Tenure.Protocols;
using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>
/// Drives one <see cref="MemberCore"/> for one leadership of a seat. One loop reports all events to the core and carries out its
/// decisions. The loop never waits for a request or for work.
/// </summary>
internal sealed class Membership
{
    /// <summary>A member that has not read the record for this many leases may miss moves, so it gives up its seat.</summary>
    public const int MaxSilentLeases = 3;

    private const int MaxFormerIds = 8;

    private readonly GroupRunner _runner;
    private readonly Leadership _seat;
    private readonly NameClaim _claim;
    private readonly ElectionRuntime _runtime;
    private readonly GroupJournal _journal;
    private readonly MemberCore _core;
    private readonly Mailbox<object> _wakeups = new(capacity: 1);
    private readonly List<WorkEffect> _effects = [];
    private string[]? _names;
    private volatile NameOverview _overview = NameOverview.Empty;

    /// <summary>Why the service has refused the first join of this process.</summary>
    private volatile LeaderElectionException? _refusal;

    /// <summary>When a leaving member stops trying to remove itself. Its neighbours then do so, as soon as its seat is free.</summary>
    private MonotonicTime _giveUpAt = MonotonicTime.Never;

    public Membership(GroupRunner runner, Seat seat, NameClaim claim)
    {
        (_runner, _seat, _runtime, _journal) = (runner, seat.Leadership, runner.Election.Runtime, runner.Journal);
        MemberState self = new(seat.Number, _seat.Token.Number, _seat.Token.Holder, runner.Replica);
        _core = new(runner.Settings, self with { IsDraining = runner.Admission.IsPending });
        Self = new GroupMember(_core.Self);
        runner.Settings = runner.Settings with { FormerIds = [.. runner.Settings.FormerIds.Append(_core.Self.Id).TakeLast(MaxFormerIds)] };
        _claim = claim;
        Runs = new PartitionRuns(runner, _seat, claim, Wake);
    }

    public GroupMember Self { get; }

    public PartitionRuns Runs { get; }

    /// <inheritdoc cref="NameOverview"/>
    public NameOverview Overview => _overview;

    private LeaderElectionOptions Options => _runner.Election.Options;

    public void Wake() => _wakeups.Post(null);

    /// <summary>Returns when the membership is over, and all of its work has ended or is past its deadline.</summary>
    /// <exception cref="LeaderElectionException">The group has another layout, or the service refuses the first join.</exception>
    public async Task RunAsync(CancellationToken stopping)
    {
        // Rule 2: the partitions' deadline is the seat's. Their work is cancelled without waiting for this loop.
        await using CancellationTokenRegistration lost = _seat.Lost.UnsafeRegister(_ => Runs.EndAll(_seat.LossReason!.Value), null);
        // A leader that may not read the group's record does not wait for this member to leave.
        await using CancellationTokenRegistration taken = _claim.Lost.UnsafeRegister(_ => Runs.EndAll(LossReason.HandedOver), null);
        await using CancellationTokenRegistration stop = stopping.UnsafeRegister(_ => Wake(), null);
        SeatWatchers watchers = new(_runner.Election, _runner.AwaitsDeposed, Wake);
        try
        {
            await _runner.Election.Clock.CheckAsync(stopping).SuppressThrowing();
            using RecordChannel<GroupState> record = new(new GroupDocument(_runner.Election), _runtime, OnResponse, Wake);
            using NamesChannel? names = _runner.Names is null ? null : new(_runner, _core, Wake);
            while (Step(record, names, watchers, stopping.IsCancellationRequested || _claim.Lost.IsCancellationRequested) is { } next)
            {
                TimeSpan wait = next - _runtime.Clock.Now;
                await _wakeups.ReceiveAsync(wait.AtLeast(TimeSpan.Zero), _runtime.Time, CancellationToken.None);
            }
        }
        finally
        {
            bool isRemoved = _core.End is MemberEnd.Removed or MemberEnd.Restored;
            Runs.EndAll(_seat.LossReason ?? (isRemoved ? LossReason.Removed : LossReason.Resigned));
            ValueTask withdrawn = watchers.DisposeAsync();
            // Rule 3: the seat must last until the work is over, because its release lets others take all partitions.
            while (Runs.Count > 0) await _wakeups.ReceiveAsync(Options.LeaseDuration, _runtime.Time, CancellationToken.None);
            // In an outage, the watchers take seconds to end. A seat that waited for them would report that its work was late.
            await _seat.ResignAsync(CancellationToken.None);
            await withdrawn;
        }

        if (_refusal is not null) throw _refusal;
        if (_core.End == MemberEnd.Refused)
            throw GroupRefusedException.Mismatch(_runner.Election.Name, _core.State!.Layout, _runner.Settings.Layout);
    }

    /// <summary>Returns when the next step is due at the latest, or null if the membership is over.</summary>
    private MonotonicTime? Step(RecordChannel<GroupState> record, NamesChannel? names, SeatWatchers watchers, bool isStopping)
    {
        MonotonicTime now = _runtime.Clock.Now;
        long date = _runner.Election.Clock.Date;
        Report(record.Receive(), isStopping, now);
        names?.Receive(now);
        MonotonicTime silenceEnd = record.LastResponse + (MaxSilentLeases * Options.StoredLease);
        if (ReasonToEnd(now, silenceEnd) is { } reason)
        {
            _runner.IsNamesRecordDown |= HasLostNamesRecord(now);
            if (_core.Listed is not null || _core.End is MemberEnd.Left or MemberEnd.Removed or MemberEnd.Restored)
                _journal.MembershipEnded(Self, reason, isPlanned: _core.End == MemberEnd.Left);
            return null;
        }

        names?.CheckSilence(record.LastResponse, now);
        _core.Step(now, _effects);
        Runs.CarryOut(_effects);
        _effects.Clear();
        Runs.Followers.Settle(_core);
        if (names is not null) CheckNames(now, date);
        byte[] won = watchers.Follow(_core.State ?? GroupState.Empty, _core.Listed, now);
        if (record.CanWrite && _core.Propose(now, date, won) is { } next) record.Write(next);
        record.Follow();
        names?.Send(now, date);

        if (isStopping && Runs.Count == 0) _giveUpAt = MonotonicTime.Earlier(_giveUpAt, now + Options.Terms.RenewEvery);
        MonotonicTime namesCheck = names?.NextCheck(now) ?? MonotonicTime.Never;
        return ((MonotonicTime[])[_core.NextDeadline, watchers.SweepEnd, silenceEnd, namesCheck, _giveUpAt]).Min();
    }

    private void CheckNames(MonotonicTime now, long date)
    {
        _core.CheckNames(now, date);
        if (ReferenceEquals(_overview, _core.Overview)) return;
        _overview = _core.Overview;
        _runner.OnOverviewChanged(this);
    }

    private void OnResponse(Exception? failure)
    {
        if (failure is null) _journal.Reached();
        else if (failure is LeaderElectionException { IsTransient: false } refusal && !_journal.HasJoined) _refusal = refusal;
        else _journal.RequestFailed(failure);
    }

    private void Report(GroupState? state, bool isStopping, MonotonicTime now)
    {
        string[]? formerNames = _names;
        if (_runner.Names?.Current is { } names && names != _names) _core.SetNames(_names = names, now);
        _core.IsListStale = _runner.Names?.IsStale == true;
        Runs.ReportTo(_core, now);
        if (state is not null)
        {
            (GroupState? before, bool wasListed) = (_core.State, _core.Listed is not null);
            _core.Observe(state, now);
            _journal.Observed(state);
            if (_core is { Listed: not null, End: null }) _runner.Settings = _runner.Settings with { KnownInSync = state.InSync };
            if (_core.Listed is not null) _journal.Compare(wasListed ? before : null, state, Self);
        }

        if ((state is not null || _names != formerNames) && _core.OwnedNames is { } owned) _journal.NamesOwned(owned, _names!.Length);
        if (isStopping) _core.Leave(now);
    }

    /// <summary>
    /// Whether the record of names has been refused for too long after this member may have stored its report. The others rely on a
    /// member's report, so only a new membership can work without the second record.
    /// </summary>
    private bool HasLostNamesRecord(MonotonicTime now) => _core.Names is { MayHaveReport: true } names && now >= names.RefusalEnd;

    /// <summary>Returns the end of a sentence for the log, or null while the membership lasts.</summary>
    private string? ReasonToEnd(MonotonicTime now, MonotonicTime silenceEnd) => _core.End switch
    {
        MemberEnd.Left => "it stops",
        MemberEnd.Removed => "the record no longer lists it",
        MemberEnd.Restored => "the record was deleted, or restored to an earlier version",
        MemberEnd.Refused => "the group has another layout",
        _ when _refusal is not null => "the backend refuses it",
        _ when _seat.Remaining <= TimeSpan.Zero => "it has lost the lease of its seat",
        _ when now >= silenceEnd => $"it could not read the record for {MaxSilentLeases} lease durations",
        _ when HasLostNamesRecord(now) => $"it cannot use the record '{NamesFormat.Key}'",
        _ when now >= _giveUpAt => "it stops, and could not store that; the other members will remove it",
        _ => null,
    };
}
