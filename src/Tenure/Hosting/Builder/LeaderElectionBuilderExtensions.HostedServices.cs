using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Hosting;
using Tenure;

namespace Microsoft.Extensions.DependencyInjection;

// Runs existing hosted services on the leader only.
public static partial class LeaderElectionBuilderExtensions
{
    /// <summary>
    /// Runs a <see cref="BackgroundService"/> or another <see cref="IHostedService"/> only while this host leads. Use it in
    /// place of <c>AddHostedService</c>. The service is started for each leadership, and is stopped when the leadership ends.
    /// </summary>
    /// <remarks>
    /// If the container has a service of this type, such as a singleton, that one is started again each time. Otherwise each
    /// leadership gets a new one. Each earlier registration of the type as a hosted service moves to the leader.
    /// </remarks>
    /// <typeparam name="TService">The hosted service. It finds its token in <see cref="Leadership.Current"/>.</typeparam>
    public static LeaderElectionBuilder RunWhileLeader<[DynamicallyAccessedMembers(
        DynamicallyAccessedMemberTypes.PublicConstructors)] TService>(
        this LeaderElectionBuilder builder)
        where TService : class, IHostedService
    {
        ArgumentNullException.ThrowIfNull(builder);
        ServiceDescriptor[] registrations = [.. builder.Services.Where(IsHosted<TService>)];
        foreach (ServiceDescriptor registration in registrations)
        {
            builder.Services.Remove(registration);
            if (registration.ImplementationInstance is TService instance) builder.Services.AddSingleton(instance);
            Add(new(typeof(TService), registration, isOneOfSeveral: registrations.Length > 1));
        }

        // The application may call this once for each of the registrations that the first call has moved.
        bool wereMoved = HostedServiceWork.In(builder.Registration).Any(source => source.Type == typeof(TService) && source.IsOneOfSeveral);
        if (registrations is [] && !wereMoved) Add(new(typeof(TService), moved: null, isOneOfSeveral: false));
        return builder;

        void Add(HostedServiceSource source) => builder.Add(new HostedServiceWork(source, WorkActivator.Check<TService>));
    }

    private static bool IsHosted<TService>(ServiceDescriptor service) =>
        service.ServiceType == typeof(IHostedService)
        && !service.IsKeyedService
        && (service.ImplementationType ?? service.ImplementationInstance?.GetType()
            ?? service.ImplementationFactory?.GetType().GenericTypeArguments[1])
        == typeof(TService);
}
