using Microsoft.Extensions.Configuration;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure;

/// <summary>When a job runs, and what happens to ticks that fail or are missed.</summary>
public sealed class ScheduleOptions : IOptionTable
{
    internal const int MaxAttempts = 1000;
    internal const int MaxHistory = HistoryPage.MaxLength;

    internal static readonly TimeSpan UsualRetryDelay = TimeSpan.FromSeconds(10);

    private const int UsualAttempts = 3;

    /// <summary>
    /// The schedule: a cron expression with five fields, or six if seconds come first; a name such as <c>@daily</c>; an
    /// interval such as <c>@every 90s</c> or <c>@every 14d from 2027-01-08T09:00</c>; or <c>@never</c>. Semicolons
    /// separate several.
    /// </summary>
    public string Expression { get; set; } = "";

    /// <summary>The id of the time zone of a cron expression, such as <c>Europe/Berlin</c>; by default UTC.</summary>
    public string TimeZone { get; set; } = Timetable.Utc;

    /// <summary>
    /// What happens to ticks that could not start within a minute, or within two leases or Consul's takeover if that is longer.
    /// Unless you set it, an atomic job that takes its tick runs the latest and those of the last hour, and other jobs the latest. An
    /// atomic job then lists the rest as failed.
    /// </summary>
    public MissedTicks? Missed { get; set; }

    /// <summary>
    /// How often a tick may start. The default is 3. With more than 1, a tick that has failed or was interrupted starts again, on
    /// whichever replica leads, before any later tick. Make the job idempotent then. Up to ten interruptions by a planned stop then
    /// use no attempt.
    /// </summary>
    public int? Attempts { get; set; }

    /// <summary>
    /// The delay after a tick's first failed attempt. It doubles with each further attempt, up to an hour. Unless you set it, it is
    /// ten seconds, and the third attempt of a planned tick waits five minutes, but starts before the next tick. An interrupted
    /// attempt is repeated without a delay.
    /// </summary>
    public TimeSpan? RetryDelay { get; set; }

    /// <summary>Whether a failed tick gets no further attempt once the next tick is due; by default false.</summary>
    public bool RetryUntilNextTick { get; set; }

    /// <summary>How long a run may take; by default there is no limit. Then it is cancelled, and has failed.</summary>
    public TimeSpan? Timeout { get; set; }

    /// <summary>Whether a tick that comes during a run is skipped. By default it waits for the end of the run.</summary>
    public bool SkipWhileRunning { get; set; }

    /// <summary>The longest random delay of a tick's start; by default zero. The tick keeps its planned instant.</summary>
    public TimeSpan Jitter { get; set; }

    /// <summary>Whether this replica runs the job; by default true. Other replicas are not affected.</summary>
    public bool Enabled { get; set; } = true;

    /// <summary>The job's name in the last release. The job continues its ticks, also beside replicas of that release.</summary>
    public string? FormerName { get; set; }

    /// <summary>How many runs the history keeps; by default 20.</summary>
    public int HistoryLength { get; set; } = ScheduleState.MaxRuns;

    /// <summary>
    /// Whether the history keeps the message of a failed run's exception, and for the last ones the stack trace; by default true.
    /// Otherwise it keeps only the type.
    /// </summary>
    public bool KeepErrorMessages { get; set; } = true;

    /// <summary>
    /// Whether the last runs keep their stack trace, last log lines, progress and trace id; by default false. This includes the
    /// error messages. Anybody who can read the backend or the dashboard can then read them.
    /// </summary>
    public bool KeepOutput { get; set; }

    internal int AttemptsInUse => Attempts ?? UsualAttempts;

    internal bool IsAtomic { get; init; }

    /// <summary>Whether the job's code gets its tick. Only then can a late run cover a past period.</summary>
    internal bool TakesTick { get; init; }

    string IOptionTable.Title => "a schedule";

    IReadOnlyList<Setting> IOptionTable.Settings =>
    [
        Setting.Text(Expression, value => Expression = value).Check(_ => ExpressionProblem()),
        Setting.Text(TimeZone, value => TimeZone = value)
            .Check(_ => TimeZones.Find(TimeZone, out string problem) is null ? problem : null),
        Setting.Choice<MissedTicks>(Missed, value => Missed = value).MustBeDefined(),
        Setting.WholeNumber<long>(Attempts, value => Attempts = int.CreateSaturating(value))
            .Check(attempts => attempts is < 1 or > MaxAttempts ? $"it must be from 1 to {MaxAttempts}" : null),
        Setting.Duration(RetryDelay, value => RetryDelay = value).MustBeDelay(),
        Setting.Switch(RetryUntilNextTick, value => RetryUntilNextTick = value),
        Setting.Duration(Timeout, value => Timeout = value)
            .MustBeBetween(TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(30), "a millisecond and 30 days"),
        Setting.Switch(SkipWhileRunning, value => SkipWhileRunning = value),
        Setting.Duration(Jitter, value => Jitter = value).MustBeDelay(),
        Setting.Switch(Enabled, value => Enabled = value),
        Setting.Text(FormerName, value => FormerName = value)
            .Must(name => name is null || FencingToken.IsName(name), "be the name of a job"),
        Setting.WholeNumber<int>(HistoryLength, value => HistoryLength = value)
            .Must(length => length is >= ScheduleState.MaxRuns and <= MaxHistory, $"be from {ScheduleState.MaxRuns} to {MaxHistory}"),
        Setting.Switch(KeepErrorMessages, value => KeepErrorMessages = value),
        Setting.Switch(KeepOutput, value => KeepOutput = value),
    ];

    string IOptionTable.Subject(string election) => $"Job '{election}'";

    /// <summary>Reads a section that has these options as keys, or the expression as its value.</summary>
    internal void Read(string job, IConfiguration configuration)
    {
        if (configuration is IConfigurationSection { Value: { } expression }) Expression = expression;
        SettingsReader.Apply(job, configuration, this);
    }

    internal ScheduleOptions Copy() => (ScheduleOptions)MemberwiseClone();

    /// <summary>The options must be valid. Jobs with equal options can share the result.</summary>
    internal SchedulePlan ToPlan(LeaderElection candidate)
    {
        Timetable ticks = Timetable.Parse(Expression, TimeZones.Find(TimeZone, out _)!, out _)!;
        return new SchedulePlan(
            ticks.Expression,
            ticks.TimeZone,
            ticks.NextAfter,
            (MissedPolicy?)Missed ?? (IsAtomic && TakesTick ? MissedPolicy.Recent : MissedPolicy.Latest),
            (long)ScheduleRunner.GraceOf(candidate).TotalMilliseconds,
            AttemptsInUse,
            (long)(RetryDelay ?? UsualRetryDelay).TotalMilliseconds)
        {
            RetryUntilNextTick = RetryUntilNextTick,
            WaitsOutOutages = RetryDelay is null,
            IsAtomic = IsAtomic,
            OwesTicks = IsAtomic && Missed is null or MissedTicks.All,
            IgnoresTick = IsAtomic && !TakesTick && Missed != MissedTicks.All,
            SkipWhileRunning = SkipWhileRunning,
            IsCrashPlanned = candidate.Options.IsInDevelopment,
            Timeout = (long?)Timeout?.TotalMilliseconds,
            Jitter = (long)Jitter.TotalMilliseconds,
            Parse = Timetable.TicksOf,
            ToLocal = (id, instant) => instant + (TimeZones.OfRecord(id) is { } zone ? ZoneFile.OffsetsOf(zone)(instant) : 0),
        };
    }

    private string? ExpressionProblem() => Timetable.ProblemOf(Expression, TimeZones.Find(TimeZone, out _) ?? TimeZoneInfo.Utc);
}

/// <summary>What happens to ticks that were missed, because no replica ran or an earlier run took too long.</summary>
public enum MissedTicks
{
    /// <summary>One run makes up for all of them: the latest missed tick runs, unless a later tick is due anyway.</summary>
    Latest,

    /// <summary>Each missed tick runs, the oldest first.</summary>
    All,

    /// <summary>No missed tick or retry runs. The job waits for its next tick.</summary>
    None,
}
