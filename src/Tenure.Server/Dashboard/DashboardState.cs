using System.Text.Json;
using System.Text.Json.Serialization;
using Tenure.Dashboard;

namespace Tenure.Server.Dashboard;

/// <summary>Everything that the page shows. The page knows these names.</summary>
/// <param name="Self">The member that was queried.</param>
/// <param name="LostAt">Since when no member that responds knows a leader; null if one of them does.</param>
/// <param name="ElectionsSince">Since when the histories of the elections are complete; null if the cluster has not responded
/// since the member's start.</param>
/// <param name="RefusedSince">Since when the list of refused writes is complete; null if nobody knows.</param>
/// <param name="HasUsers">Whether users are enabled. Then the page shows no elections, jobs or groups: it has no login.</param>
internal sealed record DashboardState(
    string Self,
    DateTimeOffset Now,
    DateTimeOffset? ElectionsSince,
    IReadOnlyList<MemberRow> Members,
    IReadOnlyList<ClusterLeadership> Leaderships,
    DateTimeOffset? LostAt, ElectionPage Elections, IReadOnlyList<RefusedRow> Refused, DateTimeOffset? RefusedSince, bool HasUsers,
    JobPage Jobs, GroupPage Groups);

/// <param name="Problem">Why the other values are old or missing; null if they are new.</param>
internal sealed record MemberRow(
    string Id,
    string Name,
    bool IsLearner,
    bool IsSilent,
    string? Problem,
    string? Role,
    ulong Term,
    string? Leader,
    ulong Commit,
    ulong Applied,
    long LogBytes,
    DateTimeOffset? StartedAt, IReadOnlyList<IncidentEntry> Troubles, MemberHealth? Health);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, UseStringEnumConverter = true)]
[JsonSerializable(typeof(DashboardState))]
[JsonSerializable(typeof(JobDetails))]
[JsonSerializable(typeof(MemberReport))]
internal sealed partial class DashboardJson : JsonSerializerContext;
