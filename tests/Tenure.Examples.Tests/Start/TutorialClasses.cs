using Microsoft.EntityFrameworkCore;

class NightlyReport(ShopContext db, ILogger<NightlyReport> logger)
{
    public async Task WriteAsync(DateTimeOffset night)
    {
        if (await db.Reports.AnyAsync(report => report.Night == night)) return;

        logger.LogInformation("Process {Process} computes the report", Environment.ProcessId);
        Thread.Sleep(TimeSpan.FromSeconds(10));   // slow work that cannot be cancelled

        db.Reports.Add(new Report(0, night, Environment.ProcessId));
        await db.SaveChangesAsync();
    }
}

class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    public DbSet<Report> Reports => Set<Report>();
}

record Report(long Id, DateTimeOffset Night, int Process);
