using Microsoft.Extensions.DependencyInjection.Extensions;
using Tenure;
using Tenure.AspNetCore;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Lets the leader of an election, or the owners in a group, serve endpoints.</summary>
public static class LeaderEndpointsLeaderElectionBuilderExtensions
{
    /// <summary>
    /// Campaigns, and serves the endpoints with <c>RequireLeader</c> while this replica leads. The other replicas
    /// send such requests to the leader's <see cref="LeaderElectionOptions.Address"/>, by default that of its web server.
    /// </summary>
    /// <exception cref="ArgumentException">The timeout is not between a millisecond and an hour.</exception>
    public static LeaderElectionBuilder ServeLeaderEndpoints(
        this LeaderElectionBuilder builder, Action<LeaderEndpointOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        string name = builder.Name;
        LeaderGate gate = new(AddRouter(builder, nameof(ServeLeaderEndpoints), configure).Timeout);
        builder.Services.AddSingleton(provider => new LeaderRoute(
            name, provider.Election(name), provider.GetRequiredKeyedService<ILeaderStatus>(name), gate));
        return builder.Add(new LeaderWork(
            (_, leadership, lost) => gate.RunAsync(leadership, lost),
            hosted => AddressProblem(hosted.Services, name, nameof(ServeLeaderEndpoints))));
    }

    /// <summary>
    /// Serves the endpoints with <c>RequireOwner</c> for the keys that this member owns, and sends other requests to their owner.
    /// A member's <see cref="LeaderElectionOptions.Address"/> is by default that of its web server. A host with
    /// <c>ObserveGroup</c> only sends requests on.
    /// </summary>
    /// <exception cref="ArgumentException">The timeout is not between a millisecond and an hour.</exception>
    public static LeaderElectionBuilder ServeOwnerEndpoints(
        this LeaderElectionBuilder builder, Action<LeaderEndpointOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        string name = builder.Name;
        AddRouter(builder, nameof(ServeOwnerEndpoints), configure);
        builder.Services.AddSingleton(provider => new OwnerRoute(
            provider.GetRequiredKeyedService<PartitionGroup>(name), isGateway: !builder.Registration.Workload!.Leads));
        builder.Services.AddOptions<LeaderEndpointOptions>(name).ValidateOnStart().Configure<IServiceProvider>((_, provider) =>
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
        if (options.Timeout < TimeSpan.FromMilliseconds(1) || options.Timeout > TimeSpan.FromHours(1))
            throw new ArgumentException(
                $"Election '{name}': {nameof(options.Timeout)}: {options.Timeout} must be between a millisecond and an hour.",
                nameof(configure));

        builder.Services.TryAddSingleton<ServerAddress>();
        builder.UseDefaultAddress(provider => FindAddress(provider, builder.Registration, method));
        builder.Services.AddHttpForwarder();
        RoutingStartupFilter.AddTo(builder.Services);
        builder.Services.AddKeyedSingleton(name, (provider, _) => ActivatorUtilities.CreateInstance<Forwarder>(provider, options));
        builder.Services.AddKeyedSingleton(name, (provider, _) => new Router(
            provider.GetRequiredKeyedService<Forwarder>(name), options, provider.Election(name).Options.Address));
        return options;
    }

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

    /// <summary>A test's host listens on no address.</summary>
    private static bool IsTest(IServiceProvider provider) => provider.GetService<BackendOverride>() is not null;

    private static string NoAddress(string method) =>
        $"{nameof(LeaderElectionOptions.Address)}: {method} needs the URL at which the other replicas reach this one, such as "
        + "http://10.0.0.5:8080. Set it in AddLeaderElection, or give the server a fixed port in ASPNETCORE_URLS or Kestrel:Endpoints.";
}
