using System.Diagnostics.CodeAnalysis;
using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tenure.Redis.Tests;

namespace Tenure.Manual.Tests;

/// <summary>Runs the worker of docs/library/without-database.md unchanged, on a real Redis.</summary>
public sealed class WithoutDatabasePageTests
{
    private static readonly ManualPage Page = new("docs/library/without-database.md");

    [Fact]
    public void The_example_is_the_code_of_this_test() => Page.ShouldHaveItsCodeInThisFile();

    [SkippableFact]
    public async Task The_worker_runs_its_job_with_a_lease_in_Redis()
    {
        await using RedisServer server = await RedisServer.StartAsync();
        using LineLog log = new();
        using CancellationTokenSource stop = new();

        Task worker = RunWorkerAsync(server, log, stop.Token);

        await Eventually.IsTrueAsync("the job runs", () => worker.IsCompleted || log.Lines.Any(IsOfTheJob));
        await stop.CancelAsync();
        await worker;
        log.Lines.Where(IsOfTheJob).ShouldNotBeEmpty();
        (await server.CliAsync("EXISTS", "tenure:digest")).ShouldBe("1");

        static bool IsOfTheJob(LineLog.Line line) => line.Text.StartsWith("Sending the digest of", StringComparison.Ordinal);
    }

    [SuppressMessage("Reliability", "CA2016", Justification = "The example ends with Ctrl+C.")]
    private static async Task RunWorkerAsync(RedisServer server, LineLog log, CancellationToken stop)
    {
        string[] args = ["--hostBuilder:reloadConfigOnChange=false"];

        var builder = Host.CreateApplicationBuilder(args);

        builder.Logging.ClearProviders().AddProvider(log);
        builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(Page.Blocks("json").Single())));
        builder.Configuration.GetSection("Redis").GetChildren().ShouldHaveSingleItem().Value = server.Address;
        builder.Configuration["Redis:WaitIfMissing"] = "false";
        builder.Services.AddHostedService(services => new Stopper(services.GetRequiredService<IHostApplicationLifetime>(), stop));

        builder.Services.AddTenure("shop")
            .WithoutDatabase(election => election.UseRedis(builder.Configuration.GetSection("Redis")))
            .AddJob<Digest>("digest", "@every 10s", (job, tick, _) => job.SendAsync(tick.Time));

        await builder.Build().RunAsync();
    }

    [SuppressMessage("Performance", "CA1848", Justification = "The example logs as most applications do.")]
    [SuppressMessage("Performance", "CA1873", Justification = "The example logs as most applications do.")]
    internal sealed class Digest(ILogger<Digest> logger)
    {
        public Task SendAsync(DateTimeOffset time)
        {
            logger.LogInformation("Sending the digest of {Time}", time);
            return Task.CompletedTask;
        }
    }

    /// <summary>Stands in for Ctrl+C.</summary>
    private sealed class Stopper(IHostApplicationLifetime lifetime, CancellationToken stop) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken) => stop.Register(lifetime.StopApplication);
    }
}
