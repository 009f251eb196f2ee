using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Tenure.EntityFrameworkCore.Tests;

// The seeds of a host's startup.
public abstract partial class WriteTests<TDatabase>
{
    /// <summary>Each host has new elections in memory, as after a move: only the database knows the versions and the tokens.</summary>
    [SkippableFact]
    public async Task A_data_step_has_one_effect_for_each_version_also_after_a_failure_and_a_rollback()
    {
        string name = await NewStepNameAsync();

        Exception failure = await Should.ThrowAsync<StartupStepException>(() => StartWithStepAsync(name, "1", async (_, shop, _) =>
        {
            await shop.AddOrderAsync("failed");
            throw new FormatException("bad file");
        }));
        foreach (string version in new[] { "1", "1", "2", "1", "2" })
            await StartWithStepAsync(name, version, (_, shop, _) => shop.AddOrderAsync(version));

        failure.Message.ShouldBe($"The startup step 'seed' of '{name}' has not succeeded: bad file");
        (await database.ReadAsync()).ShouldBe(["seed", "1", "2"]);
    }

    [SkippableFact]
    public async Task A_data_step_runs_again_after_the_statement_of_the_manual_has_forgotten_its_version()
    {
        string name = await NewStepNameAsync();
        string forget = new ManualPage("docs/library/startup.md").Blocks("sql").Single();
        await using Shop administrator = database.Open();
        await StartAsync();

        await administrator.Database.ExecuteSqlRawAsync(forget.Replace("catalog", name, StringComparison.Ordinal));
        await StartAsync();
        await StartAsync();

        (await database.ReadAsync()).ShouldBe(["seed", "1", "1"]);

        Task StartAsync() => StartWithStepAsync(name, "1", (_, shop, _) => shop.AddOrderAsync("1"));
    }

    [SkippableFact]
    public async Task A_test_host_with_its_own_elections_waits_for_the_seed_of_another()
    {
        string name = await NewStepNameAsync();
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
            await shop.AddOrderAsync("once");
        }
    }

    [SkippableFact]
    public async Task A_data_step_fails_if_it_hides_a_write_outside_its_transaction()
    {
        string name = await NewStepNameAsync();
        await using Shop unregistered = database.Open();
        List<Func<Shop, Task>> ways =
            [_ => unregistered.Orders.ExecuteDeleteAsync(), shop => shop.Database.ExecuteSqlRawAsync("DELETE FROM orders; COMMIT")];
        if (Providers.Find(unregistered)!.CommitsEachSchemaChange)
            ways.Add(shop => shop.Database.ExecuteSqlRawAsync("/*!40000 TRUNCATE orders */"));

        foreach (Func<Shop, Task> write in ways)
        {
            Task start = StartWithStepAsync(name, "1", (_, shop, _) => Record.ExceptionAsync(() => write(shop)));
            (await Should.ThrowAsync<StartupStepException>(start)).Message.ShouldContain("RunAtStartup");
        }

        (await database.ReadAsync()).ShouldBe(["seed"]);
    }

    [SkippableFact]
    public async Task A_data_step_is_not_done_while_another_context_has_unsaved_changes()
    {
        string name = await NewStepNameAsync();
        List<Func<Shop, Task>> ways =
        [
            async other => await other.AddAsync(new Order { Text = "added" }),
            async other => (await other.Orders.SingleAsync()).Text = "changed",
            async other =>
            {
                var options = (DbContextOptions<Shop>)other.GetService<IDbContextOptions>();
                await Task.Run(async () => { (await new Shop(options).Orders.SingleAsync()).Text = "forgotten"; });
                GC.Collect();
            },
        ];

        foreach (Func<Shop, Task> way in ways)
            (await Should.ThrowAsync<StartupStepException>(StartAsync(way))).Message.ShouldContain("unsaved in its Shop");
        await StartAsync(other => other.AddOrderAsync("saved"));

        (await database.ReadAsync()).ShouldBe(["seed", "saved"]);

        Task StartAsync(Func<Shop, Task> step) =>
            StartWithStepAsync(name, "1", (services, _, _) => step(services.CreateScope().ServiceProvider.GetRequiredService<Shop>()));
    }

    [SkippableFact]
    public async Task A_data_step_names_its_refusal_although_a_library_replaces_the_error()
    {
        Task start = StartWithStepAsync(await NewStepNameAsync(), "1", async (_, _, _) =>
        {
            await using Shop unregistered = database.Open();
            await Record.ExceptionAsync(() => unregistered.AddOrderAsync("key"));
            throw new FormatException("The data could not be encrypted.");
        });

        (await Should.ThrowAsync<StartupStepException>(start)).Message.ShouldContain("is not from the container");
    }

    [SkippableFact]
    public async Task A_loop_that_a_data_step_has_started_writes_after_the_step()
    {
        TaskCompletionSource<IServiceProvider> started = new();
        Task? loop = null;
        using IHost host = BuildWithStep(await NewStepNameAsync(), "1", (_, _, _) => Task.FromResult(loop = WriteLaterAsync()));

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

    private async Task<string> NewStepNameAsync()
    {
        await database.ResetAsync();
        return $"steps-{Guid.NewGuid():N}";
    }

    private IHost BuildWithStep(
        string name, string version, Func<IServiceProvider, Shop, CancellationToken, Task> step, LineLog? log = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(log ?? (ILoggerProvider)NullLoggerProvider.Instance);
        builder.Services.AddDbContext<Shop>(options => database.Configure(options, retry: true)).AddTenure<Shop>(name)
            .ConfigureElections(election => election.UseInMemory().Configure(options => options.LeaseDuration = TimeSpan.FromMinutes(5)))
            .SeedAtStartup<IServiceProvider>("seed", version, (scope, lost) => step(scope, scope.GetRequiredService<Shop>(), lost));
        return builder.Build();
    }

    private async Task StartWithStepAsync(
        string name, string version, Func<IServiceProvider, Shop, CancellationToken, Task> step, LineLog? log = null)
    {
        using IHost host = BuildWithStep(name, version, step, log);
        await host.StartAsync();
        await host.StopAsync();
    }
}
