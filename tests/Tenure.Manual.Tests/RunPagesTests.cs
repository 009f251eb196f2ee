using System.ComponentModel.DataAnnotations;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Serilog;

namespace Tenure.Manual.Tests;

/// <summary>Runs the filter of docs/library/failed-jobs.md, and the log levels of docs/reference/jobs.md.</summary>
public sealed class RunPagesTests
{
    [Fact]
    public async Task The_filters_set_the_tenant_and_alert_once()
    {
        Alerts alerts = new();
        ServiceCollection collection = [];
        collection.AddWorkTester().AddSingleton(alerts).AddScoped<CurrentTenant>().AddTenure("shop")
            .WithoutDatabase(election => election.UseInMemory())
            .UseTenants<IServiceProvider>(async (_, _) => ["a", "b"])
            .AddTenantJob<CurrentTenant>(
                "bill",
                "@never",
                (current, _, _) => throw (current.Id == "a" ? new ValidationException() : new IOException()),
                job => job.Attempts = 2)
            .AddFilter(async (context, next) =>
            {
                context.Services.GetRequiredService<CurrentTenant>().Id = context.Tenant;
                await next(context);
            })
            .AddFilter<AlertFilter>();
        await using ServiceProvider services = collection.BuildServiceProvider();
        WorkTester tester = services.GetRequiredService<WorkTester>();
        await Should.ThrowAsync<IOException>(tester.RunJobAsync("bill", "b"));
        tester.WouldRetry.ShouldBeTrue();
        await Should.ThrowAsync<ValidationException>(tester.RunJobAsync("bill", "a"));
        tester.WouldRetry.ShouldBeFalse();
        alerts.Sent.ShouldHaveSingleItem().ShouldStartWith("bill:a/");
    }

    [Theory]
    [InlineData("default", "Importing page 3")]
    [InlineData("Serilog", "Importing page 3")]
    [InlineData("Serilog without providers", "With Serilog, pass writeToProviders: true.")]
    public async Task The_output_has_the_lines_or_says_how_to_get_them(string logging, string lastLine)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        string json = new ManualPage("docs/reference/jobs.md").Blocks("json", "Output").Single();
        builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(json)));
        builder.Logging.SetMinimumLevel(LogLevel.None).AddConfiguration(builder.Configuration.GetSection("Logging"));
        if (logging != "default")
            builder.Services.AddSerilog(_ => { }, preserveStaticLogger: true, writeToProviders: logging == "Serilog");
        builder.Services.AddTenure("shop")
            .WithoutDatabase(election => election.UseInMemory())
            .AddJob<Import>("import", "@never", (job, tick, token) => job.RunAsync(tick, token), options => options.KeepOutput = true);
        builder.Logging.ClearProviders();
        using IHost app = builder.Build();
        await app.StartAsync();
        ScheduledJob import = app.Services.GetRequiredService<ScheduledJob>();
        await import.RunNowAsync();
        RunOutput output = await Eventually.HasAsync(
            "the output", async token => await import.GetHistoryAsync(token) is [{ Output: { Progress: 1 } done }] ? done : null);
        await app.StopAsync();

        output.Lines[^1].Message.ShouldEndWith(lastLine);
        output.TraceId!.ShouldMatch("^[0-9a-f]{32}$");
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

    [SuppressMessage("Performance", "CA1848", Justification = "The example logs as most applications do.")]
    [SuppressMessage("Performance", "CA1873", Justification = "The example logs as most applications do.")]
    internal sealed class Import(ILogger<Import> logger)
    {
        public async Task RunAsync(Tick tick, CancellationToken token)
        {
            const int pages = 3;
            for (int page = 1; page <= pages; page++)
            {
                logger.LogInformation("Importing page {Page}", page);
                await ImportAsync(page, token);
                tick.ReportProgress(page, pages);
            }
        }

        private static Task<int> ImportAsync(int page, CancellationToken token) => Task.Run(() => page, token);
    }

    internal sealed class CurrentTenant
    {
        public string? Id { get; set; }
    }

    internal sealed class Alerts
    {
        public List<string> Sent { get; } = [];

        public Task SendAsync(string text)
        {
            Sent.Add(text);
            return Task.CompletedTask;
        }
    }
}
