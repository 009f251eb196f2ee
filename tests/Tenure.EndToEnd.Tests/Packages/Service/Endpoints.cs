using Tenure;

/// <summary>What a user adds to a web service: a fenced endpoint, and one that only the leader serves.</summary>
internal static class Endpoints
{
    public static void AddEndpoints(this WebApplicationBuilder builder)
    {
        builder.Services.AddSingleton<IFence>(new MemoryFence("report"));
        builder.Services
            .AddLeaderElection(builder.Environment.ApplicationName, options => options.Address = new Uri(builder.Configuration["urls"]!))
            .UsePostgres(builder.Configuration["Postgres"]!)
            .ServeLeaderEndpoints();
    }

    public static void MapEndpoints(this WebApplication app)
    {
        app.MapPut("/report", () => "written").RequireFencingToken();
        app.MapGet("/leader", () => $"{Environment.ProcessId}").RequireLeader();
    }
}
