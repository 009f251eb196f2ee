using System.Text.Json;
using System.Text.Json.Serialization;
using Tenure.Protocols.Schedules;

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
    DateTimeOffset? StartedAt, IReadOnlyList<IncidentEntry> Troubles);

/// <param name="Total">How many elections there are in all.</param>
/// <param name="Found">How many of them match the search.</param>
internal sealed record ElectionPage(int Total, int Found, IReadOnlyList<ElectionRow> Rows);

/// <param name="Remaining">How many seconds the leader's lease still lasts; null if nobody knows now.</param>
/// <param name="History">The earlier leaders, newest first, if the page requested them.</param>
internal sealed record ElectionRow(
    string Name,
    string? Holder,
    long? Token,
    DateTimeOffset? Since,
    long? Remaining,
    long? Granted,
    int Waiting,
    IReadOnlyList<LeadershipRow>? History);

internal sealed record LeadershipRow(string Holder, long Token, DateTimeOffset? Since, DateTimeOffset? Until);

/// <param name="Total">How many jobs there are in all.</param>
/// <param name="Found">How many of them match the search.</param>
/// <param name="IsTruncated">Whether there are more records than were searched.</param>
internal sealed record JobPage(int Total, int Found, bool IsTruncated, IReadOnlyList<JobRow> Rows)
{
    public static readonly JobPage Empty = new(0, 0, IsTruncated: false, []);
}

/// <param name="Next">The next attempt or tick; null while the job is paused.</param>
internal sealed record JobRow(
    string Name, JobProblem? Problem, string? Expression, string? TimeZone, bool IsPaused, DateTimeOffset? Next, RunRow? Last);

internal sealed record RunRow(DateTimeOffset Started, long? Milliseconds, RunStatus Result, string? Error, int Attempt, string Runner);

internal enum JobProblem
{
    Unreadable,
    InFuture,
    Overdue,
    Failing,
}

/// <param name="Total">How many groups there are in all.</param>
/// <param name="Found">How many of them match the search.</param>
internal sealed record GroupPage(int Total, int Found, IReadOnlyList<GroupRow> Rows)
{
    public static readonly GroupPage Empty = new(0, 0, []);
}

/// <param name="Layout">Null if the record is damaged, or has a later format.</param>
/// <param name="Owners">The seat of each partition's owner; 255 if it has none.</param>
/// <param name="Successors">The seat to which each partition moves, or 255; null if none moves.</param>
/// <param name="Changes">The newest first.</param>
internal sealed record GroupRow(
    string Name,
    string? Layout,
    IReadOnlyList<GroupMemberRow> Members,
    byte[] Owners,
    byte[]? Successors,
    IReadOnlyList<GroupChangeRow> Changes);

internal sealed record GroupMemberRow(int Seat, string Name, bool IsDraining, bool HasLease);

internal sealed record GroupChangeRow(DateTimeOffset At, string Reason, int Partitions);

/// <param name="Holder">The former leader that wrote; null if this member has not seen its leadership.</param>
internal sealed record RefusedRow(
    string Election, string? Holder, long Token, string Key, DateTimeOffset First, DateTimeOffset Last, long Writes);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, UseStringEnumConverter = true)]
[JsonSerializable(typeof(DashboardState))]
[JsonSerializable(typeof(MemberReport))]
internal sealed partial class DashboardJson : JsonSerializerContext;
