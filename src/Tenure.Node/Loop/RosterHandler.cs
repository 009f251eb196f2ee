using Tenure.Node.Members;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Raft.Rosters;

namespace Tenure.Node.Loop;

/// <summary>
/// Lets the leader of an embedded cluster follow the <see cref="MemberPlan"/>. A change is decided and begun in one step, so
/// it is never applied to another configuration. If the protocol refuses it, the next report tries again.
/// </summary>
internal sealed class RosterHandler(RaftNode raft, Effects effects, AppliedState applied)
{
    public void Handle(RosterReported report, MonotonicTime now)
    {
        if (raft.Role != Role.Leader) return;
        MemberTable table = applied.Members;
        // An id must never return, and the applied table must know of each removal for that.
        if (!table.Configuration.Members.ToArray().All(member => raft.Configuration.Contains(member.Id))) return;
        IEnumerable<Introduction> others = report.Others.Where(other => !table.Removed.Contains(other.Id));
        MemberPlan plan = new(report.Own, others, Introductions.MembersOf(raft.Configuration, table), ActivityOf);
        if (plan.Next(address => MemberContext.Write([address])) is { } change) raft.TryChange(change, now, effects);

        Activity ActivityOf(NodeId member) =>
            raft.IsSilent(member, now - MemberPlan.ForgetAfter) ? Activity.LongSilent
            : raft.IsSilent(member, now) ? Activity.Silent
            : raft.DurableIndexOf(member) > LogIndex.Zero ? Activity.Replicating
            : Activity.Unknown;
    }
}
