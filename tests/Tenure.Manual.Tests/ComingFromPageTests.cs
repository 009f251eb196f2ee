using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Tenure.Manual.Tests;

/// <summary>Runs the examples of docs/start/coming-from.md unchanged, on SQLite.</summary>
public sealed class ComingFromPageTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_examples_are_the_code_of_this_test() => new ManualPage("docs/start/coming-from.md").ShouldHaveItsCodeInThisFile();

    [Fact]
    public async Task The_moved_jobs_keep_their_times_and_the_hosted_service_runs()
    {
        // A Friday.
        FakeTimeProvider clock = new(DateTimeOffset.Parse("2027-01-29T00:00:00Z"));
        TaskCompletionSource relayed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<ShopContext>(options => options.UseSqlite($"Data Source={_folder["shop.db"]}"));
        builder.Services.AddSingleton<TimeProvider>(clock).AddSingleton(relayed).UseInMemoryElections();
        // was: RecurringJob.AddOrUpdate<Reminders>("reminders", job => job.SendAsync(CancellationToken.None), Cron.Daily(9));
        builder.Services.AddTenure<ShopContext>("shop")
            .AddJob<Reminders>("reminders", "0 9 * * *", (job, token) => job.SendAsync(token),
                options => options.TimeZone = "Europe/Berlin");
        builder.Services.AddTenure<ShopContext>("shop")
            .RunWhileLeader<OutboxRelay>("outbox");   // was: builder.Services.AddHostedService<OutboxRelay>()
        builder.Services.AddTenure<ShopContext>("shop")
            .AddJob<Reminders>("quartz", "0 30 2 ? * MON-FRI", (job, token) => job.SendAsync(token));
        using IHost host = builder.Build();

        await host.StartAsync();
        await relayed.Task.WaitAsync(Eventually.Deadline);
        await host.Services.AdvanceJobsAsync(TimeSpan.FromDays(2), clock.Advance);

        (await TicksAsync("reminders")).ShouldBe(["30 08:00", "29 08:00"]);
        (await TicksAsync("quartz")).ShouldBe(["29 02:30"]);
        await host.StopAsync();

        async Task<IEnumerable<string>> TicksAsync(string job) =>
            (await host.Services.GetRequiredService<JobSet>().GetJob(job).GetHistoryAsync()).Select(run => $"{run.Tick.Time:dd HH:mm}");
    }

    internal sealed class Reminders(ShopContext db)
    {
        public Task SendAsync(CancellationToken token) => db.SaveChangesAsync(token);
    }

    internal sealed class OutboxRelay(TaskCompletionSource relayed) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            relayed.TrySetResult();
            return Task.Delay(Timeout.Infinite, stoppingToken);
        }
    }

    internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options);
}
