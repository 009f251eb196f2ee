using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure;

/// <summary>Supplies the object of one hosted service to each leadership.</summary>
internal sealed class HostedServiceSource(
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] Type type,
    ServiceDescriptor? moved,
    bool isOneOfSeveral)
{
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)]
    public Type Type { get; } = type;

    /// <summary>The registration with which the host would have run the service, if it had one.</summary>
    public ServiceDescriptor? Moved => moved;

    /// <summary>Whether one call of <c>RunWhileLeader</c> has moved further registrations of the class.</summary>
    public bool IsOneOfSeveral => isOneOfSeveral;

    /// <summary>Creates another object as the container has created this singleton. Returns null if no registration can.</summary>
    public static IHostedService? CreateReplacement(WorkScope scope, IHostedService singleton)
    {
        // A factory that forwards returns the same object, and reveals the registration behind it.
        HashSet<ServiceNode> tried = [];
        while (scope.Services.Graph.FindSingletons(singleton).FirstOrDefault(tried.Add) is { } node)
        {
            if (node is { Factory: null, Construction: null }) continue;
            object created = WorkActivator.Create(scope, node.Type, _ => scope.Instantiate(node)!);
            if (created != singleton) return (IHostedService)created;
        }

        return null;
    }

    /// <summary>Whether the container's object of the class is used, if there is one.</summary>
    public bool PrefersContainer(WorkServices services)
    {
        if (isOneOfSeveral || moved?.ImplementationInstance is not null) return false;
        // In the last two cases, nothing would show that a factory only forwards, and its result would be disposed of too early.
        return moved?.ImplementationFactory is null
            || !services.IsDefaultContainer || services.IsPerLeadership(services.Graph.Find(Type, key: null));
    }

    public IHostedService Get(WorkScope scope) => (IHostedService)(
        (PrefersContainer(scope.Services) ? scope.GetService(Type) : moved?.ImplementationInstance)
        ?? WorkActivator.Create(scope, Type, moved?.ImplementationFactory ?? Construct));

    private object Construct(IServiceProvider services) => ActivatorUtilities.CreateInstance(services, Type);
}
