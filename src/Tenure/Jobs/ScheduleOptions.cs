using Tenure.Jobs;

namespace Tenure;

/// <summary>When a job runs, and what happens to ticks that fail or are missed.</summary>
public sealed class ScheduleOptions : IOptionTable
{
    internal const int MaxAttempts = 1000;

    /// <summary>
    /// The schedule: a cron expression with five fields, or six if seconds come first; a name such as <c>@daily</c>; or a
    /// fixed interval such as <c>@every 90s</c>.
    /// </summary>
    public string Expression { get; set; } = "";

    /// <summary>The id of the time zone of a cron expression, such as <c>Europe/Berlin</c>; by default UTC.</summary>
    public string TimeZone { get; set; } = Timetable.Utc;

    /// <summary>
    /// What happens to ticks that could not start within a minute, or within two lease durations if that is longer; by
    /// default <see cref="MissedTicks.Latest"/>.
    /// </summary>
    public MissedTicks Missed { get; set; }

    /// <summary>
    /// How often a tick may start; by default 1, which means at most once. With more, a tick that has failed or was
    /// interrupted starts again, on whichever replica leads, before any later tick. Make the job idempotent then.
    /// </summary>
    public int Attempts { get; set; } = 1;

    /// <summary>
    /// The delay after a tick's first failed attempt; by default ten seconds. It doubles with each further attempt, up to
    /// an hour. An interrupted attempt is repeated without a delay.
    /// </summary>
    public TimeSpan RetryDelay { get; set; } = TimeSpan.FromSeconds(10);

    string IOptionTable.Title => "a schedule";

    IReadOnlyList<Setting> IOptionTable.Settings =>
    [
        Setting.Text(nameof(Expression), value => Expression = value),
        Setting.Text(nameof(TimeZone), value => TimeZone = value),
        Setting.Choice<MissedTicks>(nameof(Missed), value => Missed = value),
        Setting.WholeNumber(nameof(Attempts), value => Attempts = int.CreateSaturating(value)),
        Setting.Duration(nameof(RetryDelay), value => RetryDelay = value),
    ];

    string IOptionTable.Subject(string election) => $"Job '{election}'";

    IEnumerable<string> IOptionTable.Problems() => Problems();

    /// <summary>One sentence for each broken rule. It begins with the option's name.</summary>
    internal IEnumerable<string> Problems()
    {
        TimeZoneInfo? zone = Timetable.FindZone(TimeZone, out string problem);
        if (zone is null) yield return $"{nameof(TimeZone)}: {problem}.";
        if (Timetable.Parse(Expression, zone ?? TimeZoneInfo.Utc, out problem) is null) yield return $"{nameof(Expression)}: {problem}.";
        if (!Enum.IsDefined(Missed))
            yield return $"{nameof(Missed)}: {Missed} must be {MissedTicks.Latest}, {MissedTicks.All} or {MissedTicks.None}.";
        if (Attempts is < 1 or > MaxAttempts) yield return $"{nameof(Attempts)}: it must be from 1 to {MaxAttempts}.";
        if (RetryDelay < TimeSpan.Zero || RetryDelay >= TimeSpan.FromDays(1))
            yield return $"{nameof(RetryDelay)}: {RetryDelay} must not be negative, and must be shorter than a day.";
    }
}

/// <summary>What happens to ticks that were missed, because no replica ran or an earlier run took too long.</summary>
public enum MissedTicks
{
    /// <summary>One run makes up for all of them: the latest missed tick runs, unless a later tick is due anyway.</summary>
    Latest,

    /// <summary>Each missed tick runs, the oldest first.</summary>
    All,

    /// <summary>No missed tick runs. The job waits for its next tick.</summary>
    None,
}
