using System.CommandLine;
using Tenure.Cli.Run;

namespace Tenure.Cli.Tests.Run;

/// <summary>In these lines, _ stands for a space within quotes.</summary>
public sealed class ScheduleFlagsTests
{
    private const string Unquoted = "--schedule has only the first word of its expression, because the shell splits words and expands *";

    [Theory]
    [InlineData("run job --schedule 30 2 * * * -- true", Unquoted)]
    [InlineData("run job --schedule a.txt b.txt a.txt b.txt --time-zone UTC -- true", Unquoted)]
    [InlineData("run --schedule 30 2 a.txt a.txt a.txt job true", Unquoted)]
    [InlineData("run job --schedule @every 5m -- true", Unquoted)]
    [InlineData("run job --schedule daily true", "--schedule 'daily' must have 5 fields")]
    [InlineData("run job --schedule= -- true", "--schedule '' must have 5 fields")]
    [InlineData("run job --schedule 61_2_*_*_* -- true", "--schedule '61 2 * * *' is not a valid cron expression: Minutes")]
    [InlineData("run job --schedule 0_0_30_2_* -- true", "--schedule '0 0 30 2 *' never comes")]
    [InlineData("run job --schedule 0_0_1_*_MON -- true", "--schedule '0 0 1 * MON' has both a day of the month and a day of the week")]
    [InlineData(
        "run job --schedule @reboot -- true",
        "--schedule '@reboot' is not a schedule; for work that starts with the leadership, omit --schedule")]
    [InlineData("run job --schedule @daily --time-zone Mars/Olympus -- true", "--time-zone 'Mars/Olympus' is not a time zone")]
    [InlineData("run job --schedule @daily --missed some -- true", "--missed 'some': it must be one of latest, all, none")]
    [InlineData("run job --schedule @daily --attempts 0 -- true", "--attempts '0': it must be a whole number from 1 to 1000")]
    [InlineData("run job --schedule @daily --retry-delay 5ms -- true", "--retry-delay '5ms': it must be a whole number of seconds")]
    [InlineData("run job --schedule @daily --no-wait -- true", "--no-wait and --schedule exclude each other")]
    [InlineData("run job --time-zone UTC -- true", "--time-zone works only with --schedule")]
    [InlineData("run job --attempts 3 -- true", "--attempts works only with --schedule")]
    [InlineData("schedule job --pause --resume", "set only one of --pause and --resume")]
    [InlineData("run job --timeout 5 -- true", "--timeout works only with --schedule")]
    [InlineData("schedule --remove", "--remove needs the name of a job")]
    [InlineData("schedule job --set shop", "--set is only for the list")]
    [InlineData("schedule job --rename _", "--rename: the name must have")]
    [InlineData("schedule job --run-again 2027-01-31T02:30", "--run-again '2027-01-31T02:30': it must be a planned instant with Z")]
    public void One_line_names_the_flag_and_the_rule(string typed, string expected)
    {
        Parse(typed, out string? problem);

        problem.ShouldStartWith(expected);
    }

    [Fact]
    public void The_flags_become_the_options_of_the_job()
    {
        ParseResult parsed = Parse(
            "run job --schedule 30_2_*_*_sun --time-zone Asia/Tokyo --missed none --attempts 3 --retry-delay 90 "
                + "--retry-until-next-tick --timeout 60 --jitter 5 --history-length 99 --skip-while-running report daily",
            out string? problem);

        problem.ShouldBeNull();
        ScheduleFlags.Read(parsed).ShouldBeEquivalentTo(new ScheduleOptions
        {
            Expression = "30 2 * * sun",
            TimeZone = "Asia/Tokyo",
            Missed = MissedTicks.None,
            Attempts = 3,
            RetryDelay = TimeSpan.FromSeconds(90),
            RetryUntilNextTick = true,
            Timeout = TimeSpan.FromMinutes(1),
            Jitter = TimeSpan.FromSeconds(5),
            HistoryLength = 99,
            SkipWhileRunning = true,
            KeepErrorMessages = false,
        });
    }

    [Fact]
    public void A_name_needs_no_quotes()
    {
        Parse("run job --schedule @daily report all", out string? problem);

        problem.ShouldBeNull();
    }

    private static ParseResult Parse(string typed, out string? problem) =>
        CommandLine.Parse([.. typed.Split(' ').Select(word => word.Replace('_', ' '))], out problem);
}
