using System.CommandLine;
using Tenure.Cli.Parsing;
using Tenure.Lab.Compare.Services;
using Tenure.Simulator.Compare;

namespace Tenure.Lab.Compare;

/// <summary>
/// Elects leaders with several protocols under the same simulated faults, and shows the costs and risks of each.
/// </summary>
internal static class CompareCommand
{
    private static readonly SeedRange DefaultSeeds = new(1, 20);

    public static Command Create()
    {
        Argument<string[]> protocols = Protocols();
        Option<SeedRange?> seeds = CommonOptions.Seeds("Run every fault once with each of these seeds. [1..20]");
        Option<string?> svg = Svg();
        Option<bool> json = CommonOptions.Json();
        var command = new Command(
            "compare", "Compare election protocols under the same simulated faults: "
                + "messages, time without a leader, time with two leaders, stale writes.")
        {
            protocols, seeds, svg, json,
            Part(
                "votes",
                "Let a simulated Raft cluster vote, first with the same election timeout for all members, then with random ones.",
                Ran(VoteReport.Run)),
            Part(
                "sizes",
                "Kill members of simulated Raft clusters of one to seven members, and cut the clusters in half.",
                Ran(SizeReport.Run)),
            Part(
                "timeouts",
                "Lose and pause the leader of a simulated Raft cluster with short and long election timeouts.",
                Ran(TimeoutReport.Run)),
            Part(
                "services",
                "Lose leaders on a real etcd and a real ZooKeeper, which must be installed on this machine.",
                ServiceReport.RunAsync),
        };
        command.SetAction((parsed, cancellationToken) => Task.FromResult(new ComparisonReport(
            parsed.GetValue(protocols)!,
            parsed.GetValue(seeds) ?? DefaultSeeds,
            parsed.GetValue(svg),
            parsed.GetValue(json)).Run(cancellationToken)));
        return command;
    }

    /// <summary>A comparison with one table of its own.</summary>
    private static Command Part(string name, string description, Func<bool, CancellationToken, Task<int>> run)
    {
        Option<bool> json = CommonOptions.Json();
        var command = new Command(name, description) { json };
        command.SetAction((parsed, cancellationToken) => run(parsed.GetValue(json), cancellationToken));
        return command;
    }

    private static Func<bool, CancellationToken, Task<int>> Ran(Func<bool, CancellationToken, int> run) =>
        (json, cancellationToken) => Task.FromResult(run(json, cancellationToken));

    /// <summary>Its folder is checked before the comparison, which takes a while.</summary>
    private static Option<string?> Svg() => CommonOptions.Value(
        "--svg", "FILE", "Draw the results into this SVG file.", CommonOptions.NewFile);

    private static Argument<string[]> Protocols() => new("PROTOCOL")
    {
        HelpName = string.Join('|', Comparison.KnownProtocols),
        Description = "The protocols to compare. By default all.",
        Arity = ArgumentArity.ZeroOrMore,
        DefaultValueFactory = _ => [.. Comparison.KnownProtocols],
        CustomParser = result => [.. result.Tokens.Select(token => token.Value).Distinct().Select(protocol =>
        {
            if (!Comparison.KnownProtocols.Contains(protocol))
                result.AddError($"'{protocol}' is not a protocol: it must be one of {string.Join(", ", Comparison.KnownProtocols)}");
            return protocol;
        })],
    };
}
