using System.CommandLine;

namespace Tenure.Cli.Tests.Parsing;

public sealed class DurationFlagTests
{
    [Theory]
    [InlineData("run e true", "--lease", "30", 30)]
    [InlineData("run e true", "--lease", "30s", 30)]
    [InlineData("run e true", "--lease", "1.5m", 90)]
    [InlineData("run e true", "--lease", "2000ms", 2)]
    [InlineData("run e true --schedule @daily", "--timeout", "1h30m", 5400)]
    [InlineData("run e true --schedule @daily", "--timeout", "2d", 172_800)]
    [InlineData("serve", "--heartbeat-interval", "50", 50)]
    [InlineData("serve", "--heartbeat-interval", "50ms", 50)]
    [InlineData("serve", "--election-timeout", "1.1s", 1100)]
    [InlineData("serve", "--auth-token-ttl", "5m", 300)]
    public void A_duration_is_counted_in_the_unit_of_its_flag(string command, string flag, string text, int count) =>
        CommandLine.Parse([.. command.Split(' '), flag, text], out _).GetValue<int>(flag).ShouldBe(count);

    [Theory]
    [InlineData("5x")]
    [InlineData("1h30")]
    [InlineData("m")]
    [InlineData("-5s")]
    [InlineData("1.2.3s")]
    [InlineData("")]
    [InlineData("5 m")]
    [InlineData("٥s")]
    [InlineData("2500ms")]
    [InlineData("1")]
    [InlineData("2h")]
    [InlineData("4294967306")]
    [InlineData("4294967306s")]
    [InlineData("999999999999999999d")]
    [InlineData("99999999999999999999999999999999s")]
    public void A_wrong_duration_gets_the_rule_and_examples(string text)
    {
        CommandLine.Parse(["run", "e", "--lease", text, "--", "true"], out string? ofRun);
        CommandLine.Parse(["serve", "--election-timeout", text.Replace("2500ms", "5.5ms")], out string? ofServe);

        ofRun.ShouldBe(
            $"--lease '{text}': it must be a whole number of seconds from 2 to 3600, such as 30, 30s or 5m (see tenure run --help)");
        ofServe.ShouldNotBeNull().ShouldMatch("^--election-timeout '.*': it must be .* such as 500, 500ms or 2s, or auto");
    }

    [Fact]
    public void No_flag_for_a_duration_takes_only_numbers() =>
        FlagsOf(CommandLine.Parse([], out _).CommandResult.Command)
            .Where(flag => $"{flag.Description}".Contains("seconds]") && !$"{flag.HelpName}".StartsWith("TIME", StringComparison.Ordinal))
            .ShouldBeEmpty();

    private static IEnumerable<Option> FlagsOf(Command command) => command.Options.Concat(command.Subcommands.SelectMany(FlagsOf));
}
