using System.Diagnostics;
using Tenure.Peers.Tenants;

namespace Tenure.Peers.Partitions;

/// <summary>
/// A group with its servers. The victim, which joins and then gets a signal, is a process of its own. All other members
/// share one process, because twenty runtimes would measure how two cores compile them.
/// </summary>
internal sealed class MeasuredGroup(Platform platform, int partitions, PartitionSettings settings, CancellationToken cancellationToken)
    : IDisposable
{
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>A group has settled if it is balanced, and nothing has started for this time.</summary>
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(1.5);

    private readonly List<HostProcess> _processes = [];
    private readonly List<int> _members = [];
    private HostSettings _host = null!;
    private int _nextMember;

    public Platform Platform => platform;

    public int Partitions => partitions;

    /// <summary>If set, this is a group of names, and each of <see cref="Partitions"/> is a tenant.</summary>
    public TenantWorkload? Tenants { get; init; }

    public OwnerHistory History { get; } = new(partitions);

    public GroupServers Servers { get; } = new(platform, cancellationToken);

    /// <summary>For each join, the moved partitions divided by the newcomer's share.</summary>
    public List<double> Joins { get; } = [];

    /// <summary>For each kill, the time until the last of the victim's partitions ran again.</summary>
    public List<TimeSpan> Kills { get; } = [];

    /// <summary>For each partition of each planned leave, its time without an owner.</summary>
    public List<TimeSpan> Gaps { get; } = [];

    private HostProcess Shared => _processes[0];

    /// <summary>Fails if two owners of Tenure overlapped, a token did not rise, or a fence is not at its owner's token.</summary>
    public static async Task<string> CheckAsync(IEnumerable<MeasuredGroup> groups)
    {
        List<string> lines = [];
        foreach (MeasuredGroup group in groups)
        {
            OwnerHistory history = group.History;
            string line = $"{group}: {history.Starts:N0} starts, {history.Overlaps} overlaps";
            if (group.Platform != Platform.Akka)
            {
                long fences = await group.Servers.CountOtherFencesAsync(history.LatestTokens);
                line += $", {history.FallenTokens} tokens that did not rise, "
                    + $"{fences} fences that differ from their owner's token";
                if (history.Overlaps + history.FallenTokens + fences > 0) throw new InvalidOperationException(line);
            }

            lines.Add($"- {line}\n");
        }

        return string.Concat(lines);
    }

    public override string ToString() => platform switch
    {
        Platform.Serve => "Tenure on three `tenure serve`",
        Platform.Postgres => "Tenure on PostgreSQL",
        _ => "Akka.NET",
    };

    public async Task StartAsync(int members)
    {
        // Each replica of tenants can fill its pool, and a deployment has one replica more.
        int pooled = Tenants is null ? 0 : (members + 1) * TenantMember.PoolSize;
        await Servers.StartAsync(settings.Tenure, extraConnections: pooled);
        TimeSpan settleTime = TimeSpan.FromSeconds(settings.Settle);
        _host = new HostSettings(platform, partitions, Servers.Coordinator, Servers.Database, settleTime, Tenants);
        await AddAsync(StartProcess(), members);
        await SettleAsync();
    }

    public async Task JoinVictimAsync()
    {
        int before = History.Starts;
        await AddAsync(StartProcess(), 1);
        await SettleAsync();
        Joins.Add((History.Starts - before) / (double)(partitions / _members.Count));
    }

    /// <summary>Returns after the signal. The returned task completes when all partitions run again.</summary>
    public async Task<Task> SignalVictimAsync(Signal signal)
    {
        (HostProcess process, int victim) = (_processes[^1], _members[^1]);
        int[] owned = History.RunningOn(victim);
        await SendTrafficAsync(milliseconds: 20, owned);
        if (signal == Signal.Kill) await process.ExecuteAsync("renewal", [victim], cancellationToken);
        long sent = Stopwatch.GetTimestamp();
        process.Send(signal);
        _members.Remove(victim);
        return MeasureAsync();

        async Task MeasureAsync()
        {
            await process.Exited.WaitAsync(Timeout, cancellationToken);
            foreach (int partition in signal == Signal.Kill ? owned : []) History.End(partition, victim, sent);
            await WaitForOwnersAsync();
            await SendTrafficAsync(milliseconds: 1000, []);
            TimeSpan[] gaps = History.GapsAfter(victim, owned);
            if (signal == Signal.Kill) Kills.Add(gaps.Max());
            else Gaps.AddRange(gaps);
        }
    }

    /// <summary>Measures the gaps of the other tenants. When these run again, it kills the victim, to save time.</summary>
    public async Task StopVictimWithHangingTenantAsync()
    {
        HostProcess process = _processes[^1];
        int victim = _members[^1];
        int hanging = (int)await process.ExecuteAsync("hang", [victim], cancellationToken);
        int[] healthy = [.. History.RunningOn(victim).Except([hanging])];
        process.Send(Signal.Terminate);
        _members.Remove(victim);
        await WaitUntilAsync("handed over", () => process.Exited.IsCompleted || HaveHealthyMoved());
        History.End(hanging, victim, Stopwatch.GetTimestamp());
        process.Dispose();
        await WaitForOwnersAsync();
        Gaps.AddRange(History.GapsAfter(victim, healthy));

        bool HaveHealthyMoved()
        {
            int[] owners = History.Owners;
            bool haveEnded = !History.RunningOn(victim).Intersect(healthy).Any();
            return haveEnded && healthy.All(tenant => _members.Contains(owners[tenant]));
        }
    }

    /// <summary>Starts a gateway in a process of its own, and returns its port.</summary>
    public async Task<int> StartGatewayAsync()
    {
        HostProcess process = StartProcess();
        await process.ExecuteAsync("join", [TenantMember.Gateway], cancellationToken);
        return (int)await process.ExecuteAsync("port", [TenantMember.Gateway], cancellationToken);
    }

    /// <summary>One step of a rolling deployment: a new member joins, and then the oldest stops.</summary>
    public async Task ReplaceOldestAsync()
    {
        await AddAsync(Shared, 1);
        await Shared.ExecuteAsync("leave", [_members[0]], cancellationToken);
        _members.RemoveAt(0);
    }

    /// <summary>Adds the last member, and replaces all, the oldest first. Returns the moves for each partition.</summary>
    public async Task<double> RestartAllAsync()
    {
        await AddAsync(Shared, 1);
        await SettleAsync();
        int before = History.Starts;
        foreach (int member in _members.ToArray())
        {
            await Shared.ExecuteAsync("leave", [member], cancellationToken);
            _members.Remove(member);
            await AddAsync(Shared, 1);
        }

        await SettleAsync();
        return (History.Starts - before) / (double)partitions;
    }

    /// <summary>Returns a figure of the shared process.</summary>
    public Task<long> QueryAsync(string figure) => Shared.ExecuteAsync(figure, [], cancellationToken);

    /// <summary>Returns the requests per second, the connections before and after, and the bytes of the heap.</summary>
    public async Task<(double Rate, int First, int Last, long Heap)> MeasureIdleAsync(TimeSpan duration)
    {
        int first = Servers.Connections;
        double before = await Servers.CountRequestsAsync();
        long began = Stopwatch.GetTimestamp();
        await Task.Delay(duration, cancellationToken);
        int last = Servers.Connections;
        double rate = (await Servers.CountRequestsAsync() - before) / Stopwatch.GetElapsedTime(began).TotalSeconds;
        return (rate, first, last, await QueryAsync("memory"));
    }

    public async Task SettleAsync()
    {
        await SendTrafficAsync(milliseconds: 1000, Enumerable.Range(0, partitions));
        (int starts, long changed) = (-1, 0);
        await WaitUntilAsync("balanced", () =>
        {
            if (History.Starts != starts) (starts, changed) = (History.Starts, Stopwatch.GetTimestamp());
            int[] owners = History.Owners, loads = [.. _members.Select(member => owners.Count(member))];
            return loads.Sum() == partitions && IsBalanced(loads) && Stopwatch.GetElapsedTime(changed) >= QuietTime;
        });
        await SendTrafficAsync(milliseconds: 1000, []);
    }

    public void Dispose()
    {
        _processes.ForEach(process => process.Dispose());
        Servers.Dispose();
    }

    private bool IsBalanced(int[] loads)
    {
        // Names that share a partition move together, so their counts differ more.
        if (Tenants is not null) return loads.Min() >= loads.Average() / 3;

        // Akka.NET's strategy leaves a difference of two.
        return loads.Max() - loads.Min() <= (platform == Platform.Akka ? 2 : 1);
    }

    private HostProcess StartProcess()
    {
        _processes.Add(new HostProcess(typeof(MemberHost).Assembly.Location, _host, History));
        return _processes[^1];
    }

    private Task<long> AddAsync(HostProcess process, int count)
    {
        int[] numbers = [.. Enumerable.Range(_nextMember, count)];
        _nextMember += count;
        _members.AddRange(numbers);
        return process.ExecuteAsync("join", numbers, cancellationToken);
    }

    /// <summary>The sender is the oldest member, which on Akka.NET also has the coordinator.</summary>
    private Task<long> SendTrafficAsync(int milliseconds, IEnumerable<int> targets) =>
        Shared.ExecuteAsync("traffic", [_members[0], milliseconds, .. targets], cancellationToken);

    private Task WaitForOwnersAsync() => WaitUntilAsync("taken over", () => History.Owners.All(_members.Contains));

    private async Task WaitUntilAsync(string state, Func<bool> condition)
    {
        for (long began = Stopwatch.GetTimestamp(); !condition(); await Task.Delay(PollInterval, cancellationToken))
        {
            if (Stopwatch.GetElapsedTime(began) < Timeout && !Shared.Exited.IsCompleted) continue;
            string loads = string.Join(", ", History.Owners.CountBy(owner => owner).Select(load => $"{load.Key}: {load.Value}"));
            throw new TimeoutException($"{this}: the partitions were not {state} in time. By owner: {loads}");
        }
    }
}
