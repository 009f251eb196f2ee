// The service of the AppHost beside it: a leader, a nightly job, health checks, telemetry and Tenure's page.

using OpenTelemetry;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
// A project from Aspire's template does this in AddServiceDefaults.
builder.Services.AddOpenTelemetry().WithMetrics().WithTracing().UseOtlpExporter();

builder.AddNpgsqlDbContext<ShopContext>("shop");
builder.Services.AddTenure<ShopContext>("shop")
    .MigrateAtStartup()
    .RunWhileLeader<Relay>("outbox")
    .AddAtomicJob<Report>("report", "30 2 * * *", (job, token) => job.WriteAsync(token));
builder.Services.AddLeaderElection("api").UsePostgres().ServeLeaderEndpoints();

await using WebApplication app = builder.Build();
app.MapTenure("/tenure");

app.MapHealthChecks("/health");
app.MapGet("/replica", () => Environment.ProcessId);
// Each replica passes this request on to the leader, whose address Aspire has chosen.
app.MapGet("/leader", () => Environment.ProcessId).RequireLeader();

await app.RunAsync();
