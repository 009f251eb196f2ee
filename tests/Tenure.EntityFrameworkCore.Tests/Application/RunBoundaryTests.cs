using System.Data;
using System.Data.Common;
using System.Threading.Channels;
using Dapper;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Npgsql;
using static Tenure.EntityFrameworkCore.Tests.AtomicHost;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Which code belongs to a run, and until when.</summary>
public sealed class RunBoundaryTests(PostgresDatabase database) : IClassFixture<PostgresDatabase>
{
    private const string Insert = "INSERT INTO orders (text) VALUES (@text)";

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task What_a_job_has_left_running_is_ordinary_code_after_its_success(bool isAtomic)
    {
        TaskCompletionSource ended = new();
        Task left = Task.CompletedTask;
        await using AtomicHost host = new(database) { IsAtomic = isAtomic };
        await host.RunAsync(job => Task.FromResult(left = WriteLaterAsync(job.Services, ended.Task)));

        ended.SetResult();
        await left;

        (await database.ReadAsync()).ShouldBe(["seed", "context", "connection"]);
        host.Warnings.ShouldBeEmpty();
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task What_a_failed_job_has_left_running_is_refused_and_reported(bool isAtomic)
    {
        TaskCompletionSource ended = new();
        Task left = Task.CompletedTask;
        await using AtomicHost host = new(database) { IsAtomic = isAtomic };
        await Should.ThrowAsync<FormatException>(() => host.RunAsync(job =>
        {
            left = WriteLaterAsync(job.Services, ended.Task);
            throw new FormatException();
        }));

        ended.SetResult();

        (await Should.ThrowAsync<FenceRefusedException>(left)).Message.ShouldContain("has failed or was cancelled");
        (await database.ReadAsync()).ShouldBe(["seed"]);
        HealthReport health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        health.Entries.Values.ShouldContain(entry => entry.Description!.Contains("has failed or was cancelled"));
    }

    [SkippableFact]
    public async Task What_a_singleton_keeps_from_a_failed_attempt_serves_the_next_one()
    {
        AsyncServiceScope? kept = null;
        await using AtomicHost host = new(database);
        await host.StartAsync(async _ =>
        {
            bool isFirst = kept is null;
            kept?.ServiceProvider.GetRequiredService<Shop>().ChangeTracker.Clear();
            Code singleton = new((kept ??= host.Services.CreateAsyncScope()).ServiceProvider);
            await singleton.Shop.AddOrderAsync(isFirst ? "first" : "second");
            if (isFirst) throw new FormatException();
        });

        await Should.ThrowAsync<FormatException>(() => host.Tester.RunJobAsync(host.Name));
        await host.Tester.RunJobAsync(host.Name);

        (await database.ReadAsync()).ShouldBe(["seed", "second"]);
        await kept!.Value.DisposeAsync();
    }

    [SkippableFact]
    public async Task A_task_whose_transaction_has_ended_with_the_job_does_not_commit_the_rest()
    {
        TaskCompletionSource begun = new(), ended = new();
        Task left = Task.CompletedTask;
        await using AtomicHost host = new(database);
        await host.RunAsync(job =>
        {
            left = job.PublishAsync(async handler =>
            {
                await using var transaction = await handler.Shop.Database.BeginTransactionAsync();
                await handler.Shop.AddOrderAsync("first half");
                begun.SetResult();
                await ended.Task;
                await handler.Shop.AddOrderAsync("second half");
            });
            return begun.Task;
        });

        ended.SetResult();

        await Should.ThrowAsync<FenceRefusedException>(left);
        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task A_task_stays_suppressed_and_a_scoped_connection_does_not()
    {
        TaskCompletionSource ended = new();
        Task left = Task.CompletedTask;
        await using AtomicHost host = new(database)
        {
            Register = services => services.AddDbContext<Shop>(options => database.Configure(options)).AddScoped(_ => database.Connect()),
        };
        await Should.ThrowAsync<FormatException>(() => host.RunAsync(async job =>
        {
            using (Leadership.Suppress())
            {
                left = WriteLaterAsync(job.Services, ended.Task);
                await job.Connection.ExecuteAsync(Insert, new { text = "log" });
            }

            await job.Connection.ExecuteAsync(Insert, new { text = "rolled back" });
            ended.SetResult();
            await left;
            throw new FormatException();
        }));

        (await database.ReadAsync()).ShouldBe(["seed", "log", "context", "connection"]);
    }

    [SkippableFact]
    public async Task What_a_singleton_keeps_from_a_failed_job_serves_requests()
    {
        await using AtomicHost host = new(database) { IsAtomic = false };
        Code? kept = null;
        await host.StartAsync(_ =>
        {
            kept = new(host.Services.CreateScope().ServiceProvider);
            throw new FormatException($"{kept.Shop} {kept.Connection}");
        });
        await Should.ThrowAsync<FormatException>(() => host.Tester.RunJobAsync(host.Name));

        await kept!.Shop.AddOrderAsync("context");
        await kept.Connection.ExecuteAsync(Insert, new { text = "connection" });

        (await database.ReadAsync()).ShouldBe(["seed", "context", "connection"]);
    }

    /// <summary>A singleton bus resolves from the host, so nothing can construct the log outside the run.</summary>
    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_loop_of_a_singleton_that_an_atomic_job_has_created_keeps_its_retries(bool isResolvedByHost)
    {
        await using AtomicHost host = new(database)
        {
            Register = services => services.AddSingleton<Loop>().AddDbContext<Shop>(options => database.Configure(options, retry: true)),
        };
        await host.RunAsync(job => Task.FromResult((isResolvedByHost ? host.Services : job.Services).GetRequiredService<Loop>()));
        int attempts = 0;

        await host.Services.GetRequiredService<Loop>().RunAsync(shop => shop.Database.CreateExecutionStrategy().ExecuteAsync(
            () => ++attempts == 1 ? throw new TimeoutException() : shop.AddOrderAsync("request")));

        (await database.ReadAsync()).ShouldBe(["seed", "request"]);
    }

    [SkippableFact]
    public async Task What_is_created_while_the_run_is_suppressed_outlasts_its_rollback()
    {
        await using AtomicHost host = new(database) { Register = AddSource };

        await Should.ThrowAsync<FormatException>(() => host.RunAsync(async job =>
        {
            DbDataSource source = job.Services.GetRequiredService<DbDataSource>();
            await job.Shop.AddOrderAsync("before");
            using (Leadership.Suppress())
            {
                await job.PublishAsync(handler => handler.Shop.AddOrderAsync("context"));
                await job.PublishAsync(handler => handler.Connection.ExecuteAsync(Insert, new { text = "connection" }));
                await using DbConnection ofSource = source.CreateConnection(), own = database.Connect();
                await ofSource.ExecuteAsync(Insert, new { text = "source" });
                await own.ExecuteAsync(Insert, new { text = "own" });
                await job.Shop.AddOrderAsync("the job's context");
            }

            await job.PublishAsync(handler => handler.Shop.AddOrderAsync("after"));
            throw new FormatException();
        }));

        (await database.ReadAsync()).ShouldBe(["seed", "context", "connection", "source", "own"]);
    }

    [SkippableFact]
    public async Task What_a_former_leader_has_injected_writes_while_the_run_is_suppressed()
    {
        await using AtomicHost host = new(database) { IsAtomic = false };
        await host.StartAsync(async job =>
        {
            (Shop shop, DbConnection connection) = (job.Shop, job.Connection);
            using (Leadership.Suppress())
            {
                await shop.AddOrderAsync("context");
                await shop.Database.GetDbConnection().ExecuteAsync(Insert, new { text = "its connection" });
                await connection.ExecuteAsync(Insert, new { text = "connection" });
            }

            await connection.ExecuteAsync(Insert, new { text = "stale" });
        });
        host.Tester.IsFormerLeader = true;

        await Should.ThrowAsync<FenceRefusedException>(() => host.Tester.RunJobAsync(host.Name));

        (await database.ReadAsync()).ShouldBe(["seed", "context", "its connection", "connection"]);
    }

    [SkippableFact]
    public async Task What_an_atomic_job_has_injected_stays_in_it_although_its_first_use_is_suppressed()
    {
        await using AtomicHost host = new(database);

        await Should.ThrowAsync<FormatException>(() => host.RunAsync(job => job.PublishAsync(async handler =>
        {
            (Shop shop, DbConnection connection) = (handler.Shop, handler.Connection);
            using IDisposable outside = Leadership.Suppress();
            await shop.AddOrderAsync("context");
            await connection.ExecuteAsync(Insert, new { text = "connection" });
            throw new FormatException();
        })));

        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task A_connection_of_a_later_module_joins_whoever_resolves_it_and_requests_get_the_drivers()
    {
        await database.ResetAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        AddSource(builder.Services);
        builder.Services.AddWorkTester().AddTenure("later").AddAtomicJob<IHost>("later-job", Schedule.Never, async (root, _) =>
        {
            await using AsyncServiceScope handler = root.Services.CreateAsyncScope();
            await handler.ServiceProvider.GetRequiredService<IDbConnection>().ExecuteAsync(Insert, new { text = "handler" });
            throw new FormatException();
        });
        builder.Services.AddScoped<IDbConnection>(_ => database.Connect());
        using IHost host = builder.Build();

        await Should.ThrowAsync<FormatException>(() => host.Services.GetRequiredService<WorkTester>().RunJobAsync("later-job"));

        (await database.ReadAsync()).ShouldBe(["seed"]);
        await using AsyncServiceScope request = host.Services.CreateAsyncScope();
        request.ServiceProvider.GetRequiredService<IDbConnection>().ShouldBeOfType<NpgsqlConnection>();
        request.ServiceProvider.GetRequiredService<DbConnection>().ShouldBeOfType<NpgsqlConnection>();
    }

    /// <summary>These are the registrations of <c>AddNpgsqlDataSource</c>.</summary>
    [Fact]
    public async Task A_scoped_connection_of_a_later_module_stays_scoped()
    {
        ServiceCollection services = [];
        services.AddTenure("shop");
        services.AddSingleton<DbDataSource>(_ => NpgsqlDataSource.Create("Host=127.0.0.1"))
            .AddScoped(scope => (NpgsqlConnection)scope.GetRequiredService<DbDataSource>().CreateConnection());
        await using ServiceProvider host = services.BuildServiceProvider();
        await using AsyncServiceScope request = host.CreateAsyncScope();

        request.ServiceProvider.GetRequiredService<DbConnection>().ShouldBeSameAs(request.ServiceProvider.GetService<NpgsqlConnection>());
    }

    [SkippableFact]
    public async Task The_manuals_log_outlasts_a_rollback()
    {
        await using AtomicHost host = new(database) { Register = AddSource };
        await host.StartAsync(async job =>
        {
            await WriteAsync(job.Services.GetRequiredService<DbDataSource>(), "started");
            throw new FormatException();
        });
        await using DbConnection reader = database.Connect();
        await reader.ExecuteAsync("CREATE TABLE audit (text text)");

        await Should.ThrowAsync<FormatException>(() => host.Tester.RunJobAsync(host.Name));

        (await reader.QueryAsync<string>("SELECT text FROM audit")).ShouldBe(["started"]);

        static async Task WriteAsync(DbDataSource database, string text)
        {
            using (Leadership.Suppress())
            {
                await using DbConnection log = await database.OpenConnectionAsync();
                await log.ExecuteAsync("INSERT INTO audit (text) VALUES (@text)", new { text });
            }
        }
    }

    [SkippableFact]
    public async Task The_manuals_mailer_finishes_its_batch_as_a_former_leader()
    {
        await database.ResetAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        AddSource(builder.Services.AddWorkTester());
        builder.Services.AddTenure("shop").AddJob<Mailer>("mails", "@every 1m", async (job, _) =>
        {
            using (Leadership.Suppress()) await job.SendClaimedAsync(CancellationToken.None);
        });
        using IHost host = builder.Build();
        WorkTester tester = host.Services.GetRequiredService<WorkTester>();
        tester.IsFormerLeader = true;

        await Should.ThrowAsync<OperationCanceledException>(() => tester.RunJobAsync("mails"));

        (await database.ReadAsync()).ShouldBe(["seed", "sent"]);
    }

    private static Task WriteLaterAsync(IServiceProvider services, Task ended)
    {
        IServiceScopeFactory scopes = services.GetRequiredService<IServiceScopeFactory>();
        return Task.Run(async () =>
        {
            await ended;
            await using AsyncServiceScope scope = scopes.CreateAsyncScope();
            Code handler = new(scope.ServiceProvider);
            await handler.Shop.AddOrderAsync("context");
            await handler.Connection.ExecuteAsync(Insert, new { text = "connection" });
        });
    }

    private void AddSource(IServiceCollection services) => services.AddDbContext<Shop>(options => database.Configure(options))
        .AddSingleton<DbDataSource>(_ => NpgsqlDataSource.Create(database.Connect().ConnectionString));

    private sealed class Mailer(DbDataSource source)
    {
        public async Task SendClaimedAsync(CancellationToken token)
        {
            await using DbConnection connection = await source.OpenConnectionAsync(token);
            await connection.ExecuteAsync(Insert, new { text = "sent" });
        }
    }

    private sealed class Loop
    {
        private readonly Channel<Func<Shop, Task>> _calls = Channel.CreateUnbounded<Func<Shop, Task>>();
        private readonly Task _first;

        public Loop(IServiceScopeFactory scopes) => _first = Task.Run(async () =>
        {
            Func<Shop, Task> call = await _calls.Reader.ReadAsync();
            await using AsyncServiceScope scope = scopes.CreateAsyncScope();
            await call(scope.ServiceProvider.GetRequiredService<Shop>());
        });

        public Task RunAsync(Func<Shop, Task> call)
        {
            _calls.Writer.TryWrite(call);
            return _first;
        }
    }
}
