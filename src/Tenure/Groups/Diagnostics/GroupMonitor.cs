using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>What the health check and the gauges say about a group. It uses only what the process already knows.</summary>
internal sealed class GroupMonitor(LeaderElection election, PartitionGroup group)
{
    private volatile Failure? _failure;
    private volatile ElectionHealth? _seat;
    private volatile string? _namesProblem;

    /// <summary>When partitions were first seen without an owner; 0 while all have one.</summary>
    private long _unownedSince;

    public string Name => group.Name;

    /// <summary>The state of the candidate for this member's seat.</summary>
    public ElectionHealth? Seat
    {
        get => _seat;
        set => _seat = value;
    }

    public string? NamesProblem
    {
        get => _namesProblem;
        set => _namesProblem = value;
    }

    public int Members => group.Current?.Members.Count ?? 0;

    /// <summary>For how many partitions or names this process runs work.</summary>
    public int Running => group.Member?.Membership?.Runs.Count ?? 0;

    public int Unowned => group.Current is { } snapshot ? UnownedIn(snapshot.State) : 0;

    public string Role => group.Member is null ? $"observes {Members} members"
        : group.Self is not { } self ? "is not a member yet"
        : $"is one of {Members} members{(self.IsDraining ? ", is draining" : "")}, and runs {Works}";

    private string Works => Running is var count && count == 1 ? $"1 {Unit}" : $"{count} {Unit}s";

    private string Unit => group.Member?.Names is null ? "partition" : "name";

    private TimeProvider Time => election.Runtime.Time;

    public IEnumerable<ElectionProblem> Problems()
    {
        // A request that keeps failing is retried within this time.
        TimeSpan recurrence = election.Options.RetryDelay + election.Options.LeaseDuration;
        if (_failure is { } failure && Time.GetElapsedTime(failure.At) < recurrence)
            yield return new(failure.IsRefusal ? ElectionProblem.GroupRefused : ElectionProblem.ServiceUnreachable, failure.Message);
        else if (_seat?.ServiceError is { } error) yield return new(ElectionProblem.ServiceUnreachable, error.Message);
        if (_namesProblem is { } names) yield return new(ElectionProblem.NamesFailing, names);
        if (election.Health.OtherKind is not null) yield break;
        if (Volatile.Read(ref _unownedSince) is var since and not 0 && Time.GetElapsedTime(since) > recurrence)
            yield return new(
                ElectionProblem.NoLeader, $"{Unowned} partitions have had no owner for {Time.GetElapsedTime(since).TotalSeconds:0} s");
    }

    public void Observed(GroupState state)
    {
        if (UnownedIn(state) == 0) Volatile.Write(ref _unownedSince, 0);
        else Interlocked.CompareExchange(ref _unownedSince, Math.Max(1, Time.GetTimestamp()), 0);
    }

    public void RequestFailed(string message, bool isRefusal) => _failure = new(message, isRefusal, Time.GetTimestamp());

    public void RequestSucceeded() => _failure = null;

    /// <summary>A free place is no problem: there are only fewer members than places.</summary>
    private static int UnownedIn(GroupState state) =>
        state.Layout.Kind == GroupKind.Places ? 0 : state.Owners.AsSpan().Count(GroupState.Nobody);

    private sealed record Failure(string Message, bool IsRefusal, long At);
}
