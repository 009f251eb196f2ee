using System.ComponentModel.DataAnnotations;
using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using static Tenure.Manual.Tests.RunPagesTests;

namespace Tenure.Manual.Tests;

/// <summary>Runs the examples of docs/library/failed-jobs.md and docs/reference/dashboard-api.md unchanged.</summary>
public sealed class FailedJobsPageTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly Alerts _alerts = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_failed_run_alerts_and_keeps_its_output_and_the_API_runs_a_past_tick()
    {
        Installed.Program("curl", "curl");
        await using WebApplication app = await FailAsync(options => options.UseSqlite($"Data Source={_folder["shop.db"]}"));

        RunOutput output = (await OutputAsync(app))!;
        (output.Progress, output.Lines[^1].Message).ShouldBe((1, "Importing page 3"));
        output.StackTrace!.ShouldContain(nameof(Import));
        _alerts.Sent.ShouldContain(text => text.EndsWith("has failed: no prices"));

        CommandOutput curl = await new ManualPage("docs/reference/dashboard-api.md").RunShellAsync(
            0, _folder.FullName, new Dictionary<string, string> { ["SERVICE"] = app.Urls.Single(), ["no_proxy"] = "127.0.0.1" });

        curl.ShouldSucceed();
        curl.Text.ShouldContain("\"jobs\":{\"total\":1");
        await ShouldRunAgainAsync(app, "2025-12-30T00:00:00Z");
    }

    [SkippableFact]
    public async Task The_command_shows_the_error_and_runs_a_past_tick()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        await using WebApplication app = await FailAsync(options => options.UseNpgsql(server.ConnectionString));
        Dictionary<string, string> variables = new() { ["DATABASE"] = server.ConnectionString };

        CommandOutput repair = await new ManualPage("docs/library/restore.md").RunShellAsync(0, _folder.FullName, variables);
        CommandOutput schedule = await new ManualPage("docs/library/failed-jobs.md").RunShellAsync(0, _folder.FullName, variables);

        repair.ShouldSucceed("a failed job needs no repair");
        schedule.ShouldSucceed();
        schedule.Text.ShouldContain("no prices");
        await ShouldRunAgainAsync(app, "2025-12-31T00:00:00Z");
    }

    [Fact]
    public async Task The_commands_of_a_restore_work_with_the_variables_for_SQLite()
    {
        await using WebApplication app = await FailAsync(options => options.UseSqlite($"Data Source={_folder["shop.db"]}"));
        ManualPage page = new("docs/library/restore.md");
        Dictionary<string, string> variables =
            new() { ["DATABASE"] = "Data Source=shop.db", ["BACKEND"] = "sqlite", ["ELECTIONS"] = "Data Source=shop.tenure.db" };

        (await page.RunShellAsync(1, _folder.FullName, variables)).ShouldSucceed();
        (await page.RunShellAsync(3, _folder.FullName, variables)).ShouldSucceed();

        await ShouldRunAgainAsync(app, "2025-12-29T00:00:00Z");
    }

    private static async Task<RunOutput?> OutputAsync(WebApplication app) =>
        (await app.Services.GetRequiredService<ScheduledJob>().GetHistoryAsync())
            .FirstOrDefault(run => run is { ErrorMessage: not null, Output.StackTrace: not null })?.Output;

    private static async Task ShouldRunAgainAsync(WebApplication app, string tick)
    {
        ScheduledJob job = app.Services.GetRequiredService<ScheduledJob>();
        await Eventually.IsTrueAsync("the past tick has succeeded", async token =>
            (await job.GetStatusAsync(token))!.Runs.Any(run => run.Tick.Id == $"import/{tick}" && run.Result == RunResult.Succeeded));
        await app.StopAsync();
    }

    /// <summary>Starts a service, and waits until a run of its job has failed.</summary>
    private async Task<WebApplication> FailAsync(Action<DbContextOptionsBuilder> database)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders().AddFilter("Microsoft", LogLevel.None);
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton(_alerts).AddDbContext<ShopContext>(database);
        builder.Services.AddTenure<ShopContext>("shop")
            .AddJob<Import>("import", "@daily", (job, tick, token) => job.RunAsync(tick, token), options => options.KeepOutput = true);
        builder.Services.AddTenure<ShopContext>("shop").AddFilter<AlertFilter>();
        WebApplication app = builder.Build();
        app.MapTenure("/tenure").AllowAnonymous();
        await app.StartAsync();
        await app.Services.GetRequiredService<ScheduledJob>().RunNowAsync();
        await Eventually.HasAsync("the output of a failed run", _ => OutputAsync(app));
        return app;
    }

    private sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options);

    [SuppressMessage("Performance", "CA1848", Justification = "The example logs as most applications do.")]
    [SuppressMessage("Performance", "CA1873", Justification = "The example logs as most applications do.")]
    private sealed class Import(ILogger<Import> logger)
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

            if (!tick.IsRerun) throw new ValidationException("no prices");
        }

        private static Task<int> ImportAsync(int page, CancellationToken token) => Task.Run(() => page, token);
    }
}
