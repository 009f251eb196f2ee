using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.AspNetCore;

/// <summary>What the parts that route the requests of one election share, and its rules for what forwarding would lose.</summary>
/// <remarks>
/// An unsigned request keeps the connection between its sender and its receiver. That is accepted with a warning, unless Tenure
/// has chosen the port of that connection among several, which may be the one for operators.
/// </remarks>
internal sealed class RoutingContext
{
    private readonly bool _isAddressPredicted;
    private bool _hasWarned;

    public RoutingContext(IServiceProvider services, string name, LeaderEndpointOptions options, bool isGateway)
    {
        Election = services.Election(name);
        Options = options;
        WaitLimit = options.WaitLimitIn(Election);
        IsGateway = isGateway;
        Ports = services.GetRequiredService<ServerPorts>();
        Failures = new FailureLog(name, Election.Context.Log, TimeProvider.System);
        Copies = new CopyReport(Election.Context, isGateway);
        Monitor = new ForwardingMonitor(Election.Health);
        Election.Health.SetMonitor(Monitor);
        _isAddressPredicted = services.GetRequiredService<ServerAddress>().IsPredicted(Address);
    }

    public LeaderElection Election { get; }

    public LeaderEndpointOptions Options { get; }

    /// <inheritdoc cref="LeaderEndpointOptions.Timeout"/>
    public TimeSpan WaitLimit { get; }

    /// <summary>Whether this host only observes the group, and has other middleware than its members.</summary>
    public bool IsGateway { get; }

    public ServerPorts Ports { get; }

    public FailureLog Failures { get; }

    public CopyReport Copies { get; }

    public ForwardingMonitor Monitor { get; }

    /// <summary>The address that this replica publishes.</summary>
    public Uri? Address => Election.Options.Address;

    /// <summary>Decides about a request that another process has forwarded, after this one's middleware.</summary>
    public bool MayReceive(HttpContext context)
    {
        Arrival arrival = Arrival.Of(context);
        if (arrival.IsRestored) return true;
        if (!IsPortCertain(arrival.Header("X-Forwarded-Proto"))) return false;
        // UseForwardedHeaders replaces the port with the address.
        bool hasSendersAddress = context.Connection.RemotePort == arrival.RemotePort;
        if (hasSendersAddress) WarnOnce();
        return true;
    }

    /// <summary>Whether a request may be forwarded without a signature. The receiver probably has this replica's ports.</summary>
    public bool MayForwardUnsigned(string scheme)
    {
        if (IsGateway) return true;
        if (!IsPortCertain(scheme)) return false;
        WarnOnce();
        return true;
    }

    /// <summary>
    /// Returns false, and logs why, if middleware has used up the request's body. Without a Content-Length, the receiver would take the
    /// rest of a body for all of it.
    /// </summary>
    public bool HasBodyToForward(HttpContext context)
    {
        if (Arrival.Of(context).Body is not { IsUsedUp: true }) return true;
        Failures.For(Election.Name).BodyUsedUp(Election.Name, EndpointName(context));
        return false;
    }

    /// <summary>Call it for a request whose receiver gets the present path. A gateway's changes are meant for the receiver.</summary>
    public void WarnIfRewritten(HttpContext context)
    {
        string arrived = Arrival.Of(context).Path.Value ?? "";
        string path = context.Request.Path.Value ?? "";
        bool differsOnlyInBase = arrived.Length >= path.Length
            && (context.Request.PathBase.Value + path).EndsWith(arrived, StringComparison.Ordinal);
        if (IsGateway || differsOnlyInBase) return;
        Failures.For(Election.Name).PathNotRestored(Election.Name, EndpointName(context));
    }

    private bool IsPortCertain(string? scheme)
    {
        if (!_isAddressPredicted || Ports.IsOnlyPort(Address!, scheme)) return true;
        Failures.For(Election.Name).PortIsAmbiguous(Election.Name);
        return false;
    }

    private void WarnOnce()
    {
        if (!Interlocked.Exchange(ref _hasWarned, true)) Election.Context.Log.ClientHidden(Election.Name);
    }

    public static string EndpointName(HttpContext context) => context.GetEndpoint()?.DisplayName ?? "unnamed endpoint";
}
