namespace Tenure.Examples.Tests;

public sealed class JobTests : ExampleHost
{
    [Fact]
    public async Task Jobs_have_options_settings_a_filter_and_an_endpoint()
    {
        AddShopContext(new Order());
        AddSettings("""
            { "Jobs": { "reminders": { "Expression": "0 8 * * mon-fri", "Attempts": 5, "Timeout": "10m" }, "prices": "@never" } }
            """);
        builder.Services.AddScoped<CurrentUser>();
        builder.Services.AddTenure<ShopContext>("shop")
            .AddJob<Reminders>("reminders", "0 9 * * mon-fri", (job, token) => job.SendAsync(token),
                options => options.TimeZone = "Europe/Berlin");
        builder.Services.AddTenure<ShopContext>("shop")
            .AddJob<PriceImport>("prices", "@hourly", (job, token) => job.RunAsync(token), options =>
            {
                options.Attempts = 5;
                options.RetryDelay = TimeSpan.FromMinutes(1);
                options.Timeout = TimeSpan.FromMinutes(10);
            });
        builder.Services.AddTenure<ShopContext>("shop")
            .Configure(options => options.ConfigureJobs(builder.Configuration.GetSection("Jobs")));
        builder.Services.AddTenure<ShopContext>("shop").AddFilter(async (run, next) =>
        {
            run.Services.GetRequiredService<CurrentUser>().Name = "system";
            await next(run);
        });
        WebApplication app = builder.Build();
        app.MapPost("/reminders", (JobSet jobs) => jobs.GetJob("reminders").RunNowAsync());
        await StartAsync(app);

        JobStatus reminders = (await (await JobAsync("reminders")).GetStatusAsync())!;
        (await RequestAsync("/reminders", method: HttpMethod.Post)).ShouldStartWith("200");
        await RunAsync("prices");

        (reminders.Expression, reminders.TimeZone).ShouldBe(("0 8 * * mon-fri", "Europe/Berlin"));
        await Outside.GetsAsync("imported by system");
        await ShopAsync("the order is reminded", shop => shop.Orders.All(order => !order.NeedsReminder));
    }

    [Fact]
    public async Task A_job_leaves_its_run_to_finish_a_batch()
    {
        AddShopContext();
        builder.Services.AddTenure<ShopContext>("shop");
        builder.Services.AddTenure("shop").AddJob<Mailer>("mails", "@every 1m", async (job, _) =>
        {
            using (Leadership.Suppress()) await job.SendClaimedAsync(CancellationToken.None);
        });
        await StartAsync();

        await RunAsync("mails");

        await Outside.GetsAsync("claimed");
    }

    private sealed class Mailer(Outside outside)
    {
        public Task SendClaimedAsync(CancellationToken token) => outside.CallAsync("claimed");
    }

    private sealed class CurrentUser
    {
        public string? Name { get; set; }
    }

    private sealed class PriceImport(CurrentUser user, Outside outside)
    {
        public Task RunAsync(CancellationToken token) => outside.CallAsync($"imported by {user.Name}");
    }
}

internal sealed class Reminders(ShopContext db, IMailer mailer)
{
    public async Task SendAsync(CancellationToken token)
    {
        foreach (Order order in await db.Orders.Where(order => order.NeedsReminder).ToListAsync(token))
        {
            await mailer.SendAsync(order.Email, "Please pay your order.", token);
            order.NeedsReminder = false;
            await db.SaveChangesAsync(token);
        }
    }
}
