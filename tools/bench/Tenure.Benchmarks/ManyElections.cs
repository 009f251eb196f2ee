using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Tenure.Benchmarks;

/// <summary>
/// Measures many elections of one process that share one lease: how long it takes to win them, what they cost, and
/// whether the process keeps them.
/// </summary>
internal static class ManyElections
{
    /// <summary>The number of campaigns that run at the same time.</summary>
    private const int Parallel = 64;

    private static readonly TimeSpan BetweenReports = TimeSpan.FromMinutes(1);

    /// <param name="endpoints">The cluster's client URLs, separated by commas.</param>
    /// <param name="count">The number of elections.</param>
    /// <param name="time">How long the process holds them.</param>
    public static async Task<int> RunAsync(string endpoints, int count, TimeSpan time)
    {
        EtcdOptions options = new();
        foreach (string endpoint in endpoints.Split(',')) options.Endpoints.Add(endpoint);
        long losses = 0;
        using MeterListener listener = new();
        listener.InstrumentPublished = (instrument, each) =>
        {
            if (instrument.Name == TenureDiagnostics.Losses) each.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, value, _, _) => Interlocked.Add(ref losses, value));
        listener.Start();

        using EtcdCluster cluster = new(options);
        long before = GC.GetTotalMemory(forceFullCollection: true);
        Stopwatch clock = Stopwatch.StartNew();
        Leadership[] leaderships = new Leadership[count];
        await System.Threading.Tasks.Parallel.ForEachAsync(
            Enumerable.Range(0, count),
            new ParallelOptions { MaxDegreeOfParallelism = Parallel },
            async (number, cancellationToken) =>
                leaderships[number] = await LeaderElection.CreateEtcd($"many/{number}", cluster).CampaignAsync(cancellationToken));
        long held = GC.GetTotalMemory(forceFullCollection: true) - before;
        Console.WriteLine($"{count} elections won in {clock.Elapsed.TotalSeconds:0.0} s; "
            + $"{held / count} bytes each, {Environment.WorkingSet >> 20} MB of the process");

        clock.Restart();
        using PeriodicTimer timer = new(BetweenReports);
        while (clock.Elapsed < time && await timer.WaitForNextTickAsync())
        {
            double min = leaderships.Min(leadership => leadership.Remaining.TotalSeconds);
            double cpu = Process.GetCurrentProcess().TotalProcessorTime.TotalSeconds;
            Console.WriteLine($"{clock.Elapsed.TotalMinutes:0} min: {losses} lost, at least {min:0.00} s remain, "
                + $"{cpu:0.0} s of processor time so far, {Environment.WorkingSet >> 20} MB");
        }

        return losses == 0 ? 0 : 1;
    }
}
