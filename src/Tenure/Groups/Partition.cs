using System.Globalization;
using Tenure.Groups;

namespace Tenure;

/// <summary>What one call of <see cref="IPartitionWork.RunAsync"/> is for: a numbered partition, or a name.</summary>
public sealed class Partition
{
    private readonly string? _name;

    /// <summary>Creates a partition for a unit test of a work.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="number">The partition's number.</param>
    /// <param name="name">The name, in a group of names.</param>
    public Partition(string group, int number, string? name = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(group);
        ArgumentOutOfRangeException.ThrowIfNegative(number);
        (Group, Number, _name) = (group, number, name);
    }

    /// <summary>The group's name.</summary>
    public string Group { get; }

    /// <summary>The partition's number, from 0. In a group of names it is the name's hash, which other names can share.</summary>
    public int Number { get; }

    /// <summary>The name from the list of <c>RunForEachName</c>. In other groups it is the number as text.</summary>
    public string Name => _name ?? Number.ToString(CultureInfo.InvariantCulture);

    /// <summary>Null unless the group is one of names.</summary>
    internal string? ListedName => _name;

    internal PartitionRun? Run { get; init; }

    /// <summary>
    /// Stores which other replicas have all confirmed data of this partition. Only they and this member can be its next owner.
    /// The group needs <see cref="GroupOptions.HasReplicas"/>.
    /// </summary>
    /// <remarks>
    /// Call it once before you confirm the first write. A replica that you add must have all confirmed data, and must receive
    /// each write that you confirm from the start of the call. A replica that you remove must receive them until the call has
    /// returned. After an exception, treat the replicas of both the old and the new set as followers.
    /// </remarks>
    /// <param name="followers">Up to six values of <see cref="GroupMember.ReplicaId"/>.</param>
    /// <param name="cancellationToken">Ends the wait. The set may still be stored.</param>
    /// <exception cref="InvalidOperationException">The group has no replicas.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled, or the partition's leadership has ended.</exception>
    public Task SetFollowersAsync(IEnumerable<Guid> followers, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(followers);
        return Run?.SetFollowersAsync([.. followers], cancellationToken)
            ?? throw new InvalidOperationException($"Partition '{this}' belongs to no group, so it cannot store followers.");
    }

    /// <summary>The scope of the partition's tokens, such as <c>orders/7</c>.</summary>
    public override string ToString() => $"{Group}/{Name}";
}
