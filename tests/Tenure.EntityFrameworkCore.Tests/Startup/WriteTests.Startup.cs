using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Tenure.EntityFrameworkCore.Tests;

// The data steps of a host's startup.
public abstract partial class WriteTests<TDatabase>
{
    /// <summary>Each host has new elections in memory, as after a move: only the database knows the versions and the tokens.</summary>
    [SkippableFact]
    public async Task A_data_step_has_one_effect_for_each_version_also_after_a_failure_and_a_rollback()
    {
        string name = await NewStepFenceAsync();

        Exception failure = await Should.ThrowAsync<StartupStepException>(() => StartWithStepAsync(name, "1", async (_, shop, _) =>
        {
            await shop.AddOrderAsync("failed");
            throw new FormatException("bad file");
        }));
        foreach (string version in new[] { "1", "1", "2", "1", "2" })
            await StartWithStepAsync(name, version, async (_, shop, token) => await shop.AddAsync(new Order { Text = version }, token));

        failure.Message.ShouldBe($"The startup step 'seed' of '{name}' has not succeeded: bad file");
        (await database.ReadAsync()).ShouldBe(["seed", "1", "2"]);
    }

    [SkippableFact]
    public async Task A_data_step_runs_again_after_the_statement_of_the_manual_has_forgotten_its_version()
    {
        string name = await NewStepFenceAsync();
        string forget = new ManualPage("docs/library/startup.md").Blocks("sql").Single();
        await using Shop administrator = database.Open();
        await StartAsync();

        await administrator.Database.ExecuteSqlRawAsync(forget.Replace("catalog", name, StringComparison.Ordinal));
        await StartAsync();
        await StartAsync();

        (await database.ReadAsync()).ShouldBe(["seed", "1", "1"]);

        Task StartAsync() => StartWithStepAsync(name, "1", async (_, shop, token) => await shop.AddAsync(new Order { Text = "1" }, token));
    }

    [SkippableFact]
    public async Task A_test_host_with_its_own_elections_waits_for_the_seed_of_another()
    {
        string name = await NewStepFenceAsync();
        using LineLog log = new();
        TaskCompletionSource began = new(), finish = new();
        int runs = 0;
        Task first = StartWithStepAsync(name, "1", SeedAsync);
        await began.Task.WaitAsync(Eventually.Deadline);

        Task second = StartWithStepAsync(name, "1", SeedAsync, log);
        await Eventually.IsTrueAsync(
            "the second waits", () => runs > 1 || log.Texts.Any(line => line.Contains("waiting up to", StringComparison.Ordinal)));
        finish.SetResult();
        await Task.WhenAll(first, second);

        runs.ShouldBe(1);
        (await database.ReadAsync()).ShouldBe(["seed", "once"]);

        async Task SeedAsync(IServiceProvider _, Shop shop, CancellationToken lost)
        {
            Interlocked.Increment(ref runs);
            began.TrySetResult();
            await finish.Task;
            await shop.AddAsync(new Order { Text = "once" }, lost);
        }
    }

    [SkippableFact]
    public async Task A_data_step_fails_if_it_hides_a_write_outside_its_transaction()
    {
        string name = await NewStepFenceAsync();
        await using Shop unregistered = database.Open();
        List<Func<IServiceProvider, Shop, Task>> ways =
        [
            (services, _) => services.CreateScope().ServiceProvider.GetRequiredService<Shop>().AddOrderAsync("beside"),
            (_, _) => unregistered.Orders.ExecuteDeleteAsync(),
            (_, shop) => shop.Database.ExecuteSqlRawAsync("DELETE FROM orders; COMMIT"),
            (_, shop) => shop.Database.CommitTransactionAsync(),
        ];
        if (Providers.Find(unregistered)!.CommitsEachSchemaChange)
            ways.Add((_, shop) => shop.Database.ExecuteSqlRawAsync("/*!40000 TRUNCATE orders */"));

        foreach (Func<IServiceProvider, Shop, Task> write in ways)
        {
            Task start = StartWithStepAsync(name, "1", (services, shop, _) => Record.ExceptionAsync(() => write(services, shop)));
            (await Should.ThrowAsync<StartupStepException>(start)).Message.ShouldContain("could not have one effect");
        }

        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task A_data_step_is_not_done_while_another_context_has_unsaved_changes()
    {
        string name = await NewStepFenceAsync();
        List<Func<Shop, Shop, Task>> ways =
        [
            async (_, other) => await other.AddAsync(new Order { Text = "added" }),
            async (shop, other) => await (await JoinAsync(shop, other)).AddAsync(new Order { Text = "joined" }),
            async (shop, other) => (await (await JoinAsync(shop, other)).Orders.SingleAsync()).Text = "changed",
            async (shop, other) =>
            {
                var options = (DbContextOptions<Shop>)other.GetService<IDbContextOptions>();
                await Task.Run(async () => { (await JoinAsync(shop, new Shop(options))).Add(new Order { Text = "forgotten" }); });
                GC.Collect();
            },
        ];

        foreach (Func<Shop, Shop, Task> way in ways)
            (await Should.ThrowAsync<StartupStepException>(StartAsync(way))).Message.ShouldContain("unsaved in an instance of Shop");
        await StartAsync(async (shop, other) =>
        {
            await (await JoinAsync(shop, other)).AddAsync(new Order { Text = "saved" });
            await other.SaveChangesAsync(acceptAllChangesOnSuccess: false);
        });

        (await database.ReadAsync()).ShouldBe(["seed", "saved"]);

        Task StartAsync(Func<Shop, Shop, Task> step) => StartWithStepAsync(
            name, "1", (services, shop, _) => step(shop, services.CreateScope().ServiceProvider.GetRequiredService<Shop>()));

        static async Task<Shop> JoinAsync(Shop shop, Shop other)
        {
            other.Database.SetDbConnection(shop.Database.GetDbConnection());
            await other.Database.UseTransactionAsync(shop.Database.CurrentTransaction!.GetDbTransaction());
            return other;
        }
    }

    [SkippableFact]
    public async Task A_data_step_names_its_refusal_although_a_library_replaces_the_error()
    {
        Task start = StartWithStepAsync(await NewStepFenceAsync(), "1", async (services, _, _) =>
        {
            await Record.ExceptionAsync(() => services.CreateScope().ServiceProvider.GetRequiredService<Shop>().AddOrderAsync("key"));
            throw new FormatException("The data could not be encrypted.");
        });

        (await Should.ThrowAsync<StartupStepException>(start)).Message.ShouldContain("Data Protection");
    }

    [SkippableFact]
    public async Task Strict_fencing_refuses_a_second_fenced_transaction_in_a_data_step()
    {
        using IHost host = Leader.Build(await NewStepFenceAsync(), election => election.FenceDbContext<Shop>().WithStrictFencing()
            .ExecuteOnceAtStartup<Shop>("seed", "1", (services, _, lost) =>
            {
                Shop other = services.CreateScope().ServiceProvider.GetRequiredService<Shop>();
                return Record.ExceptionAsync(() => other.Database.ExecuteFencedAsync(_ => other.AddOrderAsync("beside"), lost));
            })
            .Services.AddDbContext<Shop>(options => database.Configure(options)));

        (await Should.ThrowAsync<StartupStepException>(host.RunStartupStepsAsync())).Message.ShouldContain("a second transaction");

        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task A_data_step_that_catches_the_error_of_its_own_transaction_is_not_done()
    {
        string name = await NewStepFenceAsync();

        Task start = StartWithStepAsync(
            name, "1", (_, shop, lost) => Record.ExceptionAsync(() => shop.Database.BeginTransactionAsync(lost)));

        (await Should.ThrowAsync<StartupStepException>(start)).Message.ShouldContain("remove the step's own");
    }

    [SkippableFact]
    public async Task A_loop_that_a_data_step_has_started_writes_after_the_step()
    {
        TaskCompletionSource<IServiceProvider> started = new();
        Task? loop = null;
        using IHost host = Leader.Build(await NewStepFenceAsync(), election => election.FenceDbContext<Shop>().WithStrictFencing()
            .ExecuteOnceAtStartup<Shop>("seed", "1", (_, _) => Task.FromResult(loop = WriteLaterAsync()))
            .Services.AddDbContext<Shop>(options => database.Configure(options)));

        await host.RunStartupStepsAsync();
        started.SetResult(host.Services);
        await loop!;

        (await database.ReadAsync()).ShouldBe(["seed", "later"]);

        async Task WriteLaterAsync()
        {
            await using AsyncServiceScope scope = (await started.Task).CreateAsyncScope();
            await scope.ServiceProvider.GetRequiredService<Shop>().AddOrderAsync("later");
        }
    }

    private async Task<string> NewStepFenceAsync()
    {
        string name = $"steps-{Guid.NewGuid():N}";
        await database.ResetAsync();
        await using Shop shop = database.Open();
        await shop.Database.CreateFenceAsync(name);
        return name;
    }

    private async Task StartWithStepAsync(
        string name, string version, Func<IServiceProvider, Shop, CancellationToken, Task> step, LineLog? log = null)
    {
        using IHost host = Leader.Build(
            name,
            election => election.FenceDbContext<Shop>().ExecuteOnceAtStartup("seed", version, step)
                .Services.AddDbContext<Shop>(options => database.Configure(options, retry: true)),
            builder => builder.Logging.AddProvider(log ?? (ILoggerProvider)NullLoggerProvider.Instance));
        await host.StartAsync();
        await host.StopAsync();
    }
}
