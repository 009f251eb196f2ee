// Three replicas of a service under Aspire, on a PostgreSQL that you already run. It needs no Docker.
//
//     dotnet run --project samples/AspireShop/AppHost
//
// The connection string is in appsettings.json. Open the dashboard's link, or http://localhost:5180/tenure.

IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder(args);

var database = builder.AddConnectionString("shop");
builder.AddProject<Projects.Shop>("api")
    .WithReference(database)
    .WithHttpEndpoint(int.Parse(builder.Configuration["ShopPort"]!))
    .WithHttpHealthCheck("/health")
    .WithReplicas(3);

builder.Build().Run();
