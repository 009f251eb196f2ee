using System.Data;
using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>
/// Makes the container's connections a <see cref="WorkConnection"/> for whoever resolves them in a run, such as a singleton bus or
/// Autofac. All other code gets the driver's own.
/// </summary>
internal sealed class ContainerConnections(Func<IServiceProvider, object> create)
{
    public static void AddTo(IServiceCollection services) => LastModule.Apply(services, Decorate);

    private static void Decorate(IServiceCollection services)
    {
        for (int index = 0; index < services.Count; index++)
        {
            if (services[index] is not { IsKeyedService: false, Lifetime: not ServiceLifetime.Singleton } service) continue;
            if (WorkServices.IsConnection(service.ServiceType) && service.ImplementationFactory is { Target: not ContainerConnections } own)
                services[index] = new(service.ServiceType, new ContainerConnections(own).Create, service.Lifetime);
        }
    }

    private object Create(IServiceProvider scope)
    {
        RunContext? run = RunContext.Current;
        int? commands = run?.SentCommands;
        object service = create(scope);
        if (run?.Services?.FencesConnections != true || service is not DbConnection driver) return service;
        // A profiler's connection shows no dialect, and its commands are still stopped at the driver.
        if (driver is WorkConnection || SqlProviders.Find(driver) is null) return service;
        if (driver.State == ConnectionState.Open && run.SentCommands == commands && DriverCheck.Sees(driver))
            FencedConnection.Of(driver).IsUntouched = true;
        // Anybody else may be creating a singleton, which then also serves requests.
        return WorkConnection.Over(driver, RunOrigin.Here is { IsOfScope: true } origin ? origin : default);
    }
}
