using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Peers.Jobs;

/// <summary>The context of a service, on the table <c>effects</c>. It is also the job that runs for each tenant.</summary>
internal sealed class Shop(DbContextOptions<Shop> options) : DbContext(options)
{
    public const int RowsOfJob = 2;

    /// <summary>As many as Tenure and Quartz.NET have by default.</summary>
    public const int Workers = 10;

    public static IServiceCollection Register(IServiceCollection services, string connectionString, bool isMySql)
    {
        // Detecting the version opens a connection, so it must not happen for each context.
        ServerVersion? mySql = isMySql ? ServerVersion.AutoDetect(connectionString) : null;
        return services.AddDbContext<Shop>(options =>
            _ = mySql is null ? options.UseNpgsql(connectionString) : options.UseMySql(connectionString, mySql));
    }

    /// <summary>Runs the job in a scope of its own, as a scheduler does.</summary>
    public static async Task RunJobAsync(IServiceProvider services, string tenant, DateTimeOffset tick)
    {
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        await scope.ServiceProvider.GetRequiredService<Shop>().SaveRowsAsync(tenant, tick);
    }

    /// <summary>Does only the jobs' own work, so no scheduler can be faster.</summary>
    public static Task RunJobsAsync(IServiceProvider services, IEnumerable<string> tenants, DateTimeOffset tick) =>
        Parallel.ForEachAsync(
            tenants,
            new ParallelOptions { MaxDegreeOfParallelism = Workers },
            async (tenant, _) => await RunJobAsync(services, tenant, tick));

    public async Task SaveRowsAsync(string job, DateTimeOffset tick, int rows = RowsOfJob)
    {
        for (int half = 1; half <= rows; half++) Add(new Effect(Id: 0, tick.ToUniversalTime(), job, half));
        await SaveChangesAsync();
        ChangeTracker.Clear();
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<Effect>(effect =>
    {
        // The other statements of the benchmark do not quote their names.
        foreach (var property in effect.ToTable("effects").Metadata.GetProperties())
            property.SetColumnName(property.Name.ToLowerInvariant());
    });

    private sealed record Effect(long Id, DateTimeOffset Tick, string Job, int Half);
}
