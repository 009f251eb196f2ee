// Start this program as often as you like. Each night at 02:30 UTC, one of the processes writes the report.
//
//     dotnet run                                    a worker; http://localhost:5080/tenure can run the job now
//     dotnet run -- --urls http://localhost:5081    a second one

using Microsoft.EntityFrameworkCore;
using TenureWorker;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.EntityFrameworkCore", LogLevel.Warning).AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
#if (!isPostgres && !hasOwnBackend)
// To start again with no data, delete reports.db and reports.tenure.db. The second file remembers which ticks have run.
#endif
#if (!isPostgres)
// For PostgreSQL, add the packages Tenure.Postgres and Npgsql.EntityFrameworkCore.PostgreSQL, and call UseNpgsql here.
#endif
builder.Services.AddDbContext<ReportContext>(options => options.UseSqlite("Data Source=reports.db"));

// Add a line for each further job: AddJob if it is safe to repeat, and AddAtomicJob if it must have exactly one effect.
builder.Services.AddTenure<ReportContext>("jobs")
#if (hasOwnBackend)
    .ConfigureElections(election => election.UseLocal())
#endif
    .MigrateAtStartup()
    .AddAtomicJob<Work>("report", "30 2 * * *", (work, tick, token) => work.RunAsync(tick.Time, token));

// In the environment Development, a run survives ten minutes at a breakpoint. Elsewhere, this does nothing.
builder.Services.AddTenureDebugging();

var app = builder.Build();
// To have the page in other environments too, give it your operators' policy with RequireAuthorization.
if (app.Environment.IsDevelopment()) app.MapTenure("/tenure");
app.Run();
