using System.Collections.Concurrent;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Tenure.Tests.Application;

/// <summary>A web replica has the jobs disabled, and users edit schedules while no worker runs. The clock starts at midnight.</summary>
public sealed class DisabledReplicaTests : IAsyncLifetime
{
    private readonly Shop _shop = new();
    private readonly ConcurrentDictionary<string, Schedule> _ofTenants = [];
    private volatile string[] _tenants = ["acme"];
    private volatile Schedule? _saved;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _shop.DisposeAsync().AsTask();

    [Fact]
    public async Task The_ticks_of_a_new_schedule_and_of_a_new_tenant_count_from_the_edit()
    {
        await RunWorkerAsync();
        await StartAsync(isEnabled: false);
        _shop.Clock.Advance(TimeSpan.FromMinutes(90));

        _saved = new("0 1,2 * * *");
        _ofTenants["acme"] = new("0 1,3 * * *");
        _tenants = ["acme", "new"];
        await _shop.Jobs.RefreshAsync();
        _shop.Clock.Advance(TimeSpan.FromHours(12));
        _shop.Ticks.ShouldBeEmpty();
        await RunWorkerAsync();

        _shop.Ticks.ShouldBe(["bill:acme 03:00", "bill:new 06:00", "report 02:00"]);
    }

    [Fact]
    public async Task A_refresh_refuses_an_invalid_schedule_and_an_unknown_tenant()
    {
        await RunWorkerAsync();
        await StartAsync(isEnabled: false);

        _saved = _ofTenants["acme"] = new("at one");

        foreach (string job in new[] { "report", "bill:acme" })
        {
            (await Should.ThrowAsync<FormatException>(() => _shop.Jobs.GetJob(job).RefreshAsync())).Message.ShouldContain("keeps its last");
            (await _shop.Jobs.GetJob(job).GetStatusAsync())!.Expression.ShouldBe("0 6 * * *");
        }

        await Should.ThrowAsync<InvalidOperationException>(() => _shop.Jobs.GetJob("bill", "nobody").RefreshAsync());
        (await _shop.HealthAsync()).Status.ShouldBe(HealthStatus.Healthy);
    }

    [Fact]
    public async Task Its_declared_schedule_does_not_replace_that_of_the_workers()
    {
        await RunWorkerAsync();
        await StartAsync(isEnabled: false, declared: "@hourly");

        await _shop.Jobs.RefreshAsync();

        foreach (string job in new[] { "report", "bill:acme" })
            (await _shop.Jobs.GetJob(job).GetStatusAsync())!.Expression.ShouldBe("0 6 * * *");
    }

    [Fact]
    public async Task A_job_that_was_never_enabled_owes_nothing()
    {
        _saved = new("0 1 * * *");
        await StartAsync(isEnabled: false);
        await _shop.Jobs.RefreshAsync();
        _shop.Clock.Advance(TimeSpan.FromHours(12));

        await RunWorkerAsync();

        _shop.Ticks.ShouldBeEmpty();
    }

    private async Task RunWorkerAsync()
    {
        IHost worker = await StartAsync(isEnabled: true);
        await _shop.AdvanceAsync(hours: 0);
        await worker.StopAsync();
    }

    private Task<IHost> StartAsync(bool isEnabled, string declared = "0 6 * * *") => _shop.StartAsync(tenure => tenure
        .Configure(options => options.ConfigureJobDefaults(job => (job.Enabled, job.Missed) = (isEnabled, MissedTicks.All)))
        .AddJob<Shop>("report", declared, Shop.RecordAsync)
        .UseSchedule<Shop>("report", (_, _) => Task.FromResult(_saved))
        .UseTenants<Shop>((_, _) => Task.FromResult(_tenants))
        .AddTenantJob<Shop>("bill", declared, Shop.RecordAsync)
        .UseTenantSchedules<Shop>("bill", (_, _) => Task.FromResult(_ofTenants.ToDictionary())));
}
