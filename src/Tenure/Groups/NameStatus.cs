using Tenure.Protocols.Groups;

namespace Tenure;

/// <summary>The names of a group, as its members have reported them. It is for display, and lags by seconds.</summary>
public sealed class NamesSnapshot
{
    internal NamesSnapshot(NameTable table)
    {
        Names = [.. table.Rows.Order(NameRow.ProblemsFirst).Select(row => new NameStatus(row))];
        UnreportedMembers = [.. table.Incomplete.Select(member => new GroupMember(member))];
    }

    /// <summary>The names, those with a problem first.</summary>
    public IReadOnlyList<NameStatus> Names { get; }

    /// <summary>
    /// The members whose names are missing, wholly or in part. Such a member has just joined, or its status records are
    /// forbidden or full. Its work is not affected.
    /// </summary>
    public IReadOnlyList<GroupMember> UnreportedMembers { get; }
}

/// <summary>What happens to one name of a group.</summary>
public sealed class NameStatus
{
    private readonly NameRow _row;

    internal NameStatus(NameRow row) => _row = row;

    /// <summary>The name, as the list has it.</summary>
    public string Name => _row.Name;

    /// <summary>Null if the name has no owner, or if that member has lost its lease.</summary>
    public GroupMember? Owner => _row.Owner is { } owner ? field ??= new(owner) : null;

    /// <summary>Whether the name's work runs, or why it does not.</summary>
    public NameState State => (NameState?)_row.Phase ?? NameState.Unreported;

    /// <summary>When the state began, by a member's clock; null if that is unknown.</summary>
    public DateTimeOffset? Since => _row.Since is { } date ? DateTimeOffset.FromUnixTimeMilliseconds(date) : null;

    /// <summary>How often the work has failed on the member that reports it.</summary>
    public int Failures => _row.Failures;

    /// <summary>The type of the work's last exception. Its message is only in that member's log.</summary>
    public string? Error => _row.Error;

    /// <summary>When a name that is set aside starts again; null in all other states.</summary>
    public DateTimeOffset? SetAsideUntil =>
        _row.SetAsideUntil is { } date ? DateTimeOffset.FromUnixTimeMilliseconds(date) : null;

    /// <summary>The name and its state.</summary>
    public override string ToString() => $"'{Name}' is {_row.Describe()}";
}

/// <summary>Whether the work of a name runs, or why it does not.</summary>
public enum NameState
{
    /// <summary>The name has moved, and its new owner has not reported it.</summary>
    Unreported,

    /// <summary>The work runs, or has returned and will be called again.</summary>
    Running = NamePhase.Running,

    /// <summary>The work waits for its turn, or for its fences.</summary>
    Starting = NamePhase.Starting,

    /// <summary>The work has failed, and will restart.</summary>
    Failing = NamePhase.Failing,

    /// <summary>The work was cancelled, and has not ended.</summary>
    Stopping = NamePhase.Stopping,

    /// <summary>The work has not ended on a former owner, so it cannot start.</summary>
    Held = NamePhase.Held,

    /// <summary>The work is suspected of ending its process. See <see cref="PartitionGroup.ReleaseAsync"/>.</summary>
    SetAside = NamePhase.SetAside,

    /// <summary>Another member lists the name, but its owner does not.</summary>
    UnknownToOwner = NamePhase.UnknownToOwner,

    /// <summary>No running member owns the name.</summary>
    Unowned = NamePhase.Unowned,
}
