using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Manual.Tests.UnitTesting;

// A user's test of a tenant's job on a guarded table.
public sealed class BillTests
{
    [Fact]
    public async Task Only_the_leader_bills()
    {
        await using SqliteConnection database = new("Data Source=:memory:");
        await database.OpenAsync();
        await using ServiceProvider services = new ServiceCollection()
            .AddDbContext<BillingContext>(options => options.UseSqlite(database))
            .AddBilling()
            .AddWorkTester()
            .BuildServiceProvider();
        var db = services.GetRequiredService<BillingContext>();
        await db.Database.EnsureCreatedAsync();   // also creates the guard and its fence

        var tester = services.GetRequiredService<WorkTester>();
        await tester.RunJobAsync("bill", "acme");
        Assert.Equal("acme", Assert.Single(db.Invoices).Tenant);

        tester.IsFormerLeader = true;
        await Assert.ThrowsAsync<FenceRefusedException>(() => tester.RunJobAsync("bill", "acme"));
    }
}
