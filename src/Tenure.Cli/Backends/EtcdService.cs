using System.CommandLine;
using Tenure.Cli.Clients;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Backends;

/// <summary>
/// Elections on etcd, or on a server that speaks its API. The environment variables of etcd's own client have the same
/// meaning here.
/// </summary>
internal sealed class EtcdService(Option<string[]> endpoints)
    : ElectionService<EtcdOptions>(BackendName, LeaderElection.CreateEtcd, endpoints)
{
    public const string BackendName = "etcd";

    protected override IReadOnlyDictionary<string, string> Variables { get; } = new Dictionary<string, string>
    {
        [nameof(EtcdOptions.UserName)] = "ETCDCTL_USER",
        [nameof(EtcdOptions.Password)] = "ETCDCTL_PASSWORD",
        [nameof(EtcdOptions.TrustedCaFile)] = "ETCDCTL_CACERT",
        [nameof(EtcdOptions.CertificateFile)] = "ETCDCTL_CERT",
        [nameof(EtcdOptions.KeyFile)] = "ETCDCTL_KEY",
    };

    /// <summary>
    /// Queries the members for the reason of an outage. These requests have no password, so there is no response if the
    /// cluster needs one.
    /// </summary>
    public override async Task<string?> OutageAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        string[] urls = [.. Read(parsed, options: null).Endpoints.Select(
            endpoint => ServerUrl.TryParse(endpoint, mayLackScheme: true, out ServerUrl? url, out _) ? $"{url}" : null).OfType<string>()];
        if (urls.Length == 0) return null;
        using ClusterClient client = ClusterClient.Open(urls);
        return (await client.ViewAsync(cancellationToken)).LostQuorum;
    }

    protected override EtcdOptions Read(ParseResult parsed, LeaderElectionOptions? options) =>
        new EtcdctlVariables(Environment.GetEnvironmentVariable).Read(Given(parsed, endpoints));

    protected override IEnumerable<string> Address(EtcdOptions service) => service.Endpoints.Order(StringComparer.Ordinal);
}
