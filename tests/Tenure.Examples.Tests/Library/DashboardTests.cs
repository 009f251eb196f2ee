namespace Tenure.Examples.Tests;

public sealed class DashboardTests : ExampleHost
{
    [Fact]
    public async Task Each_page_requires_its_role()
    {
        AddShopContext();
        builder.Services.AddTenure<ShopContext>("shop").AddJob<Reminders>("reminders", "@daily", (job, token) => job.SendAsync(token));
        WebApplication app = builder.Build();
        app.MapTenure("/tenure").RequireAuthorization(policy => policy.RequireRole("operator"));
        app.MapTenure("/status", page =>
        {
            page.ReadOnly = true;
            page.HideOutputAndMessages = true;
        }).RequireAuthorization(policy => policy.RequireRole("support"));
        await StartAsync(app);

        (await RequestAsync("/tenure/api/state", "operator")).ShouldStartWith("200");
        (await RequestAsync("/status/api/state", "support")).ShouldStartWith("200");
        (await RequestAsync("/tenure/api/state", "support")).ShouldStartWith("403");
    }
}
