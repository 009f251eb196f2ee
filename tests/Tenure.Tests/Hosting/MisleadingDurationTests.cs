using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Tests.Hosting;

/// <summary>Durations that look like hours or seconds, and that .NET reads as days or minutes.</summary>
public sealed class MisleadingDurationTests : IDisposable
{
    private const string OfDay = "'24:00:00' means 24 days. For 24 hours, write 1.00:00:00. To keep the days, write 24.00:00:00";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("Jobs:job:Timeout", "24:00:00", OfDay)]
    [InlineData("Single:Timeout", "24:00:00", OfDay)]
    [InlineData("Bound:TenantRetention", "24:00:00", OfDay)]
    [InlineData("Bound:TenantRetention", "30", "'30' means 30 days. For seconds, write 00:00:30. To keep the days, write 30.00:00:00")]
    [InlineData("Jobs:job:Timeout", "23:00:00", null)]
    [InlineData("Jobs:job:Timeout", "24.00:00:00", null)]
    [InlineData("Jobs:job:Timeout", "24:00:00:00", null)]
    [InlineData("Unrelated:Timeout", "24:00:00", null)]
    public async Task A_duration_that_means_days_gets_one_warning(string key, string text, string? warning)
    {
        await StartAndStopAsync(key, text);

        WrittenLedger.Read(_folder["log"]).Where(line => line.Text("event") == "DurationMeansDays").Select(line => line.Text("message"))
            .ShouldBe(warning is null ? [] : [$"Check the setting {key}: {warning}"]);
    }

    [Theory]
    [InlineData("Election:LeaseDuration", "0:30", "30 minutes. For 30 seconds, write 00:00:30. To keep the minutes, write 00:30:00")]
    [InlineData("Jobs:job:Timeout", "01:30", "90 minutes. For 90 seconds, write 00:01:30. To keep the minutes, write 01:30:00")]
    [InlineData("Bound:SourceInterval", "0:05", "5 minutes. For 5 seconds, write 00:00:05. To keep the minutes, write 00:05:00")]
    [InlineData("Election:LeaseDuration", "00:30:00", null)]
    [InlineData("Election:LeaseDuration", "30m", null)]
    [InlineData("Jobs:job:Jitter", "0:00", null)]
    public async Task A_duration_without_seconds_gets_one_warning(string key, string text, string? meaning)
    {
        await StartAndStopAsync(key, text);

        WrittenLedger.Read(_folder["log"]).Where(line => line.Text("event") == "DurationMeansMinutes").Select(line => line.Text("message"))
            .ShouldBe(meaning is null ? [] : [$"Check the setting {key}: '{text}' means {meaning}"]);
    }

    [Theory]
    [InlineData("48:00:00", "Jobs:job:Timeout: '48:00:00' means 48 days. For 48 hours, write 2.00:00:00.")]
    [InlineData("24:00", "For 24 hours, write 1.00:00:00.")]
    [InlineData("36:30:00", "For 36 hours, write 1.12:30:00.")]
    public async Task A_refusal_says_how_to_write_the_hours(string text, string advice)
    {
        Exception refusal = await Should.ThrowAsync<Exception>(() => StartAndStopAsync("Jobs:job:Timeout", text));

        refusal.Message.ShouldContain(advice);
    }

    private async Task StartAndStopAsync(string key, string text)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddTenureLedger(_folder["log"]);
        ConfigurationManager settings = builder.Configuration;
        settings.AddInMemoryCollection([new(key, text), new("Single:Expression", "@never"), new("Election:RetryDelay", "00:00:05")]);
        builder.Services.AddLeaderElection("single").UseInMemory().Configure(settings.GetSection("Election"))
            .RunOnSchedule(settings.GetSection("Single"), (_, _, _, _) => Task.CompletedTask);
        builder.Services.AddJobs("set", set => settings.Bind("Bound", set)).UseInMemory()
            .Add("job", "@never", (_, _, _, _) => Task.CompletedTask).ConfigureJobs(settings.GetSection("Jobs"));
        using IHost host = builder.Build();
        await host.StartAsync();
        await host.StopAsync();
    }
}
