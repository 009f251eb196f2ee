using Microsoft.EntityFrameworkCore;

namespace TenureWorker;

internal sealed class ReportContext(DbContextOptions<ReportContext> options) : DbContext(options)
{
    public DbSet<ReportRow> Reports => Set<ReportRow>();

    // Only the runs of these jobs write this table. The database refuses every other write, from any thread or program.
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<ReportRow>().WrittenOnlyByLeader("jobs");
}

internal sealed class ReportRow
{
    public long Id { get; set; }

    public required string Text { get; set; }
}
