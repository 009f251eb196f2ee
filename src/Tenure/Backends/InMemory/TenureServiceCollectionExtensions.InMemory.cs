using Tenure;
using Tenure.InMemory;

namespace Microsoft.Extensions.DependencyInjection;

// Moves the elections of a host under test to memory.
public static partial class TenureServiceCollectionExtensions
{
    /// <summary>
    /// Moves all elections of the host to memory, whatever backend they name. Call it in a test, before or after
    /// the application's own registrations. The services' settings are not read, so they may be missing.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="elections">Hosts that share this object compete. By default the host has its own, which the container
    /// offers. Leases follow its clock, so a fake clock in the container does not end them.</param>
    public static IServiceCollection UseInMemoryElections(this IServiceCollection services, InMemoryElections? elections = null)
    {
        elections ??= new InMemoryElections();
        return services.AddSingleton(elections).AddSingleton(new BackendOverride(
            context => new InMemoryElectionBackend(elections.Of(context.Name), context.Options),
            elections.Time,
            (election, above) => elections.Of(election).Lift(above)));
    }
}
