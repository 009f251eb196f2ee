using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>Everything that a host runs: one <see cref="Registration"/> for each call of <c>AddLeaderElection</c>.</summary>
internal sealed class Registry
{
    private readonly OrderedDictionary<string, Registration> _registrations = [];

    /// <summary>In the order in which they were added.</summary>
    public IReadOnlyList<Registration> Registrations => _registrations.Values;

    /// <summary>Returns the registry of these services, and adds one if they have none.</summary>
    public static Registry Of(IServiceCollection services)
    {
        ServiceDescriptor? descriptor = services.FirstOrDefault(service => service.ServiceType == typeof(Registry));
        if (descriptor?.ImplementationInstance is Registry existing) return existing;
        Registry registry = new();
        services.AddSingleton(registry);
        return registry;
    }

    public static Registry Of(IServiceProvider services) => services.GetService<Registry>() ?? new Registry();

    public Registration? Find(string name) => _registrations.GetValueOrDefault(name);

    /// <exception cref="ArgumentException">The services already have this election.</exception>
    public Registration Add(string name, IServiceCollection services)
    {
        // A test may have removed the election, to add it again. Its work and fences stay unless all of its services are gone.
        if (_registrations.TryGetValue(name, out Registration? earlier))
        {
            if (HasService(typeof(ILeaderElection))) throw new ArgumentException($"The election '{name}' was added before.", nameof(name));
            if (HasService(typeof(HostedElection))) return earlier;
        }

        return _registrations[name] = new Registration(name);

        bool HasService(Type type) => services.Any(service => service.ServiceType == type && Equals(service.ServiceKey, name));
    }
}
