using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>Everything that a host runs: the last <see cref="Registration"/> of each name in its container.</summary>
internal sealed class Registry
{
    private readonly IServiceProvider _services;

    private Registry(IServiceProvider services) => _services = services;

    /// <summary>In the order in which they were added.</summary>
    public IReadOnlyList<Registration> Registrations =>
    [
        .. _services.GetKeyedServices<Registration>(KeyedService.AnyKey)
            .GroupBy(registration => registration.Name, (_, versions) => versions.Last()),
    ];

    public static Registry Of(IServiceProvider services) => new(services);

    /// <exception cref="ArgumentException">The services already have this election.</exception>
    public static Registration Add(string name, IServiceCollection services)
    {
        Registration? earlier = null;
        if (!UsedNames.Of(services).Add(name))
        {
            // A test may have removed the election, to add it again. Its work and fences stay unless they are gone too.
            earlier = FindService(typeof(Registration))?.KeyedImplementationInstance as Registration;
            if (FindService(typeof(ILeaderElection)) is not null) throw AddedBefore(name);
        }

        Registration registration = earlier?.ForNewBuilder() ?? new Registration(name);
        services.AddKeyedSingleton(name, registration);
        return registration;

        ServiceDescriptor? FindService(Type type) =>
            services.LastOrDefault(service => service.ServiceType == type && Equals(service.ServiceKey, name));
    }

    public Registration? Find(string name) => _services.GetKeyedService<Registration>(name);

    private static ArgumentException AddedBefore(string name) => new(
        $"The election '{name}' was added before. Give each its own name, or add the other work to the first call's result. "
        + "AddTenure can be called in each module with the same name.",
        nameof(name));

    /// <summary>Saves a search through all services for each new name. Copies of a collection share it.</summary>
    private sealed class UsedNames
    {
        private readonly HashSet<string> _names = [];

        public static UsedNames Of(IServiceCollection services)
        {
            ServiceDescriptor? found = services.FirstOrDefault(service => service.ServiceType == typeof(UsedNames));
            if (found?.ImplementationInstance is UsedNames existing) return existing;
            UsedNames names = new();
            services.AddSingleton(names);
            return names;
        }

        public bool Add(string name)
        {
            lock (_names) return _names.Add(name);
        }
    }
}
