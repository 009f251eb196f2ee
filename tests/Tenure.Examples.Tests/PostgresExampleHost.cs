namespace Tenure.Examples.Tests;

/// <summary>An application with a database of its own, on the PostgreSQL that all such tests share.</summary>
[Collection(nameof(PostgresExampleHost))]
public abstract class PostgresExampleHost(SharedPostgres postgres) : ExampleHost
{
    /// <summary>Creates the tables of <see cref="ShopContext"/> with these rows, and sets the connection string <c>Shop</c>.</summary>
    protected async Task<string> CreateShopAsync(params object[] rows)
    {
        string connectionString = $"{(await postgres.Server).ConnectionString};Database=shop_{Guid.NewGuid():n}";
        builder.Configuration["ConnectionStrings:Shop"] = connectionString;
        CreateShop(options => options.UseNpgsql(connectionString), rows);
        return connectionString;
    }

    [CollectionDefinition(nameof(PostgresExampleHost))]
    public sealed class Definition : ICollectionFixture<SharedPostgres>;
}
