using Microsoft.Extensions.DependencyInjection;

namespace Tenure.AspNetCore;

/// <summary>The services of a request that a leader serves. A singleton that it is first to resolve inherits no leadership.</summary>
internal sealed class LeaderRequestServices(WorkServices services, IServiceProvider request) : IKeyedServiceProvider
{
    public static IServiceProvider Wrap(IServiceProvider request, Leadership leadership)
    {
        string scope = leadership.Token.Registration;
        WorkServices? services = GroupScope.GroupsOf(scope).Append(scope).Select(name => HostedElection.Find(request, name)?.WorkServices)
            .FirstOrDefault(found => found is not null);
        return services is { IsDefaultContainer: true } ? new LeaderRequestServices(services, request) : request;
    }

    public object? GetService(Type serviceType) => GetKeyedService(serviceType, serviceKey: null);

    public object? GetKeyedService(Type serviceType, object? serviceKey) =>
        services.Resolve(services.Graph.Find(serviceType, serviceKey), request);

    public object GetRequiredKeyedService(Type serviceType, object? serviceKey) =>
        GetKeyedService(serviceType, serviceKey) ?? request.GetRequiredKeyedService(serviceType, serviceKey);
}
