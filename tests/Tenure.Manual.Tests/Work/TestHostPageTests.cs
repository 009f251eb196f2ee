using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Tenure.Manual.Tests.Work;

/// <summary>Runs the examples of docs/library/testing.md, and the fake clock of docs/reference/leader-work.md, unchanged.</summary>
public sealed class TestHostPageTests
{
    [Fact]
    public void The_examples_are_the_code_of_tests() => new ManualPage("docs/library/testing.md").ShouldHaveItsCodeIn(
        "tests/Tenure.Manual.Tests/Work/ShopServices.cs",
        "tests/Tenure.Manual.Tests/Work/TestHostPageTests.cs",
        "tests/Tenure.EntityFrameworkCore.Tests/Startup/AdoptionPageTests.cs",
        "tests/Tenure.Drills.Tests/Debugging/DebuggedService.cs");

    [Fact]
    public async Task A_test_server_routes_requests_without_the_certificate_of_the_real_one()
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder();
        builder.WebHost.UseTestServer().ConfigureKestrel(kestrel => kestrel.ListenLocalhost(443, https => https.UseHttps("absent.pfx")));
        builder.Services.AddLeaderElection("report", options => options.Address = new("http://localhost"))
            .UseInMemory().ServeLeaderEndpoints();
        await using WebApplication app = builder.Build();
        app.MapGet("/", () => "leader").RequireLeader();
        await app.StartAsync();

        using HttpClient client = app.GetTestClient();
        Assert.Equal("leader", await client.GetStringAsync(new Uri("/", UriKind.Relative)));
    }

    [Fact]
    public async Task A_job_bills_once_for_each_tick_and_never_as_a_former_leader()
    {
        await using SqliteConnection database = new("Data Source=:memory:");
        await database.OpenAsync();
        await using ServiceProvider services = new ServiceCollection()
            .AddDbContext<ShopContext>(options => options.UseSqlite(database))
            .AddShop()
            .AddWorkTester()
            .BuildServiceProvider();
        var db = services.GetRequiredService<ShopContext>();
        await db.Database.EnsureCreatedAsync();
        var tester = services.GetRequiredService<WorkTester>();

        await tester.RunJobAsync("billing");

        Assert.Single(db.Invoices);

        await db.Invoices.ExecuteDeleteAsync();
        await db.Database.ExecuteSqlAsync($"DELETE FROM tenure_fence_position");
        DateTimeOffset night = new(2026, 1, 31, 0, 0, 0, TimeSpan.Zero);
        await tester.RunJobAsync(new Tick("billing", night));
        await tester.RunJobAsync(new Tick("billing", night, attempt: 2));
        Assert.Single(db.Invoices);

        tester.IsFormerLeader = true;
        await Assert.ThrowsAsync<FenceRefusedException>(() => tester.RunJobAsync("billing"));
    }

    [Fact]
    public async Task The_host_of_a_factory_migrates_and_the_test_runs_its_job()
    {
        using TempFolder folder = new();
        await using ShopFactory factory = new(folder["shop.db"]);

        await using WebApplicationFactory<Program> app = factory.WithWebHostBuilder(
            host => host.ConfigureTestServices(services => services.AddWorkTester()));

        await app.Services.GetRequiredService<WorkTester>().RunJobAsync("billing");

        await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
        (await scope.ServiceProvider.GetRequiredService<ShopContext>().Invoices.CountAsync()).ShouldBe(1);
    }

    [Fact]
    public async Task A_week_of_a_fake_clock_leaves_seven_invoices()
    {
        using ShopDatabase shop = new();
        WebApplicationBuilder builder = shop.NewReplica();
        builder.Services.AddShop();
        FakeTimeProvider clock = new(DateTimeOffset.Parse("2027-01-01T12:00:00Z"));
        builder.Services.AddSingleton<TimeProvider>(clock).UseInMemoryElections();
        await using WebApplication app = builder.Build();

        await app.StartAsync();
        await app.Services.AdvanceJobsAsync(TimeSpan.FromDays(7), clock.Advance);

        (await shop.Context.Invoices.CountAsync()).ShouldBe(7);
        await app.StopAsync();
    }

    /// <summary>Builds the page's application in place of the sample that this project's <c>Program</c> belongs to.</summary>
    private sealed class ShopFactory(string file) : WebApplicationFactory<Program>
    {
        protected override IHostBuilder CreateHostBuilder() => new HostBuilder().ConfigureServices(services => services
            .AddDbContext<ShopContext>(options => options.UseSqlite($"Data Source={file}"))
            .AddShop()
            .AddTenure<ShopContext>("shop").MigrateAtStartup());

        protected override void ConfigureWebHost(IWebHostBuilder builder) =>
            builder.UseContentRoot(AppContext.BaseDirectory).Configure(_ => { });
    }
}
