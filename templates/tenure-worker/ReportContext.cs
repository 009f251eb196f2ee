using Microsoft.EntityFrameworkCore;

namespace TenureWorker;

internal sealed class ReportContext(DbContextOptions<ReportContext> options) : DbContext(options)
{
    public DbSet<ReportRow> Reports => Set<ReportRow>();

    // The database refuses every other write to this table, from any thread or program.
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<ReportRow>().WrittenOnlyByLeader("report");
}

internal sealed class ReportRow
{
    public long Id { get; set; }

    public required string Text { get; set; }
}
