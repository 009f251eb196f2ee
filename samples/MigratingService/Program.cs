// A web service whose replicas prepare an empty database. Start several at once: one migrates and seeds, and the others wait.
//
//     createdb catalog
//     dotnet run -- --urls http://localhost:5001 --ConnectionStrings:Catalog 'Host=127.0.0.1;Database=catalog;Username=postgres'
//     curl localhost:5001/products
//
// With `migrate` as its last argument, it only runs the steps, as a job before a deployment does.

using Microsoft.EntityFrameworkCore;

WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(args);
builder.Logging.AddFilter("Microsoft.EntityFrameworkCore", LogLevel.Warning);
builder.Services.AddDbContext<Catalog>(options => options.UseNpgsql(builder.Configuration.GetConnectionString("Catalog")));
builder.Services.Configure<Tenure.LeaderElectionOptions>("catalog", builder.Configuration.GetSection("Election"));

builder.Services.AddTenure<Catalog>("catalog")
    .MigrateAtStartup()
    .SeedAtStartup<Catalog>("seed", version: "1", async (db, token) =>
    {
        db.Products.Add(new Product { Name = "tea" });
        await db.SaveChangesAsync(token);
    });

await using WebApplication app = builder.Build();
app.MapGet("/products", (Catalog db) => db.Products.Select(product => product.Name).ToListAsync());
if (args is [.., "migrate"]) await app.RunStartupStepsAsync();
else await app.RunAsync();
