using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Metrics;

namespace Tenure.Hosting.Tests.Production;

/// <summary>Evaluates the alerts on what OpenTelemetry's exporter publishes for a service with each kind of work, on SQLite.</summary>
[Collection(nameof(TelemetryTests))]
public sealed partial class AlertTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(12);
    private static readonly TimeSpan Retries = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan NextDay = TimeSpan.FromHours(25);

    private readonly TempFolder _folder = new(inMemory: true);
    private readonly HttpClient _client = new();
    private WebApplication _app = null!;
    private Dictionary<string, string> _sound = [];
    private volatile string? _failing;

    private string Database => $"Data Source={_folder["shop.db"]};Pooling=false";

    public async Task InitializeAsync()
    {
        await StartAsync();
        await RunAsync("report", RunResult.Succeeded);
        _sound = await ScrapeAsync("the service is sound", scrape => Problems(scrape).Length == 0
            && Has(scrape, "tenure_job_last_success", "report") && Has(scrape, "tenure_job_next_tick", "report")
            && Has(scrape, "tenure_job_next_tick", "yearly") && Has(scrape, "tenure_job_failed_ticks", "manual"));
    }

    public Task DisposeAsync() => StopAsync();

    public void Dispose()
    {
        _client.Dispose();
        _folder.Dispose();
    }

    [SkippableFact]
    public Task A_sound_service_is_silent_also_with_jobs_that_never_ran() => Alerts.ShouldBeAsync(_sound, _sound, NextDay);

    /// <summary>The other tests cause some of the problems. This one sets each series of a real scrape to 1.</summary>
    [SkippableFact]
    public async Task Each_problem_that_the_service_can_report_fires_unless_it_is_brief()
    {
        Dictionary<string, string> broken = _sound.ToDictionary(each => each.Key, each => Problem().IsMatch(each.Key) ? "1" : each.Value);
        string[] problems = Problems(broken);
        string[] some = ["shop effects_lost", "shop clock_wrong", "shop guard_missing", "outbox no_leader", "imports names_missing"];
        some.ShouldBeSubsetOf(problems);

        await Alerts.ShouldBeAsync(_sound, broken, Soon, [.. problems.Select(problem => $"TenureHasAProblem {problem}")]);
        await Alerts.ShouldBeAsync(broken, _sound, Soon);
        await Alerts.ShouldBeAsync(_sound, broken, TimeSpan.FromMinutes(4));
    }

    [SkippableFact]
    public async Task A_failed_tick_fires_until_it_is_dismissed()
    {
        _failing = "report";
        await RunAsync("report", RunResult.Failed);
        await Alerts.ShouldBeAsync(
            _sound, await ReportsAsync("shop job_failing"), Soon, "TenureHasAProblem shop job_failing", "TenureTickIsUndone report");

        _failing = null;
        await RunAsync("report", RunResult.Succeeded);
        await Alerts.ShouldBeAsync(
            _sound, await ReportsAsync("shop job_failing"), Soon, "TenureHasAProblem shop job_failing", "TenureTickIsUndone report");

        await Job("report").DismissFailuresAsync();
        await ReportsAsync();
        Dictionary<string, string> dismissed = await ScrapeAsync("no tick is undone", scrape =>
            scrape.All(sample => !sample.Key.StartsWith("tenure_job_failed_ticks", StringComparison.Ordinal) || sample.Value == "0"));
        await Alerts.ShouldBeAsync(_sound, dismissed, Soon);
    }

    [SkippableFact]
    public async Task A_hosted_service_that_throws_fires()
    {
        _failing = "outbox";
        await StopAsync();
        await StartAsync();

        await Alerts.ShouldBeAsync(_sound, await ReportsAsync("outbox work_failing"), Soon, "TenureHasAProblem outbox work_failing");
    }

    /// <summary>Work that fails rarely has no problem most of the time, so Prometheus gets only the counter.</summary>
    [SkippableTheory]
    [InlineData("outbox", "tenure_leadership_losses_total")]
    [InlineData("imports", "tenure_group_partitions_failures_total")]
    public async Task Repeated_failures_fire_without_a_lasting_problem(string work, string counter)
    {
        _failing = work;
        await StopAsync();
        await StartAsync();

        Dictionary<string, string> first = await FailsAsync(times: 1);
        Dictionary<string, string> later = await FailsAsync(times: Count(first) + 4);

        await Alerts.ShouldBeAsync(first, later, Soon, $"TenureWorkKeepsFailing {work}");
        await Alerts.ShouldBeAsync(first, later, TimeSpan.FromHours(2));

        bool IsCounter(KeyValuePair<string, string> sample) =>
            sample.Key.StartsWith(counter, StringComparison.Ordinal) && sample.Key.Contains($"\"{work}\"");

        int Count(Dictionary<string, string> scrape) => scrape.Where(IsCounter).Sum(sample => int.Parse(sample.Value));

        async Task<Dictionary<string, string>> FailsAsync(int times) => _sound.Where(sample => !IsCounter(sample))
            .Concat((await ScrapeAsync("the work has failed", scrape => Count(scrape) >= times)).Where(IsCounter)).ToDictionary();
    }

    [SkippableFact]
    public async Task A_restore_that_has_lost_a_commit_fires()
    {
        await using SqliteConnection database = new(Database), backup = new("Data Source=:memory:");
        await Task.WhenAll(database.OpenAsync(), backup.OpenAsync());
        database.BackupDatabase(backup);
        await RunAsync("report", RunResult.Succeeded);
        await StopAsync();
        backup.BackupDatabase(database);
        await StartAsync();

        await Alerts.ShouldBeAsync(_sound, await ReportsAsync("shop effects_lost"), Soon, "TenureHasAProblem shop effects_lost");
    }

    [SkippableFact]
    public async Task A_pause_fires_after_a_day_but_a_job_that_has_left_the_code_does_not()
    {
        await Job("report").PauseAsync();
        Dictionary<string, string> paused = await ScrapeAsync("it is paused", scrape => !Has(scrape, "tenure_job_next_tick", "report"));
        Dictionary<string, string> removed = _sound.Where(sample => !sample.Key.Contains("\"report\"")).ToDictionary();

        await Alerts.ShouldBeAsync(_sound, paused, TimeSpan.FromHours(23));
        await Alerts.ShouldBeAsync(_sound, paused, NextDay, "TenureJobIsPaused report");
        await Alerts.ShouldBeAsync(_sound, removed, NextDay);
    }

    [SkippableFact]
    public async Task A_service_without_replicas_fires_also_beside_another_one()
    {
        Dictionary<string, string> other = Alerts.Parse(await _client.GetStringAsync($"{_app.Urls.Single()}/metrics"), job: "other");

        await Alerts.ShouldBeAsync(_sound, [], Soon, "TenureIsSilent");
        await Alerts.ShouldBeAsync(_sound.Concat(other).ToDictionary(), other, Soon, "TenureIsSilent");
        await Alerts.ShouldBeAsync([], [], Soon, "TenureIsSilent");
    }

    private static bool Has(Dictionary<string, string> scrape, string metric, string job) =>
        scrape.Keys.Any(series => series.StartsWith(metric, StringComparison.Ordinal) && series.Contains($"\"{job}\""));

    private static string[] Problems(Dictionary<string, string> scrape) =>
    [
        .. from sample in scrape
           let problem = Problem().Match(sample.Key)
           where problem.Success && sample.Value == "1"
           select $"{problem.Groups[1]} {problem.Groups[2]}",
    ];

    [GeneratedRegex("""^tenure_election_problems\{.*tenure_election="([^"]+)".*tenure_problem="(\w+)["]""")]
    private static partial Regex Problem();

    private async Task StartAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddDbContext<Reports>(options => options.UseSqlite(Database));
        builder.Services.AddOpenTelemetry()
            .WithMetrics(metrics => metrics.AddPrometheusExporter(exporter => exporter.ScrapeResponseCacheDurationMilliseconds = 0));
        builder.Services.AddTenure<Reports>("shop")
            .ConfigureElections(election => election.Configure(TestHost.Sturdy).Configure(options => options.RetryDelay = Retries))
            .MigrateAtStartup()
            .RunWhileLeader<Reports>("outbox", (_, token) => Task.Delay(Timeout.Infinite, Unless("outbox", token)))
            .AddAtomicJob<Reports>(
                "report", "@yearly", (db, token) => db.Add(new Report(0)).Context.SaveChangesAsync(Unless("report", token)),
                options => options.Attempts = 1)
            .AddJob<Reports>("yearly", "@yearly", (_, _) => Task.CompletedTask)
            .AddJob<Reports>("manual", "@never", (_, _) => Task.CompletedTask)
            .UseTenants<Reports>((_, _) => Task.FromResult<List<string>>(["acme"]))
            .AddTenantJob<Reports>("cleanup", "@yearly", (_, _, _) => Task.CompletedTask)
            .RunForEachTenant<Reports>("imports", (_, _, token) => Task.Delay(Timeout.Infinite, Unless("imports", token)));
        _app = builder.Build();
        _app.MapPrometheusScrapingEndpoint();
        await _app.StartAsync();

        CancellationToken Unless(string work, CancellationToken token) => _failing == work ? throw new FormatException() : token;
    }

    private async Task StopAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    private ScheduledJob Job(string name) => _app.Services.GetRequiredKeyedService<JobSet>("shop").GetJob(name);

    private async Task RunAsync(string name, RunResult result)
    {
        ScheduledJob job = Job(name);
        int earlier = (await Eventually.HasAsync("the job is stored", job.GetStatusAsync)).Runs.Count;
        await job.RunNowAsync();
        await Eventually.IsTrueAsync($"the run has {result}", async token =>
            (await job.GetStatusAsync(token))!.Runs is var runs && runs.Count > earlier && runs[0].Result == result);
    }

    private Task<Dictionary<string, string>> ReportsAsync(params string[] problems) =>
        ScrapeAsync($"the problems are [{string.Join(", ", problems)}]", scrape => Problems(scrape).SequenceEqual(problems));

    private Task<Dictionary<string, string>> ScrapeAsync(string what, Func<Dictionary<string, string>, bool> condition) =>
        Eventually.HasAsync(what, async token =>
            Alerts.Parse(await _client.GetStringAsync($"{_app.Urls.Single()}/metrics", token)) is var scrape && condition(scrape)
                ? scrape
                : null);

    private sealed record Report(long Id);

    private sealed class Reports(DbContextOptions<Reports> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<Report>().WrittenOnlyByLeader("shop");
    }
}
