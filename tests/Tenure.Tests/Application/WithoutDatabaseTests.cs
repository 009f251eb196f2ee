using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Tests.Application;

public sealed class WithoutDatabaseTests : IAsyncLifetime
{
    private readonly Shop _shop = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _shop.DisposeAsync().AsTask();

    [Fact]
    public async Task Steps_jobs_works_and_tenants_run_also_if_a_later_module_makes_the_call()
    {
        using TempFolder folder = new();
        ConcurrentDictionary<string, bool> seen = [];
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(_shop).AddTenure("shop")
            .RunAtStartup<Shop>("prepare", (_, _) => NoteAsync("step"), step => step.Version = "1")
            .AddJob<Shop>("report", "@every 1s", (_, _) => NoteAsync("job"))
            .RunWhileLeader<Shop>("relay", (_, _) => NoteAsync("work"))
            .UseTenants<Shop>((_, _) => Task.FromResult<string[]>(["acme"]), enter: (_, tenant) => seen[$"{tenant} is entered"] = true)
            .AddTenantJob<Shop>("bill", "@every 1s", (_, tenant, _) => NoteAsync($"job of {tenant}"))
            .RunForEachTenant<Shop>("imports", (_, tenant, _) => NoteAsync($"work of {tenant}"));
        builder.Services.AddTenure("shop").WithoutDatabase(election => election.UseLocal(folder["tenure"]));
        using IHost host = builder.Build();

        await host.StartAsync();
        await Eventually.IsTrueAsync("all have run", () => seen.Count == 6);
        await host.StopAsync();

        seen.Keys.ShouldBe(["step", "job", "work", "acme is entered", "job of acme", "work of acme"], ignoreOrder: true);

        Task NoteAsync(string what) => Task.FromResult(seen[what] = true);
    }

    [Fact]
    public async Task Each_module_adds_its_job_with_a_call_of_its_own()
    {
        await _shop.StartHostAsync(services =>
        {
            services.AddTenure("shop").WithoutDatabase(election => election.UseInMemory());
            foreach (string job in new[] { "billing", "files" }) services.AddTenure("shop").AddJob<Shop>(job, "@hourly", Shop.RecordAsync);
        });

        await _shop.AdvanceAsync(hours: 1);

        _shop.Ticks.ShouldBe(["billing 01:00", "files 01:00"]);
    }

    [Fact]
    public async Task What_needs_a_transaction_is_refused_before_any_step()
    {
        bool hasRun = false;
        (await RefusalAsync(tenure => tenure.AddAtomicJob<Shop>("bill", "@daily", Shop.RecordAsync)))
            .ShouldContain("the atomic job 'bill' needs a SQL database, which WithoutDatabase excludes: use AddJob");
        (await RefusalAsync(tenure => tenure.SeedAtStartup<Shop>("plans", "1", (_, _) => Task.CompletedTask)))
            .ShouldContain("the seed 'plans' needs a SQL database, which WithoutDatabase excludes: use RunAtStartup");
        hasRun.ShouldBeFalse();

        async Task<string> RefusalAsync(Action<TenureBuilder> add) => (await Should.ThrowAsync<Exception>(() => _shop.StartAsync(
            tenure => add(tenure.RunAtStartup<Shop>("prepare", (_, _) => Task.FromResult(hasRun = true)))))).Message;
    }

    [Theory]
    [InlineData(false, "WithoutDatabase(election => election.UseRedis(...)), or use AddLeaderElection")]
    [InlineData(true, "has no backend: in WithoutDatabase, call UseRedis")]
    public async Task A_host_without_a_database_or_a_backend_does_not_start(bool hasCall, string words)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = Environments.Development });
        TenureBuilder tenure = builder.Services.AddSingleton(_shop).AddTenure("shop").AddJob<Shop>("report", "@daily", Shop.RecordAsync);
        if (hasCall) tenure.WithoutDatabase(_ => { });
        using IHost host = builder.Build();

        (await Should.ThrowAsync<InvalidOperationException>(() => host.StartAsync())).Message.ShouldContain(words);
    }
}
