using System.Data.Common;
using MySqlConnector;

namespace Tenure.EntityFrameworkCore.Tests.Application;

/// <summary>Tenants whose ids differ only in case or trailing spaces.</summary>
public sealed class AlikeTenantTests(OnMariaDb maria, OnSqlite sqlite) : IClassFixture<OnMariaDb>, IClassFixture<OnSqlite>
{
    private readonly Calls _calls = new();
    private volatile string[] _tenants = ["acme", "Acme ", "globex", "globex"];

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task They_do_not_run_on_a_database_that_ignores_case_until_only_one_is_listed(bool hasContext)
    {
        NewDatabase database = await maria.NewDatabaseAsync();
        await using (Shop shop = database.Open()) await shop.Database.EnsureCreatedAsync();
        await using DbDataSource source = new MySqlDataSource(database.ConnectionString);
        await using Replica replica = hasContext
            ? await database.StartAsync(services => AddWork(services.AddTenure<Shop>("shop")))
            : await Replica.StartAsync(services => AddWork(services.AddSingleton(source).AddTenure("shop")));

        await Task.WhenAll(_calls.WaitForAsync("bill globex"), _calls.WaitForAsync("import globex"));
        await replica.Log.WaitForAsync("RunFailed", "bill:acme");
        await replica.Log.WaitForAsync("PartitionFailed", "acme");

        _calls.All.ShouldAllBe(call => call.EndsWith("globex", StringComparison.Ordinal));
        replica.Log.Lines.First(line => line.Event.Name == "RunFailed").Trace!.Message.ShouldStartWith(
            "The tenants 'acme' and 'Acme ' would change the same rows");
        _tenants = ["acme", "globex"];
        await replica.Services.GetRequiredService<JobSet>().RefreshAsync();
        await Task.WhenAll(_calls.WaitForAsync("bill acme"), _calls.WaitForAsync("import acme"));
    }

    [Fact]
    public async Task They_both_run_on_a_database_that_compares_exactly()
    {
        NewDatabase database = await sqlite.NewDatabaseAsync();

        await using Replica replica = await database.StartAsync(services => AddWork(services.AddTenure<Shop>("shop").MigrateAtStartup()));

        foreach (string call in (string[])["bill acme", "bill Acme ", "import acme", "import Acme "]) await _calls.WaitForAsync(call);
    }

    private void AddWork(TenureBuilder tenure) => tenure
        .UseTenants<Idle>((_, _) => Task.FromResult(_tenants))
        .AddAtomicTenantJob<Idle>("bill", "@every 1s", (_, tenant, _) => _calls.Add($"bill {tenant}"), job => job.Attempts = 1)
        .RunForEachTenant<Idle>("import", (_, tenant, _) => _calls.Add($"import {tenant}"));
}
