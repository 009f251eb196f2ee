using System.CommandLine;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Backends;

/// <summary>Elections on Consul.</summary>
internal sealed class ConsulService(Option<string[]> endpoints)
    : ElectionService<ConsulOptions>("consul", LeaderElection.CreateConsul, endpoints, KeyPrefix)
{
    protected override IReadOnlyDictionary<string, string> Variables { get; } = new Dictionary<string, string>
    {
        [nameof(ConsulOptions.TrustedCaFile)] = "CONSUL_CACERT or CONSUL_CAPATH",
        [nameof(ConsulOptions.CertificateFile)] = "CONSUL_CLIENT_CERT",
        [nameof(ConsulOptions.KeyFile)] = "CONSUL_CLIENT_KEY",
        [nameof(ConsulOptions.TlsServerName)] = "CONSUL_TLS_SERVER_NAME",
        [nameof(ConsulOptions.KeyPrefix)] = KeyPrefix.Name,
    };

    protected override ConsulOptions Read(ParseResult parsed, LeaderElectionOptions? options)
    {
        string[]? addresses = Given(parsed, endpoints) ?? CommonOptions.List(PlaceVariable.Read("CONSUL_HTTP_ADDR"));
        ConsulOptions consul = new ConsulVariables(Variable).Read(addresses);
        consul.KeyPrefix = parsed.GetValue(KeyPrefix) ?? consul.KeyPrefix;
        if (options is null) return consul;
        // Only the servers know their shortest session, because it can be configured. So we accept every lease here.
        if (options.LeaseDuration < consul.SessionTtlMin) consul.SessionTtlMin = options.LeaseDuration;
        return consul;
    }

    /// <summary>The usual prefix is left out, so that the machine's lock has the name that earlier versions gave it.</summary>
    protected override IEnumerable<string> Address(ConsulOptions service)
    {
        IEnumerable<string> agents = service.Addresses.Order(StringComparer.Ordinal);
        return service.KeyPrefix == new ConsulOptions().KeyPrefix ? agents : agents.Append($"key prefix '{service.KeyPrefix}'");
    }
}
