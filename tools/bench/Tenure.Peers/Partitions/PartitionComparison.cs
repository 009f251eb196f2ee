using static Tenure.Peers.Markdown;

namespace Tenure.Peers.Partitions;

/// <summary>Measures groups of partitions. Each part returns a Markdown table, whose groups run at the same time.</summary>
internal sealed class PartitionComparison(PartitionSettings settings, CancellationToken cancellationToken) : IDisposable
{
    private const int FewPartitions = 100;

    /// <summary>The time between the kills of two groups, so that their takeovers do not compete for the CPU.</summary>
    private static readonly TimeSpan KillInterval = TimeSpan.FromSeconds(2);

    private static readonly Platform[] Backends = [Platform.Serve, Platform.Postgres];

    private static readonly string[] FaultHeader =
        ["group", "partitions", "kill until all run, s", "planned leave: without an owner, ms", "moved at a join / ideal"];

    private readonly List<MeasuredGroup> _groups = [];

    public static OrderedDictionary<string, Func<PartitionComparison, Task<string>>> Parts { get; } = new()
    {
        ["changes"] = comparison => comparison.ChangesAsync(),
        ["akka"] = comparison => comparison.BesideAkkaAsync(),
        ["idle"] = comparison => comparison.IdleAsync(),
    };

    public Task<string> CheckAsync() => MeasuredGroup.CheckAsync(_groups);

    public void Dispose() => _groups.ForEach(group => group.Dispose());

    private static string[] FaultRow(MeasuredGroup group) =>
    [
        $"{group}", $"{group.Partitions:N0}", MinMedianMax(group.Kills.Select(time => time.TotalSeconds), "0.00"),
        MinMedianMax(group.Gaps.Select(gap => gap.TotalMilliseconds)), MinMedianMax(group.Joins, "0.00"),
    ];

    private async Task<string> ChangesAsync()
    {
        await StartAsync(Backends.Select(platform => (platform, settings.Partitions)), settings.Members - 1);
        await RunTrialsAsync();
        List<string[]> rows = [];
        foreach (MeasuredGroup group in _groups) rows.Add([.. FaultRow(group), $"{await group.RestartAllAsync():0.00}"]);
        return Table($"{settings.Members} members, min / median / max:", [.. FaultHeader, "moves in a rolling restart"], rows);
    }

    private async Task<string> BesideAkkaAsync()
    {
        await StartAsync(Enum.GetValues<Platform>().Select(platform => (platform, settings.Shards)), settings.Members - 1);
        await RunTrialsAsync();
        return Table($"{settings.Members} members beside Akka.NET, min / median / max:", FaultHeader, _groups.Select(FaultRow));
    }

    private async Task<string> IdleAsync()
    {
        int few = Math.Min(FewPartitions, settings.Partitions / 2);
        await StartAsync(Backends.SelectMany(platform => new[] { (platform, few), (platform, settings.Partitions) }), settings.Members);
        TimeSpan duration = TimeSpan.FromSeconds(settings.Idle);
        var costs = await Task.WhenAll(_groups.Select(group => group.MeasureIdleAsync(duration)));
        return Table(
            $"{settings.Members} idle members, over {settings.Idle} s:",
            ["group", "partitions", "requests/s", "connections at first", "at the end", "heap, MB", "bytes for each further partition"],
            _groups.Zip(costs).Select((row, index) => new[]
            {
                $"{row.First}", $"{row.First.Partitions:N0}", $"{row.Second.Rate:0.0}", $"{row.Second.First}", $"{row.Second.Last}",
                $"{row.Second.Heap / 1e6:0.0}",
                index % 2 == 0 ? "" : $"{(row.Second.Heap - costs[index - 1].Heap) / (settings.Partitions - few):N0}",
            }));
    }

    /// <summary>The groups start one after the other, because a start takes all the CPU time that it gets.</summary>
    private async Task StartAsync(IEnumerable<(Platform Platform, int Partitions)> groups, int members)
    {
        foreach ((Platform platform, int partitions) in groups)
        {
            _groups.Add(new MeasuredGroup(platform, partitions, settings, cancellationToken));
            await _groups[^1].StartAsync(members);
            Console.Error.WriteLine($"{_groups[^1]} runs {partitions:N0} partitions.");
        }
    }

    private async Task RunTrialsAsync()
    {
        for (int trial = 1; trial <= settings.Trials; trial++)
        {
            Console.Error.WriteLine($"Trial {trial} of {settings.Trials}.");
            await JoinVictimsAsync();
            List<Task> takeovers = [];
            foreach (MeasuredGroup group in _groups)
            {
                takeovers.Add(await group.SignalVictimAsync(Signal.Kill));
                await Task.Delay(KillInterval, cancellationToken);
            }

            await Task.WhenAll(takeovers);
            await JoinVictimsAsync();
            foreach (MeasuredGroup group in _groups) await await group.SignalVictimAsync(Signal.Terminate);
        }
    }

    /// <summary>It settles first, so that only the moves of the join are counted.</summary>
    private Task JoinVictimsAsync() => Task.WhenAll(_groups.Select(async group =>
    {
        await group.SettleAsync();
        await group.JoinVictimAsync();
    }));
}
