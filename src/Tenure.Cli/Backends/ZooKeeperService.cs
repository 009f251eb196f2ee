using System.CommandLine;

namespace Tenure.Cli.Backends;

/// <summary>Elections on ZooKeeper.</summary>
internal sealed class ZooKeeperService(Option<string[]> endpoints)
    : ElectionService<ZooKeeperOptions>("zookeeper", LeaderElection.CreateZooKeeper, endpoints)
{
    protected override IReadOnlyDictionary<string, string> Variables { get; } = new Dictionary<string, string>
    {
        [nameof(ZooKeeperOptions.TrustedCaFile)] = "TENURE_ZOOKEEPER_CACERT",
        [nameof(ZooKeeperOptions.CertificateFile)] = "TENURE_ZOOKEEPER_CERT",
        [nameof(ZooKeeperOptions.KeyFile)] = "TENURE_ZOOKEEPER_KEY",
    };

    protected override ZooKeeperOptions Read(ParseResult parsed, LeaderElectionOptions? options) =>
        new ZooKeeperVariables(Variable).Read(string.Join(',', Given(parsed, endpoints) ?? ["127.0.0.1:2181"]));

    protected override IEnumerable<string> Address(ZooKeeperOptions service) => [service.ConnectString];
}
