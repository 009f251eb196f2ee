using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Books = Tenure.Hosting.Tests.ShopService.Books;

namespace Tenure.Hosting.Tests;

/// <summary><see cref="ShopService"/> after its move to <c>AddTenure</c>, with the same stored names.</summary>
internal static class ShopApplication
{
    /// <remarks>It has the signature of <see cref="ShopService.Build"/>.</remarks>
    public static WebApplication Build(string replica, Action<DbContextOptionsBuilder> database, bool isPostgres, string stepVersion)
    {
        isPostgres.ShouldBeTrue();
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { EnvironmentName = "Development" });
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting().AddSingleton(new List<string>()).AddDbContext<Books>(database).AddTenure<Books>("shop")
            .RunAtStartup<List<string>>("prepare", (steps, _) => AddAsync(steps, "prepare"), step => step.Version = stepVersion)
            .SeedAtStartup<List<string>>("seed", stepVersion, (steps, _) => AddAsync(steps, "seed"))
            .AddAtomicJob<Books>(ShopService.Invoices, "@every 1s", BillAsync, ShopService.ConfigureInvoices)
            .UseTenants<Books>((_, _) => Task.FromResult(ShopService.Tenants))
            .RunForEachTenant<Books>("tenants", StartAsync, group => group.SettleTime = TimeSpan.Zero)
            .RunWhileLeader<Books>("relay", (_, _) => Task.CompletedTask)
            .ConfigureElections(election => election.Configure(options => options.CandidateId = replica));
        WebApplication app = builder.Build();
        app.MapTenure().AllowAnonymous();
        return app;

        async Task BillAsync(Books books, Tick tick, CancellationToken lost) =>
            await books.AddAsync(new Invoice(0, tick.Time, replica), lost);

        Task StartAsync(Books books, string tenant, CancellationToken lost)
        {
            books.Add(new TenantStart(0, tenant, Leadership.Current!.Token.Number, replica));
            return books.SaveChangesAsync(lost);
        }
    }

    private static Task AddAsync(List<string> steps, string name)
    {
        steps.Add(name);
        return Task.CompletedTask;
    }
}
