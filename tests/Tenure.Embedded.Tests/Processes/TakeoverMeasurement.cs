using System.Diagnostics;
using System.Globalization;

namespace Tenure.Embedded.Tests.Processes;

/// <summary>
/// From SIGKILL of the leading process to another one's word that it leads, three processes with default settings. It
/// ends when this process has read the
/// line, so the pipe's time is in it. The killed one comes back before the next kill.
/// </summary>
internal static class TakeoverMeasurement
{
    public const string Verb = "measure-takeover";

    /// <summary>
    /// Whoever stands by has mostly done so for long. This is enough for what a candidate does once, in its first
    /// seconds.
    /// </summary>
    private static readonly TimeSpan StandsBy = TimeSpan.FromSeconds(5);

    public static async Task<int> RunAsync(int kills)
    {
        await using WorkerCluster cluster = new(new EmbeddedOptions().ElectionTimeout);
        List<double> killed = await TimeAsync(cluster, kills, Signal.Kill);
        List<double> terminated = await TimeAsync(cluster, kills, Signal.Terminate);
        Report("SIGKILL", killed);
        Report("SIGTERM (resigns)", terminated);
        return 0;
    }

    private static async Task<List<double>> TimeAsync(WorkerCluster cluster, int trials, Signal signal)
    {
        List<double> times = [];
        (string name, long token) = await cluster.LeaderAsync();
        while (times.Count < trials)
        {
            await cluster.SeenByAllAsync(token);
            await Eventually.IsTrueAsync(
                "members that have run for a while", () => cluster.Workers.Values.All(worker => worker.Age > StandsBy));
            (name, token) = Newest(cluster, name, token);
            ChildProcess leader = cluster.Workers[name];
            long sent = Stopwatch.GetTimestamp();
            leader.Send(signal);
            (string next, token) = await cluster.LeaderAsync(above: token, butNot: name);
            times.Add(Stopwatch.GetElapsedTime(sent).TotalMilliseconds);
            await leader.WaitForExitAsync();
            await leader.DisposeAsync();
            cluster.Start(name);
            await cluster.Workers[name].Output.WaitForAsync(line => line == "stands", "a candidate");
            name = next;
        }

        return times;
    }

    /// <summary>On a busy machine one may have lost by itself meanwhile.</summary>
    private static (string Name, long Token) Newest(WorkerCluster cluster, string name, long token)
    {
        (string Name, long Token) newest = (name, token);
        foreach ((string each, ChildProcess worker) in cluster.Workers)
        {
            foreach (string line in worker.Output.Lines.Where(line => line.StartsWith("leads ", StringComparison.Ordinal)))
            {
                long led = long.Parse(line.Split(' ')[1]);
                if (led > newest.Token) newest = (each, led);
            }
        }

        return newest;
    }

    public static void Report(string what, List<double> times)
    {
        times.Sort();
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{what}: {times.Count} trials, min {times[0]:0.0} ms, median {times[times.Count / 2]:0.0} ms, max {times[^1]:0.0} ms"));
    }
}
