using Tenure.Dashboard;
using Tenure.Node;
using Tenure.Node.Observation;
using Tenure.Raft;
using Tenure.Server.Maintenance;

namespace Tenure.Server.Dashboard;

/// <summary>What a member says about itself. The member that somebody queries collects the reports of all.</summary>
/// <param name="Id">The member's id in hexadecimal, as everywhere on the dashboard.</param>
/// <param name="Now">The time by the member's own clock, with which the times in the report can be corrected.</param>
/// <param name="WatchedSince">Since when the member knows all refused writes; null if it does not watch yet.</param>
internal sealed record MemberReport(
    string Id,
    DateTimeOffset Now,
    DateTimeOffset StartedAt,
    Role Role,
    ulong Term,
    string? Leader,
    ulong Commit,
    ulong Applied,
    long LogBytes,
    IReadOnlyList<RoleEntry> Roles, IReadOnlyList<IncidentEntry> Troubles, DateTimeOffset? WatchedSince, IReadOnlyList<RefusedRow> Refused)
{
    public MemberHealth? Health { get; init; }

    public static MemberReport Of(ClusterNode node, StoreWatch store, SpaceQuota quota, DateTimeOffset now)
    {
        NodeStatus status = node.Status;
        return new MemberReport(
            $"{status.Member}", now, node.Observer.StartedAt, status.Role, status.Term.Value, NameOf(status.Leader),
            status.Commit.Value, status.Applied.Value, status.LogBytes,
            [.. node.Observer.Roles.Select(ToEntry)],
            [.. node.Observer.Incidents.Select(failure => new IncidentEntry(failure.At, failure.Kind, failure.Length.TotalMilliseconds))],
            store.Since, node.Root.Access.IsEnabled ? [] : store.Refused())
        {
            Health = new MemberHealth(
                ConditionText.Of(status.Condition & ~MemberCondition.NoLeader).FirstOrDefault()?.Predicate,
                node.Root.Size,
                quota.Bytes,
                AlarmNames.Active(node.Root, quota)),
        };
    }

    /// <summary>Corrects all times by the difference between the member's clock and the reader's.</summary>
    public MemberReport Shifted(TimeSpan difference) => this with
    {
        Now = Now + difference,
        StartedAt = StartedAt + difference,
        Roles = [.. Roles.Select(entry => entry with { At = entry.At + difference })],
        Troubles = [.. Troubles.Select(failure => failure with { At = failure.At + difference })],
        WatchedSince = WatchedSince + difference,
        Refused = [.. Refused.Select(row => row with { First = row.First + difference, Last = row.Last + difference })],
    };

    private static RoleEntry ToEntry(RoleRecord record)
    {
        RoleChange change = record.Change;
        return new RoleEntry(
            record.At,
            change.Role,
            change.Term.Value,
            NameOf(change.Leader),
            change.Cause,
            change.Silence?.TotalMilliseconds);
    }

    private static string? NameOf(NodeId member) => member == NodeId.None ? null : $"{member}";
}

/// <param name="Fault">What is wrong with the member itself, as a sentence without its subject; null if nothing is.</param>
/// <param name="QuotaBytes">Null if there is no quota.</param>
internal sealed record MemberHealth(string? Fault, long DataBytes, long? QuotaBytes, IReadOnlyList<string> Alarms);

/// <param name="Silence">For how many milliseconds the member had known of no live leader; null if it never had one.</param>
internal sealed record RoleEntry(DateTimeOffset At, Role Role, ulong Term, string? Leader, RoleCause Cause, double? Silence);

/// <param name="Milliseconds">How long it took, or by how much the clock jumped.</param>
internal sealed record IncidentEntry(DateTimeOffset At, IncidentKind Kind, double Milliseconds);
