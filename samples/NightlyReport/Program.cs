// A report for each tenant, on SQLite. Start as many of these as you like: each night, each tenant gets exactly one.
// Here a night lasts five seconds. For real nights, pass "30 2 * * *" instead of the interval.
//
//     dotnet run                                    a replica; http://localhost:5080/tenure shows its jobs
//     dotnet run -- --urls http://localhost:5081    a second one

using Microsoft.EntityFrameworkCore;
using Tenure;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.EntityFrameworkCore", LogLevel.Warning).AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
builder.Services.AddDbContext<Shop>(options => options.UseSqlite("Data Source=shop.db"));

builder.Services.AddTenure<Shop>("shop")
    .MigrateAtStartup()
    .SeedAtStartup<Shop>("tenants", version: "1", async (shop, token) =>
    {
        shop.AddRange(new Tenant("acme"), new Tenant("globex"));
        await shop.SaveChangesAsync(token);
    })
    .UseTenants<Shop>((shop, token) => shop.Tenants.Select(tenant => tenant.Id).ToListAsync(token))
    .AddAtomicTenantJob<ReportWriter>("report", "@every 5s", (job, tenant, tick, token) => job.WriteAsync(tenant, tick.Time, token),
        options => options.Missed = MissedTicks.Latest);   // remove this for real nights, so that the job catches up after an outage

WebApplication app = builder.Build();
// To have the page in other environments too, give it your operators' policy with RequireAuthorization.
if (app.Environment.IsDevelopment()) app.MapTenure("/tenure");
await app.RunAsync();
