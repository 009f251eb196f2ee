using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Tenure;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Puts elections on etcd, or on a server that speaks etcd's API.</summary>
public static class EtcdLeaderElectionBuilderExtensions
{
    /// <summary>Uses the cluster with these client URLs. Give the URLs of all members.</summary>
    public static LeaderElectionBuilder UseEtcd(this LeaderElectionBuilder builder, params string[] endpoints) =>
        builder.UseEtcd(etcd =>
        {
            foreach (string endpoint in endpoints ?? []) etcd.Endpoints.Add(endpoint);
        });

    /// <summary>
    /// Uses the cluster that the options describe. Elections of this host with the same options share their
    /// connections. They also share their lease if its duration is the same.
    /// </summary>
    public static LeaderElectionBuilder UseEtcd(this LeaderElectionBuilder builder, Action<EtcdOptions> configure)
    {
        builder.Services.TryAddSingleton<SharedResource<string, EtcdCluster>>();
        return builder.Use(configure, (provider, context, etcd) =>
        {
            return provider.GetRequiredService<SharedResource<string, EtcdCluster>>()
                .Acquire(etcd.Identity, () => new EtcdCluster(etcd, context.Runtime, context.Logger)).Value
                .Candidate(context.Name, context.Options);
        });
    }

    /// <summary>
    /// Uses the cluster that a section of a configuration describes. The keys are the properties of
    /// <see cref="EtcdOptions"/>. Write durations as 30s or 5m. The host does not start if the section does not exist, a
    /// key is unknown or a value cannot be read.
    /// </summary>
    public static LeaderElectionBuilder UseEtcd(this LeaderElectionBuilder builder, IConfiguration configuration) =>
        builder.UseEtcd(builder.Read<EtcdOptions>(configuration));
}
