using Microsoft.EntityFrameworkCore;
using Tenure;

/// <summary>What a user adds to a service with EF Core: a job with a cron expression, whose writes are fenced.</summary>
internal static class Reports
{
    public static void AddReports(this IHostApplicationBuilder builder)
    {
        string name = builder.Environment.ApplicationName;
        string database = $"{builder.Configuration["Postgres"]};Database={name}";
        DbContextOptionsBuilder<Context> setup = new();
        setup.UseNpgsql(database).UseTableGuards();
        using (Context context = new(setup.Options)) context.Database.EnsureCreated();

        builder.Services.AddDbContext<Context>(options => options.UseNpgsql(database));
        builder.Services.AddTenure<Context>("jobs").AddJob<Job>("report", "*/2 * * * * *", (job, lost) => job.RunAsync(lost));
    }

    private sealed class Report
    {
        public long Id { get; set; }
    }

    private sealed class Context(DbContextOptions<Context> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<Report>().WrittenOnlyByLeader("jobs");
    }

    private sealed class Job(Context context, ILogger<Job> logger)
    {
        public async Task RunAsync(CancellationToken lost)
        {
            context.Add(new Report());
            logger.LogInformation("Wrote {Count} report", await context.SaveChangesAsync(lost));
        }
    }
}
