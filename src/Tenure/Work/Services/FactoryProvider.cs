using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>
/// A work's provider for the factory of a context, its options or a connection. What these request is not the work's own use of
/// a database. A context keeps this provider, and Npgsql asks it for the data source at the first command.
/// </summary>
internal sealed class FactoryProvider(WorkScope scope) : IKeyedServiceProvider
{
    /// <summary>It also covers the services that the factory calls, which have the work's usual provider.</summary>
    [field: ThreadStatic]
    public static bool IsInCall { get; private set; }

    public object? GetService(Type serviceType) => GetKeyedService(serviceType, serviceKey: null);

    public object? GetKeyedService(Type serviceType, object? serviceKey) => Call(_ => scope.GetKeyedService(serviceType, serviceKey));

    public object GetRequiredKeyedService(Type serviceType, object? serviceKey) =>
        Call(_ => scope.GetRequiredKeyedService(serviceType, serviceKey))!;

    public object? Call(Func<IServiceProvider, object?> factory)
    {
        (bool wasInCall, IsInCall) = (IsInCall, true);
        try
        {
            return factory(this);
        }
        finally
        {
            IsInCall = wasInCall;
        }
    }
}
