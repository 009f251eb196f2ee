using System.CommandLine;
using Tenure.Cli;
using Tenure.Cli.Parsing;

namespace Tenure.Lab.Bench;

/// <summary>The flags that all benchmarks share, and the run that they describe.</summary>
internal sealed class BenchFlags(int defaultRounds)
{
    private readonly Option<string[]> _endpoints = CommonOptions.Endpoints();
    private readonly Option<bool> _json = CommonOptions.Json();
    private readonly Option<int> _rounds = CommonOptions.Number("--rounds", "How often each measurement runs.", 1, 100, defaultRounds);

    private readonly Option<string[][]> _against = new("--against")
    {
        Description = "Client URLs of a cluster to compare with. Repeat the flag for each further cluster.",
        HelpName = "URL,…",
        Arity = ArgumentArity.OneOrMore,
        CustomParser = result => [.. result.Tokens.Select(token => CommonOptions.Endpoints(result, "--against", token.Value))],
    };

    private readonly Option<string[]> _names = new("--names")
    {
        Description = "The names of the clusters in the results, separated by commas; by default their first endpoints.",
        HelpName = "NAME,…",
        CustomParser = result => CommonOptions.List(CommonOptions.Joined(result)),
    };

    private readonly Option<string> _prefix = new("--prefix")
    {
        Description = "The benchmark writes only below this prefix and a random name.",
        HelpName = "KEY",
        DefaultValueFactory = _ => "tenure-bench/",
        CustomParser = result => CommonOptions.Name(result, "--prefix"),
    };

    private readonly Option<string?> _plot = CommonOptions.Value(
        "--plot", "FILE", "Draw the results into this SVG file.", CommonOptions.NewFile);

    public Command CreateCommand(string name, string description, params Option[] own)
    {
        Command command = new(name, description);
        foreach (Option option in (Option[])[.. own, _rounds, _endpoints, _against, _names, _prefix, _plot, _json]) command.Add(option);
        return command;
    }

    public int Rounds(ParseResult parsed) => parsed.GetValue(_rounds);

    /// <summary>The endpoints of each cluster.</summary>
    public string[][] Endpoints(ParseResult parsed) => [parsed.GetValue(_endpoints)!, .. parsed.GetValue(_against) ?? []];

    public async Task<int> RunAsync(
        ParseResult parsed,
        int scenarios,
        Func<BenchSession, CancellationToken, Task<List<Measurement[]>>> benchmark,
        CancellationToken cancellationToken)
    {
        string[][] endpoints = Endpoints(parsed);
        string[] names = parsed.GetValue(_names) ?? [];
        if (endpoints.Length > BenchPlot.MaxClusters)
            throw new UsageException($"--against: use it at most {BenchPlot.MaxClusters - 1} times");
        bool areValid = names.Length == endpoints.Length && names.Distinct().Count(name => FencingToken.IsName(name)) == names.Length;
        if (names is not [] && !areValid)
            throw new UsageException($"--names: there must be one distinct name for each cluster, which is {endpoints.Length} in all");

        List<BenchCluster> clusters = [];
        try
        {
            foreach ((int index, string[] urls) in endpoints.Index())
                clusters.Add(new BenchCluster(names.ElementAtOrDefault(index), urls, parsed.GetValue(_prefix)!));
            BenchSession session = new(clusters, Rounds(parsed), new ProgressBar(scenarios * Rounds(parsed) * clusters.Count));
            List<Measurement[]> results = await session.RunAsync(benchmark, cancellationToken);
            if (parsed.GetValue(_json)) BenchReport.WriteJson(results);
            else BenchReport.WriteTable(results);
            if (parsed.GetValue(_plot) is { } file) await File.WriteAllTextAsync(file, BenchPlot.Draw(results), CancellationToken.None);
            return session.IsCleanedUp ? ExitCode.Done : ExitCode.Failed;
        }
        finally
        {
            foreach (BenchCluster cluster in clusters) cluster.Dispose();
        }
    }
}
