using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Tenure.Tests.Hosting;

public enum WorkKind
{
    Leader,
    LeaderBesideOther,
    BareBesideOther,
    LeaderDelegate,
    PerLeadership,
    HostedService,
    Tick,
    Partition,
    Replica,
    Place,
    Name,
    NameSource,
    TenantSource,
}

/// <summary>A host with one kind of work on a fake clock. The first call of the work follows a script, and later ones idle.</summary>
internal sealed class EndingWork : IAsyncDisposable
{
    private const string EachSecond = "* * * * * *";

    private readonly TaskCompletionSource _over = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentQueue<string> _steps = [];
    private readonly LineLog _log = new();
    private IHost? _host;
    private int _scopes;
    private int _calls;

    public static TimeSpan DrainTimeout => TimeSpan.FromSeconds(20);

    public FakeTimeProvider Clock { get; } = new();

    public Action Construct { get; set; } = () => { };

    public Func<CancellationToken, Task> Run { get; set; } = _ => Task.CompletedTask;

    /// <summary>Gets "work" or "service". The scope's last service, "rest", only notes its disposal.</summary>
    public Func<string, Task> Dispose { get; set; } = _ => Task.CompletedTask;

    public CancellationToken Lost { get; private set; }

    public CancellationToken LostOfOther { get; private set; }

    public Leadership? Leadership { get; private set; }

    /// <summary>Ends only with the test.</summary>
    public Task Forever => _over.Task;

    public IEnumerable<string> Steps => _steps;

    public int Calls => Volatile.Read(ref _calls);

    public IHost Host => _host!;

    public async Task StartAsync(WorkKind kind, bool isFenced = false)
    {
        HostApplicationBuilder builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        IServiceCollection services = builder.Services;
        services.AddSingleton(this).AddSingleton<TimeProvider>(Clock).AddSingleton<ILoggerProvider>(_log);
        ServiceLifetime lifetime = kind == WorkKind.PerLeadership ? ServiceLifetime.Singleton : ServiceLifetime.Scoped;
        services.Add(new(typeof(Rest), typeof(Rest), lifetime));
        services.Add(new(typeof(Service), typeof(Service), lifetime));
        services.AddHealthChecks().AddLeaderElection("work");
        services.Configure<GroupOptions>("work", options => options.SettleTime = TimeSpan.Zero);

        if (kind is WorkKind.Tick or WorkKind.TenantSource) AddJob(services.AddTenure("work"), kind, isFenced);
        else Register(UseMemory(services.AddLeaderElection("work"), isFenced), kind);
        _host = builder.Build();
        await _host.StartAsync();
    }

    /// <summary>Moves the clock so slowly that no limit expires before the test does.</summary>
    public Task UntilAsync(string what, Func<bool> condition) => Eventually.IsTrueAsync(what, () =>
    {
        if (condition()) return true;
        if (Clock.GetUtcNow() - Clock.Start < DrainTimeout / 2) Clock.Advance(TimeSpan.FromMilliseconds(50));
        return false;
    }).WaitAsync(Eventually.Deadline);

    public Task AfterLimitAsync(string what, Func<bool> condition) => Eventually.IsTrueAsync(what, () =>
    {
        Tick();
        return condition();
    }).WaitAsync(Eventually.Deadline);

    public Task DegradesAsync(string words) => Host.BecomesAsync(HealthStatus.Degraded, words, Tick).WaitAsync(Eventually.Deadline);

    public bool HasLogged(string words) =>
        _log.Lines.Any(line => $"{line.Text} {line.Trace}".Contains(words, StringComparison.Ordinal));

    public async ValueTask DisposeAsync()
    {
        _over.SetResult();
        Task stopped = Host.StopAsync();
        await AfterLimitAsync("the stop", () => stopped.IsCompleted);
        Host.Dispose();
    }

    private static LeaderElectionBuilder UseMemory(LeaderElectionBuilder election, bool isFenced = false)
    {
        if (isFenced) election.WithFence(_ => new MemoryFence("work"));
        return election.UseInMemory().Configure(options =>
        {
            options.LeaseDuration = TimeSpan.FromHours(1);
            options.DrainTimeout = DrainTimeout;
            options.RetryDelay = TimeSpan.FromMilliseconds(20);
        });
    }

    private static void AddJob(TenureBuilder application, WorkKind kind, bool isFenced)
    {
        application.WithoutDatabase(election => UseMemory(election));
        if (isFenced) application.WithFence("job", _ => new MemoryFence("job"));
        _ = kind == WorkKind.Tick
            ? application.AddJob<Work>("job", EachSecond, (work, lost) => work.RunAsync(lost), job => job.Attempts = 1)
            : application.UseTenants<Work>((work, token) => work.GetNamesAsync(token))
                .AddTenantJob<Plain>("job", EachSecond, (_, _, _) => Task.CompletedTask);
    }

    private void Tick() => Clock.Advance(TimeSpan.FromSeconds(1));

    private void Register(LeaderElectionBuilder election, WorkKind kind) => _ = kind switch
    {
        WorkKind.Leader => election.RunWhileLeader<Work>(),
        WorkKind.LeaderBesideOther => election
            .RunWhileLeader((_, lost) => Task.Delay(Timeout.Infinite, LostOfOther = lost)).RunWhileLeader<Work>(),
        WorkKind.BareBesideOther => election
            .RunWhileLeader((_, lost) => Task.Delay(Timeout.Infinite, LostOfOther = lost)).RunWhileLeader(RunBareAsync),
        WorkKind.LeaderDelegate => election.RunWhileLeader((services, _, lost) => services.GetRequiredService<Service>().RunAsync(lost)),
        WorkKind.PerLeadership => election.CreatePerLeadership<Rest>().CreatePerLeadership<Service>().RunWhileLeader<Work>(),
        WorkKind.HostedService => election.RunWhileLeader<Hosted>(),
        WorkKind.Partition => election.RunForEachPartition<Work>(1),
        WorkKind.Replica => election.RunForEachPartition<Work>(1, options => options.HasReplicas = true),
        WorkKind.Place => election.RunOnAtMost<Work>(1),
        WorkKind.Name => election.RunForEachName<Work, Plain>(),
        _ => election.RunForEachName<Plain, Work>(),
    };

    /// <summary>Uses no services.</summary>
    private Task RunBareAsync(Leadership leadership, CancellationToken lost)
    {
        if (Calls == 0) (Leadership, Lost) = (leadership, lost);
        Interlocked.Increment(ref _calls);
        return Task.CompletedTask;
    }

    private async Task DisposeAsync(Rest scope, string part)
    {
        if (!scope.IsFirst) return;
        _steps.Enqueue(Lost.IsCancellationRequested || !Lost.CanBeCanceled ? part : $"{part} before the cancellation");
        if (part != "rest") await Dispose(part);
    }

    private sealed class Rest(EndingWork test) : IAsyncDisposable
    {
        public bool IsFirst { get; } = Interlocked.Increment(ref test._scopes) == 1;

        public async ValueTask DisposeAsync() => await test.DisposeAsync(this, "rest");
    }

    /// <summary>Its disposal blocks a thread.</summary>
    private sealed class Service : IDisposable
    {
        private readonly EndingWork _test;
        private readonly Rest _rest;

        /// <param name="services">Makes the scope of a fenced work create this service itself.</param>
        public Service(EndingWork test, Rest rest, IServiceProvider services)
        {
            (_test, _rest, _) = (test, rest, services);
            if (!rest.IsFirst) return;
            test.Leadership = Leadership.Current;
            test.Construct();
        }

        public Task RunAsync(CancellationToken lost)
        {
            if (_rest.IsFirst) _test.Lost = lost;
            Interlocked.Increment(ref _test._calls);
            return _rest.IsFirst ? _test.Run(lost) : Task.WhenAny(_test.Forever, Task.Delay(Timeout.Infinite, lost));
        }

        public Task DisposeWorkAsync() => _test.DisposeAsync(_rest, "work");

        public void Dispose() => _test.DisposeAsync(_rest, "service").GetAwaiter().GetResult();
    }

    private sealed class Work(Service service) : ILeaderWork, IPartitionWork, INameSource, IAsyncDisposable
    {
        public Task RunAsync(Leadership leadership, CancellationToken lost) => service.RunAsync(lost);

        public Task RunAsync(CancellationToken lost) => service.RunAsync(lost);

        public Task RunAsync(Partition partition, Leadership leadership, CancellationToken lost) => service.RunAsync(lost);

        public async Task<IEnumerable<string>> GetNamesAsync(CancellationToken cancellationToken)
        {
            await service.RunAsync(cancellationToken);
            return [];
        }

        public async ValueTask DisposeAsync() => await service.DisposeWorkAsync();
    }

    private sealed class Hosted(Service service) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => service.RunAsync(cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => service.DisposeWorkAsync();
    }

    private sealed class Plain : IPartitionWork, INameSource
    {
        public Task RunAsync(Partition partition, Leadership leadership, CancellationToken lost) => TestHost.IdleAsync(leadership, lost);

        public Task<IEnumerable<string>> GetNamesAsync(CancellationToken cancellationToken) => Task.FromResult<IEnumerable<string>>(["a"]);
    }
}
