namespace Tenure.Examples.Tests;

public sealed class PostgresTests(SharedPostgres postgres) : PostgresExampleHost(postgres)
{
    [SkippableFact]
    public async Task A_job_runs_with_a_separate_connection_for_notifications()
    {
        builder.Configuration["ConnectionStrings:ShopDirect"] = await CreateShopAsync(new Cart());
        builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(builder.Configuration.GetConnectionString("Shop")));

        builder.Services.AddTenure<ShopContext>("shop")
            .MigrateAtStartup()
            .AddJob<Cleanup>("cleanup", "@hourly", (job, token) => job.RunAsync(token));
        builder.Services.AddTenure<ShopContext>("shop").ConfigureElections(election => election.UsePostgres<ShopContext>(
            postgres => postgres.ListenConnectionString = builder.Configuration.GetConnectionString("ShopDirect")));
        await StartAsync();

        await RunAsync("cleanup");

        await ShopAsync("the cart is gone", shop => !shop.Carts.Any());
    }
}

internal sealed class Cleanup(ShopContext db)
{
    public Task RunAsync(CancellationToken token) => db.Carts.Where(cart => cart.IsAbandoned).ExecuteDeleteAsync(token);
}
