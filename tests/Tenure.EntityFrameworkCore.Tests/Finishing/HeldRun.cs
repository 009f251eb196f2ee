using System.Data.Common;
using Dapper;
using Tenure.EntityFrameworkCore.Tests.Application;

namespace Tenure.EntityFrameworkCore.Tests.Finishing;

public enum RunKind
{
    LeaderWork,
    Job,
    TenantWork,
    Request,
}

public enum Way
{
    Context,
    ContainersConnection,
    ContextsConnection,
    DriversConnection,
}

/// <summary>A replica whose run ignores its cancellation, and in whose flow a test can run code.</summary>
internal sealed class HeldRun(NewDatabase database) : IAsyncDisposable
{
    public const string Name = "payouts";

    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ExecutionContext _flow = null!;
    private IServiceProvider _services = null!;

    public Replica Replica { get; private set; } = null!;

    public Leadership Leadership { get; private set; } = null!;

    public CancellationToken Cancelled { get; private set; }

    public static TenureBuilder Add(
        IServiceCollection services, RunKind kind, Func<IServiceProvider, CancellationToken, Task> work, TimeSpan? timeout = null)
    {
        TenureBuilder shop = services.AddTenure<Shop>("shop");
        return kind switch
        {
            RunKind.Job => shop.AddJob(
                Name, Schedule.Never, work, job => (job.Timeout, job.RetryDelay) = (timeout, TimeSpan.FromSeconds(1))),
            RunKind.TenantWork => shop.UseTenants<IServiceProvider>((_, _) => Task.FromResult<string[]>(["acme"]))
                .RunForEachTenant<IServiceProvider>(Name, (scope, _, token) => work(scope, token), group => group.SettleTime = default),
            _ => shop.RunWhileLeader(Name, work),
        };
    }

    public static async Task<NewDatabase> CreateAsync(NewDatabase database)
    {
        await using Shop shop = database.Open();
        await shop.Database.EnsureCreatedAsync();
        return database;
    }

    public static async Task RunNowAsync(Replica replica)
    {
        await Eventually.IsTrueAsync("the job exists", async token => await replica.Job(Name).GetStatusAsync(token) is not null);
        await replica.Job(Name).RunNowAsync();
    }

    /// <summary>Returns a closed connection of the driver.</summary>
    public static DbConnection Connect(NewDatabase database)
    {
        using Shop shop = database.Open();
        return ContextDataSource.Copy(shop.Database.GetDbConnection());
    }

    public static async Task<HeldRun> StartAsync(
        NewDatabase database, RunKind kind, Action<TenureBuilder>? configure = null, TimeSpan? timeout = null)
    {
        HeldRun run = new(await CreateAsync(database));
        run.Replica = await database.StartAsync(services =>
        {
            TenureBuilder shop = Add(services, kind, run.HoldAsync, timeout);
            services.ConfigureAll<LeaderElectionOptions>(options => options.LeaseDuration = TimeSpan.FromMinutes(10));
            configure?.Invoke(shop);
        });
        if (kind == RunKind.Job) await RunNowAsync(run.Replica);
        await run._started.Task.WaitAsync(Eventually.Deadline);
        if (kind != RunKind.Request) return run;

        // A routed request has the leadership, but not the work's scope.
        run._services = run.Replica.Services;
        using (run.Leadership.Enter()) run._flow = ExecutionContext.Capture()!;
        return run;
    }

    /// <summary>A stand-in for a deadline that passes. The next renewal, which would undo it, is minutes away.</summary>
    public async Task LoseLeaseAsync()
    {
        Leadership.Root.End(LossReason.DeadlinePassed);
        await Eventually.IsTrueAsync("the run is cancelled", () => Cancelled.IsCancellationRequested);
    }

    /// <summary>A stand-in for the next leader's raise, which ends no session.</summary>
    public async Task ReplaceAsync()
    {
        FencingToken own = Leadership.Token, next = FencingToken.Create(own.Scope, own.Number + 1, "next");
        await using DbConnection connection = Connect(database);
        int changed = await connection.ExecuteAsync(
            "UPDATE tenure_fence SET number = @Number, token = @next WHERE token = @own",
            new { next.Number, next = next.ToString(), own = own.ToString() });
        changed.ShouldBe(1);
    }

    public void Fail() => _end.SetException(new FormatException());

    /// <summary>Runs code as a task of the run, with a scope of its own.</summary>
    public Task RunAsync(Func<IServiceProvider, Task> code)
    {
        Task running = Task.CompletedTask;
        ExecutionContext.Run(_flow, _ => running = InScopeAsync(), null);
        return running;

        async Task InScopeAsync()
        {
            await using AsyncServiceScope scope = (_end.Task.IsCompleted ? Replica.Services : _services).CreateAsyncScope();
            await code(scope.ServiceProvider);
        }
    }

    public Task WriteAsync(Way way, string text) => RunAsync(async services =>
    {
        await using DbConnection own = Connect(database);
        await (way == Way.Context
            ? services.GetRequiredService<Shop>().AddOrderAsync(text)
            : ConnectionOf(way, services, own).ExecuteAsync("INSERT INTO orders (text) VALUES (@text)", new { text }));
    });

    public static DbConnection ConnectionOf(Way way, IServiceProvider services, DbConnection own) => way switch
    {
        Way.ContainersConnection => services.GetRequiredService<DbConnection>(),
        Way.DriversConnection => own,
        _ => services.GetRequiredService<Shop>().Database.GetDbConnection(),
    };

    public async ValueTask DisposeAsync()
    {
        _end.TrySetResult();
        await Replica.DisposeAsync();
    }

    private Task HoldAsync(IServiceProvider services, CancellationToken cancelled)
    {
        if (_started.Task.IsCompleted) return Task.Delay(Timeout.Infinite, cancelled);
        (_flow, _services, Leadership, Cancelled) = (ExecutionContext.Capture()!, services, Leadership.Current!, cancelled);
        _started.SetResult();
        return _end.Task;
    }
}
