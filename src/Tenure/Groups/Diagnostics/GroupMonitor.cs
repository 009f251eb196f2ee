using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>What the health check and the gauges say about a group. It uses only what the process already knows.</summary>
internal sealed class GroupMonitor(LeaderElection election, PartitionGroup group) : IWorkloadMonitor
{
    public const string NamesFailing = "names_failing";
    private const string GroupRefused = "group_refused";

    private volatile ElectionHealth? _seat;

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

    public IEnumerable<string> ProblemKinds => [GroupRefused, NamesFailing];

    public int Members => group.Current?.Members.Count ?? 0;

    /// <summary>For how many partitions or names this process runs work.</summary>
    public int Running => group.Member?.Membership?.Runs.Count ?? 0;

    public int Unowned => group.Current is { } snapshot ? UnownedIn(snapshot.State) : 0;

    private TimeProvider Time => election.Runtime.Time;

    /// <summary>A request that keeps failing is retried within this time.</summary>
    private TimeSpan Recurrence => election.Options.RetryDelay + election.Options.LeaseDuration;

    public WorkloadStatus GetStatus()
    {
        ElectionProblem?[] problems = [FindFailure(), Problems.Find(NamesFailing), FindUnowned()];
        return new([.. problems.OfType<ElectionProblem>()]) { Role = Role(), Data = [("members", Members), ("partitions", Running)] };
    }

    public void Observed(GroupState state)
    {
        if (UnownedIn(state) == 0) Volatile.Write(ref _unownedSince, 0);
        else Interlocked.CompareExchange(ref _unownedSince, Math.Max(1, Time.GetTimestamp()), 0);
    }

    public void RequestFailed(string message, bool isRefusal)
    {
        Problems.Raise(new(isRefusal ? GroupRefused : ElectionProblem.ServiceUnreachable, message), Recurrence);
        if (!isRefusal) Problems.Clear(GroupRefused);
    }

    public void RequestSucceeded()
    {
        Problems.Clear(ElectionProblem.ServiceUnreachable);
        Problems.Clear(GroupRefused);
    }

    private string Role()
    {
        if (group.Member is null) return $"observes {Members} members";
        GroupMember? self = group.Self;
        if (self is null) return "is not a member yet";
        int running = Running;
        string unit = group.Member.Names is null ? "partition" : "name";
        string draining = self.IsDraining ? ", is draining" : "";
        return $"is one of {Members} members{draining}, and runs {running} {unit}{(running == 1 ? "" : "s")}";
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

    /// <summary>A free place is no problem: there are only fewer members than places.</summary>
    private static int UnownedIn(GroupState state) =>
        state.Layout.Kind == GroupKind.Places ? 0 : state.Owners.AsSpan().Count(GroupState.Nobody);
}
