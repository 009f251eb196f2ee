using System.Data.Common;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure;

/// <summary>
/// Makes the container's connections a <see cref="WorkConnection"/> for whoever resolves them in a run, such as a singleton bus or
/// Autofac. All other code gets the driver's own.
/// </summary>
internal sealed class ContainerConnections : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    /// <summary>Later modules may add connections, and only this event comes between the last of them and the container.</summary>
    private static readonly Lazy<IDisposable> Builds = new(() => DiagnosticListener.AllListeners.Subscribe(new ContainerConnections()));

    public static void Decorate(IServiceCollection services)
    {
        _ = Builds.Value;
        for (int index = 0; index < services.Count; index++)
        {
            if (services[index] is not { IsKeyedService: false, Lifetime: not ServiceLifetime.Singleton } service) continue;
            if (!WorkServices.IsConnection(service.ServiceType) || service.ImplementationFactory is not { Target: not Decorator } create)
                continue;
            services[index] = new(service.ServiceType, new Decorator(create).Create, service.Lifetime);
        }
    }

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == "Microsoft.Extensions.Hosting") value.Subscribe(this, name => name == "HostBuilding");
    }

    public void OnNext(KeyValuePair<string, object?> value) => (value.Value as IHostBuilder)?.ConfigureServices(services =>
    {
        if (services.Any(service => !service.IsKeyedService && service.ImplementationFactory?.Target is Decorator)) Decorate(services);
    });

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    private sealed class Decorator(Func<IServiceProvider, object> create)
    {
        public object Create(IServiceProvider scope)
        {
            object service = create(scope);
            if (RunContext.Current?.Services?.FencesConnections != true || service is not DbConnection driver) return service;
            // A profiler's connection shows no dialect, and its commands are still stopped at the driver.
            if (driver is WorkConnection || !SqlProviders.All.Any(each => each.MatchesConnection(driver.GetType().Name))) return service;
            // Anybody else may be creating a singleton, which then also serves requests.
            return WorkConnection.Over(driver, RunOrigin.Here is { IsOfScope: true } origin ? origin : default);
        }
    }
}
