using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tenure.Tests.Hosting;

namespace Tenure.Tests.Groups;

/// <summary>Hosts that share the group "orders" in memory, and a log.</summary>
internal sealed class GroupHosts : IAsyncDisposable
{
    private readonly ConcurrentQueue<StartedWork> _started = [];
    private readonly ConcurrentQueue<string> _overlaps = [];
    private readonly List<IHost> _hosts = [];

    public InMemoryElections Elections { get; } = new();

    public LineLog Log { get; } = new();

    public TimeSpan Lease { get; init; } = TimeSpan.FromSeconds(30);

    public TimeSpan DrainTimeout { get; init; } = Eventually.Deadline;

    public LinkFault FirstFault { get; init; }

    /// <summary>What each work does after its start was noted.</summary>
    public Func<StartedWork, Task> Work { get; set; } = work => work.Lost;

    public IReadOnlyList<StartedWork> Started => [.. _started];

    public IReadOnlyList<StartedWork> Running => [.. _started.Where(work => work.Leadership.LossReason is null)];

    /// <summary>The partitions that started while an earlier leadership of theirs had time left.</summary>
    public IEnumerable<string> Overlaps => _overlaps;

    public static void Quick(GroupOptions options) => options.SettleTime = TimeSpan.Zero;

    public static List<(string Name, long Value)> ReadGauges()
    {
        List<(string, long)> measured = [];
        using MeterListener listener = new()
        {
            InstrumentPublished = (instrument, own) =>
            {
                if (instrument.IsObservable && instrument.Name.StartsWith("tenure.group.", StringComparison.Ordinal))
                    own.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) =>
        {
            if (tags is [{ Key: TenureDiagnostics.ElectionTag, Value: "orders" }])
                measured.Add((instrument.Name, value));
        });

        listener.Start();
        listener.RecordObservableInstruments();
        return measured;
    }

    public Task<GroupHost> StartAsync(int count, Action<LeaderElectionBuilder>? configure = null) =>
        StartAsync(builder => (configure ?? (_ => { }))(builder.RunForEachPartition(count, RunAsync, Quick)));

    public async Task<GroupHost> StartAsync(Action<LeaderElectionBuilder> configure)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(Log);
        builder.Services.AddHealthChecks().AddLeaderElection("orders");
        FaultyLink link = new(Elections) { Fault = FirstFault };
        string name = $"m{_hosts.Count}";
        configure(builder.Services
            .AddLeaderElection("orders", options =>
            {
                (options.CandidateId, options.LeaseDuration, options.DrainTimeout) = (name, Lease, DrainTimeout);
                options.RetryDelay = TimeSpan.FromMilliseconds(200);
            })
            .UseBackend((_, election, options) => link.Connect(election, options)));
        IHost host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync();
        return new(name, host, link);
    }

    public Task RunAsync(IServiceProvider services, Partition partition, Leadership leadership, CancellationToken lost)
    {
        if (_started.Any(other => other.Partition.Name == partition.Name && other.Leadership.Remaining > TimeSpan.Zero))
            _overlaps.Enqueue(partition.Name);
        StartedWork work = new(partition, leadership, Leadership.Current);
        Func<StartedWork, Task> run = Work;
        _started.Enqueue(work);
        return run(work);
    }

    /// <summary>Waits until these hosts run exactly this many partitions each.</summary>
    public Task RunsAsync(params (GroupHost Host, int Count)[] loads) => Eventually.IsTrueAsync(
        $"the members run {string.Join(", ", loads.Select(load => load.Count))} partitions",
        () => Running is var running && loads.All(load => running.Count(work => work.Member == load.Host.Name) == load.Count));

    public Task LogsAsync(string words) =>
        Eventually.IsTrueAsync($"the log has '{words}'", () => Log.Lines.Any(line => line.Text.Contains(words, StringComparison.Ordinal)));

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        _hosts.ForEach(host => host.Dispose());
    }
}

internal sealed record StartedWork(Partition Partition, Leadership Leadership, Leadership? Current)
{
    public string Member => Leadership.Token.Holder;

    /// <summary>Completes when the work is cancelled.</summary>
    public Task Lost
    {
        get
        {
            TaskCompletionSource lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
            Leadership.Lost.Register(lost.SetResult);
            return lost.Task;
        }
    }
}

internal sealed record GroupHost(string Name, IHost Host, FaultyLink Link)
{
    public PartitionGroup Group => Host.Get<PartitionGroup>();

    public Task HealthAsync(HealthStatus status, string words) => Eventually.IsTrueAsync(
        $"the health check is {status} and says '{words}'",
        async token => (await Host.Get<HealthCheckService>().CheckHealthAsync(token))
            .Entries["election-orders"] is var entry
            && entry.Status == status && entry.Description!.Contains(words, StringComparison.Ordinal));
}
