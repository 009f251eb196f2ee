using Dapper;
using Npgsql;
using OpenTelemetry.Metrics;

namespace Tenure.Examples.Tests;

public sealed class ProductionTests(SharedPostgres postgres) : PostgresExampleHost(postgres)
{
    [SkippableFact]
    public async Task A_service_has_health_checks_and_metrics()
    {
        await CreateShopAsync(new Order());
        builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(builder.Configuration.GetConnectionString("Shop")));
        builder.Services.AddTenure<ShopContext>("shop")
            .MigrateAtStartup()
            .RunWhileLeader<OutboxRelay>("outbox")
            .AddJob<Reminders>("reminders", "0 9 * * mon-fri", (job, token) => job.SendAsync(token));
        builder.Services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddPrometheusExporter());

        var app = builder.Build();
        app.MapHealthChecks("/health");
        app.MapPrometheusScrapingEndpoint();   // at /metrics; keep it off your ingress
        app.MapHealthChecks("/health/details", new()
        {
            ResponseWriter = (context, report) => context.Response.WriteAsJsonAsync(
                report.Entries.ToDictionary(check => check.Key, check => $"{check.Value.Status}: {check.Value.Description}")),
        });   // add RequireAuthorization, because a description can name servers and tenants
        await StartAsync(app);

        await RunAsync("reminders");

        await RespondsAsync("/health", "200 Healthy");
        (await RequestAsync("/health/details")).ShouldContain("Healthy: ");
        (await RequestAsync("/metrics")).ShouldContain("tenure_");
    }

    [SkippableFact]
    public async Task A_service_creates_no_tables()
    {
        string connectionString = await CreateShopAsync();
        builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(connectionString));
        builder.Services.AddTenure<ShopContext>("shop").Configure(options => options.CreateTables = false);
        builder.Services.AddTenure<ShopContext>("shop").AddJob<Reminders>("reminders", "@daily", (job, token) => job.SendAsync(token));
        await using NpgsqlConnection connection = new(connectionString);
        await connection.ExecuteAsync(new TenureTables { Fences = ["shop"] }.Script(SqlDialect.PostgreSql));
        await StartAsync();

        await RunAsync("reminders");
    }
}
