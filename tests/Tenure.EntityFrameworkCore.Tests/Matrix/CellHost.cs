using System.Data;
using System.Runtime.ExceptionServices;
using Autofac.Extensions.DependencyInjection;
using Hangfire;
using Hangfire.PostgreSql;
using Hangfire.PostgreSql.Factories;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Hosting;
using Tenure.EntityFrameworkCore.Tests.Generated;
using Tenure.EntityFrameworkCore.Tests.Generated.Registered;

namespace Tenure.EntityFrameworkCore.Tests.Matrix;

/// <summary>A host with one work, which runs the cells that have the same <see cref="KeyOf"/>, one after the other.</summary>
internal sealed class CellHost(Cell first, Lane lane) : IAsyncDisposable
{
    private const int MaxAttempts = 4;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(3);
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false });

    private readonly int _number = lane.BeginTrial();
    private readonly InMemoryElections _elections = new();
    private readonly Endpoint _endpoint = lane.Direct[Place.Main];
    private TaskCompletionSource<CellTrial> _trial = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource _workIsDone = new();
    private IHost? _host;

    public string WorkName => $"work{_number}";

    private string ApplicationName => $"office{_number}";

    private CellTrial Trial => _trial.Task.Result;

    /// <summary>A seed runs only at the start of its host.</summary>
    public static object KeyOf(Cell cell) => cell.Work == Work.Seed
        ? cell
        : (cell.Work, cell.Pool == Pool.NoPool, cell.Builder == Builder.Autofac, cell.Builder == Builder.RoutedEndpoint);

    public static PostgreSqlStorage CreateStorage(Endpoint endpoint, bool createsSchema)
    {
        PostgreSqlStorageOptions options = new() { PrepareSchemaIfNecessary = createsSchema };
        return new(new NpgsqlConnectionFactory(endpoint.ConnectionString, options), options);
    }

    /// <summary>Returns when the cell's code gets no further attempt.</summary>
    public async Task RunAsync(CellTrial trial)
    {
        if (first.Work == Work.Seed)
        {
            _trial.SetResult(trial);
            await RunSeedAsync();
            return;
        }

        if (_host is null) await (_host = Build()).StartAsync();
        await WithPoolAsync(trial.Cell.Pool, () =>
        {
            _workIsDone = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _trial.SetResult(trial);
            return first.Builder == Builder.RoutedEndpoint ? RequestAsync() : first.IsLasting ? _workIsDone.Task : RunTickAsync();
        });

        _trial = new(TaskCreationOptions.RunContinuationsAsynchronously);

        // Only the next leadership gives lasting work a new scope.
        if (first.IsLasting && first.Builder != Builder.RoutedEndpoint) await EndLeaseAsync(trial.Leadership!);
    }

    /// <summary>A tenant's work has the lease of its replica's seat, so this ends all leases of the host.</summary>
    public async Task EndLeaseAsync(Leadership leadership)
    {
        if (leadership.Lost.IsCancellationRequested) return;
        foreach (string election in _elections.Names) _elections.Depose(election);
        await Task.Delay(Timeout.Infinite, leadership.Lost)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _host, null) is not { } host) return;
        await host.StopAsync();
        await ((IAsyncDisposable)host).DisposeAsync();
    }

    /// <summary>The contexts of earlier cells stay rented, which empties the pool.</summary>
    private async Task WithPoolAsync(Pool pool, Func<Task> run)
    {
        Office[] earlier = pool == Pool.NoPool ? [] : RentAll();
        foreach (Office ofRequest in pool == Pool.UsedPool ? RentAll() : [])
        {
            await using (ofRequest) await ofRequest.Set<Total>().CountAsync();
        }

        await run();
        foreach (Office context in earlier) await context.DisposeAsync();

        Office[] RentAll() =>
        [
            .. Enumerable.Range(0, Books.PoolSize)
                .Select(_ => _host!.Services.GetRequiredService<IDbContextFactory<Office>>().CreateDbContext()),
        ];
    }

    private async Task RunTickAsync()
    {
        JobSet jobs = _host!.Services.GetRequiredKeyedService<JobSet>(ApplicationName);
        ScheduledJob job = first.Work == Work.AtomicTenantJob ? jobs.GetJob(WorkName, Books.Tenant) : jobs.GetJob(WorkName);
        await Eventually.IsTrueAsync("the job exists", async token => await job.GetStatusAsync(token) is not null, PollInterval);
        await job.RunNowAsync();
        await Eventually.IsTrueAsync("the tick is over", IsOverAsync, PollInterval);

        async Task<bool> IsOverAsync(CancellationToken token) => Trial.Attempts > 0
            && await job.GetStatusAsync(token) is { NextAttempt: null, Runs: [{ Result: not RunResult.Running }, ..] };
    }

    /// <summary>A host whose start fails is started again, unless its error says that the code must change.</summary>
    private async Task RunSeedAsync()
    {
        for (int start = 0; start < MaxAttempts && (start == 0 || Trial is { Error: not null, IsRefused: false }); start++)
        {
            await DisposeAsync();
            IHost host = _host = Build();
            await WithPoolAsync(first.Pool, async () =>
            {
                Exception? error = await Record.ExceptionAsync(() => host.StartAsync());
                Trial.Error = error is StartupStepException { InnerException: { } cause } ? cause : error;
            });
        }
    }

    /// <summary>The client repeats a request that has failed, also one that has not reached the endpoint.</summary>
    private Task RequestAsync() => Eventually.IsTrueAsync("the request has succeeded", async token =>
    {
        Uri address = new($"{((WebApplication)_host!).Urls.Single()}/{Books.Tenant}");
        using HttpResponseMessage response = await Http.PostAsync(address, content: null, token);
        return response.IsSuccessStatusCode || Trial.Attempts >= MaxAttempts;
    }, PollInterval);

    private async Task RunLastingWorkAsync(IServiceProvider services, CancellationToken lost)
    {
        CellTrial trial = await _trial.Task.WaitAsync(lost);
        try
        {
            await WatchAsync(trial, () => trial.RunAsync(this, services));
        }
        catch (Exception) when (trial.Attempts >= MaxAttempts)
        {
            // The judge reports the error.
        }

        if (!lost.IsCancellationRequested) _workIsDone.SetResult();
    }

    /// <summary>A replica that was paused after its last check notices the end of its lease when the attempt is over.</summary>
    private async Task WatchAsync(CellTrial trial, Func<Task> attempt)
    {
        trial.Error = await Record.ExceptionAsync(attempt);
        if (trial is { Cell.Fault: Fault.PauseAfterCheck, Attempts: 1 }) await EndLeaseAsync(trial.Leadership!);
        if (trial.Error is not null) ExceptionDispatchInfo.Throw(trial.Error);
    }

    private IHost Build()
    {
        if (first.Builder == Builder.RoutedEndpoint) return BuildWebHost();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        if (first.Builder == Builder.Autofac) builder.ConfigureContainer(new AutofacServiceProviderFactory());
        TenureBuilder tenure = Register(builder.Services);
        if (first is { IsLasting: false, Work: not Work.Seed }) tenure.AddFilter((run, next) => WatchAsync(Trial, () => next(run)));
        _ = first.Work switch
        {
            Work.Job => tenure.AddJob<Code>(WorkName, Schedule.Never, RunOnceAsync, RetryAtOnce),
            Work.AtomicJob => tenure.AddAtomicJob<Code>(WorkName, Schedule.Never, RunOnceAsync, RetryAtOnce),
            Work.AtomicTenantJob =>
                tenure.AddAtomicTenantJob<Code>(WorkName, Schedule.Never, (code, _, lost) => RunOnceAsync(code, lost), RetryAtOnce),
            Work.Seed => tenure.SeedAtStartup<Code>(WorkName, "v1", RunOnceAsync),
            _ => AddLastingWork(tenure, (code, lost) => RunLastingWorkAsync(code.Services, lost)),
        };
        return builder.Build();

        Task RunOnceAsync(Code code, CancellationToken _) => Trial.RunAsync(this, code.Services);

        static void RetryAtOnce(ScheduleOptions options) => options.RetryDelay = TimeSpan.Zero;
    }

    private WebApplication BuildWebHost()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        AddLastingWork(Register(builder.Services.AddRoutingCore()), (_, _) => Task.CompletedTask).ConfigureElections(election =>
        {
            if (election.Name != WorkName) return;
            _ = first.Work == Work.LeaderWork ? election.ServeLeaderEndpoints() : election.ServeOwnerEndpoints();
        });
        WebApplication app = builder.Build();
        IEndpointConventionBuilder endpoint =
            app.MapPost("/{tenant}", context => WatchAsync(Trial, () => Trial.RunAsync(this, context.RequestServices)));
        _ = first.Work == Work.LeaderWork ? endpoint.RequireLeader() : endpoint.RequireOwner("tenant");
        return app;
    }

    private TenureBuilder AddLastingWork(TenureBuilder tenure, Func<Code, CancellationToken, Task> run) => first.Work == Work.LeaderWork
        ? tenure.RunWhileLeader(WorkName, run)
        : tenure.RunForEachTenant<Code>(WorkName, (code, _, lost) => run(code, lost), options => options.SettleTime = TimeSpan.Zero);

    private TenureBuilder Register(IServiceCollection services)
    {
        services.AddSingleton<Bus>().AddTransient(typeof(Handler<>)).UseInMemoryElections(_elections);
        services.AddScoped<IDbConnection>(_ => lane.Server.NewConnection(_endpoint.ConnectionString));
        services.AddSingleton<IBackgroundJobClient>(_ => new BackgroundJobClient(CreateStorage(_endpoint, createsSchema: false)));

        // Tenure's connection is of the data source if there is one, and otherwise a copy of a context's.
        if (first.Pool == Pool.NoPool) services.AddSingleton(_endpoint.Source).AddDbContextFactory<Office>(Configure);
        else services.AddDbContextPool<Office>(Configure, Books.PoolSize).AddPooledDbContextFactory<Office>(Configure, Books.PoolSize);
        TenureBuilder tenure = services.AddTenure<Office>(ApplicationName).ConfigureElections(election => election.Configure(options =>
        {
            Candidates.Configure(options, _number, isSuccessor: false);
            options.RetryDelay = PollInterval;
        }));
        return first.Work is Work.AtomicTenantJob or Work.TenantWork
            ? tenure.UseTenants<Code>((_, _) => Task.FromResult<IEnumerable<string>>([Books.Tenant]))
            : tenure;

        void Configure(DbContextOptionsBuilder options) =>
            lane.Server.Configure(TestContext.AllowMany(options), _endpoint.ConnectionString, retries: false);
    }

    private sealed record Code(IServiceProvider Services);
}
