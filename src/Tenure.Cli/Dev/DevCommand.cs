using System.CommandLine;
using System.Text.Json.Nodes;
using Tenure.Cli.LocalClusters;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Cli.Processes;

namespace Tenure.Cli.Dev;

/// <summary>Runs a cluster of three real members for development, until Ctrl-C.</summary>
internal static class DevCommand
{
    private const int PortsNeeded = 6;

    /// <summary>The default port of every etcd client.</summary>
    private const int UsualPort = 2379;

    public static Command Create()
    {
        Option<int> basePort = CommonOptions.Number(
            "--base-port", "The first of six ports. The members serve clients on the first, third and fifth. "
                + "With 0, the command uses free ports. It does "
            + "the same by default if another process uses 2379.", 0, 65_530, UsualPort);
        Option<string?> dataDirectory = CommonOptions.Value(
            "--data-dir",
            helpName: null,
            "Keep the data in this directory. By default the data is deleted on exit.",
            CommonOptions.NotEmpty);
        Option<string?> ledger = CommonOptions.Ledger();
        Option<bool> json = CommonOptions.Json();
        var command = new Command("dev", "Run a cluster of three members on this machine, until Ctrl-C.")
        {
            basePort, dataDirectory, ledger, json,
        };
        command.SetAction((parsed, cancellationToken) => RunAsync(
            parsed.GetResult(basePort) is { Implicit: false } ? parsed.GetValue(basePort) : null,
            parsed.GetValue(dataDirectory),
            new LocalSettings("error", parsed.GetValue(ledger), ToleratesStalls: true),
            parsed.GetValue(json),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        int? basePort, string? dataDirectory, LocalSettings settings, bool json, CancellationToken cancellationToken)
    {
        using TemporaryDirectory? temporary = dataDirectory is null ? new TemporaryDirectory("tenure-dev-") : null;
        string directory = temporary?.Path ?? NamedDirectory.Provide("data directory", dataDirectory!);
        await using LocalCluster cluster = await StartAsync(basePort, directory, isKept: temporary is null, settings, cancellationToken);
        Announce(cluster, json);

        Task ended = Task.WhenAll(cluster.Nodes.Select(node => WatchAsync(node, json, cancellationToken)));
        await await Task.WhenAny(
            ended, LeaderWatch.RunAsync(cluster, (leader, term) => NotifyLeader(leader, term, json), cancellationToken));
        throw new CommandFailedException("all members have exited");
    }

    private static Task<LocalCluster> StartAsync(
        int? basePort, string directory, bool isKept, LocalSettings settings, CancellationToken cancellationToken)
    {
        int[]? ports = isKept ? KeptPorts(basePort, directory) : WantedPorts(basePort);
        MustBeFree(ports ?? []);
        return ports is null
            ? LocalCluster.StartAsync(directory, settings, cancellationToken)
            : LocalCluster.StartAsync(directory, ports, settings, cancellationToken);
    }

    /// <summary>The requested ports, or the default ports if they are free; null if any ports will do.</summary>
    private static int[]? WantedPorts(int? basePort)
    {
        if (basePort == 0) return null;
        int[] row = [.. Enumerable.Range(basePort ?? UsualPort, PortsNeeded)];
        if (basePort > 0 || row.FirstOrDefault(port => !FreePorts.IsFree(port)) is not (> 0 and var taken)) return row;
        Console.Error.WriteLine($"tenure: another process uses port {taken}, so the cluster uses other ports:");
        return null;
    }

    /// <summary>
    /// Refuses ports that are in use. Members know each other by their ports. If the members of another cluster use
    /// these ports, they would treat ours as their own members that have lost their data, and advise the user how to
    /// remove them.
    /// </summary>
    private static void MustBeFree(int[] ports)
    {
        foreach (int taken in ports.Where(port => !FreePorts.IsFree(port)))
            throw new UsageException($"another process uses port {taken}; with --base-port 0 the command uses free ports");
    }

    /// <summary>
    /// Members know each other by their ports, so a kept data directory works only with the ports of its first start.
    /// </summary>
    private static int[] KeptPorts(int? basePort, string directory)
    {
        if (basePort > 0) return WantedPorts(basePort)!;
        string file = Path.Combine(directory, "ports");
        try
        {
            if (File.Exists(file)) return [.. File.ReadAllText(file).Split(' ').Select(int.Parse)];
            int[] ports = WantedPorts(basePort) ?? FreePorts.Find(PortsNeeded);
            File.WriteAllText(file, string.Join(' ', ports));
            return ports;
        }
        catch (Exception exception) when (NamedDirectory.IsAboutThePath(exception) || exception is FormatException or OverflowException)
        {
            throw NamedDirectory.Refusal("data directory", directory, exception);
        }
    }

    private static void Announce(LocalCluster cluster, bool json)
    {
        foreach (LocalNode node in cluster.Nodes)
        {
            Report.Line(
                json,
                $"{node.Name} serves clients at {node.ClientUrl}",
                new JsonObject { ["event"] = "ready", ["name"] = node.Name, ["endpoint"] = node.ClientUrl, ["pid"] = node.ProcessId });
        }

        if (json) return;
        Console.WriteLine($"the dashboard is at {cluster.Nodes[0].ClientUrl}/");
        (string name, string value) = (CommonOptions.EndpointsVariable, string.Join(',', cluster.Endpoints));
        Console.WriteLine(OperatingSystem.IsWindows() ? $"$env:{name} = '{value}'" : $"export {name}={value}");
    }

    private static void NotifyLeader(LocalNode leader, ulong term, bool json) => Report.Line(
        json,
        $"{leader.Name} leads the cluster in term {term}",
        new JsonObject { ["event"] = "leader", ["name"] = leader.Name, ["term"] = term });

    private static async Task WatchAsync(LocalNode node, bool json, CancellationToken cancellationToken)
    {
        string lastWords = await node.EndedAsync(cancellationToken);
        var values = new JsonObject { ["event"] = "ended", ["name"] = node.Name };
        if (lastWords.Length > 0) values["problem"] = lastWords;
        Report.Line(json, lastWords.Length > 0 ? $"{node.Name} has exited: {lastWords}" : $"{node.Name} has exited", values);
    }
}
