using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Sql.Tests;

/// <summary>SQL Server has no atomic runs. Their refusal precedes the first connection, so it needs no server.</summary>
public sealed class SqlServerRefusalTests
{
    [Fact]
    public async Task An_atomic_job_is_advised_to_claim_its_tick()
    {
        using IHost host = Build(shop => shop.AddAtomicJob<IServiceProvider>("bill", Schedule.Never, (_, _) => Task.CompletedTask));

        (await Should.ThrowAsync<InvalidOperationException>(host.Services.GetRequiredService<WorkTester>().RunJobAsync("bill")))
            .Message.ShouldContain("cannot run on SQL Server: register it with AddJob, and call ClaimOnceAsync");
    }

    [Fact]
    public async Task A_seed_is_advised_to_be_an_ordinary_step()
    {
        using IHost host = Build(shop => shop.SeedAtStartup<IServiceProvider>("seed", "1", (_, _) => Task.CompletedTask));

        (await Should.ThrowAsync<StartupStepException>(host.RunStartupStepsAsync()))
            .Message.ShouldContain("cannot run on SQL Server: register it with RunAtStartup");
    }

    private static IHost Build(Action<TenureBuilder> add)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(Database.Source(SqlDialect.SqlServer, "")).AddWorkTester().UseInMemoryElections();
        add(builder.Services.AddTenure("shop")
            .Configure(shop => (shop.Fence.Dialect, shop.Fence.PerTenant) = (SqlDialect.SqlServer, true)));
        return builder.Build();
    }
}
