using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>Creates candidates of elections on Kubernetes, for programs without a service container.</summary>
public static class KubernetesElection
{
    /// <summary>Creates a candidate of an election in a Kubernetes Lease. It connects when it sends its first request.</summary>
    /// <param name="name">The election's name. It is also the name of the Lease, unless you set
    /// <see cref="KubernetesOptions.LeaseName"/>.</param>
    /// <param name="kubernetes">The API server and the Lease.</param>
    /// <param name="options">How the candidate takes part.</param>
    /// <param name="timeProvider">The clock for all deadlines; by default the system's.</param>
    /// <param name="loggerFactory">Receives the library's log messages; by default nothing is logged.</param>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    public static LeaderElection Create(
        string name,
        KubernetesOptions kubernetes,
        LeaderElectionOptions? options = null,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null) =>
        LeaderElection.CreateOnService(name, kubernetes, kubernetes.Connect, options, timeProvider, loggerFactory);
}
