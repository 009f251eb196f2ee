using Tenure.Groups;
using Tenure.Protocols.Groups;

namespace Tenure;

/// <content>The states of names, for display.</content>
public sealed partial class PartitionGroup
{
    internal StatusReader Status => new(_election);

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
