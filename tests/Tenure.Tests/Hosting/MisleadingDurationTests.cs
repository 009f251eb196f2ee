using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Tenure.Tests.Hosting;

/// <summary>Durations that look like hours or seconds, and that .NET reads as days or minutes.</summary>
public sealed class MisleadingDurationTests : IDisposable
{
    private const string OfDay = "means 24 days, so write 1.00:00:00 for 24 hours, or 24.00:00:00 to keep the days.";

    private readonly TempFolder _folder = new();

    private IEnumerable<string?> Warnings =>
        WrittenLedger.Read(_folder["log"]).Where(line => line.Text("event") == "DurationMeansDays").Select(line => line.Text("message"));

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("Jobs:job:Timeout", "24:00:00", OfDay)]
    [InlineData("Election:LeaseDuration", "24:00:00", OfDay)]
    [InlineData("Bound:TenantRetention", "24:00:00", OfDay)]
    [InlineData("BoundJob:Timeout", "24:00:00", OfDay)]
    [InlineData("Jobs:job:Timeout", "24:00", "has more than 23 hours, so write 1.00:00:00 for 24 hours.")]
    [InlineData("Jobs:job:Timeout", "36:30:00", "has more than 23 hours, so write 1.12:30:00 for 36 hours.")]
    [InlineData("Election:LeaseDuration", "0:30", "means 30 minutes, so write 00:00:30 for 30 seconds, or 00:30:00 to keep the minutes.")]
    [InlineData("Jobs:job:Timeout", "01:30", "means 90 minutes, so write 00:01:30 for 90 seconds, or 01:30:00 to keep the minutes.")]
    [InlineData("Bound:SourceInterval", "0:05", "means 5 minutes, so write 00:00:05 for 5 seconds, or 00:05:00 to keep the minutes.")]
    public async Task A_misleading_duration_is_refused_with_its_key_and_what_to_write(string key, string text, string advice)
    {
        OptionsValidationException refusal = await Should.ThrowAsync<OptionsValidationException>(() => StartAndStopAsync(key, text));

        refusal.Failures.ShouldHaveSingleItem().ShouldEndWith($"{key}: '{text}' {advice}");
    }

    [Theory]
    [InlineData("Jobs:job:Timeout", "23:00:00")]
    [InlineData("Jobs:job:Timeout", "24h")]
    [InlineData("Jobs:job:Timeout", "24.00:00:00")]
    [InlineData("Jobs:job:Timeout", "24:00:00:00")]
    [InlineData("Jobs:job:Jitter", "0:00")]
    [InlineData("Election:LeaseDuration", "00:30:00")]
    [InlineData("Unrelated:Timeout", "24:00:00")]
    public async Task A_clear_or_unrelated_duration_is_accepted(string key, string text)
    {
        await StartAndStopAsync(key, text);

        Warnings.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_number_that_the_application_has_read_as_days_gets_one_warning()
    {
        await StartAndStopAsync("Bound:TenantRetention", "30");

        Warnings.ShouldBe(["Check the setting Bound:TenantRetention: '30' means days. For a shorter time, write it as hh:mm:ss"]);
    }

    private async Task StartAndStopAsync(string key, string text)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddTenureLedger(_folder["log"]);
        ConfigurationManager settings = builder.Configuration;
        settings.AddInMemoryCollection([new(key, text), new("Election:RetryDelay", "00:00:05")]);
        builder.Services.AddTenure("set")
            .WithoutDatabase(election => election.UseInMemory().Configure(settings.GetSection("Election")))
            .AddJob<IServiceProvider>("job", "@never", (_, _) => Task.CompletedTask, job => settings.Bind("BoundJob", job))
            .Configure(options =>
            {
                options.ConfigureJobSet(set => settings.Bind("Bound", set));
                options.ConfigureJobs(settings.GetSection("Jobs"));
            });
        using IHost host = builder.Build();
        await host.StartAsync();
        await host.StopAsync();
    }
}
