using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>What the health check and the gauges say about a group. It uses only what the process already knows.</summary>
internal sealed class GroupMonitor(LeaderElection election, PartitionGroup group, bool isObserver) : IWorkloadMonitor
{
    public const string NamesFailing = "names_failing";
    private const string GroupRefused = "group_refused";
    private const string NotJoined = "not_joined";
    private const string NoMembers = "no_members";
    private const string AllDrained = "all_drained";

    private volatile ElectionHealth? _seat;
    private volatile MemberState? _deadMember;
    private volatile string? _endOfMembership;
    private volatile bool _isMember;
    private volatile bool _isReady = election.Health.Monitors.Any(former => former is GroupMonitor { IsReady: true });

    /// <summary>When partitions were first seen without an owner; 0 while all have one.</summary>
    private long _unownedSince;

    public string Name => group.Name;

    /// <summary>The state of the candidate for this member's seat.</summary>
    public ElectionHealth? Seat
    {
        get => _seat;
        set => _seat = value;
    }

    /// <summary>Apart from the election's, because a successful poll of the election says nothing about the group's record.</summary>
    public ProblemSet Problems { get; } = new(election.Runtime.Time);

    public IEnumerable<string> ProblemKinds =>
        [GroupRefused, NamesFailing, NotJoined, NoMembers, AllDrained, .. NameCounts.ProblemKinds];

    /// <summary>Is cancelled when the member begins to leave for good.</summary>
    public CancellationToken Stopping { get; set; }

    /// <summary>It never becomes false again, because an outage would then make all replicas unready at once.</summary>
    public bool IsReady => _isReady;

    public int Members => group.Current?.Members.Count ?? 0;

    /// <summary>For how many partitions or names this process runs work.</summary>
    public int Running => group.Member?.Membership?.Runs.Running ?? 0;

    public int Unowned => group.Current is { } snapshot ? UnownedIn(snapshot.State) : 0;

    /// <summary>Null unless the group has names.</summary>
    public NameCounts? Names => NameCounts.Of(group, FollowedState());

    private bool IsMember => _isMember && group.Self is not null;

    private TimeProvider Time => election.Runtime.Time;

    /// <summary>A request that keeps failing is retried within this time.</summary>
    private TimeSpan Recurrence => election.Options.RetryDelay + election.Options.LeaseDuration;

    public WorkloadStatus GetStatus()
    {
        ElectionProblem?[] problems =
            [FindAbsence(), FindFailure(), Problems.Find(NamesFailing), FindUnserved(), FindUnowned()];
        NameCounts? names = Names;
        return new([.. problems.OfType<ElectionProblem>(), .. names?.FindProblems() ?? []])
        {
            Role = Role(),
            Data =
            [
                ("members", Members),
                ("partitions", Running),
                ("names", names?.Expected),
                ("missing", names?.Missing.Count),
                ("setAside", names?.SetAside.Count),
            ],
        };
    }

    public void Observed(GroupState state)
    {
        if (isObserver) BecomeReady();
        if (UnownedIn(state) == 0) Volatile.Write(ref _unownedSince, 0);
        else Interlocked.CompareExchange(ref _unownedSince, Math.Max(1, Time.GetTimestamp()), 0);
    }

    public void BecomeReady() => _isReady = true;

    public void Joined()
    {
        _isMember = true;
        BecomeReady();
    }

    public void MembershipEnded(string reason)
    {
        _endOfMembership = reason;
        _isMember = false;
    }

    /// <param name="member">A member that is still listed long after its lease; null if none is known.</param>
    public void SetDeadMember(MemberState? member) => _deadMember = member;

    /// <summary>Returns why no member takes partitions, or null. A member that leaves is drained on purpose.</summary>
    public ElectionProblem? FindUnserved()
    {
        if (FollowedState() is not { } state || Stopping.IsCancellationRequested) return null;
        if (state.Version == 0)
            return new(NoMembers, "no member has ever joined; check the group's name and its backend");
        if (state.Members.IsEmpty) return new(NoMembers, "no member is left");
        if (_deadMember is { } dead && state.MemberAt(dead.Seat)?.Token == dead.Token)
        {
            string evidence = $"nobody removes '{OneLine.Of(new GroupMember(dead).CandidateId)}', whose lease is over";
            return new(NoMembers, $"all members seem to be dead, paused or cut off: {evidence}");
        }

        if (state.Layout.Count == 0 || state.Members.Any(member => !member.IsDraining)) return null;
        return new(
            AllDrained,
            $"all members are drained or stopping; let one in with {nameof(PartitionGroup.ResumeSelf)}, or run: "
            + $"tenure partitions {Name} --resume MEMBER");
    }

    public void RequestFailed(string message, bool isRefusal)
    {
        // An observer reports each successful read, but a member only its writes.
        TimeSpan? lifetime = isObserver ? null : Recurrence;
        Problems.Raise(new(isRefusal ? GroupRefused : ElectionProblem.ServiceUnreachable, message), lifetime);
        if (!isRefusal) Problems.Clear(GroupRefused);
    }

    public void RequestSucceeded()
    {
        Problems.Clear(ElectionProblem.ServiceUnreachable);
        Problems.Clear(GroupRefused);
    }

    /// <summary>
    /// Returns the group's state if this process follows it; otherwise null. A process that waits to join does not keep its snapshot
    /// current.
    /// </summary>
    private GroupState? FollowedState() => isObserver || IsMember ? group.Current?.State : null;

    private string Role()
    {
        if (isObserver) return $"observes {Members} members";
        GroupMember? self = group.Self;
        if (self is null) return _endOfMembership is null ? "is not a member yet" : "is no longer a member";
        int running = Running;
        string unit = group.Member?.Names is null ? "partition" : "name";
        string draining = "";
        if (self.IsDraining) draining = running == 0 ? ", is drained" : ", is draining";
        if (group.Member is { Admission.IsPending: true }) draining = ", is drained until it is resumed";
        return $"is one of {Members} members{draining}, and runs {running} {unit}{(running == 1 ? "" : "s")}";
    }

    private ElectionProblem? FindAbsence()
    {
        if (isObserver) return _isReady ? null : new(NotJoined, "it has not read the group yet");
        return IsMember || election.Health.WaitsForOtherKind ? null : new(NotJoined, ReasonForAbsence());
    }

    private string ReasonForAbsence()
    {
        if (group.Member is null) return "it joins when the host has started";
        if (Stopping.IsCancellationRequested) return "the host stops, or is taken out";
        if (group.Member.Names is { Current: null }) return "it waits for its first list of names";
        if (_endOfMembership is { } reason) return $"it has to join again, because {reason}";
        return "it waits for a seat at the backend";
    }

    private ElectionProblem? FindFailure()
    {
        ElectionProblem? failure = Problems.Find(GroupRefused) ?? Problems.Find(ElectionProblem.ServiceUnreachable) ?? _seat?.ServiceError;

        // After a campaign that was given up, the member takes another seat.
        return failure is null ? null : failure with { IsFatal = false };
    }

    private ElectionProblem? FindUnowned()
    {
        long since = Volatile.Read(ref _unownedSince);
        if (since == 0 || election.Health.WaitsForOtherKind) return null;
        TimeSpan vacancy = Time.GetElapsedTime(since);
        if (vacancy <= Recurrence) return null;
        return new(ElectionProblem.NoLeader, $"{Unowned} partitions have had no owner for {vacancy.TotalSeconds:0} s");
    }

    /// <summary>Counts the partitions without an owner. A free place is no problem: there are only fewer members than places.</summary>
    private static int UnownedIn(GroupState state) =>
        state.Layout.Kind == GroupKind.Places ? 0 : state.Owners.AsSpan().Count(GroupState.Nobody);
}
