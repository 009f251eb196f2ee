using Quartz;

namespace Tenure.Examples.Tests;

public sealed class QuartzTests : ExampleHost
{
    [Fact]
    public async Task A_scheduler_runs_on_the_leader()
    {
        AddShopContext();
        builder.Services.AddQuartz(quartz => quartz.ScheduleJob<Reports>(trigger => trigger.StartNow()));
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
        await StartAsync();

        await Outside.GetsAsync("report");
    }

    private sealed class Reports(Outside outside) : IJob
    {
        public ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken) => new(outside.CallAsync("report"));
    }
}
