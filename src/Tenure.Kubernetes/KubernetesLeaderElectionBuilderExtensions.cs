using Microsoft.Extensions.Configuration;
using Tenure;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Puts elections on Kubernetes.</summary>
public static class KubernetesLeaderElectionBuilderExtensions
{
    /// <summary>
    /// Uses a Kubernetes Lease with the election's name. The cluster and the namespace come from the kubeconfig, or
    /// from the pod in which this process runs.
    /// </summary>
    public static LeaderElectionBuilder UseKubernetes(this LeaderElectionBuilder builder) => builder.UseKubernetes(_ => { });

    /// <summary>Uses the Lease that the options describe.</summary>
    public static LeaderElectionBuilder UseKubernetes(this LeaderElectionBuilder builder, Action<KubernetesOptions> configure) =>
        builder.Use(configure, (_, context, kubernetes) => kubernetes.Connect(context));

    /// <summary>
    /// Uses the Lease that a section of a configuration describes. The keys are the properties of
    /// <see cref="KubernetesOptions"/>. Write durations as 30s or 5m. The host does not start if the section does not
    /// exist, a key is unknown or a value cannot be read.
    /// </summary>
    public static LeaderElectionBuilder UseKubernetes(this LeaderElectionBuilder builder, IConfiguration configuration) =>
        builder.UseKubernetes(builder.Read<KubernetesOptions>(configuration));
}
