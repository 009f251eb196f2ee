using Microsoft.Extensions.DependencyInjection.Extensions;
using Tenure;
using Tenure.InMemory;

namespace Microsoft.Extensions.DependencyInjection;

// Puts elections into the memory of this process.
public static partial class LeaderElectionBuilderExtensions
{
    /// <summary>
    /// Keeps the election in memory. It uses the container's <see cref="InMemoryElections"/>. If the container has
    /// none, all such elections of the container share a new one, whose leases follow the container's <see cref="TimeProvider"/>.
    /// </summary>
    public static LeaderElectionBuilder UseInMemory(this LeaderElectionBuilder builder)
    {
        builder.Services.TryAddSingleton(provider => new InMemoryElections(provider.GetService<TimeProvider>()));
        return builder.UseBuiltInBackend((provider, context) =>
            new InMemoryElectionBackend(provider.GetRequiredService<InMemoryElections>().Of(context.Name), context.Options));
    }
}
