using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Tenure;
using Tenure.Embedded;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Puts elections on a cluster node inside this process.</summary>
public static class EmbeddedLeaderElectionBuilderExtensions
{
    /// <summary>
    /// Uses the cluster of which this process is a member. The node starts and stops with the host. Elections of this
    /// host with the same options share the node, if <see cref="EmbeddedOptions.Elections"/> allows several.
    /// </summary>
    public static LeaderElectionBuilder UseEmbedded(this LeaderElectionBuilder builder, Action<EmbeddedOptions> configure)
    {
        builder.Services.TryAddSingleton<EmbeddedNodes>();
        builder.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IHostedService, EmbeddedNodesService>());
        builder.Services.AddSingleton(new EmbeddedElectionName(builder.Name));
        return builder.Use(configure, (provider, context, embedded) =>
            provider.GetRequiredService<EmbeddedNodes>().Of(embedded).Candidate(context.Name, context.Options));
    }

    /// <summary>
    /// Uses the cluster of which this process is a member. A section of a configuration describes the member. The keys
    /// are the properties of <see cref="EmbeddedOptions"/>. Write durations as 30s or 5m. The host does not start if the
    /// section does not exist, a key is unknown or a value cannot be read.
    /// </summary>
    public static LeaderElectionBuilder UseEmbedded(this LeaderElectionBuilder builder, IConfiguration configuration) =>
        builder.UseEmbedded(builder.Read<EmbeddedOptions>(configuration));
}
