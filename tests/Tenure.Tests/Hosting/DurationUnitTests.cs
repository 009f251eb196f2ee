using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Tenure.Tests.Hosting;

/// <summary>Durations in a configuration. All options read them through the same kind of row.</summary>
public sealed class DurationUnitTests
{
    [Theory]
    [InlineData("30s", 30_000)]
    [InlineData("5m", 300_000)]
    [InlineData("1h30m", 5_400_000)]
    [InlineData("500ms", 500)]
    [InlineData("1.1s", 1100)]
    [InlineData("0.5d", 43_200_000)]
    [InlineData(" 30s ", 30_000)]
    [InlineData("00:00:30", 30_000)]
    public void A_duration_has_units_or_the_form_of_a_clock(string text, int milliseconds) =>
        Read(text).ShouldBe(TimeSpan.FromMilliseconds(milliseconds));

    [Theory]
    [InlineData("5x")]
    [InlineData("1h30")]
    [InlineData("m")]
    [InlineData("-5s")]
    [InlineData("1.2.3s")]
    [InlineData("")]
    [InlineData("30")]
    [InlineData("5 m")]
    [InlineData("5M")]
    [InlineData("٥s")]
    [InlineData("5s\n5s")]
    [InlineData("999999999999999999d")]
    [InlineData("100000d100000d")]
    [InlineData("99999999999999999999999999999999s")]
    [InlineData("99999999999999999999:00")]
    public void A_malformed_duration_is_refused_with_examples(string text) =>
        Should.Throw<OptionsValidationException>(() => Read(text)).Failures.ShouldHaveSingleItem().ShouldEndWith(
            $"RetryDelay: '{text.Replace('\n', ' ')}' must be a duration with units, such as 30s, 5m or 1h30m, or as hh:mm:ss.");

    private static TimeSpan Read(string text)
    {
        ServiceCollection services = new();
        services.AddLeaderElection("e").UseInMemory()
            .Configure(new ConfigurationBuilder().AddInMemoryCollection([new("RetryDelay", text)]).Build());
        using ServiceProvider provider = services.BuildServiceProvider();
        return provider.GetRequiredService<IOptionsMonitor<LeaderElectionOptions>>().Get("e").RetryDelay;
    }
}
