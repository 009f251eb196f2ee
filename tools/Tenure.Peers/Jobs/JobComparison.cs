using System.Diagnostics;
using static Tenure.Peers.Markdown;

namespace Tenure.Peers.Jobs;

/// <summary>
/// Compares schedulers on one PostgreSQL server. Each part returns a Markdown table, whose rows run at the same time, so
/// that they share the machine's conditions. Ticks are whole seconds.
/// </summary>
internal sealed class JobComparison(string server, CancellationToken cancellationToken) : IDisposable
{
    private const string EachSecond = "* * * * * ?";
    private const int TicksPerFault = 10;

    /// <summary>Tenure's ticks are divided among groups, because one would need 1,000 seconds. Each peer has one group.</summary>
    private const int TenureGroups = 5;

    /// <summary>Longer than a takeover of Quartz.NET with its defaults.</summary>
    private static readonly TimeSpan TakeoverTimeout = TimeSpan.FromSeconds(35);

    /// <summary>Quartz.NET reads its triggers every 30 s, and Tenure closes the spare connections of its start after 30 s.</summary>
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(40);

    private static readonly string[] IdleColumns =
        ["startup, s", "connections", "statements/s", "WAL, KiB/s", "CPU, % of a core", "resident, MiB"];

    private readonly List<ReplicaGroup> _groups = [];

    /// <summary>Each part gets its size, or null for the full size.</summary>
    public static OrderedDictionary<string, Func<JobComparison, int?, Task<string>>> Parts { get; } = new()
    {
        ["effects"] = (comparison, size) => comparison.EffectsAsync(faults: size ?? 100),
        ["delay"] = (comparison, size) => comparison.DelayAsync(ticks: size ?? 20),
        ["takeover"] = (comparison, size) => comparison.TakeoverAsync(kills: size ?? 3),
        ["idle"] = (comparison, size) => comparison.IdleAsync(size is { } jobs ? [jobs] : [1, 1_000, 10_000]),
        ["many"] = (comparison, size) => comparison.ManyAsync(size ?? 1_000),
    };

    /// <summary>A tick that is far enough ahead to plan a fault for it.</summary>
    private static DateTimeOffset Soon => DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds() + 4);

    private static string InHalfAYear => $"0 0 0 1 {DateTime.UtcNow.AddMonths(6).Month} ?";

    public void Dispose() => _groups.ForEach(group => group.Dispose());

    /// <summary>Returns min / median / max. NaN stands for an event that did not occur.</summary>
    private static string Summary(IEnumerable<double> values)
    {
        double[] all = [.. values], known = [.. all.Where(double.IsFinite)];
        string none = $"none in {TakeoverTimeout.TotalSeconds} s";
        if (known.Length == 0) return none;
        string summary = MinMedianMax(known);
        return known.Length == all.Length ? summary : $"{summary}; {all.Length - known.Length} times {none}";
    }

    private async Task<string> EffectsAsync(int faults)
    {
        int groups = Math.Min(TenureGroups, (faults + 5) / 6);
        Scheduler[] schedulers =
            [.. Enumerable.Repeat(new Scheduler(Library.Tenure, true), groups), new(Library.Quartz, true), new(Library.Hangfire, true)];
        await StartAsync(schedulers, _ => EachSecond);
        // The groups' faults come at different moments, because each restart takes CPU time.
        double[][] counts = await Task.WhenAll(_groups.Select((group, index) =>
            CountEffectsAsync(group, Soon.AddSeconds(index), (faults + (index < groups ? index : groups - 1)) / groups)));
        return Table(
            "Ticks by the number of their effects:",
            ["scheduler", "ticks", "kills", "pauses", "no effect", "one effect", "more effects"],
            _groups.Zip(counts).GroupBy(row => row.First.Scheduler, row => row.Second).Select(row =>
                Enumerable.Range(0, counts[0].Length).Select(column => $"{row.Sum(count => count[column]):N0}").Prepend($"{row.Key}")));
    }

    private async Task<double[]> CountEffectsAsync(ReplicaGroup group, DateTimeOffset first, int faults)
    {
        const string Effects = """
            (SELECT count(effects.tick) AS effects FROM generate_series($1, $2, '1 s') AS planned
            LEFT JOIN effects ON tick = planned GROUP BY planned) AS ticks
            """;
        for (int fault = 0; fault < faults; fault++)
        {
            await group.PlanFaultAsync(
                first.AddSeconds(fault * TicksPerFault), fault % 2 == 0 ? Signal.Kill : Signal.Stop, (FaultPoint)(fault % 3));
        }

        DateTimeOffset last = first.AddSeconds((faults * TicksPerFault) - 1);
        await DelayUntilAsync(last);
        await group.WaitUntilAsync(TakeoverTimeout, $"SELECT min(effects) > 0 FROM {Effects}", first, last);
        // A scheduler that was behind may still repeat the run of its last fault, or have a paused replica.
        await group.WaitUntilAsync(TakeoverTimeout, "SELECT max(occurred) < now() - $1 FROM faults", ReplicaGroup.Pause * 3);
        if (await group.QueryAsync("SELECT 1 FROM effects WHERE tick <> date_trunc('second', tick)") is not [])
            throw new InvalidOperationException($"{group.Scheduler}: an effect belongs to no planned tick.");
        return (await group.QueryAsync(
            $"""
            SELECT count(*),
                (SELECT count(occurred) FROM faults WHERE signal = $3), (SELECT count(occurred) FROM faults WHERE signal <> $3),
                count(*) FILTER (WHERE effects = 0), count(*) FILTER (WHERE effects = 1), count(*) FILTER (WHERE effects > 1)
            FROM {Effects}
            """,
            first, last, (int)Signal.Kill))[0];
    }

    /// <summary>The schedulers tick in different seconds, so none delays another. Hangfire's default is to poll every 15 s.</summary>
    private async Task<string> DelayAsync(int ticks)
    {
        Scheduler[] schedulers = [new(Library.Tenure, false), new(Library.Quartz, false), new(Library.Hangfire, true)];
        await StartAsync(schedulers, index => $"{index}-59/{schedulers.Length} * * * * ?");
        DateTimeOffset first = Soon, end = first.AddSeconds(ticks * schedulers.Length);
        await DelayUntilAsync(end.AddSeconds(1));
        const string Delays = "SELECT extract(epoch FROM started - tick) * 1000 FROM starts WHERE tick >= $1 AND tick < $2";
        return Table(
            "Milliseconds from the planned instant to the first line of the job:",
            ["scheduler", "starts", "min / median / max"],
            await Task.WhenAll(_groups.Select(async group =>
            {
                List<double[]> starts = await group.QueryAsync(Delays, first, end);
                return new[] { $"{group.Scheduler}", $"{starts.Count}", Summary(starts.Select(start => start[0])) };
            })));
    }

    private async Task<string> TakeoverAsync(int kills)
    {
        const string Takeovers = """
            SELECT extract(epoch FROM min(started) - occurred),
                extract(epoch FROM min(started) FILTER (WHERE starts.tick = faults.tick) - occurred)
            FROM faults LEFT JOIN starts ON starts.process <> faults.process AND started BETWEEN occurred AND occurred + $1
            WHERE occurred IS NOT NULL GROUP BY faults.tick
            """;
        await StartAsync(Scheduler.All, _ => EachSecond);
        string[][] rows = await Task.WhenAll(_groups.Select(async (group, index) =>
        {
            DateTimeOffset first = Soon.AddSeconds(index);
            for (int kill = 0; kill < kills; kill++)
                await group.PlanFaultAsync(first + (kill * TakeoverTimeout), Signal.Kill, FaultPoint.BeforeCommit);
            await DelayUntilAsync(first + (kills * TakeoverTimeout));
            await group.WaitUntilAsync(TakeoverTimeout, "SELECT max(occurred) < now() - $1 FROM faults", TakeoverTimeout);
            List<double[]> times = await group.QueryAsync(Takeovers, TakeoverTimeout);
            return new[] { $"{group.Scheduler}", $"{times.Count}", Summary(times.Select(t => t[0])), Summary(times.Select(t => t[1])) };
        }));
        return Table(
            "Seconds after a kill in the middle of a run, min / median / max:",
            ["scheduler", "kills", "next start of the job", "next start of the killed tick"],
            rows);
    }

    private async Task<string> IdleAsync(int[] sizes)
    {
        // The largest come first, so that they have settled when the measurement begins.
        List<(ReplicaGroup Group, int Jobs)> rows = [];
        foreach (int jobs in sizes.Reverse())
        {
            ReplicaGroup[] groups = Add(Scheduler.All.Where(scheduler => !scheduler.IsTuned));
            await Task.WhenAll(groups.Select(group => group.StartAsync(replicas: 1, InHalfAYear, jobs)));
            rows.AddRange(groups.Select(group => (group, jobs)));
        }

        await DelayUntilAsync(Soon);
        return Table(
            $"One process with idle jobs, over {IdleTime.TotalSeconds} s:",
            ["scheduler", "jobs", .. IdleColumns],
            await Task.WhenAll(
                rows.OrderBy(row => (row.Group.Scheduler.Library, row.Jobs))
                    .Select(row => MeasureIdleAsync(row.Group, $"{row.Group.Scheduler}", row.Jobs))));
    }

    /// <summary>Measures only Tenure, one row after the other, so that the startup has the machine to itself.</summary>
    private async Task<string> ManyAsync(int count)
    {
        const string Losses = "SELECT sum(token - 1) + count(*) FILTER (WHERE expires < now()) FROM tenure_election";
        List<string[]> rows = [];
        foreach ((string kind, string cron) in new[] { ("elections", ""), ("jobs", InHalfAYear) })
        {
            using ReplicaGroup group = new(server, new Scheduler(Library.Tenure, IsTuned: false), cancellationToken);
            await group.StartAsync(replicas: 1, cron, count);
            await MeasureAsync(group, kind);
            await group.AddStandbyAsync(count);
            await MeasureAsync(group, $"{kind}, with a standby");
        }

        return Table($"One idle host, over {IdleTime.TotalSeconds} s:", ["kind", "count", .. IdleColumns, "lost"], [.. rows]);

        async Task MeasureAsync(ReplicaGroup group, string label)
        {
            await DelayUntilAsync(Soon);
            rows.Add([.. await MeasureIdleAsync(group, label, count), $"{(await group.QueryAsync(Losses))[0][0]}"]);
        }
    }

    private async Task<string[]> MeasureIdleAsync(ReplicaGroup group, string label, int jobs)
    {
        const string Counters = """
            SELECT sum(calls), sum(wal_bytes),
                (SELECT count(*) FROM pg_stat_activity
                WHERE datname = current_database() AND backend_type = 'client backend' AND application_name <> 'benchmark')
            FROM pg_stat_statements JOIN pg_database ON oid = dbid WHERE datname = current_database() AND query NOT LIKE '%pg_stat%'
            """;
        Process process = group.FirstProcess;
        double[] before = (await group.QueryAsync(Counters))[0];
        (TimeSpan used, long began) = (process.TotalProcessorTime, Stopwatch.GetTimestamp());
        await Task.Delay(IdleTime, cancellationToken);
        double[] after = (await group.QueryAsync(Counters))[0];
        TimeSpan time = Stopwatch.GetElapsedTime(began);
        process.Refresh();
        return
        [
            label, $"{jobs:N0}", $"{group.Startup.TotalSeconds:0.0}", $"{after[2]}",
            $"{(after[0] - before[0]) / time.TotalSeconds:N1}", $"{(after[1] - before[1]) / 1024 / time.TotalSeconds:N1}",
            $"{100 * ((process.TotalProcessorTime - used) / time):0.0}", $"{process.WorkingSet64 >> 20:N0}",
        ];
    }

    private ReplicaGroup[] Add(IEnumerable<Scheduler> schedulers)
    {
        ReplicaGroup[] groups = [.. schedulers.Select(scheduler => new ReplicaGroup(server, scheduler, cancellationToken))];
        _groups.AddRange(groups);
        return groups;
    }

    private Task StartAsync(IEnumerable<Scheduler> schedulers, Func<int, string> cron) =>
        Task.WhenAll(Add(schedulers).Select((group, index) => group.StartAsync(replicas: 2, cron(index))));

    private Task DelayUntilAsync(DateTimeOffset time) =>
        Task.Delay(TimeSpan.FromTicks(Math.Max(0, (time - DateTimeOffset.UtcNow).Ticks)), cancellationToken);
}
