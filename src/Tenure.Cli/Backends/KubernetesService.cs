using System.CommandLine;
using Tenure.Cli.Parsing;
using Tenure.Kubernetes.Configuration;

namespace Tenure.Cli.Backends;

/// <summary>
/// Elections in a Kubernetes Lease. The cluster is the one that kubectl would use; in a pod it is the pod's own.
/// </summary>
internal sealed class KubernetesService()
    : ElectionService<KubernetesOptions>("kubernetes", KubernetesElection.Create, KubeConfig, Context, Namespace, LeaseName)
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(10);

    private static readonly Option<string?> KubeConfig = CommonOptions.Value(
        "--kubeconfig",
        "FILE",
        "The kubeconfig; by default $KUBECONFIG, or ~/.kube/config, or the pod's service account.",
        CommonOptions.NotEmpty);

    private static readonly Option<string?> Context = CommonOptions.Value(
        "--context", "NAME", "The context in the kubeconfig; by default its current context.", CommonOptions.NotEmpty);

    private static readonly Option<string?> Namespace = CommonOptions.Value(
        "--namespace",
        "NAME",
        "The namespace of the Lease; by default that of the context or the pod, or default.",
        CommonOptions.NotEmpty);

    private static readonly Option<string?> LeaseName = CommonOptions.Value(
        "--lease-name", "NAME", "The name of the Lease; by default it follows from the election's name.", CommonOptions.NotEmpty);

    protected override IReadOnlyDictionary<string, string> Variables { get; } = new Dictionary<string, string>
    {
        [nameof(KubernetesOptions.LeaseName)] = LeaseName.Name,
    };

    protected override KubernetesOptions Read(ParseResult parsed, LeaderElectionOptions? options)
    {
        var kubernetes = new KubernetesOptions
        {
            KubeConfig = parsed.GetValue(KubeConfig),
            Context = parsed.GetValue(Context),
            Namespace = parsed.GetValue(Namespace),
            LeaseName = parsed.GetValue(LeaseName),
        };
        // A candidate must have time for a second attempt before its lease expires. A command that only reads makes one
        // attempt and has no lease.
        if (options is null) kubernetes.AttemptTimeout = WaitTimeout;
        return kubernetes;
    }

    /// <summary>Two different kubeconfigs may lead to the same Lease.</summary>
    protected override IEnumerable<string> Address(KubernetesOptions service)
    {
        using Access access = Access.Find(service);
        string[] place = [$"{access.Server}", access.NamespaceOf(service)];
        return service.LeaseName is { } lease ? [.. place, $"Lease '{lease}'"] : place;
    }
}
