using System.CommandLine;
using System.CommandLine.Parsing;
using Microsoft.Extensions.Logging;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Backends;

/// <summary>An election on a cluster of the candidates themselves. Each process that may run the command is a member.</summary>
internal sealed class EmbeddedService()
    : ElectionService<EmbeddedOptions>("embedded", EmbeddedElection.Create, Peers, Member, DataDirectory, AllowUnauthenticated, RecoverFrom)
{
    private static readonly Option<Dictionary<string, string>?> Peers = new("--peers")
    {
        Description =
            "All members of the embedded cluster, with the addresses where they reach each other. Use the same list for every member.",
        HelpName = "NAME=HOST:PORT,…",
        CustomParser = ParsePeers,
    };

    private static readonly Option<string?> Member = CommonOptions.Value(
        "--name", "NAME", "This process's name in --peers.", CommonOptions.NotEmpty);

    private static readonly Option<string?> DataDirectory = CommonOptions.Value(
        "--data-dir",
        "PATH",
        "The directory for this member's log, which must survive restarts; by default NAME.tenure.",
        CommonOptions.NotEmpty);

    private static readonly Option<bool> AllowUnauthenticated = new("--allow-unauthenticated")
    {
        Description = "Accept anybody as a member. Otherwise, members beyond loopback need the same secret in $TENURE_EMBEDDED_SECRET.",
    };

    private static readonly Option<string?> RecoverFrom = CommonOptions.Value(
        "--recover-from",
        "VALUE",
        "Replace an embedded cluster whose majority is gone for good. Copy the value from the log.",
        CommonOptions.NotEmpty);

    public override bool IsOfCandidates => true;

    protected override IReadOnlyDictionary<string, string> Variables { get; } = new Dictionary<string, string>
    {
        [nameof(EmbeddedOptions.Secret)] = "TENURE_EMBEDDED_SECRET",
        [nameof(EmbeddedOptions.PreviousSecret)] = "TENURE_EMBEDDED_PREVIOUS_SECRET",
        [nameof(EmbeddedOptions.RecoverFrom)] = RecoverFrom.Name,
    };

    /// <summary>A command that only reads the election would have to be a member, and all members are already known.</summary>
    public override LeaderElection Open(
        ParseResult parsed,
        string election,
        LeaderElectionOptions? options,
        ILoggerFactory? loggers = null) => options is not null
        ? base.Open(parsed, election, options, loggers)
        : throw Wrong(
            "only members can ask who leads, and these are the processes of 'tenure run'; a cluster of 'tenure serve' serves any client");

    /// <summary>
    /// The election uses the cluster's store, where a lease lasts seconds. The lease of the cluster's own leader lasts
    /// only a quarter of a second. Any short delay would end the command, with no time between SIGTERM and SIGKILL. A
    /// longer lease would mean that the cluster also needs longer to elect a leader. And after a kill the next leader
    /// would still start at once, because the port refuses connections, while the guard is still ending the old
    /// command.
    /// </summary>
    protected override EmbeddedOptions Read(ParseResult parsed, LeaderElectionOptions? options)
    {
        string name = parsed.GetValue(Member) ?? throw Wrong("set --name to one of the names in --peers");
        var embedded = new EmbeddedOptions
        {
            Name = name,
            DataDirectory = parsed.GetValue(DataDirectory) ?? $"{name}.tenure",
            Elections = EmbeddedElections.OnStore,
            Secret = Variable(Variables[nameof(EmbeddedOptions.Secret)]),
            PreviousSecret = Variable(Variables[nameof(EmbeddedOptions.PreviousSecret)]),
            AllowUnauthenticated = parsed.GetValue(AllowUnauthenticated),
            RecoverFrom = parsed.GetValue(RecoverFrom),
        };
        foreach ((string member, string address) in parsed.GetValue(Peers) ?? throw Wrong("set --peers to all members of the cluster"))
            embedded.Peers.Add(member, address);
        return embedded;
    }

    protected override IEnumerable<string> Address(EmbeddedOptions service) =>
        service.Peers.Select(peer => $"{peer.Key}={peer.Value}").Order(StringComparer.Ordinal);

    private static Dictionary<string, string> ParsePeers(ArgumentResult result)
    {
        Dictionary<string, string> peers = [];
        foreach (string peer in CommonOptions.List(CommonOptions.Text(result))!)
        {
            if (peer.Split('=') is not [{ Length: > 0 } name, { Length: > 0 } address])
                result.AddError($"--peers '{peer}': it must be NAME=HOST:PORT, as in a=10.0.0.1:7001");
            else if (!peers.TryAdd(name, address))
                result.AddError($"--peers '{peer}': '{name}' appears more than once");
        }

        return peers;
    }

    private UsageException Wrong(string problem) => new($"--backend {Name}: {problem}");
}
