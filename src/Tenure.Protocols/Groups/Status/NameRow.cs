namespace Tenure.Protocols.Groups;

/// <summary>One name of a <see cref="NameTable"/>. Its dates are in Unix milliseconds.</summary>
/// <param name="Name">The name.</param>
/// <param name="Owner">Null if it has none, or if that member's lease is over.</param>
/// <param name="Phase">Null if the owner has not reported the name.</param>
internal sealed record NameRow(string Name, MemberState? Owner, NamePhase? Phase)
{
    public static IComparer<NameRow> ProblemsFirst { get; } = Comparer<NameRow>.Create(
        (one, other) => one.Rank == other.Rank ? string.CompareOrdinal(one.Name, other.Name) : one.Rank - other.Rank);

    public long? Since { get; init; }

    public int Failures { get; init; }

    public string? Error { get; init; }

    public long? SetAsideUntil { get; init; }

    /// <summary>The member on which the name's cancelled work has not ended.</summary>
    public MemberState? StoppingOn { get; init; }

    /// <summary>A healthy name's move or start is no problem.</summary>
    public bool HasProblem => Phase switch
    {
        NamePhase.Running => false,
        NamePhase.Starting or null => Failures > 0 || StoppingOn is not null,
        _ => true,
    };

    /// <summary>
    /// Thousands of names can lose their owner at once. They must not hide the few that need an operator.
    /// </summary>
    private int Rank => this switch
    {
        { Phase: NamePhase.SetAside } => 0,
        { Phase: NamePhase.Unowned or NamePhase.UnknownToOwner } => 2,
        { HasProblem: true } => 1,
        { Failures: > 0 } => 3,
        { Phase: not NamePhase.Running } => 4,
        _ => 5,
    };

    /// <summary>Returns the state in words that can follow "it is".</summary>
    public string Describe() => Phase switch
    {
        NamePhase.SetAside => "set aside",
        NamePhase.Stopping => "stopping",
        _ when StoppingOn is { } former => $"still stopping on '{former.Name}'",
        NamePhase.Running => "running",
        NamePhase.Starting => "starting",
        NamePhase.Failing => "failing",
        NamePhase.Held => "still stopping on its former owner",
        NamePhase.UnknownToOwner => "not in its owner's list",
        NamePhase.Unowned => "without an owner",
        _ when Failures > 0 => "on a new owner after a failure",
        _ => "not yet reported by its owner",
    };
}
