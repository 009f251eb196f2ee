namespace Tenure.Examples.Tests;

public sealed class StartupTests : ExampleHost
{
    [Fact]
    public async Task The_steps_create_seed_and_index_a_database()
    {
        builder.Services.AddDbContext<CatalogContext>(options => options.UseSqlite(SqliteFile));
        builder.Services.AddTenure<CatalogContext>("catalog")
            .MigrateAtStartup()
            .SeedAtStartup<Seeder>("seed", version: "1", (seeder, token) => seeder.SeedAsync(token));
        builder.Services.AddTenure<CatalogContext>("catalog")
            .RunAtStartup<SearchIndex>("index", (index, token) => index.CreateAsync(token), options => options.Version = "2");
        WebApplication app = builder.Build();

        await app.RunStartupStepsAsync();

        Outside.Calls.ShouldBe(["tea"]);
        await StartAsync(app);
        Outside.Calls.ShouldBe(["tea"]);
    }

    internal sealed class Seeder(CatalogContext db)
    {
        public async Task SeedAsync(CancellationToken token)
        {
            db.Products.Add(new Product { Name = "tea" });
            await db.SaveChangesAsync(token);
        }
    }

    internal sealed class CatalogContext(DbContextOptions<CatalogContext> options) : DbContext(options)
    {
        public DbSet<Product> Products => Set<Product>();
    }

    internal sealed record Product(long Id = 0, string Name = "");

    private sealed class SearchIndex(CatalogContext db, Outside outside)
    {
        public async Task CreateAsync(CancellationToken token) => await outside.CallAsync((await db.Products.SingleAsync(token)).Name);
    }
}
