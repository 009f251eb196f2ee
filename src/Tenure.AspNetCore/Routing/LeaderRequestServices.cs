using Microsoft.Extensions.DependencyInjection;

namespace Tenure.AspNetCore;

/// <summary>The services of a request that a leader serves. A singleton that it is first to resolve inherits no leadership.</summary>
internal sealed class LeaderRequestServices(WorkServices services, IServiceProvider request) : IKeyedServiceProvider
{
    public static IServiceProvider Wrap(IServiceProvider request, Leadership leadership)
    {
        // Without them, the request would get connections that are not fenced.
        WorkServices services = WorkServices.Of(leadership.Token)
            ?? throw new InvalidOperationException($"The leadership {leadership.Token} has no services, so it cannot serve a request.");
        return services.IsDefaultContainer ? new LeaderRequestServices(services, request) : request;
    }

    public object? GetService(Type serviceType) => GetKeyedService(serviceType, serviceKey: null);

    public object? GetKeyedService(Type serviceType, object? serviceKey) =>
        services.Resolve(services.Graph.Find(serviceType, serviceKey), request);

    public object GetRequiredKeyedService(Type serviceType, object? serviceKey) =>
        GetKeyedService(serviceType, serviceKey) ?? request.GetRequiredKeyedService(serviceType, serviceKey);
}
