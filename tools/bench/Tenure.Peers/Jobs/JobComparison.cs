using System.Diagnostics;
using static Tenure.Peers.Markdown;

namespace Tenure.Peers.Jobs;

/// <summary>
/// Compares schedulers on one database server. Each part returns a Markdown table. Its rows run at the same time, so
/// that they share the machine's conditions, unless each needs the whole machine. Ticks are whole seconds.
/// </summary>
internal sealed class JobComparison(JobServer server, JobSettings settings, CancellationToken cancellationToken) : IDisposable
{
    private const int TicksPerFault = 10;

    /// <summary>Tenure's ticks are divided among groups, because one would need 1,000 seconds. Each peer has one group.</summary>
    private const int TenureGroups = 5;

    /// <summary>Longer than a takeover of Quartz.NET with its defaults.</summary>
    private static readonly TimeSpan TakeoverTimeout = TimeSpan.FromSeconds(35);

    /// <summary>A scheduler that is behind has not lost its ticks.</summary>
    private static readonly TimeSpan BacklogTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Quartz.NET reads its triggers every 30 s, and Tenure closes the spare connections of its start after 30 s.</summary>
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(40);

    private static readonly string[] IdleColumns =
        ["connections", "statements/s", "WAL, KiB/s", "CPU, % of a core", "resident, MiB"];

    /// <summary><see cref="Signal.Terminate"/> stands for a rolling deployment.</summary>
    private static readonly Signal[] Faults = [Signal.Kill, Signal.Stop, Signal.Terminate, Signal.Kill, Signal.Stop];

    private static readonly Library[] Libraries = [Library.Tenure, Library.Quartz, Library.Hangfire];

    private readonly List<ReplicaGroup> _groups = [];

    /// <summary>Each part gets its size, or null for the full size.</summary>
    public static OrderedDictionary<string, Func<JobComparison, int?, Task<string>>> Parts { get; } = new()
    {
        ["effects"] = (comparison, size) => comparison.EffectsAsync(faults: size ?? 100),
        ["delay"] = (comparison, size) => comparison.DelayAsync(ticks: size ?? 15),
        ["takeover"] = (comparison, size) => comparison.TakeoverAsync(kills: size ?? 3),
        ["idle"] = (comparison, size) => comparison.IdleAsync(size ?? 10_000),
        ["burst"] = (comparison, size) => comparison.BurstAsync(size ?? 1_000),
        ["many"] = (comparison, size) => comparison.ManyAsync(size ?? 1_000),
    };

    /// <summary>A tick that is far enough ahead to plan a fault for it.</summary>
    private static DateTimeOffset Soon => DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds() + 4);

    private static string InHalfAYear => $"0 0 0 1 {DateTime.UtcNow.AddMonths(6).Month} ?";

    public void Dispose() => _groups.ForEach(group => group.Dispose());

    private static string EverySeconds(int interval, int offset) => $"{offset}-59/{interval} * * * * ?";

    private static string SecondsSinceStart(ReplicaGroup group) => $"{Stopwatch.GetElapsedTime(group.First.StartedAt).TotalSeconds:0.0}";

    private static string ResidentMiB(Process process) => $"{process.WorkingSet64 >> 20:N0}";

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

        // One job ticks in each second, and each is idle for long enough that a set releases its lease.
        const int Jobs = 6;
        Workload workload = new(Jobs, [.. Enumerable.Range(0, Jobs).Select(second => EverySeconds(Jobs, second))]);
        await StartAsync(schedulers, replicas: 3, _ => workload);

        // The groups' faults come at different moments, because each restart takes CPU time.
        double[][] counts = await Task.WhenAll(_groups.Select((group, index) =>
            CountEffectsAsync(group, shift: index, (faults + (index < groups ? index : groups - 1)) / groups)));
        return Table(
            "Ticks by the number of their effects:",
            ["scheduler", "ticks", "kills", "pauses", "deployments", "no effect", "half", "one effect", "more effects"],
            _groups.Zip(counts).GroupBy(row => row.First.Scheduler, row => row.Second).Select(row =>
                Enumerable.Range(0, counts[0].Length).Select(column => $"{row.Sum(count => count[column]):N0}").Prepend($"{row.Key}")));
    }

    private async Task<double[]> CountEffectsAsync(ReplicaGroup group, int shift, int faults)
    {
        const string Effects = """
            (SELECT count(CASE half WHEN 1 THEN 1 END) AS effects, count(CASE half WHEN 2 THEN 1 END) AS completed
            FROM effects WHERE tick BETWEEN $1 AND $2 GROUP BY tick) AS ticks
            """;
        int ticks = faults * TicksPerFault;
        DateTimeOffset first = Soon.AddSeconds(shift);
        for (int fault = 0; fault < faults; fault++)
        {
            await group.PlanFaultAsync(
                first.AddSeconds(fault * TicksPerFault), Faults[(fault + shift) % Faults.Length], (FaultPoint)(fault % 3));
        }

        DateTimeOffset last = first.AddSeconds(ticks - 1);
        await DelayUntilAsync(last);
        await group.WaitUntilAsync(BacklogTimeout, $"SELECT count(*) >= {ticks} FROM {Effects}", first, last);
        // A scheduler that was behind may still repeat the run of its last fault, or have a paused replica.
        string sinceFault = $"{server.Seconds("now()")} - {server.Seconds("max(occurred)")}";
        await group.WaitUntilAsync(TakeoverTimeout, $"SELECT {sinceFault} > {ReplicaGroup.Pause.TotalSeconds * 2} FROM faults");
        if (await group.QueryAsync($"SELECT 1 FROM effects WHERE {server.Seconds("tick")} % 1 <> 0") is not [])
            throw new InvalidOperationException($"{group.Scheduler}: an effect belongs to no planned tick.");
        if (group.Scheduler.IsTenure && !server.IsMySql)
        {
            double[] counts = (await group.QueryAsync("SELECT sum(token), (SELECT count(*) FROM starts) FROM tenure_election"))[0];
            Console.Error.WriteLine($"{group.Scheduler}: {counts[0]} leaderships for {counts[1]} runs.");
        }

        return (await group.QueryAsync(
            $"""
            SELECT {ticks},
                (SELECT count(occurred) FROM faults WHERE kind = $3), (SELECT count(occurred) FROM faults WHERE kind = $4),
                (SELECT count(occurred) FROM faults WHERE kind = $5),
                {ticks} - count(CASE WHEN effects > 0 THEN 1 END), count(CASE WHEN effects <> completed THEN 1 END),
                count(CASE WHEN effects = 1 AND completed = 1 THEN 1 END), count(CASE WHEN effects > 1 THEN 1 END)
            FROM {Effects}
            """,
            first, last, (int)Signal.Kill, (int)Signal.Stop, (int)Signal.Terminate))[0];
    }

    /// <summary>The schedulers tick in different seconds, so none delays another. Hangfire's default is to poll every 15 s.</summary>
    private async Task<string> DelayAsync(int ticks)
    {
        Scheduler[] schedulers = [.. Libraries.Select(library => new Scheduler(library, library == Library.Hangfire))];
        await StartAsync(schedulers, replicas: 2, scheduler => new(1, EverySeconds(schedulers.Length, (int)scheduler.Library)));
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
        IEnumerable<Scheduler> schedulers =
            Libraries.SelectMany(library => new Scheduler[] { new(library, false), new(library, true) });
        await StartAsync(schedulers, replicas: 2, _ => new(1, Workload.EachSecond));
        string[][] rows = await Task.WhenAll(_groups.Select(async (group, index) =>
        {
            DateTimeOffset first = Soon.AddSeconds(index);
            for (int kill = 0; kill < kills; kill++)
                await group.PlanFaultAsync(first + (kill * TakeoverTimeout), Signal.Kill, FaultPoint.InTransaction);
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

    /// <summary>The schedulers start one after the other, and are then idle together.</summary>
    private async Task<string> IdleAsync(int jobs)
    {
        const string RecordsRead = $"SELECT sum(rows) FROM {JobServer.OwnStatements} AND query LIKE '%substr(content%'";
        List<string[]> starts = [];
        Scheduler[] schedulers = [.. Libraries.Select(library => new Scheduler(library, IsTuned: false))];
        foreach (ReplicaGroup group in Add(schedulers.Where(scheduler => settings.HasAll || scheduler.Library != Library.Hangfire)))
        {
            await group.StartAsync(replicas: 1, new Workload(jobs, InHalfAYear) { HasProbe = true, HasTenants = true });
            string first = await UntilProbeAsync(group);
            string resident = ResidentMiB(group.First.Process);
            double readBefore = (await group.QueryAsync(RecordsRead))[0][0];
            await group.First.ReplaceAsync();

            // Tenure reads the probe's record first. But any other job could be due too, after a missed tick.
            if (group.Scheduler.IsTenure) await group.ExpectAsync($"SELECT ({RecordsRead}) >= {readBefore + jobs}");
            starts.Add([$"{group.Scheduler}", first, resident, await UntilProbeAsync(group)]);
            group.First.Send(Replica.PauseProbe);
        }

        await DelayUntilAsync(Soon);
        string[][] idle = await Task.WhenAll(_groups.Select(MeasureIdleAsync));
        return Table(
            $"One process with {jobs:N0} idle jobs, over {IdleTime.TotalSeconds} s:",
            ["scheduler", "first start, s", "resident then, MiB", "later start, s", .. IdleColumns],
            starts.Zip(idle, Enumerable.Concat));

        static async Task<string> UntilProbeAsync(ReplicaGroup group)
        {
            await group.ExpectAsync($"SELECT count(*) > 0 FROM starts WHERE process = {group.First.Process.Id}");
            return SecondsSinceStart(group);
        }
    }

    private Task<string> BurstAsync(int jobs)
    {
        List<Scheduler> schedulers =
            [new(Library.Tenure, false) { IsPlain = settings.IsPlain }, new(Library.Quartz, true), new(Library.None, false)];
        if (settings.HasAll) schedulers.Add(new(Library.Hangfire, true));
        return new BurstComparison(server, jobs, cancellationToken).RunAsync([.. schedulers.Where(TakesPart)], settings.Runs);
    }

    /// <summary>Measures only Tenure, one row after the other, so that the startup has the machine to itself.</summary>
    private async Task<string> ManyAsync(int count)
    {
        const string Losses = "SELECT sum(token - 1) + count(*) FILTER (WHERE expires < now()) FROM tenure_election";
        List<string[]> rows = [];
        using ReplicaGroup group = new(server, new Scheduler(Library.Elections, IsTuned: false), cancellationToken);
        await group.StartAsync(replicas: 1, new Workload(count, ""));
        string startup = SecondsSinceStart(group);
        await MeasureAsync("elections");
        await group.AddStandbyAsync(count);
        await MeasureAsync("elections, with a standby");
        return Table($"One idle host, over {IdleTime.TotalSeconds} s:", ["kind", "count", "startup, s", .. IdleColumns, "lost"], [.. rows]);

        async Task MeasureAsync(string label)
        {
            await DelayUntilAsync(Soon);
            string[] idle = await MeasureIdleAsync(group);
            rows.Add([label, $"{count:N0}", startup, .. idle, $"{(await group.QueryAsync(Losses))[0][0]}"]);
        }
    }

    private async Task<string[]> MeasureIdleAsync(ReplicaGroup group)
    {
        const string Counters = $"""
            SELECT sum(calls), sum(wal_bytes),
                (SELECT count(*) FROM pg_stat_activity
                WHERE datname = current_database() AND backend_type = 'client backend' AND application_name <> 'benchmark')
            FROM {JobServer.OwnStatements}
            """;
        Process process = group.First.Process;
        double[] before = (await group.QueryAsync(Counters))[0];
        (TimeSpan used, long began) = (process.TotalProcessorTime, Stopwatch.GetTimestamp());
        await Task.Delay(IdleTime, cancellationToken);
        double[] after = (await group.QueryAsync(Counters))[0];
        TimeSpan time = Stopwatch.GetElapsedTime(began);
        process.Refresh();
        return
        [
            $"{after[2]}",
            $"{(after[0] - before[0]) / time.TotalSeconds:N1}", $"{(after[1] - before[1]) / 1024 / time.TotalSeconds:N1}",
            $"{100 * ((process.TotalProcessorTime - used) / time):0.0}", ResidentMiB(process),
        ];
    }

    private bool TakesPart(Scheduler scheduler) =>
        scheduler.IsTenure || !(settings.IsAlone || (server.IsMySql && scheduler.Library == Library.Hangfire));

    private ReplicaGroup[] Add(IEnumerable<Scheduler> schedulers)
    {
        ReplicaGroup[] groups = [.. schedulers.Where(TakesPart)
            .Select(scheduler => new ReplicaGroup(server, scheduler, cancellationToken) { Beside = settings.Beside })];
        _groups.AddRange(groups);
        return groups;
    }

    private Task StartAsync(IEnumerable<Scheduler> schedulers, int replicas, Func<Scheduler, Workload> workload) =>
        Task.WhenAll(Add(schedulers).Select(async group =>
        {
            await group.StartAsync(replicas, workload(group.Scheduler));
            await group.ExpectAsync("SELECT count(*) > 0 FROM effects");
        }));

    private Task DelayUntilAsync(DateTimeOffset time) =>
        Task.Delay(TimeSpan.FromTicks(Math.Max(0, (time - DateTimeOffset.UtcNow).Ticks)), cancellationToken);
}
