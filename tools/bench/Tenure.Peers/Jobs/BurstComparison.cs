using static Tenure.Peers.Markdown;

namespace Tenure.Peers.Jobs;

/// <summary>
/// Measures a job with EF Core for many tenants at one instant. Each run has a new database and new processes. The schedulers
/// take turns, because each uses all CPU time that it can get.
/// </summary>
internal sealed class BurstComparison(JobServer server, int jobs, CancellationToken cancellationToken)
{
    public const int Replicas = 3;
    public const string WarmUpJob = "warm-up";

    private const int SecondsPerMinute = 60;
    private const int MaxAttempts = 5;
    private const int MaxSecondsUntilQuiet = 20;

    private static readonly string[] CostColumns = ["statements", "writing commits", "replicas' CPU, ms", "server's CPU, ms"];

    /// <summary>Replicas are quiet if together they use less CPU time than this in a second.</summary>
    private static readonly TimeSpan QuietSecond = TimeSpan.FromMilliseconds(200);

    /// <summary>The counters include what a scheduler does this long before a tick.</summary>
    private static readonly TimeSpan Before = TimeSpan.FromSeconds(2.5);

    /// <summary>They also include what it does this long after the last effect.</summary>
    private static readonly TimeSpan After = TimeSpan.FromSeconds(1);

    /// <summary>The seconds that a scheduler's last start and last first burst have taken. They decide when its ticks are due.</summary>
    private readonly Dictionary<Scheduler, double> _startSeconds = [], _burstSeconds = [];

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
            ["tick", "scheduler", "last effect, s", "beside Quartz.NET", .. CostColumns],
            bursts.OrderBy(burst => !burst.IsFirst).GroupBy(burst => (burst.IsFirst, burst.Scheduler))
                .Select(row => Row([.. row], bursts)));
    }

    private static string[] Row(Burst[] alike, List<Burst> all)
    {
        double[] seconds = [.. alike.Select(burst => burst.Seconds)];
        Burst[] quartz = [.. all.Where(burst => burst.Scheduler.Library == Library.Quartz && burst.IsFirst == alike[0].IsFirst)];
        return
        [
            alike[0].IsFirst ? "first" : "second", $"{alike[0].Scheduler}", MinMedianMax(seconds, "0.00"),
            quartz is [] ? "" : $"{Median(seconds) / Median(quartz.Select(burst => burst.Seconds)):0.00}",
            .. CostColumns.Select((_, column) => $"{Median(alike.Select(burst => burst.Costs[column])):0.0}"),
        ];
    }

    /// <summary>Returns the whole seconds until a tick that must follow work of this duration, with a margin for a slower run.</summary>
    private static int Allow(double seconds) => (int)Math.Ceiling((1.25 * seconds) + 1 + Before.TotalSeconds);

    /// <summary>Repeats a run whose start or first burst has run into the next tick.</summary>
    private async Task<Burst[]> MeasureRunAsync(Scheduler scheduler)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            if (await TryMeasureRunAsync(scheduler) is { } bursts) return bursts;
            Console.Error.WriteLine($"{scheduler} was not ready for a tick. The run is repeated with later ticks.");
        }

        throw new TimeoutException($"{scheduler} was not ready for a tick in {MaxAttempts} runs.");
    }

    private async Task<Burst[]?> TryMeasureRunAsync(Scheduler scheduler)
    {
        double guess = jobs * scheduler.Library switch { Library.None => 0.002, Library.Hangfire => 0.04, _ => 0.01 };
        int lead = Allow(_startSeconds.GetValueOrDefault(scheduler, 10 + (guess / 4)));
        double burst = _burstSeconds.GetValueOrDefault(scheduler, 11 + guess);
        int period = Allow(burst);
        DateTimeOffset began = DateTimeOffset.UtcNow, first = DateTimeOffset.FromUnixTimeSeconds(began.ToUnixTimeSeconds() + 1 + lead);

        // An expression can list two seconds of each minute, or one second of two minutes. No further tick may fall into the run.
        bool isShort = period + Math.Max(lead + 1, burst) < SecondsPerMinute;
        DateTimeOffset second = isShort ? first.AddSeconds(period) : first.AddMinutes(Math.Ceiling((double)period / SecondsPerMinute));
        string cron = isShort ? $"{first.Second},{second.Second} * * * * ?" : $"{first.Second} {first.Minute},{second.Minute} * * * ?";
        using ReplicaGroup group = new(server, scheduler, cancellationToken);
        await group.StartAsync(Replicas, new Workload(jobs, cron) { Burst = [first, second], PoolSize = 20 });
        await group.QueryAsync($"DELETE FROM effects WHERE job = '{WarmUpJob}'");
        _startSeconds[scheduler] = await SecondsUntilQuietAsync(group, began);
        if (await MeasureTickAsync(group, first, number: 1) is not { } cold) return null;
        _burstSeconds[scheduler] = await SecondsUntilQuietAsync(group, first);
        if (await MeasureTickAsync(group, second, number: 2) is not { } warm) return null;

        List<double[]> effects = await group.QueryAsync("SELECT count(*) FROM effects GROUP BY job, tick");
        int whole = effects.Count(rows => rows[0] == Shop.RowsOfJob);
        return effects.Count == 2 * jobs && whole == effects.Count
            ? [cold, warm]
            : throw new InvalidOperationException($"{scheduler}: {effects.Count} ticks have run, and {whole} have one effect.");
    }

    /// <summary>
    /// The runtime goes on optimizing code for several seconds after a start or a burst, on a whole core. That must not count for the
    /// next tick.
    /// </summary>
    private async Task<double> SecondsUntilQuietAsync(ReplicaGroup group, DateTimeOffset since)
    {
        for (int second = 0; second < MaxSecondsUntilQuiet; second++)
        {
            TimeSpan used = group.ProcessorTime;
            await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
            if (group.ProcessorTime - used < QuietSecond) break;
        }

        return (DateTimeOffset.UtcNow - since).TotalSeconds;
    }

    /// <summary>Returns null if the tick is too near already.</summary>
    private async Task<Burst?> MeasureTickAsync(ReplicaGroup group, DateTimeOffset due, int number)
    {
        TimeSpan wait = due - Before - DateTimeOffset.UtcNow;
        if (wait < TimeSpan.Zero) return null;
        await Task.Delay(wait, cancellationToken);
        double[] before = await CountAsync();
        await Task.Delay(Before, cancellationToken);
        await group.ExpectAsync($"SELECT count(*) >= {Shop.RowsOfJob * jobs * number} FROM effects", interval: After);
        await Task.Delay(After, cancellationToken);
        double[] costs = [.. (await CountAsync()).Zip(before, (end, start) => (end - start) / jobs)];
        double last = (await group.QueryAsync($"SELECT {server.Seconds("max(written)")} FROM effects"))[0][0];
        Burst burst = new(group.Scheduler, IsFirst: number == 1, last - due.ToUnixTimeSeconds(), costs);
        Console.Error.WriteLine(string.Join(" | ", Row([burst], all: [])));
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
