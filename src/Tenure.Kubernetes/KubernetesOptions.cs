using Tenure.Kubernetes;
using Tenure.Kubernetes.Configuration;
using Tenure.Leases;

namespace Tenure;

/// <summary>The Kubernetes API server, and the Lease for the election.</summary>
/// <remarks>
/// The fencing token comes from the Lease's <c>resourceVersion</c>. So it rises even if the Lease is deleted and
/// created again. It does not rise if the cluster's etcd is restored from a backup; docs/backends/kubernetes.md says
/// what to do in that case.
/// </remarks>
public sealed class KubernetesOptions : IServiceOptions
{
    /// <summary>
    /// The kubeconfig: one file, or a list of files as in the variable <c>KUBECONFIG</c>. By default this is the value
    /// of that variable, or <c>~/.kube/config</c>. If neither exists, a pod uses its service account.
    /// </summary>
    public string? KubeConfig { get; set; }

    /// <summary>The context in the kubeconfig; by default its <c>current-context</c>.</summary>
    public string? Context { get; set; }

    /// <summary>
    /// The namespace of the Lease, which must exist. By default it is the namespace of the context or the pod, or
    /// <c>default</c>.
    /// </summary>
    public string? Namespace { get; set; }

    /// <summary>The name of the Lease; by default the election's name.</summary>
    public string? LeaseName { get; set; }

    /// <summary>
    /// How long the client waits for a response. A renewal that takes longer counts as failed.
    /// By default it follows the lease: it starts at two seconds, and grows while the backend is slow.
    /// </summary>
    public TimeSpan AttemptTimeout
    {
        get => GivenAttemptTimeout ?? TimeSpan.FromSeconds(2);
        set => GivenAttemptTimeout = value;
    }

    /// <summary>
    /// How often waiting candidates read the Lease if they cannot watch it; by default every two seconds. Each pause is
    /// random, between half of this time and all of it.
    /// </summary>
    public TimeSpan PollInterval { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>Null unless the user has set <see cref="AttemptTimeout"/>.</summary>
    internal TimeSpan? GivenAttemptTimeout { get; set; }

    string IServiceOptions.Service => "Kubernetes";

    IReadOnlyList<Setting> IOptionTable.Settings =>
    [
        Setting.Text(KubeConfig, value => KubeConfig = value),
        Setting.Text(Context, value => Context = value),
        Setting.Text(Namespace, value => Namespace = value)
            .Check(name => name is null ? null : ObjectNames.LabelProblem(name)),
        Setting.Text(LeaseName, value => LeaseName = value)
            .Check(name => name is null ? null : ObjectNames.SubdomainProblem(name)),
        Setting.Duration(GivenAttemptTimeout, value => AttemptTimeout = value, nameof(AttemptTimeout)).MustBeAttemptTimeout(),
        Setting.Duration(PollInterval, value => PollInterval = value).MustBePollInterval(),
    ];

    /// <summary>The environment variables and files of this machine. Tests replace them.</summary>
    internal Machine Machine { get; set; } = Machine.Own;

    internal IElectionBackend Connect(ElectionContext context) =>
        new LeaseElectionBackend<LeaseSnapshot>(context, new KubernetesLeaseStore(context, this));

    IEnumerable<string> IOptionTable.ProblemsAcrossOptions()
    {
        if (AccessProblem() is { } accessProblem)
            yield return $"{nameof(KubeConfig)}: {accessProblem}.";
    }

    IEnumerable<string> IServiceOptions.ProblemsOf(string election, LeaderElectionOptions options)
    {
        if (LeaseName is null && !OptionRules.IsUnicode(election))
            yield return "Name: the election's name must be valid Unicode.";
        if (LeaseName is not null && options.Preference != Preference.None)
            yield return $"{nameof(LeaseName)}: do not set it together with a preference, which needs a second Lease; "
                + "both Leases take their names from the election.";
    }

    IEnumerable<string> IServiceOptions.ProblemsIfShared()
    {
        if (LeaseName is not null)
            yield return $"{nameof(LeaseName)}: do not set it for a group or a job set, which has a Lease for each "
                + "member or job; these Leases take their names from the group or the jobs. The same holds for startup steps.";
    }

    private string? AccessProblem()
    {
        try
        {
            using Access found = Access.Find(this);
            return null;
        }
        catch (ConfigurationException exception)
        {
            return exception.Message;
        }
    }
}
