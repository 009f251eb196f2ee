using Tenure.Groups;
using Tenure.Protocols.Groups;

namespace Tenure;

/// <content>The leases of members, and the states of names.</content>
public sealed partial class PartitionGroup
{
    internal StatusReader Status { get; }

    /// <summary>
    /// Returns whether a member's lease is alive in this process's backend. A snapshot also lists members that have
    /// crashed, and in a copy of the database those of the original, so call it before you use a member's address.
    /// </summary>
    /// <remarks>
    /// A positive result is cached until the lease could expire, or for three seconds if the service does not say when. Where
    /// candidates expire leases, as on Redis, the first call for a member waits until its lease is renewed or has expired.
    /// </remarks>
    /// <exception cref="LeaderElectionException">A request failed.</exception>
    /// <exception cref="NotSupportedException">The candidate cannot read other elections.</exception>
    public async Task<bool> IsAliveAsync(GroupMember member, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(member);
        CallerContext.Leave();
        return await Status.IsAliveAsync(member, cancellationToken);
    }

    /// <summary>
    /// Reads the owner and the state of each name in a group of <c>RunForEachName</c>. That takes at least two requests
    /// for each member, so use <see cref="Current"/> to route. A group without members has no names.
    /// </summary>
    /// <exception cref="LeaderElectionException">A request failed, or the group is of another kind.</exception>
    public async Task<NamesSnapshot> GetNamesAsync(CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        GroupState state = await ReadGroupAsync();
        MemberPages[] pages = await Status.ReadPagesAsync(state, cancellationToken);
        Func<MemberState, bool> hasLease = await Status.ReadLeasesAsync(state, cancellationToken);
        // Names may have moved during those reads.
        return new(NameTable.Merge(await ReadGroupAsync(), pages, hasLease));

        async Task<GroupState> ReadGroupAsync()
        {
            GroupState found = (await _record.ReadAsync(cancellationToken)).State;
            bool isKnown = found.Layout == GroupLayout.Names || found.Layout == GroupLayout.None;
            return isKnown ? found : throw Refuse($"it has {found.Layout}, and no names to show");
        }
    }
}
