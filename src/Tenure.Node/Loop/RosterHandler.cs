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
        // With an overdue deadline, this leader may be about to notice that it has lost its quorum.
        if (raft.Role != Role.Leader || raft.NextDeadline <= now) return;
        // A replica that was removed before it had a log is added again. Only then does it join, learn of its removal, and start over.
        MemberPlan plan = new(report.Own, report.Others, Introductions.MembersOf(raft.Configuration, applied.Members), ActivityOf);
        if (plan.Next(address => MemberContext.Write([address])) is { } change) raft.TryChange(change, now, effects);

        Activity ActivityOf(NodeId member) =>
            raft.IsSilent(member, now - MemberPlan.ForgetAfter) ? Activity.LongSilent
            : raft.IsSilent(member, now) ? Activity.Silent
            : raft.DurableIndexOf(member) > LogIndex.Zero ? Activity.Replicating
            : Activity.Unknown;
    }
}
