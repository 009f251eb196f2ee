using System.Collections.Immutable;

namespace Tenure.Protocols.Groups;

/// <summary>How a process takes part in a group.</summary>
/// <param name="Layout">The layout that the process expects.</param>
/// <param name="SettleTime">How long the members must be unchanged before the group is rebalanced.</param>
/// <param name="MaxPause">The longest pause before failed work restarts.</param>
/// <param name="TokensAbove">All tokens of this member are above this number.</param>
internal sealed record MemberSettings(GroupLayout Layout, TimeSpan SettleTime, TimeSpan MaxPause, long TokensAbove = 0)
{
    /// <summary>The in-sync sets that the process has last read in an earlier membership.</summary>
    public ImmutableArray<ImmutableArray<Guid>> KnownInSync { get; init; } = [];

    /// <summary>The <see cref="MemberState.Id"/> of the process's last memberships.</summary>
    public ImmutableArray<uint> FormerIds { get; init; } = [];

    /// <summary>How often the members read their lists of names.</summary>
    public TimeSpan NamesInterval { get; init; }

    /// <summary>A name that has not run for this long is reported.</summary>
    public TimeSpan MissingAfter { get; init; }

    /// <summary>How long a name that ends its process is first set aside; zero if none is.</summary>
    public TimeSpan SetAsideTime { get; init; }

    /// <summary>Whether this member counts no crash. It still respects those that other members have counted.</summary>
    public bool IgnoresCrashes { get; init; }

    /// <summary>The user's limit for the starts of names.</summary>
    public int? StartsPerSecond { get; init; }

    /// <summary>The longest time over which a member spreads the batches of names that it gives away.</summary>
    public TimeSpan MaxMoveTime { get; init; }
}

/// <summary>Why a membership is over. The driver then ends all work, and gives up the seat.</summary>
internal enum MemberEnd
{
    Left,

    /// <summary>The record no longer lists the member.</summary>
    Removed,

    /// <summary>The record's version has gone back.</summary>
    Restored,

    /// <summary>The group has another layout.</summary>
    Refused,
}
