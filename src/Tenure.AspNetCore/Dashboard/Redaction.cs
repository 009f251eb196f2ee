using Microsoft.AspNetCore.Http;
using Tenure.Dashboard;
using Tenure.Jobs;
using Tenure.Replicas;

namespace Tenure.AspNetCore;

/// <summary>
/// Takes the output of runs, and each text that can quote an exception, out of the API's responses. It does not rely on what is
/// stored, because the options of other replicas and pages decide that.
/// </summary>
internal static class Redaction
{
    private const string Hidden = "this page hides messages";

    public static ApplicationState Of(ApplicationState state) => state with
    {
        HidesOutputAndMessages = true,
        Problems = [.. state.Problems.Select(problem => problem with { Message = Describe(problem.Kind) })],
        Jobs = state.Jobs with { Rows = [.. state.Jobs.Rows.Select(Of)] },
        Groups = state.Groups with { Rows = [.. state.Groups.Rows.Select(group => group with { Error = Hide(group.Error) })] },
        Elections = state.Elections with { Rows = [.. state.Elections.Rows.Select(row => row with { Error = Hide(row.Error) })] },
        Replicas = new(
            [.. state.Replicas.Rows.Select(row => row with { Report = Of(row.Report) })],
            state.Replicas.Note is null ? null : "Other replicas and their problems may be missing."),
    };

    public static JobDetails Of(JobDetails details) => details with
    {
        Job = Of(details.Job),
        Runs = [.. details.Runs.Select(run => run with { Message = null, Output = null })],
    };

    public static BulkResult Of(BulkResult result) =>
        result with { Omissions = [.. result.Omissions.Select(omission => omission with { Reason = Hidden })] };

    public static RepairView Of(RepairView plan) => plan with { Steps = [.. plan.Steps.Select(Of)] };

    /// <summary>Returns a refusal's message without the backend's details. Only 409 and 503 can have any.</summary>
    public static string Of(RefusalException refusal) => refusal.Status switch
    {
        _ when refusal.IsSafe => refusal.Message,
        StatusCodes.Status409Conflict => $"The request was refused, and {Hidden}. The replica's log has the reason of an action.",
        StatusCodes.Status503ServiceUnavailable => $"The backend has failed, and {Hidden}. An action may have taken effect.",
        _ => refusal.Message,
    };

    private static JobRow Of(JobRow job) => job with
    {
        Note = Hide(job.Note),
        Tenants = job.Tenants is { } tenants ? tenants with { Rows = [.. tenants.Rows.Select(Of)] } : null,
    };

    private static ReplicaReport? Of(ReplicaReport? report) => report is null
        ? null
        : report with { Problems = [.. report.Problems.Select(problem => problem with { Message = Describe(problem.Kind) })] };

    private static RepairStep Of(RepairStep step) =>
        step.Problem == JobFinding.Unreadable ? new(step.Target, step.Name, step.Problem, Describe(step.Problem), step.Action) : step;

    private static string Describe(string kind) => $"{kind} ({Hidden})";

    private static string? Hide(string? message) => message is null ? null : Hidden;
}
