using System.CommandLine;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Backends;

/// <summary>Elections on Consul.</summary>
internal sealed class ConsulService(Option<string[]> endpoints)
    : ElectionService<ConsulOptions>("consul", LeaderElection.CreateConsul, endpoints)
{
    /// <summary>Consul's limit for a lock-delay.</summary>
    private static readonly TimeSpan LongestLockDelay = TimeSpan.FromMinutes(1);

    protected override IReadOnlyDictionary<string, string> Variables { get; } = new Dictionary<string, string>
    {
        [nameof(ConsulOptions.TrustedCaFile)] = "CONSUL_CACERT or CONSUL_CAPATH",
        [nameof(ConsulOptions.CertificateFile)] = "CONSUL_CLIENT_CERT",
        [nameof(ConsulOptions.KeyFile)] = "CONSUL_CLIENT_KEY",
        [nameof(ConsulOptions.TlsServerName)] = "CONSUL_TLS_SERVER_NAME",
    };

    protected override ConsulOptions Read(ParseResult parsed, LeaderElectionOptions? options)
    {
        string[]? addresses = Given(parsed, endpoints) ?? CommonOptions.List(PlaceVariable.Read("CONSUL_HTTP_ADDR"));
        ConsulOptions consul = new ConsulVariables(Variable).Read(addresses);
        if (options is null) return consul;
        // Only the servers know their shortest session, because it can be configured. So we accept every lease here.
        if (options.LeaseDuration < consul.SessionTtlMin) consul.SessionTtlMin = options.LeaseDuration;
        // If a leader's agent leaves, its session ends, but the leader may consider itself leader for up to its lease
        // duration.
        if (options.LeaseDuration > consul.LockDelay)
            consul.LockDelay = options.LeaseDuration < LongestLockDelay ? options.LeaseDuration : LongestLockDelay;
        return consul;
    }

    protected override IEnumerable<string> Address(ConsulOptions service) => service.Addresses.Order(StringComparer.Ordinal);
}
