using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Tenure.Manual.Tests;

/// <summary>Runs the examples of docs/library/jobs.md and docs/library/atomic-jobs.md unchanged, on SQLite.</summary>
public sealed class JobTasksPageTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly WebApplicationBuilder _builder = WebApplication.CreateSlimBuilder();
    private readonly Outside _outside = new();

    // The last Friday of a month.
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.Parse("2027-01-29T00:00:00Z"));

    public JobTasksPageTests()
    {
        _builder.Logging.ClearProviders();
        _builder.WebHost.UseTestServer();
        _builder.Services.AddDbContext<ShopContext>(options => options.UseSqlite($"Data Source={_folder["shop.db"]}"));
        _builder.Services.AddSingleton<TimeProvider>(_clock).UseInMemoryElections().AddScoped<CurrentUser>();
        _builder.Services.AddSingleton(_outside).AddSingleton<IMailer>(_outside).AddSingleton<IPayments>(_outside);
    }

    internal interface IMailer
    {
        Task SendAsync(string address, string text, CancellationToken token);
    }

    internal interface IPayments
    {
        Task ChargeAsync(Customer customer, string idempotencyKey, CancellationToken token);
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("docs/library/jobs.md")]
    [InlineData("docs/library/atomic-jobs.md")]
    public void The_examples_are_the_code_of_these_tests(string page) => new ManualPage(page).ShouldHaveItsCodeIn(
        "tests/Tenure.Manual.Tests/JobTasksPageTests.cs", "tests/Tenure.EntityFrameworkCore.Tests/Application/RunBoundaryTests.cs");

    [Fact]
    public void The_examples_of_the_reference_are_the_code_of_tests() => new ManualPage("docs/reference/jobs.md").ShouldHaveItsCodeIn(
        "tests/Tenure.Manual.Tests/JobTasksPageTests.cs", "tests/Tenure.Manual.Tests/RestorePageTests.cs");

    [Fact]
    public async Task Reminders_are_sent_once_and_on_weekdays_at_nine_in_Berlin()
    {
        AddReminders(_builder);
        await using WebApplication app = await StartAsync();

        await app.Services.AdvanceJobsAsync(TimeSpan.FromDays(4), _clock.Advance);

        (await RunsAsync(app, "reminders")).Select(run => $"{run.Tick.Time:dd HH:mm}").ShouldBe(["29 08:00", "01 08:00"]);
        _outside.Calls.ShouldBe(["ada@example.com"]);
    }

    [Fact]
    public async Task A_failing_tick_has_five_attempts_with_growing_delays()
    {
        _outside.IsDown = true;
        AddPrices(_builder);
        await using WebApplication app = await StartAsync();

        await app.Services.AdvanceJobsAsync(TimeSpan.FromMinutes(119), _clock.Advance);

        (await RunsAsync(app, "prices")).Select(run => run.Started.Minute).ShouldBe([0, 1, 3, 7, 15]);
        (await JobOf(app, "prices").GetStatusAsync())!.FailedTicks.ShouldHaveSingleItem();
    }

    [Fact]
    public async Task The_configuration_moves_one_job_and_turns_the_other_off()
    {
        WebApplicationBuilder builder = _builder;
        string json = new ManualPage("docs/library/jobs.md").Blocks("json").Single();
        builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(json)));
        AddReminders(builder);
        AddPrices(builder);
        builder.Services.AddTenure<ShopContext>("shop")
            .Configure(options => options.ConfigureJobs(builder.Configuration.GetSection("Jobs")));
        await using WebApplication app = await StartAsync();

        await app.Services.AdvanceJobsAsync(TimeSpan.FromDays(1), _clock.Advance);

        (await RunsAsync(app, "reminders")).ShouldHaveSingleItem().Tick.Time.Hour.ShouldBe(7);
        (await RunsAsync(app, "prices")).ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task The_command_removes_a_job_that_no_replica_has()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(server.ConnectionString)).AddSingleton<IMailer>(_outside);
        AddReminders(builder);
        await using WebApplication app = builder.Build();
        await app.StartAsync();
        await Eventually.HasAsync("the job is stored", JobOf(app, "reminders").GetStatusAsync);
        await app.StopAsync();

        CommandOutput removal = await new ManualPage("docs/library/jobs.md").RunShellAsync(
            0, _folder.FullName, new Dictionary<string, string> { ["DATABASE"] = server.ConnectionString });

        removal.ShouldSucceed();
        (await JobOf(app, "reminders").GetStatusAsync()).ShouldBeNull();
    }

    [Fact]
    public async Task A_request_starts_a_job()
    {
        AddReminders(_builder);
        await using WebApplication app = await StartAsync();
        using HttpClient client = app.GetTestClient();

        (await client.PostAsync("/reminders", null)).EnsureSuccessStatusCode();
        await app.Services.AdvanceJobsAsync(TimeSpan.Zero, _clock.Advance);

        (await RunsAsync(app, "reminders")).ShouldHaveSingleItem().IsManual.ShouldBeTrue();
        _outside.Calls.ShouldBe(["ada@example.com"]);
    }

    [Fact]
    public async Task A_renamed_job_has_its_first_name_in_its_ticks_and_the_user_of_the_filter()
    {
        WebApplicationBuilder builder = _builder;
        builder.Services.AddTenure<ShopContext>("shop")
            .AddJob<PriceImport>("price-list", "@hourly", (job, token) => job.RunAsync(token), options => options.FormerName = "prices");
        builder.Services.AddTenure<ShopContext>("shop").AddFilter(async (run, next) =>
        {
            run.Services.GetRequiredService<CurrentUser>().Name = "system";
            await next(run);
        });
        await using WebApplication app = await StartAsync();

        await app.Services.AdvanceJobsAsync(TimeSpan.FromHours(1), _clock.Advance);

        (await RunsAsync(app, "price-list")).ShouldHaveSingleItem().Tick.Job.ShouldBe("prices");
        _outside.Calls.ShouldBe(["system"]);
    }

    [Fact]
    public async Task An_atomic_tick_has_one_effect_even_if_it_runs_again_and_a_requested_run_has_another()
    {
        WebApplicationBuilder builder = _builder;
        builder.Services.AddTenure<ShopContext>("shop")
            .AddAtomicJob<Invoices>("invoices", "30 2 1 * *", (job, tick, token) => job.CreateAsync(tick.Time, token));
        await using WebApplication app = await StartAsync();
        DateTimeOffset planned = DateTimeOffset.Parse("2027-02-01T02:30:00Z");

        await app.Services.AdvanceJobsAsync(TimeSpan.FromDays(4), _clock.Advance);
        await JobOf(app, "invoices").RunAgainAsync(planned);
        await app.Services.AdvanceJobsAsync(TimeSpan.Zero, _clock.Advance);
        await JobOf(app, "invoices").RunNowAsync();
        await app.Services.AdvanceJobsAsync(TimeSpan.Zero, _clock.Advance);

        (await RunsAsync(app, "invoices")).Count.ShouldBe(3);
        await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
        ShopContext db = scope.ServiceProvider.GetRequiredService<ShopContext>();
        (await db.Invoices.OrderBy(invoice => invoice.Id).Select(invoice => invoice.Time).ToListAsync())
            .ShouldBe([planned, _clock.GetUtcNow()]);
    }

    [Fact]
    public async Task All_attempts_pass_the_same_idempotency_key()
    {
        _outside.IsDown = true;
        _builder.Services.AddTenure<ShopContext>("shop")
            .AddAtomicJob<Charges>("charges", "0 1 * * *", (job, tick, token) => job.CollectAsync(tick, token));
        await using WebApplication app = await StartAsync();

        await app.Services.AdvanceJobsAsync(TimeSpan.FromHours(8), _clock.Advance);

        _outside.Calls.ShouldBe(Enumerable.Repeat("charges/2027-01-29T01:00:00Z/7", 3));
    }

    private static void AddReminders(WebApplicationBuilder builder)
    {
        builder.Services.AddTenure<ShopContext>("shop")
            .AddJob<Reminders>("reminders", "0 9 * * mon-fri", (job, token) => job.SendAsync(token),
                options => options.TimeZone = "Europe/Berlin");
    }

    private static void AddPrices(WebApplicationBuilder builder)
    {
        builder.Services.AddTenure<ShopContext>("shop")
            .AddJob<PriceImport>("prices", "@hourly", (job, token) => job.RunAsync(token), options =>
            {
                options.Attempts = 5;
                options.RetryDelay = TimeSpan.FromMinutes(1);
                options.Timeout = TimeSpan.FromMinutes(10);
            });
    }

    private static ScheduledJob JobOf(WebApplication app, string name) => app.Services.GetRequiredService<JobSet>().GetJob(name);

    /// <summary>The oldest run is the first.</summary>
    private static async Task<List<JobRun>> RunsAsync(WebApplication app, string name) =>
        [.. (await JobOf(app, name).GetStatusAsync())!.Runs.Reverse()];

    private async Task<WebApplication> StartAsync()
    {
        WebApplication app = _builder.Build();
        app.MapPost("/reminders", (JobSet jobs) => jobs.GetJob("reminders").RunNowAsync());
        await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
        ShopContext db = scope.ServiceProvider.GetRequiredService<ShopContext>();
        await db.Database.EnsureCreatedAsync();
        db.AddRange(new Order { Email = "ada@example.com", NeedsReminder = true }, new Customer(7));
        await db.SaveChangesAsync();
        await app.StartAsync();
        return app;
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

    internal sealed class Invoices(ShopContext db)
    {
        public async Task CreateAsync(DateTimeOffset time, CancellationToken token)
        {
            foreach (Customer customer in await db.Customers.ToListAsync(token))
                db.Invoices.Add(new Invoice { CustomerId = customer.Id, Time = time });
            await db.SaveChangesAsync(token);
        }
    }

    internal sealed class Charges(ShopContext db, IPayments payments)
    {
        public async Task CollectAsync(Tick tick, CancellationToken token)
        {
            foreach (Customer customer in await db.Customers.ToListAsync(token))
                await payments.ChargeAsync(customer, idempotencyKey: $"{tick.Id}/{customer.Id}", token);
        }
    }

    internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
    {
        public DbSet<Order> Orders => Set<Order>();

        public DbSet<Customer> Customers => Set<Customer>();

        public DbSet<Invoice> Invoices => Set<Invoice>();
    }

    internal sealed record Customer(long Id);

    internal sealed class Order
    {
        public long Id { get; set; }

        public required string Email { get; set; }

        public bool NeedsReminder { get; set; }
    }

    internal sealed class Invoice
    {
        public long Id { get; set; }

        public long CustomerId { get; set; }

        public DateTimeOffset Time { get; set; }
    }

    private sealed class PriceImport(Outside outside, CurrentUser user)
    {
        private readonly string _user = user.Name;

        public Task RunAsync(CancellationToken token) => outside.CallAsync(_user, token);
    }

    private sealed class CurrentUser
    {
        public string Name { get; set; } = "nobody";
    }

    /// <summary>A stand-in for the services outside the database.</summary>
    private sealed class Outside : IMailer, IPayments
    {
        public List<string> Calls { get; } = [];

        public bool IsDown { get; set; }

        public Task SendAsync(string address, string text, CancellationToken token) => CallAsync(address, token);

        public Task ChargeAsync(Customer customer, string idempotencyKey, CancellationToken token) => CallAsync(idempotencyKey, token);

        public Task CallAsync(string call, CancellationToken token)
        {
            token.ThrowIfCancellationRequested();
            Calls.Add(call);
            return IsDown ? throw new IOException("no response") : Task.CompletedTask;
        }
    }
}
