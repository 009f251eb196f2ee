using System.CommandLine;
using Tenure.Cli;
using Tenure.Cli.Parsing;

namespace Tenure.Lab.Bench;

/// <summary>Measures clusters that speak etcd's API.</summary>
internal static class BenchCommand
{
    private const int MiB = 1024 * 1024;

    private static readonly string[] Operations =
        [LoadSettings.Put, LoadSettings.Read, LoadSettings.SerializableRead, LoadSettings.LeaseGrant];

    public static Command Create() => new(
        "bench",
        "Measure a cluster of Tenure or etcd, or compare clusters.\n"
        + "It deletes its keys and leases in the end. Their revisions stay until the cluster is compacted.")
    {
        Load(), Failover(), Elections(),
    };

    private static Command Load()
    {
        Option<string> operations = List(
            "--operations", $"What to measure: {string.Join(", ", Operations)}.", "NAME,…", "put,read",
            text => Operations.Contains(text), $"it must be one of {string.Join(", ", Operations)}");
        Option<string> loads = List(
            "--loads", "Connections x concurrent requests on each.", "CxR,…", "1x1,16x1,64x16",
            text => LoadShape.Parse(text) is not null, $"write CONNECTIONSxREQUESTS, such as 64x16, each from 1 to {LoadShape.Max}");
        Option<int> duration = CommonOptions.Seconds("--duration", "The length of one round.", 1, 3600, 2);
        Option<int> rate = CommonOptions.OptionalNumber(
            "--rate", "Send this many requests per second; by default each response triggers the next request.", 1, 10_000_000);
        Option<int> keys = CommonOptions.Number("--keys", "Each request is for one of this many keys, at random.", 1, 10_000_000, 1);
        Option<int> valueSize = CommonOptions.Number("--value-size", "The size of a value.", 0, MiB, 256, "bytes");
        Option<int> watchers = CommonOptions.Number("--watchers", "Watches during the load, spread over the keys.", 0, 100_000, 0);
        Option<int> leases = CommonOptions.Number("--leases", "Leases that exist during the load.", 0, 1_000_000, 0);
        Option<string> target = CommonOptions.Choice("--target", "Which of the endpoints get the load.", "leader", "leader", "all");
        Option<int> maxWrite = CommonOptions.Number(
            "--max-write", "Rounds end early so that puts add no more than this to a cluster's history.", 1, 1_000_000, 128, "MiB");
        BenchFlags flags = new(defaultRounds: 3);
        Command command = flags.CreateCommand(
            "load", "Measure throughput and latency.",
            operations, loads, duration, rate, keys, valueSize, watchers, leases, target, maxWrite);
        command.SetAction((parsed, cancellationToken) =>
        {
            LoadSettings settings = new(
                Items(parsed.GetValue(operations)!), [.. Items(parsed.GetValue(loads)!).Select(text => LoadShape.Parse(text)!.Value)],
                TimeSpan.FromSeconds(parsed.GetValue(duration)), parsed.GetValue(rate), parsed.GetValue(keys), parsed.GetValue(valueSize),
                parsed.GetValue(watchers), parsed.GetValue(leases), parsed.GetValue(target) == "leader",
                (long)parsed.GetValue(maxWrite) * MiB, RespectsQuota: parsed.GetResult(maxWrite) is not { Implicit: false });
            if (settings.PutsPerRun(flags.Rounds(parsed)) < 1)
                throw new UsageException(
                    $"--max-write {parsed.GetValue(maxWrite)}: the keys and their puts need more MiB; raise it if the quota allows");
            return flags.RunAsync(
                parsed, settings.Operations.Length * settings.Shapes.Length,
                (session, token) => LoadBenchmark.RunAsync(session, settings, token), cancellationToken);
        });
        return command;
    }

    private static Command Failover()
    {
        Option<string?> stop = Shell(
            "--stop", $"A shell command that stops the leader, whose URL is in ${FailoverBenchmark.LeaderVariable}.");
        Option<string?> start = Shell("--start", "A shell command that brings that member back after each round.");
        Option<bool> move = new("--move") { Description = "Ask the leader to hand over. No member is stopped." };
        Option<int> settle = CommonOptions.Seconds("--settle", "How long to write before each fault.", 0, 3600, 1);
        Option<int> timeout = CommonOptions.Seconds(
            "--timeout", "How long to wait for a new leader, or for a member.", 1, 3600, 120);
        BenchFlags flags = new(defaultRounds: 1);
        Command command = flags.CreateCommand(
            "failover",
            "Measure the longest gap in writes while the leader is replaced.\nWithout --stop or --move, it asks you to stop the leader.",
            stop, start, move, settle, timeout);
        command.SetAction((parsed, cancellationToken) =>
        {
            (string? stops, string? starts, bool moves) = (parsed.GetValue(stop), parsed.GetValue(start), parsed.GetValue(move));
            if (moves && (stops ?? starts) is not null) throw new UsageException("--move stops no member: omit --stop and --start");
            if (starts is not null && stops is null) throw new UsageException("--start needs --stop");
            if (flags.Endpoints(parsed).FirstOrDefault(urls => urls.Distinct().Count() < 2) is [var only, ..])
                throw new UsageException($"'{only}' is only one endpoint: a failover needs those of all members");
            FailoverBenchmark benchmark =
                new(stops, starts, moves, TimeSpan.FromSeconds(parsed.GetValue(settle)), TimeSpan.FromSeconds(parsed.GetValue(timeout)));
            return flags.RunAsync(parsed, scenarios: 1, benchmark.RunAsync, cancellationToken);
        });
        return command;
    }

    private static Command Elections()
    {
        Option<int> handovers = CommonOptions.Number("--handovers", "The handovers in one round.", 1, 100_000, 100);
        BenchFlags flags = new(defaultRounds: 3);
        Command command = flags.CreateCommand(
            "elections", "Measure the time from a resignation until the next candidate leads.", handovers);
        command.SetAction((parsed, cancellationToken) => flags.RunAsync(
            parsed, scenarios: 1, (session, token) => HandoverBenchmark.RunAsync(session, parsed.GetValue(handovers), token),
            cancellationToken));
        return command;
    }

    private static Option<string?> Shell(string name, string description) =>
        CommonOptions.Value(name, "COMMAND", description, CommonOptions.NotEmpty);

    private static string[] Items(string list) => [.. CommonOptions.List(list)!.Distinct()];

    /// <summary>The value is one text, because the help would show the default of an array with bars instead of commas.</summary>
    private static Option<string> List(
        string name, string description, string helpName, string otherwise, Func<string, bool> isValid, string rule) => new(name)
        {
            Description = description,
            HelpName = helpName,
            Arity = ArgumentArity.OneOrMore,
            DefaultValueFactory = _ => otherwise,
            CustomParser = result =>
            {
                string list = CommonOptions.Joined(result);
                if (Items(list).FirstOrDefault(item => !isValid(item)) is { } wrong) result.AddError($"{name} '{wrong}': {rule}");
                return list;
            },
        };
}
