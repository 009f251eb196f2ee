using System.ComponentModel.DataAnnotations;

namespace Tenure.Examples.Tests;

public sealed class FailedJobTests : ExampleHost
{
    [Fact]
    public async Task A_failed_tick_raises_an_alert_and_is_run_again()
    {
        AddShopContext();
        builder.Services.AddSingleton<Alerts>();
        builder.Services.AddTenure<ShopContext>("shop")
            .AddJob<Import>("import", "@daily", (job, tick, token) => job.RunAsync(tick, token), options => options.KeepOutput = true);
        builder.Services.AddTenure<ShopContext>("shop").AddFilter<AlertFilter>();
        WebApplication app = builder.Build();
        await StartAsync(app);
        await RunAsync("import", RunResult.Failed);
        Outside.Calls.First().ShouldEndWith("has failed: no pages");

        JobSet shop = app.Services.GetRequiredService<JobSet>();
        foreach (JobStatus status in await shop.ListJobsAsync())
        {
            if (status.FailedTicks is [var newest, ..])
                await shop.GetJob(status.Name).IfUnchanged(status.Version).RunAgainAsync(newest);
        }

        await Outside.GetsAsync("page 2");
    }

    internal sealed class AlertFilter(Alerts alerts) : IRunFilter
    {
        public async Task InvokeAsync(RunFilterContext context, RunFilterDelegate next)
        {
            try
            {
                await next(context);
            }
            catch (Exception exception)
            {
                if (exception is ValidationException) context.StopRetrying();   // a retry cannot help
                if (context.IsLastAttempt) await alerts.SendAsync($"{context.Tick} has failed: {exception.Message}");
                throw;
            }
        }
    }

    internal sealed class Alerts(Outside outside)
    {
        public Task SendAsync(string text) => outside.CallAsync(text);
    }

    private sealed class Import(Outside outside, ILogger<Import> logger)
    {
        public async Task RunAsync(Tick tick, CancellationToken token)
        {
            int pages = tick.IsRerun ? 2 : throw new ValidationException("no pages");
            for (int page = 1; page <= pages; page++)
            {
                logger.LogInformation("Importing page {Page}", page);
                await ImportAsync(page, token);
                tick.ReportProgress(page, pages);
            }
        }

        private Task ImportAsync(int page, CancellationToken token) => outside.CallAsync($"page {page}");
    }
}
