using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Tests.Schedules;

/// <summary>Time zones whose names suggest a region's clock, but have no daylight saving time.</summary>
public sealed class FixedOffsetTests
{
    private readonly LineLog _log = new(LogLevel.Information);

    private IEnumerable<string> Warnings => _log.Texts.Where(line => line.Contains("has no daylight saving time"));

    [SkippableTheory]
    [InlineData("EST", "@daily", "America/New_York. To keep the fixed offset, write Etc/GMT+5")]
    [InlineData("MST", "@daily", "America/Denver. To keep the fixed offset, write Etc/GMT+7")]
    [InlineData("HST", "@daily", "Pacific/Honolulu. To keep the fixed offset, write Etc/GMT+10")]
    [InlineData("GMT", "@daily", "Europe/London. To keep the fixed offset, write UTC")]
    [InlineData("EST", "@every 5m", null)]
    [InlineData("UTC", "@daily", null)]
    [InlineData("CET", "@daily", null)]
    [InlineData("Etc/GMT+5", "@daily", null)]
    public async Task A_job_gets_one_warning_for_an_abbreviation(string zone, string schedule, string? advice)
    {
        await RunAsync(zone, "this candidate runs", services => services.AddLeaderElection("job").UseInMemory()
            .RunOnSchedule(schedule, (_, _, _, _) => Task.CompletedTask, job => job.TimeZone = zone));

        string warning = $"Job 'job': the time zone {zone} has no daylight saving time. For local time, write a name such as {advice}";
        Warnings.ShouldBe(advice is null ? [] : [warning]);
    }

    [SkippableFact]
    public async Task A_set_gets_one_warning_for_each_zone_of_its_jobs_and_tenants()
    {
        IEnumerable<NamedSchedule> tenants =
            Enumerable.Range(0, 40).Select(number => new NamedSchedule($"t{number}", $"{number} 2 * * *", number < 20 ? "EST" : "MST"));

        await RunAsync("EST", "has 40 schedules", services => services.AddJobs("set").UseInMemory()
            .Add("job", "@daily", (_, _, _, _) => Task.CompletedTask, job => job.TimeZone = "GMT")
            .AddForEach("bill", (_, _) => Task.FromResult(tenants), (_, _, _, _) => Task.CompletedTask));

        Warnings.Select(line => line.Split("time zone ")[1][..3]).ShouldBe(["EST", "GMT", "MST"], ignoreOrder: true);
    }

    private async Task RunAsync(string zone, string laterLine, Action<IServiceCollection> register)
    {
        Skip.If(Jobs.TimeZones.Find(zone, out string problem) is null, problem);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(_log);
        register(builder.Services);
        using IHost host = builder.Build();
        await host.StartAsync();
        await Eventually.IsTrueAsync("the jobs are defined", () => _log.Texts.Any(line => line.Contains(laterLine)));
        await host.StopAsync();
    }
}
