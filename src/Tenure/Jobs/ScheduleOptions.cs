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
        Setting.Text(Expression, value => Expression = value).Check(_ => ExpressionProblem()),
        Setting.Text(TimeZone, value => TimeZone = value)
            .Check(_ => Timetable.FindZone(TimeZone, out string problem) is null ? problem : null),
        Setting.Choice<MissedTicks>(Missed, value => Missed = value).MustBeDefined(),
        Setting.WholeNumber<long>(Attempts, value => Attempts = int.CreateSaturating(value))
            .Check(attempts => attempts is < 1 or > MaxAttempts ? $"it must be from 1 to {MaxAttempts}" : null),
        Setting.Duration(RetryDelay, value => RetryDelay = value).MustBeDelay(),
    ];

    string IOptionTable.Subject(string election) => $"Job '{election}'";

    private string? ExpressionProblem()
    {
        TimeZoneInfo zone = Timetable.FindZone(TimeZone, out _) ?? TimeZoneInfo.Utc;
        return Timetable.Parse(Expression, zone, out string problem) is null ? problem : null;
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
