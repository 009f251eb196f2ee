using Microsoft.Extensions.Hosting;
using Quartz;

namespace Tenure.EntityFrameworkCore.Tests.HostedServices;

/// <summary>Runs the scheduler of docs/library/hosted-services.md unchanged.</summary>
public sealed class QuartzPageTests
{
    [Fact]
    public async Task A_scheduler_runs_only_while_its_replica_leads_and_its_jobs_have_no_leadership()
    {
        using TempFolder folder = new();
        InMemoryElections elections = new();
        ServiceTrace trace = new();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(trace).UseInMemoryElections(elections)
            .AddDbContext<ShopContext>(options => TestContext.AllowMany(options).UseSqlite($"Data Source={folder["shop.db"]}"))
            .AddQuartz(quartz => quartz.ScheduleJob<Reports>(
                trigger => trigger.WithSimpleSchedule(schedule => schedule.WithInterval(TimeSpan.FromMilliseconds(100)).RepeatForever())));
        builder.Services.AddQuartzHostedService(options => options.AutoStart = false);
        builder.Services.AddTenure<ShopContext>("shop").RunWhileLeader<ISchedulerFactory>("quartz", async (factory, token) =>
        {
            IScheduler scheduler = await factory.GetScheduler(token);
            try
            {
                // The scheduler's threads outlive this leadership, so they must not inherit it.
                Task started;
                using (ExecutionContext.SuppressFlow()) started = Task.Run(async () => await scheduler.Start(), token);
                await started;
                await Task.Delay(Timeout.Infinite, token);
            }
            finally
            {
                await scheduler.Standby(CancellationToken.None);
            }
        });
        using IHost host = builder.Build();
        await host.StartAsync();
        await trace.WaitForAsync("unfenced");

        await using (await elections.TakeOverAsync("quartz"))
            (await host.Services.GetRequiredService<ISchedulerFactory>().GetScheduler()).Status.ShouldBe(SchedulerStatus.Standby);

        await trace.WaitForAsync("unfenced", trace.CountOf("unfenced") + 2);
        await host.StopAsync();
    }

    private sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options);

    [DisallowConcurrentExecution]
    private sealed class Reports(ServiceTrace trace) : IJob
    {
        public async ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken = default) =>
            await trace.AddAsync(Leadership.Current is null ? "unfenced" : "fenced");
    }
}
