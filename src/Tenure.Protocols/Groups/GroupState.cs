using System.Collections.Immutable;

namespace Tenure.Protocols.Groups;

/// <summary>The content of a group's record: its members, and the owner of each partition.</summary>
/// <param name="Layout">What the members must agree on.</param>
/// <param name="FormerCounts">The counts from which the group has grown. Members that are configured with one may still join.</param>
/// <param name="Version">Higher after each write. It is the token of all work that starts from this state.</param>
/// <param name="RestartThreshold">Work whose token is not above this number must restart.</param>
/// <param name="Members">The members, the oldest first.</param>
/// <param name="Owners">For each partition its owner's seat, or <see cref="Nobody"/>.</param>
/// <param name="Successors">For each partition the seat to which its owner shall give it, or <see cref="Nobody"/>.</param>
/// <param name="InSync">For each partition with replicas, those that may own it. Empty until it first has an owner.</param>
/// <param name="Events">The last changes, the oldest first. They are for people; no rule depends on them.</param>
internal sealed record GroupState(
    GroupLayout Layout,
    ImmutableArray<int> FormerCounts,
    long Version,
    long RestartThreshold,
    ImmutableArray<MemberState> Members,
    ImmutableArray<byte> Owners,
    ImmutableArray<byte> Successors,
    ImmutableArray<ImmutableArray<Guid>> InSync,
    ImmutableArray<GroupEvent> Events)
{
    public const byte Nobody = byte.MaxValue;

    /// <summary>The state of a group whose record does not exist.</summary>
    public static readonly GroupState Empty = new(GroupLayout.None, [], 0, 0, [], [], [], [], []);

    public MemberState? MemberAt(int seat) => Members.FirstOrDefault(member => member.Seat == seat);

    /// <summary>Whether a member with this layout may join.</summary>
    public bool Admits(GroupLayout layout) =>
        Layout == GroupLayout.None || Layout == layout || FormerCounts.Any(count => Layout with { Count = count } == layout);
}

/// <summary>A member of a group. Its seat and that seat's token identify it, so two members can have the same name.</summary>
/// <param name="Seat">The number of the election that the member leads.</param>
/// <param name="Token">The token of that leadership.</param>
/// <param name="Name">The candidate's name, which may end with its address.</param>
/// <param name="Replica">The identity of the member's data.</param>
/// <param name="IsDraining">Whether the member gives its partitions away, and takes none.</param>
internal sealed record MemberState(byte Seat, long Token, string Name, Guid Replica, bool IsDraining = false)
{
    /// <summary>A hash of the seat and its token, which is never 0.</summary>
    public uint Id => (uint)SplitMix64.Mix(((ulong)Token << 8) | Seat) | 1;
}

/// <summary>A change of a group.</summary>
/// <param name="At">The writer's date, in Unix milliseconds.</param>
/// <param name="Kind">What has happened.</param>
/// <param name="Member">The name of the member that it happened to; empty if there is none.</param>
/// <param name="Partitions">How many partitions it affected.</param>
internal sealed record GroupEvent(long At, GroupEventKind Kind, string Member, int Partitions);

/// <summary>The numbers are stored, and are those of the library's public <c>GroupChangeReason</c>.</summary>
internal enum GroupEventKind
{
    Joined = 1,
    Left,
    Expired,
    Drained,
    Resumed,
    Assigned,
    Rebalanced,
    GivenBack,
    Grown,
    TokensRaised,
    OwnerChosen,
}
