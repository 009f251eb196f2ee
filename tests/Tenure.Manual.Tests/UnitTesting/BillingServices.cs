using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Manual.Tests.UnitTesting;

// The application of BillTests.
public static class BillingServices
{
    public static IServiceCollection AddBilling(this IServiceCollection services) => services
        .AddJobs("billing").UsePostgres().FenceDbContext<BillingContext>()
        .AddForEach<Bill, Tenants>("bill", job => job.Attempts = 3)
        .Services;
}

public sealed class Bill(BillingContext db) : IScheduledWork
{
    public async Task RunAsync(Tick tick, Leadership leadership, CancellationToken lost) =>
        await db.Database.ExecuteOnceAsync(
            tick, async token => await db.AddAsync(new Invoice(Guid.NewGuid(), tick.ScheduleName!), token), lost);
}

public sealed class Tenants : IScheduleSource
{
    public Task<IEnumerable<NamedSchedule>> GetSchedulesAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IEnumerable<NamedSchedule>>([new("acme", "@daily")]);
}

public sealed class BillingContext(DbContextOptions<BillingContext> options) : DbContext(options)
{
    public DbSet<Invoice> Invoices => Set<Invoice>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.Entity<Invoice>().WrittenOnlyByLeader("billing");
}

public sealed record Invoice(Guid Id, string Tenant);
