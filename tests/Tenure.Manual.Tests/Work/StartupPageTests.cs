using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Manual.Tests.Work;

/// <summary>Runs the examples of docs/library/startup.md unchanged, on SQLite.</summary>
public sealed class StartupPageTests
{
    private static readonly ManualPage Page = new("docs/library/startup.md");

    [Fact]
    public void The_examples_are_the_code_of_this_test() => Page.ShouldHaveItsCodeInThisFile();

    [Fact]
    public async Task Steps_with_a_version_run_once_and_the_statement_resets_the_seed()
    {
        using TempFolder folder = new();
        string connectionString = $"Data Source={folder["catalog.db"]}";
        await using CatalogContext db = new(new DbContextOptionsBuilder<CatalogContext>().UseSqlite(connectionString).Options);

        (await StartAsync()).ShouldBe(["tea", "index"]);
        (await StartAsync()).ShouldBe(["tea", "index"]);
        await db.Database.ExecuteSqlRawAsync(Page.Blocks("sql").Single());
        (await StartAsync()).ShouldBe(["tea", "index", "tea"]);

        async Task<List<string>> StartAsync()
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Services.AddDbContext<CatalogContext>(options => options.UseSqlite(connectionString));
            builder.Services.AddTenure<CatalogContext>("catalog")
                .MigrateAtStartup()
                .SeedAtStartup<Seeder>("seed", version: "1", (seeder, token) => seeder.SeedAsync(token));
            builder.Services.AddTenure<CatalogContext>("catalog")
                .RunAtStartup<SearchIndex>("index", (index, token) => index.CreateAsync(token), options => options.Version = "2");
            using IHost app = builder.Build();
            await app.RunStartupStepsAsync();
            return await db.Products.OrderBy(product => product.Id).Select(product => product.Name).ToListAsync();
        }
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

    private sealed class SearchIndex(CatalogContext db)
    {
        public Task<int> CreateAsync(CancellationToken token) =>
            db.Database.ExecuteSqlAsync($"INSERT INTO Products (Name) VALUES ('index')", token);
    }
}
