using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Tenure.Manual.Tests;

/// <summary>Operates a job in code, with the example of docs/library/failed-jobs.md.</summary>
public sealed class OperatingJobsPageTests
{
    [Fact]
    public void The_examples_are_the_code_of_tests() => new ManualPage("docs/library/failed-jobs.md").ShouldHaveItsCodeIn(
        "tests/Tenure.Manual.Tests/FailedJobsPageTests.cs",
        "tests/Tenure.Manual.Tests/OperatingJobsPageTests.cs",
        "tests/Tenure.Manual.Tests/RunPagesTests.cs");

    [Fact]
    public async Task A_failed_night_of_a_renamed_job_is_in_the_history_and_runs_again()
    {
        FakeTimeProvider clock = new();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<TimeProvider>(clock).UseInMemoryElections().AddTenure("shop")
            .WithoutDatabase(election => election.UseInMemory())
            .Configure(options => options.ConfigureJobDefaults(job =>
            {
                job.HistoryLength = 365;
                job.Attempts = 1;
            }))
            .AddJob<IServiceProvider>(
                "invoices",
                "30 2 * * *",
                (_, tick, _) => tick.IsRerun ? Task.CompletedTask : throw new IOException("no prices"),
                job => job.FormerName = "billing");
        using IHost app = builder.Build();
        await app.StartAsync();
        await app.Services.AdvanceJobsAsync(TimeSpan.FromDays(30), clock.Advance);

        JobSet shop = app.Services.GetRequiredService<JobSet>();
        foreach (JobStatus status in await shop.ListJobsAsync())
        {
            if (status.FailedTicks is [var newest, ..])
                await shop.GetJob(status.Name).IfUnchanged(status.Version).RunAgainAsync(newest);
        }

        await app.Services.AdvanceJobsAsync(TimeSpan.Zero, clock.Advance);
        await app.StopAsync();
        IReadOnlyList<JobRun> runs = await shop.GetJob("invoices").GetHistoryAsync();
        (runs[0].Tick.Id, runs[0].Result).ShouldBe(("billing/2000-01-30T02:30:00Z", RunResult.Succeeded));
        runs.Count(run => run.ErrorMessage == "no prices").ShouldBe(30);
        (await shop.ListJobsAsync()).ShouldHaveSingleItem().Name.ShouldBe("invoices");
    }

    [Fact]
    public async Task Of_a_month_of_failures_only_the_last_week_runs_again()
    {
        FakeTimeProvider clock = new(DateTimeOffset.UtcNow.AddDays(-30));
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<TimeProvider>(clock).UseInMemoryElections().AddTenure("shop")
            .WithoutDatabase(election => election.UseInMemory())
            .AddJob<IServiceProvider>(
                "import",
                $"0 {clock.GetUtcNow().AddHours(12).Hour} * * *",
                (_, tick, _) => tick.IsRerun ? Task.CompletedTask : throw new IOException("no prices"),
                job => job.Attempts = 1);
        using IHost app = builder.Build();
        await app.StartAsync();
        await app.Services.AdvanceJobsAsync(TimeSpan.FromDays(30), clock.Advance);

        ScheduledJob import = app.Services.GetRequiredService<JobSet>().GetJob("import");
        await import.DismissFailuresAsync(from: null, to: DateTimeOffset.UtcNow.AddDays(-7));
        await import.RunFailedTicksAsync();

        await app.Services.AdvanceJobsAsync(TimeSpan.Zero, clock.Advance);
        JobStatus status = (await import.GetStatusAsync())!;
        (status.Runs.Count(run => run.Result == RunResult.Succeeded), status.FailedTickCount).ShouldBe((7, 0));
        await app.StopAsync();
    }
}
