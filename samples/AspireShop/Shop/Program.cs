// The service of the AppHost beside it: a leader, a nightly job, health checks, telemetry and Tenure's page.

using OpenTelemetry;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
// A project from Aspire's template does this in AddServiceDefaults.
builder.Services.AddOpenTelemetry().WithMetrics().WithTracing().UseOtlpExporter();

builder.AddNpgsqlDbContext<ShopContext>("shop");
builder.Services.AddLeaderElection("outbox").UsePostgres().FenceDbContext<ShopContext>().WithStrictFencing()
    .RunWhileLeader<Relay>().ServeLeaderEndpoints();
builder.Services.AddJobs("shop").UsePostgres().FenceDbContext<ShopContext>().WithStrictFencing()
    .Add<Report>("report", "30 2 * * *");
builder.Services.AddTenureDiagnostics();

await using WebApplication app = builder.Build();
app.MapTenure("/tenure");

if (args is ["setup"])
{
    await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
    await scope.ServiceProvider.GetRequiredService<ShopContext>().Database.EnsureCreatedAsync();
    return;
}

app.MapHealthChecks("/health");
app.MapGet("/replica", () => Environment.ProcessId);
// Each replica passes this request on to the leader, whose address Aspire has chosen.
app.MapGet("/leader", () => Environment.ProcessId).RequireLeader();

await app.RunAsync();
