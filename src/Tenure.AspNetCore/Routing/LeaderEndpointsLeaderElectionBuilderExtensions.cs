using Tenure;
using Tenure.AspNetCore;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Lets the leader of an election, or the owners in a group, serve endpoints.</summary>
public static class LeaderEndpointsLeaderElectionBuilderExtensions
{
    /// <summary>
    /// Campaigns, and serves the endpoints with <c>RequireLeader</c> while this replica leads. The other replicas
    /// send such requests to the leader's <see cref="LeaderElectionOptions.Address"/>, by default that of its web server.
    /// A replica without <c>RunWhileLeader</c> leads only while none with it takes part.
    /// </summary>
    /// <exception cref="ArgumentException">A timeout is not between a millisecond and an hour.</exception>
    public static LeaderElectionBuilder ServeLeaderEndpoints(
        this LeaderElectionBuilder builder, Action<LeaderEndpointOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        string name = builder.Name;
        LeaderGate gate = new(AddRouter(builder, nameof(ServeLeaderEndpoints), configure).DrainLimit);
        builder.Services.AddSingleton(provider => new LeaderRoute(
            name, provider.Election(name), provider.GetRequiredKeyedService<ILeaderStatus>(name), gate));
        return builder.Add(new LeaderWork(
            (services, leadership, lost) => gate.RunAsync(services.Election(name), leadership, lost),
            hosted => AddressProblem(hosted.Services, name, nameof(ServeLeaderEndpoints)))
        {
            Drains = true,
            OnlyServesRequests = true,
        });
    }

    /// <summary>
    /// Serves the endpoints with <c>RequireOwner</c> for the keys that this member owns, and sends other requests to their owner.
    /// A member's <see cref="LeaderElectionOptions.Address"/> is by default that of its web server. A host with
    /// <c>ObserveGroup</c> only sends requests on.
    /// </summary>
    /// <exception cref="ArgumentException">A timeout is not between a millisecond and an hour.</exception>
    public static LeaderElectionBuilder ServeOwnerEndpoints(
        this LeaderElectionBuilder builder, Action<LeaderEndpointOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        string name = builder.Name;
        LeaderEndpointOptions options = AddRouter(builder, nameof(ServeOwnerEndpoints), configure);
        builder.Services.AddSingleton(provider => new OwnerRoute(
            provider.GetRequiredKeyedService<PartitionGroup>(name), IsGateway(builder), options.DrainLimit));
        EarlyChecks.AddTo(builder.Services, provider =>
        {
            if (GroupProblem(provider, builder.Registration) is { } problem)
                throw new BrokenOptionsException(name, typeof(LeaderEndpointOptions), [$"Group '{name}': {problem}"]);
        });
        return builder;
    }

    private static LeaderEndpointOptions AddRouter(LeaderElectionBuilder builder, string method, Action<LeaderEndpointOptions>? configure)
    {
        string name = builder.Name;
        LeaderEndpointOptions options = new();
        configure?.Invoke(options);
        Check(nameof(options.Timeout), options.Timeout);
        Check(nameof(options.IdleTimeout), options.IdleLimit);
        Check(nameof(options.RequestDrainTimeout), options.DrainLimit);

        builder.Unbuilt.FindAddress = provider => FindAddress(provider, builder.Registration, method);
        builder.Services.AddHttpForwarder();
        RoutingStartupFilter.AddTo(builder.Services);
        builder.Services.AddKeyedSingleton(name, (provider, _) => new RoutingContext(provider, name, options, IsGateway(builder)));
        builder.Services.AddKeyedSingleton(
            name, (provider, _) => ActivatorUtilities.CreateInstance<Forwarder>(provider, Context(provider)));
        builder.Services.AddKeyedSingleton(name, (provider, _) => new Router(
            Context(provider), provider.GetRequiredKeyedService<Forwarder>(name), provider.GetRequiredService<HostStop>()));
        builder.Services.AddSingleton(provider => new SenderList(Context(provider).Election, Context(provider).Failures));
        return options;

        RoutingContext Context(IServiceProvider provider) => provider.GetRequiredKeyedService<RoutingContext>(name);

        void Check(string option, TimeSpan value)
        {
            if (value >= TimeSpan.FromMilliseconds(1) && value <= TimeSpan.FromHours(1)) return;
            throw new ArgumentException(
                $"Election '{name}': {option}: {value} must be between a millisecond and an hour.", nameof(configure));
        }
    }

    private static bool IsGateway(LeaderElectionBuilder builder) => !builder.Registration.Workload!.Leads;

    private static Uri? FindAddress(IServiceProvider provider, Registration registration, string method)
    {
        if (registration.Workload?.Leads != true || IsTest(provider)) return null;
        string name = registration.Name;
        string subject = $"{(registration.HasPartitions ? "Group" : "Election")} '{name}'";
        return provider.GetRequiredService<ServerAddress>().Find(
            name, () => new BrokenOptionsException(name, typeof(LeaderElectionOptions), [$"{subject}: {NoAddress(method)}"]));
    }

    private static string? GroupProblem(IServiceProvider provider, Registration registration)
    {
        if (!registration.HasPartitions)
            return $"{nameof(ServeOwnerEndpoints)} needs RunForEachPartition or RunForEachName, or ObserveGroup in a gateway.";
        return registration.Workload!.Leads ? AddressProblem(provider, registration.Name, nameof(ServeOwnerEndpoints)) : null;
    }

    private static string? AddressProblem(IServiceProvider provider, string election, string method) =>
        provider.Election(election).Options.Address is { Scheme: "http" or "https" } || IsTest(provider) ? null : NoAddress(method);

    /// <summary>Whether this is a test's host, which listens on no address.</summary>
    private static bool IsTest(IServiceProvider provider) => provider.GetService<BackendOverride>() is not null;

    private static string NoAddress(string method) =>
        $"{nameof(LeaderElectionOptions.Address)}: {method} needs the URL at which the other replicas reach this one, such as "
        + "http://10.0.0.5:8080. Set it in AddLeaderElection, or give the server a fixed port in ASPNETCORE_URLS or Kestrel:Endpoints.";
}
