using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Manual.Tests.UnitTesting;

// The application of BillTests.
public static class BillingServices
{
    public static IServiceCollection AddBilling(this IServiceCollection services)
    {
        services.AddTenure<BillingContext>("billing")
            .UseTenants<IServiceProvider>(async (_, _) => ["acme"])
            .AddAtomicTenantJob<BillingContext>("bill", "@daily", (db, tenant, token) =>
            {
                db.Add(new Invoice(Guid.NewGuid(), tenant));
                return db.SaveChangesAsync(token);
            });
        return services;
    }
}

public sealed class BillingContext(DbContextOptions<BillingContext> options) : DbContext(options)
{
    public DbSet<Invoice> Invoices => Set<Invoice>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.Entity<Invoice>().WrittenOnlyByLeader("billing");
}

public sealed record Invoice(Guid Id, string Tenant);
