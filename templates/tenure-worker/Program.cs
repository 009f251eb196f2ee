// Start this program as often as you like. Each night at 02:30 UTC, one of the processes writes the report.
//
//     dotnet run -- provision      once: creates the database, with the fence and the guard
//     dotnet run                   a worker
//     dotnet run -- now            asks the running workers for a report now

using Microsoft.EntityFrameworkCore;
using Tenure;
using TenureWorker;

var builder = Host.CreateApplicationBuilder(args);
builder.Logging.AddFilter("Microsoft.EntityFrameworkCore", LogLevel.Warning);
builder.Services.AddDbContext<ReportContext>(options => options.UseSqlite("Data Source=reports.db"));
var jobs = builder.Services.AddJobs("jobs")
    .UseLocal()
    .FenceDbContext<ReportContext>()
    .WithStrictFencing();

// Add a line for each further job. They share the backend and the fence.
jobs.Add<Work>("report", "30 2 * * *", job => job.Attempts = 3);

// In the environment Development, a run survives ten minutes at a breakpoint. Elsewhere, this does nothing.
builder.Services.AddTenureDebugging();

using IHost host = builder.Build();
if (args is ["provision"])
{
    using IServiceScope scope = host.Services.CreateScope();
    await scope.ServiceProvider.GetRequiredService<ReportContext>().Database.EnsureCreatedAsync();
    return;
}

if (args is ["now"]) await host.Services.GetRequiredService<JobSet>().GetJob("report").RunNowAsync();
else await host.RunAsync();
