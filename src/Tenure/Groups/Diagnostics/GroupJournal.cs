using Microsoft.Extensions.Logging;
using Tenure.Protocols;
using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>Reports what happens to one process of a group to the log, the metrics and the health check.</summary>
internal sealed class GroupJournal
{
    private readonly LeaderElection _election;
    private readonly ILogger _log;

    /// <summary>Thousands of partitions can fail at once. Their lines must not push out those about the group.</summary>
    private readonly BackgroundLogger _partitionLog;

    private readonly GroupMonitor _monitor;
    private int _hasLoggedClaim;
    private int _hasLoggedReturn;
    private string? _unserved;
    private volatile bool _wasLetIn;
    private int _ignoredNames;
    private bool _hasRepeatedNames;
    private (int Owned, int Listed)? _ownedNames;

    public GroupJournal(LeaderElection election, PartitionGroup group, bool isObserver = false)
    {
        _election = election;
        Group = group;
        _log = election.Context.Log;
        _partitionLog = new BackgroundLogger(election.Logger, election.Runtime);
        _monitor = new GroupMonitor(election, group, isObserver);
        election.Health.SetMonitor(_monitor);
    }

    public PartitionGroup Group { get; }

    public bool HasJoined { get; private set; }

    /// <summary>Whether the record has ever listed this process as a member that is not drained.</summary>
    public bool WasLetIn => _wasLetIn;

    /// <summary>The state of the candidate for this member's seat.</summary>
    public ElectionHealth? SeatHealth
    {
        get => _monitor.Seat;
        set => _monitor.Seat = value;
    }

    private string Name => _election.Name;

    private FailureLog Failures => _election.Context.Failures;

    private GroupInstruments Instruments { get; } = GroupInstruments.Default;

    public void Began(CancellationToken stopping) => _monitor.Stopping = stopping;

    public void Observed(GroupState state)
    {
        Group.Publish(state);
        _monitor.Observed(state);
        LogIfUnserved();
    }

    /// <inheritdoc cref="GroupMonitor.SetDeadMember"/>
    public void SetDeadMember(MemberState? member)
    {
        _monitor.SetDeadMember(member);
        LogIfUnserved();
    }

    /// <summary>An observer may not read something that only its health check needs.</summary>
    public void ReadRefused(string subject, Exception exception) =>
        Failures.For($"{Name}: {subject}").GroupPartlyObserved(Name, subject, exception.Message);

    /// <summary>Logs what a new state means for a listed member.</summary>
    /// <param name="before">Null if the member has just joined.</param>
    /// <param name="state">The new state.</param>
    /// <param name="self">The member.</param>
    public void Compare(GroupState? before, GroupState state, GroupMember self)
    {
        HasJoined = true;
        _monitor.Joined();
        bool isDrained = state.MemberAt(self.Seat)!.IsDraining;
        if (!isDrained) _wasLetIn = true;
        if (before is null) _log.GroupJoined(Name, self.CandidateId, self.Seat, state.Members.Length);
        if (before is null && isDrained) _log.JoinedDrained(Name, self.CandidateId);
        bool wasDrained = (before ?? state).MemberAt(self.Seat)!.IsDraining;
        if (isDrained && !wasDrained && !_monitor.Stopping.IsCancellationRequested) _log.MemberDrained(Name, self.CandidateId);
        if (wasDrained && !isDrained) _log.MemberResumed(Name, self.CandidateId);
        LogIfUnserved();
        foreach (GroupEvent change in state.Events.Except((before ?? state).Events).Where(change => change.Kind == GroupEventKind.Expired))
            _log.MemberExpired(Name, change.Member);

        (int owned, int gained) = (0, 0);
        ReadOnlySpan<byte> owners = state.Owners.AsSpan(), former = before is null ? [] : before.Owners.AsSpan();
        for (int partition = 0; partition < owners.Length; partition++)
        {
            if (owners[partition] != self.Seat) continue;
            owned++;
            if (partition >= former.Length || former[partition] != self.Seat) gained++;
        }

        int given = former.Count((byte)self.Seat) + gained - owned;
        if (gained + given > 0) _log.OwnershipChanged(Name, owned, state.Layout.Count, state.Version, gained, given);
    }

    public void MembershipEnded(GroupMember self, string reason, bool isPlanned)
    {
        _monitor.MembershipEnded(reason);
        if (isPlanned) _log.GroupLeft(Name, self.CandidateId);
        else _log.MembershipLost(Name, self.CandidateId, self.Seat, reason);
    }

    public void WaitsForLeader(LeaderInfo leader)
    {
        // The deployment stops that leader only when this replica is ready.
        _monitor.BecomeReady();
        _election.Health.Problems.Raise(OtherKindMonitor.WaitsForLeader);
        _log.WaitsForLeader(Name, leader.CandidateId);
    }

    public void NameIsFree() => _election.Health.Problems.Clear(ElectionProblem.OtherKind);

    public void ClaimRefused(Exception exception)
    {
        if (Interlocked.Exchange(ref _hasLoggedClaim, 1) == 0) _log.ClaimRefused(Name, exception.Message);
    }

    public void Full()
    {
        // The deployment frees a seat only when this replica is ready.
        _monitor.BecomeReady();
        RequestFailed(new GroupRefusedException(
            Name, $"it has {GroupLayout.MaxMembers} members, which is the limit; this process waits for a free seat"));
    }

    public void RequestFailed(Exception exception)
    {
        string reason = exception.Message.Replace($"Group '{Name}': ", "", StringComparison.Ordinal);
        Failures.For(exception).GroupRequestFailed(Name, reason);
        if (exception is not GroupRefusedException) _election.Context.Family.Outage.OnFailure();
        _monitor.RequestFailed(reason, isRefusal: exception is GroupRefusedException);
    }

    public void Reached()
    {
        Failures.Recovered(nameof(GroupLogMessages.GroupRequestFailed));
        _election.Context.Family.Outage.OnResponse(_election.Runtime.Time);
        _monitor.RequestSucceeded();
    }

    public void Started(FencingToken token)
    {
        Instruments.Starts.Add(1, _election.Journal.Tags);
        _partitionLog.PartitionStarted(token.Scope, token.Number);
    }

    public void Ended(Leadership leadership) =>
        _partitionLog.PartitionEnded(leadership.Token.Scope, leadership.Token.Number, leadership.LossReason);

    public void Returned(FencingToken token)
    {
        if (Interlocked.Exchange(ref _hasLoggedReturn, 1) == 0) _log.PartitionReturned(token.Scope, token.Number);
    }

    /// <summary>After a loss, errors are to be expected, and are no problem of this member.</summary>
    public void Failed(Leadership leadership, WorkOutcome failure)
    {
        FencingToken token = leadership.Token;
        bool stillOwns = leadership.Left > TimeSpan.Zero;
        if (stillOwns) Instruments.Failures.Add(1, _election.Journal.Tags);
        if (failure is WorkOutcome.Refused(_, FenceRefusedException refusal))
        {
            string advice = stillOwns ? RefusalAdvice(refusal) : "";
            _partitionLog.PartitionRefused(token.Scope, token.Number, $"{refusal.Message} {advice}".TrimEnd());
            string problem = $"a fence refuses the token {token.Number} of {Subject(token)}. {advice}";
            if (stillOwns) _election.Health.TokenRefused(problem);
            return;
        }

        Exception exception = failure.Thrown!;
        _partitionLog.PartitionFailed(token.Scope, token.Number, exception);
        string message = $"the work of {Subject(token)} failed with {Reason.ForHealth(exception)}";
        if (stillOwns) _election.Health.WorkFailed(message, TimeSpan.Zero);
    }

    public void RaiseFailed(int count, Exception exception)
    {
        _log.GroupRaiseFailed(Name, count, exception);
        Instruments.Failures.Add(count, _election.Journal.Tags);
        _election.Health.WorkFailed($"raising the fences failed with {Reason.ForHealth(exception)}", TimeSpan.Zero);
    }

    public void Stalled(FencingToken token, TimeSpan timeout)
    {
        _partitionLog.PartitionStalled(token.Scope, token.Number, timeout);
        Instruments.Failures.Add(1, _election.Journal.Tags);
        _election.Health.WorkFailed($"the work of {Subject(token)} reported no progress for {timeout}", timeout);
    }

    /// <summary>What the health check calls the name or the partition of a token.</summary>
    public string Subject(FencingToken token) =>
        Group.Member?.Names is null ? "a partition" : Quote(token.Scope[(Name.Length + 1)..]);

    public void Overdue(FencingToken token) => _partitionLog.PartitionOverdue(token.Scope, token.Number);

    public void NamesRead(string?[] invalid)
    {
        Failures.Recovered(nameof(GroupLogMessages.NamesFailed));
        int count = invalid.Length;
        if (count > 0 && count != _ignoredNames) _log.NamesIgnored(Name, count, Quote(invalid[0]));
        _ignoredNames = count;
        string message = count == 1 ? "1 name is not valid, and is ignored" : $"{count} names are not valid, and are ignored";
        if (count == 0) _monitor.Problems.Clear(GroupMonitor.NamesFailing);
        else _monitor.Problems.Raise(new(GroupMonitor.NamesFailing, message));
    }

    public void NamesOwned(int owned, int listed)
    {
        if (_ownedNames != (owned, listed)) _log.NamesOwned(Name, owned, listed);
        _ownedNames = (owned, listed);
    }

    /// <param name="first">Null if the list has no duplicates.</param>
    public void NamesRepeated(string? first)
    {
        if (first is not null && !_hasRepeatedNames) _log.NamesRepeated(Name, Quote(first));
        _hasRepeatedNames = first is not null;
    }

    public void NamesHeldBack(int present, bool isNew)
    {
        if (isNew) _log.NamesHeldBack(Name, present, RemovalHold.QuietReads);
        _monitor.Problems.Raise(new(GroupMonitor.NamesFailing, $"the list has lost over half of its names; {RemovalHold.Outlook}"));
    }

    public void NamesSlow(TimeSpan duration)
    {
        Failures.For(Name).NamesSlow(Name, duration);
        _monitor.Problems.Raise(new(GroupMonitor.NamesFailing, "the source of the names does not respond"));
    }

    public void NamesFailed(Exception exception, string outcome)
    {
        // Each group has its own source, so the same message in another group is another failure.
        Failures.For($"{Name}: {exception.Message}").NamesFailed(Name, exception);
        _monitor.Problems.Raise(new(GroupMonitor.NamesFailing, $"reading the names {outcome}"));
    }

    public static string Quote(string? name) =>
        name is null ? "null" : $"'{OneLine.Of(name.Length > NameList.MaxNameLength ? $"{name[..NameList.MaxNameLength]}…" : name)}'";

    private void LogIfUnserved()
    {
        string? reason = _monitor.FindUnserved()?.Message;
        bool hasChanged = Interlocked.Exchange(ref _unserved, reason) != reason;
        if (hasChanged && reason is not null) _log.GroupUnserved(Name, reason);
    }

    private string RefusalAdvice(FenceRefusedException refusal) =>
        "As far as this member knows, it still owns the partition. If the group was moved to another backend or restored, run: "
        + $"tenure partitions {Name} --raise-above {(object?)refusal.Highest?.Number ?? "TOKEN"}";
}
