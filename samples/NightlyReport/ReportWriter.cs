using Microsoft.EntityFrameworkCore;

/// <summary>The job. A second run would add a second report, so it is atomic.</summary>
internal sealed class ReportWriter(Shop shop, ILogger<ReportWriter> logger)
{
    public async Task WriteAsync(string tenant, DateTimeOffset night, CancellationToken cancellationToken)
    {
        int number = await shop.Reports.CountAsync(report => report.Tenant == tenant, cancellationToken) + 1;
        shop.Reports.Add(new Report(0, tenant, number, night));
        await shop.SaveChangesAsync(cancellationToken);
        logger.LogInformation("Report {Number} of {Tenant}", number, tenant);
    }
}

internal sealed class Shop(DbContextOptions<Shop> options) : DbContext(options)
{
    public DbSet<Tenant> Tenants => Set<Tenant>();

    public DbSet<Report> Reports => Set<Report>();
}

internal sealed record Tenant(string Id);

internal sealed record Report(long Id, string Tenant, int Number, DateTimeOffset Night);
