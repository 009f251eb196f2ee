using Tenure.Raft;
using Tenure.Raft.Rosters;

namespace Tenure.Node.Members;

/// <summary>Fills an <see cref="Introduction"/> with the state of a node.</summary>
internal static class Introductions
{
    public static Introduction With(this Introduction replica, NodeStatus status, MemberTable table) => replica with
    {
        Cluster = status.ClusterId,
        Last = status.Last,
        Members = MembersOf(table.Configuration, table),
        Leads = status.Role == Role.Leader,
        Lag = status.Lag,
        Fault = ConditionText.Of(status.Condition).FirstOrDefault()?.Predicate,
    };

    public static Introduction InResponseTo(this Introduction own, Introduction caller, MemberTable table) => own with
    {
        HasRemovedCaller = caller.Cluster == own.Cluster ? table.Removed.Contains(caller.Id) : table.Replaces(caller.Cluster),
    };

    public static KnownMember[] MembersOf(Configuration configuration, MemberTable names) =>
    [
        .. configuration.Members.ToArray().Select(member => new KnownMember(
            member.Id,
            names.Members.FirstOrDefault(named => named.Id == member.Id)?.Name ?? "",
            MemberContext.Read(member.Context)[0],
            !member.IsLearner)),
    ];
}
