using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using Tenure.Cli.Parsing;
using Tenure.Takeover;

namespace Tenure.Cli.Run;

/// <summary>The options of <c>tenure run</c> for the fast takeover.</summary>
internal static class TakeoverFlags
{
    private static readonly Option<bool> Enabled = new("--fast-takeover")
    {
        Description = "Take over at once when the leader's processes have ended, instead of waiting for the lease. "
            + "Set it for all candidates. Each one opens a TCP port, which the others must reach.",
    };

    private static readonly Option<IPEndPoint?> Endpoint = new("--fast-takeover-endpoint")
    {
        Description = "Where to listen for --fast-takeover, which it implies; by default on a free port of all addresses.",
        HelpName = "ADDRESS:PORT",
        CustomParser = EndpointOf,
    };

    public static void AddTo(Command command)
    {
        command.Add(Enabled);
        command.Add(Endpoint);
    }

    public static void Apply(ParseResult parsed, LeaderElectionOptions options)
    {
        options.FastTakeoverEndpoint = parsed.GetValue(Endpoint);
        options.FastTakeover = parsed.GetValue(Enabled) || options.FastTakeoverEndpoint is not null;
    }

    private static IPEndPoint? EndpointOf(ArgumentResult result)
    {
        string text = CommonOptions.Text(result);
        // The framework also accepts an address without a port, and takes a port alone for an address.
        if (!IPEndPoint.TryParse(text, out IPEndPoint? endpoint) || !text.EndsWith($":{endpoint.Port}", StringComparison.Ordinal))
            result.AddError($"{Endpoint.Name} '{text}': it must be an IP address and a port, such as 0.0.0.0:7400");
        else if (!BeaconAddress.IsRoutable(endpoint.Address))
            result.AddError($"{Endpoint.Name} '{text}': it must not be a link-local or an IPv4-mapped address");
        return endpoint;
    }
}
