using System.Text.Json;
using System.Text.Json.Serialization;
using Tenure.Dashboard;

namespace Tenure.AspNetCore;

/// <summary>
/// Everything that the page shows of an application. The problems and refused writes are those of the replica that responds.
/// Those of the others are in their reports.
/// </summary>
internal sealed record ApplicationState(
    string Application,
    string Replica,
    DateTimeOffset Now,
    bool IsReadOnly,
    IReadOnlyList<ProblemRow> Problems,
    JobPage Jobs,
    IReadOnlyList<FormerJobRow> FormerJobs,
    GroupPage Groups,
    ElectionPage Elections,
    IReadOnlyList<RefusedRow> Refused,
    DateTimeOffset RefusedSince,
    ReplicaPage Replicas)
{
    /// <summary>How many tenants have a problem, in a job or in a group. Each counts once.</summary>
    public int TenantProblems { get; init; }

    /// <summary>Null unless the replicas are an embedded cluster.</summary>
    public MemberList? Embedded { get; init; }

    public bool HidesOutputAndMessages { get; init; }
}

/// <summary>A problem of an election, a group or a job set. Most kinds are those of the health check.</summary>
internal sealed record ProblemRow(string Name, string Kind, string Message)
{
    public static ProblemRow Unreachable(string name, Exception error) =>
        new(name, ElectionProblem.ServiceUnreachable, OneLine.Of(error.Message));
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    UseStringEnumConverter = true,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(ApplicationState))]
[JsonSerializable(typeof(JobDetails))]
[JsonSerializable(typeof(RepairView))]
[JsonSerializable(typeof(BulkResult))]
[JsonSerializable(typeof(ActionRequest))]
internal sealed partial class ApplicationJson : JsonSerializerContext;
