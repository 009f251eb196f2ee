using Microsoft.Extensions.Hosting;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>What the application reads if its model has <c>HasTenureTables</c>, but a database lacks the fence.</summary>
public sealed class MissingFenceTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_database_that_EnsureCreated_skips_starts_after_the_call_that_the_error_names()
    {
        using IHost first = Leader.Build("report", election => AddStore(election.FenceDbContext<Store>()));
        await using AsyncServiceScope scope = first.Services.CreateAsyncScope();
        Store store = scope.ServiceProvider.GetRequiredService<Store>();
        await store.Database.ExecuteSqlRawAsync("CREATE TABLE earlier (id int)");
        await store.Database.EnsureCreatedAsync();

        string error = (await Record.ExceptionAsync(() => first.StartAsync())).ShouldNotBeNull().Message;

        error.ShouldEndWith("The database 'main' of Store has no fence for the election 'report'. Create it once: "
            + "apply a migration with Fences = [\"report\"] in HasTenureTables, or call Database.CreateFenceAsync(\"report\"). "
            + "For other causes, see docs/start/troubleshooting.md.");
        await store.Database.CreateFenceAsync("report");
        using IHost second = Leader.Build("report", election => AddStore(election.FenceDbContext<Store>()));
        await second.StartAsync();
        await second.StopAsync();
    }

    [Theory]
    [InlineData("SaveChanges")]
    [InlineData("ExecuteFencedAsync")]
    public async Task A_write_to_a_tenant_gets_short_advice(string way)
    {
        LeaderElectionBuilder election = new ServiceCollection().AddWorkTester().AddLeaderElection("report");
        AddStore(election.FenceDbContext<Store>(new() { PerTenant = true }).RunWhileLeader((scope, _, lost) =>
        {
            Store store = scope.GetRequiredService<Store>();
            store.Add(new Report());
            return way == "SaveChanges" ? store.SaveChangesAsync(lost) : store.Database.ExecuteFencedAsync(store.SaveChangesAsync, lost);
        }));
        await using ServiceProvider services = election.Services.BuildServiceProvider();

        FenceException error = await Should.ThrowAsync<FenceException>(
            services.GetRequiredService<WorkTester>().RunLeaderWorkAsync("report"));

        error.Message.ShouldContain("has no fence for the election 'report'. Create it once: ");
        error.Message.Split(' ').Length.ShouldBeLessThan(40);
    }

    private void AddStore(LeaderElectionBuilder election) => election.Services
        .AddDbContext<Store>(options => TestContext.AllowMany(options).UseSqlite($"Data Source={_folder["store.db"]};Pooling=false"));
}
