using Tenure.Peers.Partitions;
using static Tenure.Peers.Markdown;

namespace Tenure.Peers.Tenants;

/// <summary>Measures groups of tenants on PostgreSQL. Each part returns a Markdown table.</summary>
internal sealed class TenantComparison(TenantSettings settings, CancellationToken cancellationToken) : IDisposable
{
    private const int DefaultSettleSeconds = 30;
    private const int ShortSettleSeconds = 3;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly List<MeasuredGroup> _groups = [];

    public static OrderedDictionary<string, Func<TenantComparison, Task<string>>> Parts { get; } = new()
    {
        ["deploy"] = comparison => comparison.DeployAsync(),
        ["stuck"] = comparison => comparison.StuckAsync(),
        ["leave"] = comparison => comparison.LeaveAsync(),
        ["idle"] = comparison => comparison.IdleAsync(),
        ["start"] = comparison => comparison.ColdStartAsync(),
    };

    private string Size => $"{settings.Tenants:N0} tenants, {settings.Members} replicas";

    public Task<string> CheckAsync() => MeasuredGroup.CheckAsync(_groups);

    public void Dispose() => _groups.ForEach(group => group.Dispose());

    private static string Milliseconds(IEnumerable<TimeSpan> times) =>
        MinMedianMax(times.Select(time => time.TotalMilliseconds));

    private async Task<string> DeployAsync()
    {
        await StartAsync(settings.Tenants, settings.Members, new(), DefaultSettleSeconds);
        List<string[]> rows = [];
        foreach (MeasuredGroup group in _groups)
        {
            TenantClients clients = new(await group.StartGatewayAsync(), settings.Tenants);
            await using (clients) await ReplaceMembersAsync(group, clients);
            await group.SettleAsync();
            long written = await group.Servers.CountWritesAsync();
            rows.Add([$"{group}", $"{clients.Completed:N0}", clients.Failures, $"{written:N0}"]);
        }

        return Table(
            $"{Size}, {settings.Deployments} rolling deployments:",
            ["group", "requests", "failed", "rows written"],
            rows);
    }

    /// <summary>Each replacement gets its share of the requests, and more if it takes longer.</summary>
    private async Task ReplaceMembersAsync(MeasuredGroup group, TenantClients clients)
    {
        int steps = settings.Deployments * settings.Members;
        for (long step = 1; step <= steps; step++)
        {
            await group.ReplaceOldestAsync();
            while (clients.Completed < settings.Requests * step / steps)
                await Task.Delay(PollInterval, cancellationToken);
            if (step % settings.Members == 0)
                Console.Error.WriteLine($"Deployment {step / settings.Members}: {clients.Failures} failed so far.");
        }
    }

    private async Task<string> StuckAsync()
    {
        await StartAsync(settings.Tenants, settings.Members - 1, new());
        await JoinVictimsAsync();
        foreach (MeasuredGroup group in _groups) await group.StopVictimWithHangingTenantAsync();
        return Table(
            $"{Size}, a planned stop in which one tenant hangs, min / median / max:",
            ["group", "healthy tenants", "without an owner, ms"],
            _groups.Select(group => new[] { $"{group}", $"{group.Gaps.Count}", Milliseconds(group.Gaps) }));
    }

    private async Task<string> LeaveAsync()
    {
        await StartAsync(settings.Tenants, settings.Members - 1, new());
        Dictionary<MeasuredGroup, List<double>> medians = _groups.ToDictionary(group => group, _ => new List<double>());
        for (int trial = 1; trial <= settings.Trials; trial++)
        {
            Console.Error.WriteLine($"Trial {trial} of {settings.Trials}.");
            await JoinVictimsAsync();
            foreach (MeasuredGroup group in trial % 2 == 1 ? _groups : Enumerable.Reverse(_groups))
            {
                int before = group.Gaps.Count;
                await await group.SignalVictimAsync(Signal.Terminate);
                medians[group].Add(Median(group.Gaps.Skip(before).Select(gap => gap.TotalMilliseconds)));
            }
        }

        return Table(
            $"{Size}, {settings.Trials} planned leaves, min / median / max:",
            ["group", "without an owner, ms", "the median of each leave, ms"],
            _groups.Select(group => new[] { $"{group}", Milliseconds(group.Gaps), MinMedianMax(medians[group]) }));
    }

    private async Task<string> IdleAsync()
    {
        await StartAsync(TenantSettings.MinShare * settings.Members, settings.Members, new());
        await StartAsync(settings.Tenants, settings.Members, new());
        string[][] rows = await Task.WhenAll(_groups.Select(async group =>
        {
            var cost = await group.MeasureIdleAsync(TimeSpan.FromSeconds(settings.Idle));
            return new[] { $"{group}", $"{group.Partitions:N0}", $"{cost.Rate:0.0}", $"{cost.First}", $"{cost.Last}" };
        }));
        return Table(
            $"{settings.Members} idle replicas, over {settings.Idle} s:",
            ["group", "tenants", "requests/s", "connections at first", "at the end"],
            rows);
    }

    private async Task<string> ColdStartAsync()
    {
        await StartAsync(settings.Tenants, members: 1, new(TimeSpan.FromMilliseconds(settings.Hold)));
        List<string[]> rows = [];
        foreach (MeasuredGroup group in _groups)
        {
            long failures = await group.QueryAsync("failures");
            long slowest = await group.QueryAsync("slowest");
            rows.Add([$"{group}", $"{failures:N0}", $"{group.History.StartSpan.TotalSeconds:0.0}", $"{slowest:N0}"]);
        }

        return Table(
            $"{settings.Tenants:N0} tenants start on one replica with a pool of {TenantMember.PoolSize}, "
            + $"and each holds a connection for {settings.Hold} ms:",
            ["group", "failures", "from the first until all run, s", "slowest first transaction, ms"],
            rows);
    }

    private async Task StartAsync(int tenants, int members, TenantWorkload workload, int settle = ShortSettleSeconds)
    {
        MeasuredGroup group = new(Platform.Postgres, tenants, new(Parts: [], Settle: settle), cancellationToken) { Tenants = workload };
        _groups.Add(group);
        await group.StartAsync(members);
        Console.Error.WriteLine($"{group} runs {tenants:N0} tenants.");
    }

    private Task JoinVictimsAsync() => Task.WhenAll(_groups.Select(group => group.JoinVictimAsync()));
}
