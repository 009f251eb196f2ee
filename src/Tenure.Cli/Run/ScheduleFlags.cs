using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using Tenure.Cli.Parsing;
using Tenure.Jobs;

namespace Tenure.Cli.Run;

/// <summary>The options of <c>tenure run</c> that make the command a scheduled job.</summary>
internal static class ScheduleFlags
{
    private static readonly ScheduleOptions Defaults = new();

    public static readonly Option<string> Expression = new("--schedule")
    {
        Description = "Run the command at each tick of this schedule, until stopped: a cron expression in quotes, such as "
            + "'30 2 * * *', with optional seconds first; a name such as @daily or @never; or an interval such as '@every 90s'.",
        HelpName = "EXPRESSION",
    };

    private static readonly Option<string> Zone = new("--time-zone")
    {
        Description = "The time zone of the schedule, such as Europe/Berlin.",
        HelpName = "ZONE",
        DefaultValueFactory = _ => Defaults.TimeZone,
    };

    private static readonly Option<string?> FormerName = CommonOptions.Value(
        "--former-name", "NAME", "The job's name before a rename. Candidates with either name share its ticks.", CommonOptions.Name);

    private static readonly Option<bool> Disabled = new("--disabled")
    {
        Description = "Run no tick on this machine, and wait until stopped. Other candidates are not affected.",
    };

    private static readonly Option<string> Missed = CommonOptions.Choice(
        "--missed", "Which ticks run after they were missed by more than a minute.", "latest", "latest", "all", "none");

    private static readonly Option<int> Attempts = CommonOptions.Number(
        "--attempts", "How often a tick may start if it fails or is interrupted.", 1, ScheduleOptions.MaxAttempts, 1);

    private static readonly Option<int> RetryDelay = CommonOptions.Seconds(
        "--retry-delay",
        "The delay after a tick's first failed attempt. It doubles with each further one, up to an hour.",
        0,
        CommonOptions.MaxSeconds,
        (int)ScheduleOptions.UsualRetryDelay.TotalSeconds);

    private static readonly Option<bool> RetryUntilNextTick = new("--retry-until-next-tick")
    {
        Description = "Give a failed tick no further attempt once the next tick is due.",
    };

    private static readonly Option<int> Timeout = CommonOptions.Seconds(
        "--timeout",
        "How long a run may take; 0 for no limit. Then it gets SIGTERM and later SIGKILL, and has failed.",
        0,
        (int)TimeSpan.FromDays(30).TotalSeconds,
        0);

    private static readonly Option<bool> SkipWhileRunning = new("--skip-while-running")
    {
        Description = "Skip a tick that comes during a run. By default it waits for the end of the run.",
    };

    private static readonly Option<int> Jitter = CommonOptions.Seconds(
        "--jitter", "The longest random delay of a tick's start.", 0, CommonOptions.MaxSeconds, 0);

    private static readonly Option<int> HistoryLength = CommonOptions.Number(
        "--history-length",
        "How many runs `tenure schedule --history` shows.",
        Defaults.HistoryLength,
        ScheduleOptions.MaxHistory,
        Defaults.HistoryLength);

    private static readonly Option<int> DrainTimeout = CommonOptions.Seconds(
        "--drain-timeout",
        "How long a run may continue after a signal to stop, after a preferred candidate has arrived, or when its partition moves.",
        0,
        CommonOptions.MaxSeconds,
        (int)new LeaderElectionOptions().DrainTimeout.TotalSeconds);

    public static void AddTo(Command command)
    {
        Option[] dependent =
        [
            Zone, Missed, Attempts, RetryDelay, RetryUntilNextTick, Timeout, SkipWhileRunning, Jitter, HistoryLength,
            FormerName, Disabled, DrainTimeout,
        ];
        foreach (Option option in dependent.Prepend(Expression).Append(Backends.ClockFlag.NoCheck)) command.Add(option);
        command.Validators.Add(result =>
        {
            if (result.GetResult(Expression) is { } given)
            {
                if (given.Tokens is [var text] && ProblemOf(text.Value, result.GetResult(Zone)) is { } problem) result.AddError(problem);
            }
            else if (dependent.FirstOrDefault(option => result.GetResult(option) is { Implicit: false }) is { } alone)
            {
                if (alone != DrainTimeout) result.AddError($"{alone.Name} works only with {Expression.Name}");
                else if (!GroupFlags.IsGiven(result))
                    result.AddError($"{alone.Name} works only with {Expression.Name}, --partitions or --at-most");
            }
        });
    }

    public static bool IsGiven(CommandResult result) => result.GetResult(Expression) is not null;

    /// <summary>Returns null without <c>--schedule</c>.</summary>
    public static ScheduleOptions? Read(ParseResult parsed) => parsed.GetValue(Expression) is not { } expression ? null : new()
    {
        Expression = expression,
        TimeZone = parsed.GetValue(Zone)!,
        FormerName = parsed.GetValue(FormerName),
        Enabled = !parsed.GetValue(Disabled),
        Missed = Enum.Parse<MissedTicks>(parsed.GetValue(Missed)!, ignoreCase: true),
        Attempts = parsed.GetValue(Attempts),
        RetryDelay = TimeSpan.FromSeconds(parsed.GetValue(RetryDelay)),
        RetryUntilNextTick = parsed.GetValue(RetryUntilNextTick),
        Timeout = parsed.GetValue(Timeout) is > 0 and var seconds ? TimeSpan.FromSeconds(seconds) : null,
        SkipWhileRunning = parsed.GetValue(SkipWhileRunning),
        Jitter = TimeSpan.FromSeconds(parsed.GetValue(Jitter)),
        HistoryLength = parsed.GetValue(HistoryLength),
        // A command has only its exit code.
        KeepErrorMessages = false,
    };

    public static TimeSpan DrainTimeoutOf(ParseResult parsed) => TimeSpan.FromSeconds(parsed.GetValue(DrainTimeout));

    /// <summary>
    /// Finds an expression without quotes. The shell has split it and replaced each * with file names, so its other fields
    /// count as the command. Any other message about these arguments would mislead.
    /// </summary>
    public static string? UnquotedProblem(ParseResult parsed)
    {
        if (parsed.Action is HelpAction || parsed.GetResult(Expression) is not { Tokens: [var first] }) return null;
        bool isWord = first.Value.Length > 0 && !first.Value.Any(char.IsWhiteSpace);
        if (!isWord || Timetable.Parse(first.Value, TimeZoneInfo.Utc, out _) is not null) return null;

        Token[] before = [.. parsed.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash)];
        int words = before.Count(token => parsed.CommandResult.Tokens.Contains(token, ReferenceEqualityComparer.Instance));
        // Without the dashes, the command is among these words, after the election.
        return words > (before.Length < parsed.Tokens.Count ? 1 : 2)
            ? $"{Expression.Name} has only the first word of its expression, because the shell splits words and expands *: "
                + $"put it in quotes, as in {Expression.Name} '30 2 * * *' (see tenure run --help)"
            : null;
    }

    private static string? ProblemOf(string expression, OptionResult? zoneId)
    {
        if (TimeZones.Find(zoneId is { Tokens: [var id, ..] } ? id.Value : Defaults.TimeZone, out string problem) is not { } zone)
            return $"{Zone.Name} {problem}";
        return Timetable.ProblemOf(expression, zone) is { } refusal
            ? $"{Expression.Name} {refusal}".Replace(
                $"use {nameof(LeaderElectionBuilder.RunWhileLeader)}", $"omit {Expression.Name}", StringComparison.Ordinal)
            : null;
    }
}
