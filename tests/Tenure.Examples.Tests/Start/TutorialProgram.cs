using Microsoft.EntityFrameworkCore;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.EntityFrameworkCore", LogLevel.Warning);
builder.Services.AddDbContext<ShopContext>(options => options.UseSqlite("Data Source=shop.db"));

builder.Services.AddTenure<ShopContext>("shop")
    .MigrateAtStartup()   // one replica creates the tables, while the others wait
    .AddJob<NightlyReport>("report", "30 2 * * *", (job, tick, token) => job.WriteAsync(tick.Time));   // at 02:30 UTC

var app = builder.Build();
app.MapTenure("/tenure");
app.MapHealthChecks("/health");
app.MapGet("/reports", (ShopContext db) => db.Reports.ToListAsync());
app.Run();
