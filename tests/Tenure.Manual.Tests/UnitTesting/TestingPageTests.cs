using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Manual.Tests.UnitTesting;

/// <summary>Continues <see cref="BillTests"/> with ticks of its own and a guarded table.</summary>
public sealed class TestingPageTests
{
    [Fact]
    public async Task A_retry_has_no_second_effect_and_a_test_fills_a_guarded_table()
    {
        await using SqliteConnection database = new("Data Source=:memory:");
        await database.OpenAsync();
        await using ServiceProvider services = new ServiceCollection()
            .AddWorkTester().AddDbContext<BillingContext>(options => options.UseSqlite(database)).AddBilling().BuildServiceProvider();
        var db = services.GetRequiredService<BillingContext>();
        await db.Database.EnsureCreatedAsync();
        var tester = services.GetRequiredService<WorkTester>();

        DateTimeOffset night = new(2026, 1, 31, 0, 0, 0, TimeSpan.Zero);
        await tester.RunJobAsync(new Tick("bill", night) { ScheduleName = "globex" });
        await tester.RunJobAsync(new Tick("bill", night, attempt: 2) { ScheduleName = "globex" });
        Assert.Single(db.Invoices, invoice => invoice.Tenant == "globex");

        await tester.RunAsLeaderAsync("billing", (scope, leadership, lost) =>
        {
            var fenced = scope.GetRequiredService<BillingContext>();
            fenced.Invoices.Add(new Invoice(Guid.NewGuid(), "initech"));
            return fenced.SaveChangesAsync(lost);
        });

        (await db.Invoices.CountAsync()).ShouldBe(2);
        await Should.ThrowAsync<SqliteException>(() => db.Invoices.ExecuteDeleteAsync());
    }
}
