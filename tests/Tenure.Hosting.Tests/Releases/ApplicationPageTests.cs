using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Books = Tenure.Hosting.Tests.ShopService.Books;

namespace Tenure.Hosting.Tests;

/// <summary>The dashboard, guards and the debugger's line in a host of <c>AddTenure</c>.</summary>
[Trait("Category", "All")]
public sealed class ApplicationPageTests
{
    [SkippableTheory]
    [InlineData("sqlite")]
    [InlineData("postgres")]
    public async Task A_debugged_application_writes_its_guarded_tables_and_its_page_lists_only_elections_with_work(string kind)
    {
        await using ShopDatabase database = await ShopDatabase.StartAsync(kind);
        TaskCompletionSource<Leadership> leads = new(TaskCreationOptions.RunContinuationsAsynchronously);
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { EnvironmentName = "Development" });
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting().AddTenureDebugging().AddDbContext<Books>(database.For("debugged")).AddTenure<Books>("shop")
            .MigrateAtStartup()
            .SeedAtStartup<Books>("seed", "1", SeedAsync)
            .RunWhileLeader<Books>("relay", (_, _) => Task.FromResult(leads.TrySetResult(Leadership.Current!)))
            .UseTenants<Books>((_, _) => Task.FromResult(ShopService.Tenants))
            .RunForEachTenant<Books>("tenants", StartAsync, group => group.SettleTime = TimeSpan.Zero);
        await using WebApplication app = builder.Build();
        app.MapTenure().AllowAnonymous();
        await app.StartAsync();

        await Eventually.IsTrueAsync("all tenants have started", async _ => (await database.StartsAsync()).Count == 4);
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false });
        JsonNode state = (await client.GetFromJsonAsync<JsonNode>($"{app.Urls.Single()}/tenure/api/state"))!;
        Leadership relay = await leads.Task.WaitAsync(Eventually.Deadline);

        state["elections"]!["rows"]!.AsArray().Select(row => $"{row!["name"]}").ShouldBe(["relay"]);
        relay.Remaining.ShouldBeGreaterThan(TimeSpan.FromMinutes(5));
        (await database.InvoicesAsync()).ShouldHaveSingleItem();
        await database.ShouldBeFencedAsync();
        await app.StopAsync();

        static Task SeedAsync(Books books, CancellationToken token)
        {
            books.Add(new Invoice(0, default, "seed"));
            return books.SaveChangesAsync(token);
        }

        static Task StartAsync(Books books, string tenant, CancellationToken lost)
        {
            books.Add(new TenantStart(0, tenant, Leadership.Current!.Token.Number, "debugged"));
            return books.SaveChangesAsync(lost);
        }
    }
}
