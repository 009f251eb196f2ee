using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Tenure;
using Tenure.Consul;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Puts elections on Consul.</summary>
public static class ConsulLeaderElectionBuilderExtensions
{
    /// <summary>Uses the Consul agents with these addresses. If one does not respond, the client tries the next.</summary>
    public static LeaderElectionBuilder UseConsul(this LeaderElectionBuilder builder, params string[] addresses) =>
        builder.UseConsul(consul =>
        {
            foreach (string address in addresses ?? []) consul.Addresses.Add(address);
        });

    /// <summary>
    /// Uses the Consul agents that the options describe. Elections of this host with the same agents and credentials
    /// share their connections.
    /// </summary>
    public static LeaderElectionBuilder UseConsul(this LeaderElectionBuilder builder, Action<ConsulOptions> configure)
    {
        builder.Services.TryAddSingleton<SharedResource<string, ConsulAgents>>();
        return builder.Use(configure, (provider, context, consul) =>
        {
            ConsulAgents agents = provider.GetRequiredService<SharedResource<string, ConsulAgents>>()
                .Acquire(consul.Identity, () => new ConsulAgents(consul, context.Runtime.Time)).Value;
            return ConsulLeaseStore.Connect(context, consul, agents);
        });
    }

    /// <summary>
    /// Uses the Consul agents that a section of a configuration describes. The keys are the properties of
    /// <see cref="ConsulOptions"/>. Write durations as 30s or 5m. The host does not start if the section does not exist,
    /// a key is unknown or a value cannot be read.
    /// </summary>
    public static LeaderElectionBuilder UseConsul(this LeaderElectionBuilder builder, IConfiguration configuration) =>
        builder.UseConsul(builder.Read<ConsulOptions>(configuration));
}
