namespace Tenure.Simulator.Compare;

/// <summary>A process that wants to lead, as seen by an observer of all processes.</summary>
internal abstract class Candidate(Arena arena, int number) : Host(arena, number)
{
    /// <summary>No known leader.</summary>
    public const int Nobody = -1;

    /// <summary>
    /// Whether the process would act as the leader if it ran now. A paused process still has the view with which it
    /// will continue.
    /// </summary>
    public bool ConsidersItselfLeader => IsAlive && IsConvinced;

    /// <summary>The number of the leader that this process knows.</summary>
    public abstract int KnownLeader { get; }

    /// <summary>
    /// The number in its writes, with which a fence can distinguish an old leader from a new one; null if there is no
    /// such number.
    /// </summary>
    public abstract ulong? Token { get; }

    protected abstract bool IsConvinced { get; }
}
