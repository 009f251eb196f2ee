using System.Data.Common;
using System.Transactions;
using Dapper;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using static Tenure.EntityFrameworkCore.Tests.AtomicHost;
using IsolationLevel = System.Data.IsolationLevel;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>What joins the transaction of an atomic job, and what it refuses.</summary>
public abstract partial class AtomicJobTests(Database database)
{
    protected const string Insert = "INSERT INTO orders (text) VALUES (@text)";

    protected Database Database => database;

    [SkippableTheory]
    [InlineData("scoped", false)]
    [InlineData("scoped", true)]
    [InlineData("pooled", false)]
    [InlineData("pooled", true)]
    [InlineData("shared connection", false)]
    [InlineData("shared connection", true)]
    public async Task Handlers_see_the_jobs_rows_and_commit_with_them(string contexts, bool fails)
    {
        await using AtomicHost host = new(database) { Register = services => Register(services, contexts) };

        Exception? failure = await Record.ExceptionAsync(() => host.RunAsync(async job =>
        {
            await job.Shop.AddOrderAsync("job");
            await foreach (Order order in job.Shop.Orders.Where(each => each.Text == "job").AsAsyncEnumerable())
            {
                await job.PublishAsync(async handler => await handler.Shop.AddOrderAsync($"saw {await handler.Shop.Orders.CountAsync()}"));
                await job.PublishAsync(handler => handler.Connection.ExecuteAsync(Insert, new { text = $"Dapper {order.Text}" }));
                await job.PublishAsync(async handler =>
                {
                    await using IDbContextTransaction own = await handler.Shop.Database.BeginTransactionAsync();
                    await handler.Shop.Database.GetDbConnection().ExecuteAsync(Insert, new { text = "own" }, own.GetDbTransaction());
                    await own.CommitAsync();
                });
            }

            await job.Shop.AddOrderAsync($"last {job.Connection.ExecuteScalar<int>("SELECT count(*) FROM orders")}");
            if (fails) throw new FormatException();
        }));

        (failure?.GetType()).ShouldBe(fails ? typeof(FormatException) : null, failure?.ToString());
        (await database.ReadAsync()).ShouldBe(fails ? ["seed"] : ["seed", "job", "saw 2", "Dapper job", "own", "last 5"]);
        host.Warnings.ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task A_tick_that_runs_again_has_one_effect()
    {
        int calls = 0;
        await using AtomicHost host = new(database);
        await host.StartAsync(job => job.Shop.AddOrderAsync($"call {++calls}"));
        Tick tick = new(host.Name, DateTimeOffset.UtcNow.AddMinutes(-1));

        await host.Tester.RunJobAsync(tick);
        await host.Tester.RunJobAsync(new Tick(tick.Job, tick.Time, attempt: 2));

        calls.ShouldBe(1);
        (await database.ReadAsync()).ShouldBe(["seed", "call 1"]);
    }

    [SkippableFact]
    public async Task The_codes_own_transactions_commit_and_roll_back_as_without_Tenure()
    {
        await using AtomicHost host = new(database);

        await host.RunAsync(async job =>
        {
            job.Shop.Database.CurrentTransaction.ShouldBeNull();
            using (IDbContextTransaction outer = job.Shop.Database.BeginTransaction())
            {
                await job.Shop.AddOrderAsync("kept");
                await outer.CreateSavepointAsync("item");
                await job.Shop.AddOrderAsync("back to the savepoint");
                await outer.RollbackToSavepointAsync("item");
                outer.Commit();
            }

            // SQLite uses the key of a row that was rolled back again.
            job.Shop.ChangeTracker.Clear();
            await using (await job.Shop.Database.BeginTransactionAsync()) await job.Shop.AddOrderAsync("disposed of");
            await job.Connection.OpenAsync();
            await using (DbTransaction failing = await job.Connection.BeginTransactionAsync())
            {
                await job.Connection.ExecuteAsync(Insert, new { text = "before an error" }, failing);
                await Should.ThrowAsync<DbException>(job.Connection.ExecuteAsync("INSERT INTO orders (text) VALUES (NULL)", failing));
            }

            await job.PublishAsync(handler => Should.ThrowAsync<DbUpdateException>(handler.Shop.AddOrderAsync(null!)));
            await job.PublishAsync(async handler =>
            {
                await handler.Shop.Database.BeginTransactionAsync();
                await handler.Shop.AddOrderAsync("left open in a scope");
            });
            await job.Connection.ExecuteAsync(Insert, new { text = "last" });
            await job.Connection.BeginTransactionAsync();
            await job.Connection.ExecuteAsync(Insert, new { text = "left open" });
        });

        (await database.ReadAsync()).ShouldBe(["seed", "kept", "last"]);
    }

    [SkippableTheory]
    [InlineData("COMMIT", "cannot run COMMIT")]
    [InlineData("Dapper's COMMIT", "cannot run COMMIT")]
    [InlineData("open reader", "commands that overlap")]
    [InlineData("Dapper's scope", "TransactionScope")]
    [InlineData("own context", "is not from the container")]
    [InlineData("savepoint", "cannot run \"SAVEPOINT item\"")]
    [InlineData("cast", "to the driver's class")]
    [InlineData("migration", "with a migration")]
    [InlineData("fenced", "cannot call ExecuteFencedAsync")]
    public async Task What_cannot_join_fails_the_run_for_good_even_if_it_is_caught(string way, string reason)
    {
        await using AtomicHost host = new(database);

        await AssertRefusedAsync(host, reason, job => way switch
        {
            "COMMIT" => job.Shop.Database.ExecuteSqlRawAsync("COMMIT"),
            "Dapper's COMMIT" => job.Connection.ExecuteAsync("DELETE FROM orders; COMMIT"),
            "open reader" => WriteWhileReadingAsync(job),
            "Dapper's scope" => InScopeAsync(() => job.Connection.ExecuteAsync(Insert, new { text = "scope" })),
            "own context" => database.Open().AddOrderAsync("own"),
            "savepoint" => job.Connection.ExecuteAsync("SAVEPOINT item"),
            "cast" => ((Npgsql.NpgsqlConnection)job.Shop.Database.GetDbConnection()).OpenAsync(),
            "migration" => job.Shop.GetService<IRelationalDatabaseCreator>().CreateTablesAsync(),
            _ => job.Shop.Database.ExecuteFencedAsync(_ => Task.CompletedTask),
        });

        host.Tester.WouldRetry.ShouldBeFalse();

        static async Task WriteWhileReadingAsync(Code job)
        {
            await foreach (string text in job.Connection.QueryUnbufferedAsync<string>("SELECT text FROM orders"))
                await job.Shop.AddOrderAsync(text);
        }

        static async Task InScopeAsync(Func<Task> write)
        {
            using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
            await write();
        }
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_rollback_never_takes_the_write_of_another_context_with_it(bool toSavepoint)
    {
        await using AtomicHost host = new(database);

        await AssertRefusedAsync(host, "another context or connection has written", async job =>
        {
            await using IDbContextTransaction item = await job.Shop.Database.BeginTransactionAsync();
            await item.CreateSavepointAsync("item");
            await job.Shop.Database.GetDbConnection().ExecuteAsync(Insert, new { text = "item" }, item.GetDbTransaction());
            await job.PublishAsync(log => log.Shop.AddOrderAsync("the item has failed"));
            if (!toSavepoint) return;
            await item.RollbackToSavepointAsync("item");
            await item.CommitAsync();
        });
    }

    [SkippableFact]
    public async Task The_contexts_connection_and_transaction_cannot_end_the_jobs()
    {
        await using AtomicHost host = new(database);

        await Should.ThrowAsync<FormatException>(host.RunAsync(async job =>
        {
            await job.PublishAsync(async unitOfWork =>
            {
                await using DbTransaction transaction = (await unitOfWork.Shop.Database.BeginTransactionAsync()).GetDbTransaction();
                await unitOfWork.Shop.AddOrderAsync("unit of work");
                await transaction.CommitAsync();
            });
            await using (DbConnection connection = job.Shop.Database.GetDbConnection())
                await connection.ExecuteAsync(Insert, new { text = "Dapper" });
            (await job.Shop.Orders.CountAsync()).ShouldBe(3);
            throw new FormatException();
        }));

        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task A_seeder_may_call_EnsureCreated_if_the_tables_exist()
    {
        await using AtomicHost host = new(database);

        await host.RunAsync(async job => await job.Shop.AddOrderAsync($"{await job.Shop.Database.EnsureCreatedAsync()}"));

        (await database.ReadAsync()).ShouldBe(["seed", "False"]);
    }

    [SkippableTheory]
    [InlineData("own context")]
    [InlineData("second instance")]
    [InlineData("rolled back")]
    public async Task Changes_that_are_left_unsaved_fail_the_run_for_good(string way)
    {
        await using AtomicHost host = new(database);

        InvalidOperationException refusal = await Should.ThrowAsync<InvalidOperationException>(host.RunAsync(async job =>
        {
            await job.Shop.AddOrderAsync("saved");
            Shop shop = way == "second instance" ? job.Services.CreateScope().ServiceProvider.GetRequiredService<Shop>() : job.Shop;
            await using (way == "rolled back" ? await shop.Database.BeginTransactionAsync() : null)
                shop.Remove(await shop.Orders.SingleAsync(order => order.Text == "seed"));
            if (way != "rolled back") return;
            await using IDbContextTransaction next = await shop.Database.BeginTransactionAsync();
            await next.CommitAsync();
        }));

        refusal.Message.ShouldEndWith("in its Shop: call SaveChanges before it returns, or discard them with ChangeTracker.Clear().");
        host.Tester.WouldRetry.ShouldBeFalse();
        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_context_can_use_the_transaction_of_the_containers_connection(bool isAtomic)
    {
        await using AtomicHost host = new(database) { IsAtomic = isAtomic, Register = services => Register(services, "without retries") };

        await host.RunAsync(async job =>
        {
            await job.Connection.OpenAsync();
            foreach (string text in (string[])["rolled back", "committed"])
            {
                await using DbTransaction transaction = await job.Connection.BeginTransactionAsync();
                await job.PublishAsync(async handler =>
                {
                    handler.Shop.Database.SetDbConnection(job.Connection);
                    await handler.Shop.Database.UseTransactionAsync(transaction);
                    await handler.Shop.AddOrderAsync(text);
                });
                if (text == "committed") await transaction.CommitAsync();
            }
        });

        (await database.ReadAsync()).ShouldBe(["seed", "committed"]);
    }

    [SkippableFact]
    public async Task A_context_that_outlives_a_failed_run_writes_nothing()
    {
        await using AtomicHost host = new(database) { Register = services => Register(services, "scoped").AddScoped<SavingAtDisposal>() };

        await Should.ThrowAsync<FormatException>(host.RunAsync(async job =>
        {
            await job.Services.GetRequiredService<SavingAtDisposal>().Shop.AddOrderAsync("job");
            throw new FormatException();
        }));

        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task A_pool_hands_a_context_on_with_a_connection_of_its_own()
    {
        await using AtomicHost host = new(database) { Register = services => Register(services, "pooled") };
        string[] seen = [];

        await host.RunAsync(async job =>
        {
            await job.Shop.AddOrderAsync("job");
            Shop? used = null;
            for (int round = 0; round < 2; round++)
            {
                await job.PublishAsync(handler =>
                {
                    (used = handler.Shop).Database.GetDbConnection().ExecuteScalar<int>("SELECT count(*) FROM orders").ShouldBe(2);
                    return Task.CompletedTask;
                });
            }

            Task<string[]> request;
            using (ExecutionContext.SuppressFlow()) request = Task.Run(() => RequestAsync(used!));
            seen = await request;
        });

        seen.ShouldBe(["seed"]);
        (await database.ReadAsync()).ShouldBe(["seed", "job"]);

        async Task<string[]> RequestAsync(Shop expected)
        {
            await using AsyncServiceScope scope = host.Services.CreateAsyncScope();
            Shop shop = scope.ServiceProvider.GetRequiredService<Shop>();
            shop.ShouldBeSameAs(expected);
            return await shop.Orders.Select(order => order.Text).ToArrayAsync();
        }
    }

    [SkippableTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_deletion_of_its_database_is_refused(bool blocks)
    {
        await using AtomicHost host = new(database);

        InvalidOperationException refusal = await Should.ThrowAsync<InvalidOperationException>(host.RunAsync(async job =>
        {
            (await job.Shop.Database.CanConnectAsync()).ShouldBeTrue();
            if (blocks) job.Shop.Database.EnsureDeleted();
            else await job.PublishAsync(handler => handler.Shop.Database.EnsureDeletedAsync());
            await job.Shop.AddOrderAsync("lost with the file");
        }));

        refusal.Message.ShouldMatch("cannot call EnsureDeleted.*ExecuteDelete");
        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    /// <summary>The job writes, does something whose error it catches, and writes again.</summary>
    internal async Task AssertRefusedAsync(AtomicHost host, string reason, Func<Code, Task> action)
    {
        InvalidOperationException refusal = await Should.ThrowAsync<InvalidOperationException>(host.RunAsync(async job =>
        {
            await job.Shop.AddOrderAsync("before");
            await Record.ExceptionAsync(() => action(job));
            job.Shop.ChangeTracker.Clear();
            await Record.ExceptionAsync(() => job.Connection.ExecuteAsync(Insert, new { text = "after" }));
        }));

        refusal.Message.ShouldContain(reason);
        refusal.Message.ShouldContain("register it with AddJob");
        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    internal async Task AssertLevelIsRefusedAsync()
    {
        await using AtomicHost host = new(database);

        await AssertRefusedAsync(
            host, "isolation level Serializable", job => job.Shop.Database.BeginTransactionAsync(IsolationLevel.Serializable));
    }

    private IServiceCollection Register(IServiceCollection services, string contexts)
    {
        if (contexts == "pooled") return services.AddDbContextPool<Shop>(options => database.Configure(options, retry: true));
        if (contexts == "pooled factory")
        {
            return services.AddPooledDbContextFactory<Shop>(options => database.Configure(options))
                .AddScoped(scope => scope.GetRequiredService<IDbContextFactory<Shop>>().CreateDbContext());
        }

        if (contexts != "shared connection")
            return services.AddDbContext<Shop>(options => database.Configure(options, contexts == "scoped"));
        return services.AddScoped(_ => database.Open().Database.GetDbConnection()).AddDbContext<Shop>((scope, options) =>
        {
            database.Configure(options);
            RelationalOptionsExtension relational = RelationalOptionsExtension.Extract(options.Options);
            ((IDbContextOptionsBuilderInfrastructure)options)
                .AddOrUpdateExtension(relational.WithConnectionString(null).WithConnection(scope.GetRequiredService<DbConnection>()));
        });
    }

    private sealed class SavingAtDisposal(Shop shop) : IAsyncDisposable
    {
        public Shop Shop => shop;

        public async ValueTask DisposeAsync() => await Record.ExceptionAsync(() => shop.AddOrderAsync("at the disposal"));
    }
}
