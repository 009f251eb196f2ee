using static Tenure.Peers.Markdown;

namespace Tenure.Peers.Jobs;

/// <summary>
/// Measures many jobs that are due at one instant. Each run has a new database and new processes. The schedulers take turns,
/// because each uses all CPU time that it can get.
/// </summary>
internal sealed class BurstComparison(JobServer server, int jobs, CancellationToken cancellationToken)
{
    private const int Replicas = 3;
    private const int SecondsPerMinute = 60;
    private const int MaxOverruns = 6;

    /// <summary>The counters include what a scheduler does this long before a tick.</summary>
    private static readonly TimeSpan Before = TimeSpan.FromSeconds(2.5);

    /// <summary>They also include what it does this long after the last effect.</summary>
    private static readonly TimeSpan After = TimeSpan.FromSeconds(1);

    /// <summary>How often a library has been too slow for a tick. Each time makes its later periods half as long again.</summary>
    private readonly Dictionary<Library, int> _overruns = [];

    public async Task<string> RunAsync(Scheduler[] schedulers, int runs)
    {
        List<Burst> bursts = [];
        for (int run = 0; run < runs; run++)
        {
            // Each run begins with another scheduler, so that none always follows the same.
            for (int turn = 0; turn < schedulers.Length; turn++)
                bursts.AddRange(await MeasureRunAsync(schedulers[(run + turn) % schedulers.Length]));
        }

        return Table(
            $"{jobs:N0} jobs at one instant on {Replicas} replicas, in {runs} runs. The last four columns are medians for one job:",
            ["tick", "scheduler", "last effect, s", "statements", "writing commits", "replicas' CPU, ms", "server's CPU, ms"],
            bursts.OrderBy(burst => !burst.IsFirst).GroupBy(burst => (burst.IsFirst, burst.Scheduler)).Select(Row));
    }

    private static string[] Row(IEnumerable<Burst> alike)
    {
        Burst[] all = [.. alike];
        return
        [
            all[0].IsFirst ? "first" : "second", $"{all[0].Scheduler}", MinMedianMax(all.Select(burst => burst.Seconds), "0.00"),
            .. all[0].Costs.Select((_, column) => $"{Median(all.Select(burst => burst.Costs[column])):0.0}"),
        ];
    }

    /// <summary>Repeats a run whose start or first burst has run into the next tick.</summary>
    private async Task<Burst[]> MeasureRunAsync(Scheduler scheduler)
    {
        while (true)
        {
            int overruns = _overruns.GetValueOrDefault(scheduler.Library);
            if (await TryMeasureRunAsync(scheduler, stretch: Math.Pow(1.5, overruns)) is { } bursts) return bursts;
            if (overruns == MaxOverruns) throw new TimeoutException($"{scheduler} was not ready for a tick, even with long periods.");
            Console.Error.WriteLine($"{scheduler} was not ready for a tick. The run is repeated with a longer period.");
            _overruns[scheduler.Library] = overruns + 1;
        }
    }

    private async Task<Burst[]?> TryMeasureRunAsync(Scheduler scheduler, double stretch)
    {
        int lead = (int)(stretch * (13 + (jobs / 500)));
        DateTimeOffset first = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds() + lead);
        int millisecondsPerJob = scheduler.Library == Library.Hangfire ? 50 : 15;
        int period = (int)(stretch * (5 + (jobs * millisecondsPerJob / 1000)));

        // An expression can list two seconds of each minute, or one second of two minutes.
        bool isShort = period <= SecondsPerMinute / 2;
        DateTimeOffset second = isShort ? first.AddSeconds(period) : first.AddMinutes(Math.Ceiling((double)period / SecondsPerMinute));
        string cron = isShort ? $"{first.Second},{second.Second} * * * * ?" : $"{first.Second} {first.Minute},{second.Minute} * * * ?";
        using ReplicaGroup group = new(server, scheduler, cancellationToken);
        await group.StartAsync(Replicas, new Workload(jobs, cron) { Workers = 10, PoolSize = 20 });
        if (await MeasureTickAsync(group, first, number: 1) is not { } cold) return null;
        if (await MeasureTickAsync(group, second, number: 2) is not { } warm) return null;
        Burst[] bursts = [cold, warm];

        const string Whole = "SELECT count(*) FROM (SELECT job FROM effects GROUP BY job, tick HAVING count(*) = 2) AS whole";
        double[] counts = (await group.QueryAsync($"SELECT count(*), ({Whole}) FROM starts"))[0];
        return counts.All(count => count == bursts.Length * jobs)
            ? bursts
            : throw new InvalidOperationException($"{scheduler}: {counts[0]} runs, and {counts[1]} ticks with one effect.");
    }

    /// <summary>Returns null if the tick is too near already.</summary>
    private async Task<Burst?> MeasureTickAsync(ReplicaGroup group, DateTimeOffset due, int number)
    {
        TimeSpan wait = due - Before - DateTimeOffset.UtcNow;
        if (wait < TimeSpan.Zero) return null;
        await Task.Delay(wait, cancellationToken);
        double[] before = await CountAsync();
        await Task.Delay(Before, cancellationToken);
        await group.ExpectAsync($"SELECT count(*) >= {2 * jobs * number} FROM effects", interval: After);
        await Task.Delay(After, cancellationToken);
        double[] costs = [.. (await CountAsync()).Zip(before, (end, start) => (end - start) / jobs)];
        double last = (await group.QueryAsync($"SELECT {server.Seconds("max(written)")} FROM effects"))[0][0];
        Burst burst = new(group.Scheduler, IsFirst: number == 1, last - due.ToUnixTimeSeconds(), costs);
        Console.Error.WriteLine(string.Join(" | ", Row([burst])));
        return burst;

        async Task<double[]> CountAsync() =>
        [
            .. (await group.QueryAsync(server.Counters))[0],
            group.ProcessorTime.TotalMilliseconds,
            server.ProcessorTime.TotalMilliseconds,
        ];
    }

    private sealed record Burst(Scheduler Scheduler, bool IsFirst, double Seconds, double[] Costs);
}
