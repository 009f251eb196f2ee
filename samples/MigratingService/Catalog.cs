using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

sealed class Catalog(DbContextOptions<Catalog> options) : DbContext(options)
{
    public DbSet<Product> Products => Set<Product>();
}

/// <summary>The name has no unique key, so a second seed would show.</summary>
sealed class Product
{
    public Guid Id { get; set; }

    public required string Name { get; set; }
}

[DbContext(typeof(Catalog))]
[Migration("20270101000000_Initial")]
sealed class Initial : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder)
    {
        migrationBuilder.CreateTable(
            "Products",
            table => new { Id = table.Column<Guid>("uuid"), Name = table.Column<string>("text") },
            constraints: table => table.PrimaryKey("PK_Products", row => row.Id));
    }

    protected override void Down(MigrationBuilder migrationBuilder)
    {
        migrationBuilder.DropTable("Products");
        // The seed's rows are gone, so it has to run again.
        migrationBuilder.Sql("UPDATE tenure_fence_position SET number = 0 WHERE scope = 'catalog.startup.seed'");
    }
}
