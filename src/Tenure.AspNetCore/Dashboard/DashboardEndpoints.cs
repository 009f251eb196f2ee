using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Tenure.Dashboard;
using Tenure.Jobs;
using Tenure.Replicas;

namespace Tenure.AspNetCore;

/// <summary>The page and its API as HTTP. They use neither the application's JSON options nor reflection.</summary>
internal sealed class DashboardEndpoints(IServiceProvider services, LocalReplica replica, bool isReadOnly, bool isRedacted)
{
    private static readonly TimeSpan ActionTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan BulkTimeout = TimeSpan.FromMinutes(10);

    private readonly ILogger _logger = services.GetRequiredService<ILogger<LeaderElection>>();
    private readonly ApplicationView _view = new(services, replica, isReadOnly);

    private delegate Task Change(string name, string verb, ActionRequest request, CancellationToken timeout);

    public void MapTo(IEndpointRouteBuilder group)
    {
        group.MapGet("", PageAsync);
        group.MapGet("api/state", Api(StateAsync));
        group.MapGet("api/job", Api(JobAsync));
        group.MapPost("api/jobs/{verb}", Api(http => ActAsync(http, ChangeJobAsync)));
        group.MapPost("api/groups/{verb}", Api(http => ActAsync(http, ChangeGroupAsync)));
        group.MapPost("api/replicas/{verb}", Api(http => ActAsync(http, _view.Replicas.ChangeAsync)));
        group.MapPost("api/failed-ticks/count", Api(CountFailedTicksAsync));
        group.MapPost("api/failed-ticks/{verb}", Api(ChangeFailedTicksAsync));
        group.MapPost("api/repair/plan", Api(PlanRepairAsync));
        group.MapPost("api/repair/apply", Api(RepairAsync));
    }

    private static Task PageAsync(HttpContext http)
    {
        foreach ((string name, string value) in PageFile.Application.Headers) http.Response.Headers[name] = value;
        http.Response.ContentType = PageFile.ContentType;
        return http.Response.WriteAsync(PageFile.Application.Html);
    }

    private RequestDelegate Api(RequestDelegate respond) => async http =>
    {
        foreach ((string name, string value) in PageFile.DataHeaders) http.Response.Headers[name] = value;
        try
        {
            SameOrigin.Require(http.Request);
            await respond(http);
        }
        catch (Exception exception) when (RefusalException.Of(exception) is { } refusal)
        {
            await http.WriteProblemAsync(refusal.Status, isRedacted ? Redaction.Of(refusal) : refusal.Message);
        }
    };

    private static string NameOf(ClaimsPrincipal user)
    {
        Claim? id =
            user.FindFirst("preferred_username") ?? user.FindFirst(ClaimTypes.NameIdentifier) ?? user.FindFirst("sub");
        string unknown = user.Identity?.IsAuthenticated == true ? "unnamed" : "anonymous";
        return OneLine.Of(user.Identity?.Name ?? id?.Value ?? unknown);
    }

    private async Task StateAsync(HttpContext http)
    {
        ApplicationState state = await _view.ReadAsync(PageQuery.Read(name => http.Request.Query[name]));
        await http.Response.WriteAsJsonAsync(isRedacted ? Redaction.Of(state) : state, ApplicationJson.Default.ApplicationState);
    }

    private async Task JobAsync(HttpContext http)
    {
        string name = (string?)http.Request.Query["name"] ?? throw ActionRequest.Missing("name");
        JobDetails details = await _view.Jobs.ReadDetailsAsync(name, http.Request.Query["set"]);
        await http.Response.WriteAsJsonAsync(isRedacted ? Redaction.Of(details) : details, ApplicationJson.Default.JobDetails);
    }

    private async Task ChangeJobAsync(string name, string verb, ActionRequest request, CancellationToken timeout)
    {
        ScheduledJob? former = verb == "remove" ? await _view.FormerJobs.OpenAsync(name, request.Set) : null;
        ScheduledJob job = former ?? await _view.Jobs.OpenAsync(name, request.Set);
        if (request.AllowRepeats) job = job.AllowRepeats();
        await OperatorActions.ApplyAsync(request.Expected is { } version ? job.IfUnchanged(version) : job, verb, request, timeout);
    }

    private async Task ChangeGroupAsync(string name, string verb, ActionRequest request, CancellationToken timeout)
    {
        PartitionGroup group = await _view.FindGroupAsync(name)
            ?? throw RefusalException.NotFound($"This application has no group '{name}'.");
        await OperatorActions.ApplyAsync(group, verb, request, timeout);
    }

    /// <summary>Responds with what an action on many ticks would do. It needs the right to act, because it reads every job.</summary>
    private async Task CountFailedTicksAsync(HttpContext http)
    {
        ActionRequest request = await ReadActionAsync(http);
        await RespondAsync(http, await ApplyToAllAsync(request, request.Action ?? "run-again", confirmed: null, http.RequestAborted));
    }

    private async Task ChangeFailedTicksAsync(HttpContext http)
    {
        ActionRequest request = await ReadActionAsync(http);
        long confirmed = request.FailedUntil
            ?? throw RefusalException.BadRequest("The request needs 'failedUntil', from the response to its count.");
        string verb = $"{http.Request.RouteValues["verb"]}";
        string action = request.Describe(verb == "run-again" ? "run-failed-ticks" : verb);
        string subject = OneLine.Of(request.Name ?? request.Set ?? "the application");
        BulkResult result = null!;
        await ApplyAsync(http, action, subject, BulkTimeout, async end => result = await ApplyToAllAsync(request, verb, confirmed, end));
        string user = NameOf(http.User);
        if (verb != "dismiss") _logger.DashboardRerun(user, result.Ticks, result.Jobs, result.OmittedJobs);
        await RespondAsync(http, result);
    }

    private async Task<BulkResult> ApplyToAllAsync(ActionRequest request, string verb, long? confirmed, CancellationToken timeout)
    {
        BulkAction bulk = new(OperatorActions.OnTicks(verb, request), _view.Cache.Now.ToUnixTimeMilliseconds())
        {
            IsCount = confirmed is null,
            Confirmed = confirmed,
            // Whoever names no job may not know of its pause, whose end would start the ticks much later.
            LeavesOutPaused = request.Name is null && verb != "dismiss",
        };

        // A cached catalog may lack the newest tenants.
        _view.Cache.Clear();
        foreach (var jobs in await _view.Jobs.FindAllAsync(request.Name, request.Set, request.Search ?? ""))
            await bulk.ApplyAsync(jobs.Key.Election, new JobCatalog(jobs.Key.Election), jobs, timeout);
        return BulkResult.Of(bulk);
    }

    private Task RespondAsync(HttpContext http, BulkResult result)
    {
        http.Response.StatusCode = StatusCodes.Status200OK;
        return http.Response.WriteAsJsonAsync(isRedacted ? Redaction.Of(result) : result, ApplicationJson.Default.BulkResult);
    }

    /// <summary>Responds with the plan of a repair. It needs the right to act, because it reads every job, and may campaign.</summary>
    private async Task PlanRepairAsync(HttpContext http)
    {
        RepairView plan = RepairView.Of(await PlanAsync(await ReadActionAsync(http), http.RequestAborted));
        await http.Response.WriteAsJsonAsync(isRedacted ? Redaction.Of(plan) : plan, ApplicationJson.Default.RepairView);
    }

    private async Task RepairAsync(HttpContext http)
    {
        ActionRequest request = await ReadActionAsync(http);
        string shown = request.Plan ?? throw ActionRequest.Missing("plan");
        await ApplyAsync(http, request.Describe("repair"), subject: "the application", BulkTimeout, async timeout =>
        {
            RepairPlan plan = await PlanAsync(request, timeout);
            if (RepairView.Of(plan).Plan != shown)
                throw new RefusalException(StatusCodes.Status409Conflict, "The plan has changed, so nothing was done. Check the new one.");
            if (await plan.ApplyAsync(timeout) == 0)
                throw new RefusalException(StatusCodes.Status409Conflict, "The plan has no step to apply.");
        });
    }

    private Task<RepairPlan> PlanAsync(ActionRequest request, CancellationToken cancellationToken) =>
        new TenureRepair(services).PlanAsync(request.Choices ?? RepairChoices.None, cancellationToken);

    private Task<ActionRequest> ReadActionAsync(HttpContext http) => isReadOnly
        ? throw new RefusalException(StatusCodes.Status403Forbidden, "This dashboard is read-only.")
        : ActionRequest.ReadAsync(http.Request);

    private async Task ActAsync(HttpContext http, Change change)
    {
        ActionRequest request = await ReadActionAsync(http);
        string name = request.Name ?? throw ActionRequest.Missing("name");
        string verb = $"{http.Request.RouteValues["verb"]}";
        await ApplyAsync(http, request.Describe(verb), OneLine.Of(name), ActionTimeout, timeout => change(name, verb, request, timeout));
    }

    private async Task ApplyAsync(HttpContext http, string action, string subject, TimeSpan limit, Func<CancellationToken, Task> apply)
    {
        string user = NameOf(http.User);

        // An action can have several writes, so it goes on if its user closes the page.
        using CancellationTokenSource timeout = new(limit);
        try
        {
            await apply(timeout.Token).WaitAsync(timeout.Token);
        }
        catch (Exception exception)
        {
            _logger.DashboardActionFailed(user, action, subject, (RefusalException.Of(exception) ?? exception).Message);
            throw;
        }
        finally
        {
            // After a refusal too, the page must show the new state.
            _view.Cache.Clear();
        }

        _logger.DashboardAction(user, action, subject);
        http.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
