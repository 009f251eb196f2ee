using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Tenure;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Runs existing hosted services on the leader only.</summary>
public static class HostedServiceLeaderElectionBuilderExtensions
{
    /// <summary>
    /// Runs a <see cref="BackgroundService"/> or another <see cref="IHostedService"/> only while this host leads. Use it in
    /// place of <c>AddHostedService</c>. The service is started for each leadership, and is stopped when the leadership ends.
    /// </summary>
    /// <remarks>
    /// If the container has a service of this type, such as a singleton, that one is started again each time. Otherwise each
    /// leadership gets a new one. An earlier <c>AddHostedService</c> for the type is replaced.
    /// </remarks>
    /// <typeparam name="TService">The hosted service. It finds its token in <see cref="Leadership.Current"/>.</typeparam>
    public static LeaderElectionBuilder RunWhileLeader<[DynamicallyAccessedMembers(
        DynamicallyAccessedMemberTypes.PublicConstructors)] TService>(
        this LeaderElectionBuilder builder)
        where TService : class, IHostedService
    {
        ArgumentNullException.ThrowIfNull(builder);
        ServiceDescriptor? replaced = builder.Services.LastOrDefault(IsHosted<TService>);
        foreach (ServiceDescriptor hosted in builder.Services.Where(IsHosted<TService>).ToArray()) builder.Services.Remove(hosted);
        if (replaced?.ImplementationInstance is TService instance) builder.Services.AddSingleton(instance);
        Func<IServiceProvider, object>? create = replaced?.ImplementationFactory;

        return builder.Add(new LeaderWork(RunAsync, FindProblem));

        Task RunAsync(WorkScope services, Leadership leadership, CancellationToken lost)
        {
            HostedServiceRun run = new(WorkActivator.Get<TService>(services, create), DrainTimeout(services));
            services.Own(run);
            return run.RunAsync(lost);
        }

        string? FindProblem(HostedElection election)
        {
            // A factory's registration may not name the type. The host has created its hosted services by now.
            if (election.Services.GetServices<IHostedService>().Any(hosted => hosted.GetType() == typeof(TService)))
            {
                return $"{typeof(TService).Name} is also added with AddHostedService or as an IHostedService, so every "
                    + "replica would run it. Remove that registration.";
            }

            string? constructorProblem = WorkActivator.Check<TService>(election);
            return create is null ? constructorProblem : null;
        }

        TimeSpan DrainTimeout(IServiceProvider services) =>
            services.GetRequiredService<IOptionsMonitor<LeaderElectionOptions>>().Get(builder.Name).DrainTimeout;
    }

    private static bool IsHosted<TService>(ServiceDescriptor service) =>
        service.ServiceType == typeof(IHostedService)
        && !service.IsKeyedService
        && (service.ImplementationType ?? service.ImplementationInstance?.GetType()
            ?? service.ImplementationFactory?.GetType().GenericTypeArguments[1])
        == typeof(TService);
}
