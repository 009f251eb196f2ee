using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.AspNetCore.Http;
using Tenure.Leases;

namespace Tenure.AspNetCore;

/// <summary>Serves a request here, or sends it to the process that must serve it. It waits while there is none.</summary>
internal sealed class Router(RoutingContext routing, Forwarder forwarder, HostStop stop)
{
    private const string AmbiguousPort = "it cannot be forwarded safely, because the replicas have several ports and no Address";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>How long the router waits before it connects again to a process that refused, in case it was only starting.</summary>
    private static readonly TimeSpan ReconnectInterval = TimeSpan.FromSeconds(1);

    /// <summary>One for the election, or for each seat.</summary>
    private readonly ConcurrentDictionary<LeaseTracker, LeaseCheck> _leases = [];

    private LeaderEndpointOptions Options => routing.Options;

    public async Task InvokeAsync(HttpContext context, RequestDelegate handle, IRouteTarget target)
    {
        if (context.Request.Headers.ContainsKey(target.Mark.Header) && !routing.MayReceive(context))
        {
            await UnavailableAsync(context, target, AmbiguousPort);
            return;
        }

        Arrival.Of(context).Endpoint.Invoked();
        WaitBudget budget = WaitBudget.Take(context, target.Mark, routing.WaitLimit);
        long sentBy = target.Mark.Take(context.Request);
        (long Number, long At) failed = default;
        Location? location;
        string? leaseProblem;
        do
        {
            location = target.Locate();
            leaseProblem = null;
            switch (location)
            {
                case Location.Here(var requests):
                    routing.Copies.Routed();
                    await ServeAsync(context, handle, target, requests);
                    return;
                // An error page that requires the leader keeps the status of its error, which another replica would not know.
                case var _ when context.Response.StatusCode >= StatusCodes.Status400BadRequest:
                    return;
                case Location.Unknown(var detail):
                    await context.WriteProblemAsync(StatusCodes.Status404NotFound, detail);
                    return;
                case Location.Unavailable(var reason):
                    await UnavailableAsync(context, target, reason);
                    return;
                case Location.Elsewhere(var address, var number) elsewhere
                    when number > sentBy && (number != failed.Number || Stopwatch.GetElapsedTime(failed.At) > ReconnectInterval):
                    leaseProblem = await FindLeaseProblemAsync(context.Request, target, elsewhere);
                    if (leaseProblem is not null) break;
                    routing.Copies.Routed();
                    if (await TrySendAsync(context, target, address, number, budget)) return;
                    failed = (number, Stopwatch.GetTimestamp());
                    break;
            }

            target.Refresh();
            await Task.Delay(PollInterval, context.RequestAborted);
        }
        while (budget.Left > TimeSpan.Zero && !stop.IsAlmostOver);

        string? obstacle = failed.Number > 0 ? $"its {target.Role} cannot be reached" : leaseProblem;
        string problem = obstacle ?? target.ReasonToWait(wasSentHere: sentBy > 0);
        // Containers on different machines may find the same address for themselves, and then forward to themselves.
        if (location is Location.Elsewhere(Uri published, _) && published == routing.Address)
            problem += $". The {target.Role} has published this replica's address, but each replica needs an Address of its own";
        // A request that was sent here may have had little time left.
        if (location is Location.Elsewhere(var unreached, _) && obstacle is not null && sentBy == 0)
            routing.Monitor.Failed(unreached, problem);
        await UnavailableAsync(context, target, problem);
    }

    /// <summary>Returns null if the address may be used. A copy of the store has the addresses of the original's replicas.</summary>
    private async ValueTask<string?> FindLeaseProblemAsync(HttpRequest request, IRouteTarget target, Location.Elsewhere location)
    {
        LeaseCheck check = _leases.GetOrAdd(location.Lease, static (lease, shared) => new LeaseCheck(lease, shared), routing);
        LeaseState state = await check.CheckAsync(location.Holder);
        if (state == LeaseState.Unconfirmed && location.Address is { Scheme: "http" or "https" } address)
            check.Compare(location.Holder, forwarder.PrepareStampRequest(request, address));
        return state switch
        {
            LeaseState.Alive => null,
            LeaseState.NotHeld => $"the lease of its {target.Role} has ended",
            LeaseState.Unconfirmed => $"this process has seen no renewal of its {target.Role}'s lease",
            _ => $"the lease of its {target.Role} cannot be read",
        };
    }

    private async Task<bool> TrySendAsync(
        HttpContext context, IRouteTarget target, Uri? address, long number, WaitBudget budget)
    {
        HttpRequest request = context.Request;
        if (address is not { Scheme: "http" or "https" })
        {
            await UnavailableAsync(context, target, $"its {target.Role} has published no HTTP address");
            return true;
        }

        bool sendsPathBase = Options.ForwardPathBase ?? target.NeedsPathBase(request.PathBase);
        Destination destination = sendsPathBase
            ? Destination.WithPathBase(request, address, routing.Address)
            : Destination.WithoutPathBase(request, address);
        bool hasSamePaths = sendsPathBase && address.AbsolutePath == "/" && routing.Address?.AbsolutePath == "/";
        // An endpoint that has run here must not run again.
        bool restoresPath = hasSamePaths && !Arrival.Of(context).Endpoint.FollowsEffect;
        if (!Options.Redirect)
            return await TryForwardAsync(context, target, destination with { RestoresPath = restoresPath }, number, budget);
        string location = destination.Url + target.Mark.AddTo(request.QueryString, number);
        context.Response.Redirect(location, permanent: false, preserveMethod: true);
        return true;
    }

    private async Task<bool> TryForwardAsync(
        HttpContext context, IRouteTarget target, Destination destination, long number, WaitBudget budget)
    {
        if (!routing.HasBodyToForward(context))
        {
            await UnavailableAsync(context, target, "it cannot be forwarded, because middleware has read its body without EnableBuffering");
            return true;
        }

        if (!destination.RestoresPath) routing.WarnIfRewritten(context);
        ForwardResult result = await forwarder.ForwardAsync(context, destination, target.Mark, number, budget);
        if (result == ForwardResult.Unsent) return false;
        if (result == ForwardResult.Refused)
        {
            routing.Monitor.Failed(destination.Address, AmbiguousPort);
            await UnavailableAsync(context, target, AmbiguousPort);
            return true;
        }

        routing.Monitor.Succeeded();
        if (context.GetForwarderErrorFeature() is not null && context.Response is { HasStarted: false, StatusCode: >= 500 and var failure })
        {
            context.Response.Clear();
            await context.WriteProblemAsync(
                failure, $"The {target.Role} of {target.Subject} did not respond. It may have served the request.");
        }

        return true;
    }

    /// <summary>The endpoint is leader work: it has the leadership, so its writes are fenced, and a loss cancels it.</summary>
    private async Task ServeAsync(HttpContext context, RequestDelegate handle, IRouteTarget target, OpenRequests requests)
    {
        Leadership leadership = requests.Leadership;
        IServiceProvider services = context.RequestServices;
        CancellationToken aborted = context.RequestAborted;
        using RequestAbort abort = new(context, requests, routing);
        try
        {
            Arrival.Of(context).Body?.StopKeeping();
            context.RequestAborted = abort.Token;
            context.RequestServices = LeaderRequestServices.Wrap(services, leadership);
            RunFlow.Begin(new RunContext(leadership));
            await handle(context);
            // The JSON writers take a cancelled request for a client that has left. They stop without an error, and the
            // server would end the partial body like a complete one.
            HttpResponse response = context.Response;
            bool mayBePartial = response.ContentLength is null && (response.HasStarted || response.ContentType is not null);
            if (mayBePartial && abort.Token.IsCancellationRequested && requests.IsLost) context.Abort();
        }
        catch (Exception exception) when (!context.Response.HasStarted && IsLoss(exception, requests))
        {
            context.RequestAborted = aborted;
            context.Response.Clear();
            await UnavailableAsync(context, target, "this replica lost the leadership during the request");
        }
        catch (InvalidCastException cast) when (WrapperCasts.Explain(cast, WorkServices.Of(leadership.Token)) is { } refusal)
        {
            throw refusal;
        }
        finally
        {
            context.RequestAborted = aborted;
            context.RequestServices = services;
            requests.Leave();
        }
    }

    private static bool IsLoss(Exception exception, OpenRequests requests) =>
        (exception is OperationCanceledException && requests.IsLost)
        || FenceRefusedException.FindIn(exception)?.Presented == requests.Leadership.Token;

    private static Task UnavailableAsync(HttpContext context, IRouteTarget target, string reason)
    {
        context.Response.Headers.RetryAfter = "1";
        return context.WriteProblemAsync(
            StatusCodes.Status503ServiceUnavailable, $"Only the {target.Role} of {target.Subject} serves this request, and {reason}.");
    }
}
