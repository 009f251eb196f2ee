using System.Globalization;
using System.Text.Json.Nodes;
using Tenure.Cli.Output;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Cli.Schedules;

/// <summary>What <c>tenure schedule</c> shows of a job, as lines or as JSON.</summary>
/// <param name="Now">By the clock of this machine.</param>
internal sealed record JobView(string Job, JobStatus Status, LeaderInfo? Leader, DateTimeOffset Now)
{
    private const int TicksShown = 5;

    /// <summary>No new tick starts at or before this instant.</summary>
    public DateTimeOffset Cursor => DateTimeOffset.FromUnixTimeMilliseconds(Status.State.Cursor);

    /// <summary>The record of a runner that has died shows its run as running, until another replica leads.</summary>
    public bool IsRunning => Status.Runs is [{ Result: RunResult.Running } last, ..] && last.CandidateId == Leader?.CandidateId;

    private JobCondition Condition => JobCondition.Of(Status.State, JobCondition.MinGrace);

    private bool IsOverdue => Condition.IsOverdue(Now.ToUnixTimeMilliseconds());

    public IEnumerable<string> Lines()
    {
        IEnumerable<string> lines = TextTable.Of(
        [
            ["job", Job],
            ["schedule", $"{Status.Expression} in {Status.TimeZone}"],
            ["leader", Leader is null ? "nobody, so no tick starts" : $"'{Leader.CandidateId}' with token {Leader.TokenNumber}"],
            .. States().Select(state => (string[])["state", state]),
            ["skipped", Status.SkippedTicks == 1 ? "1 tick" : $"{Status.SkippedTicks} ticks"],
        ]);
        if (!Status.IsPaused) lines = [.. lines, "", .. TextTable.Of(TickRows())];
        string[] head = ["LAST RUNS", "ATTEMPT", "STARTED", "DURATION", "CANDIDATE", "RESULT"];
        return [.. lines, "", .. Status.Runs.Count == 0 ? ["no runs yet"] : TextTable.Of([head, .. Status.Runs.Select(RunRow)])];
    }

    public JsonObject Values() => new()
    {
        ["job"] = Job,
        ["expression"] = Status.Expression,
        ["timeZone"] = Status.TimeZone,
        ["leader"] = Leader?.CandidateId,
        ["token"] = Leader?.TokenNumber,
        ["paused"] = Status.IsPaused,
        ["overdue"] = IsOverdue,
        ["failing"] = Condition.IsFailing,
        ["runRequested"] = Status.IsRunRequested,
        ["skippedTicks"] = Status.SkippedTicks,
        ["nextAttempt"] = Status.NextAttempt is { } retry ? Tick.Format(retry) : null,
        ["nextTicks"] = new JsonArray([.. NextTicks().Select(tick => (JsonNode)Tick.Format(tick))]),
        ["runs"] = new JsonArray([.. Status.Runs.Select(Values)]),
    };

    private static JsonObject Values(JobRun run) => new()
    {
        ["tick"] = Tick.Format(run.Tick.Time),
        ["attempt"] = run.Tick.Attempt,
        ["manual"] = run.IsManual,
        ["candidate"] = run.CandidateId,
        ["started"] = Tick.Format(run.Started),
        ["durationSeconds"] = run.Duration?.TotalSeconds,
        ["result"] = NameOf(run.Result),
        ["error"] = run.Error,
    };

    private IEnumerable<DateTimeOffset> NextTicks() => Status.GetNextTicks().Take(TicksShown);

    private List<string> States()
    {
        List<string> states = [];
        if (Status.IsPaused) states.Add("paused; --resume ends the pause");
        if (IsRunning) states.Add($"running for {Length(Now - Status.Runs[0].Started)}");
        if (IsOverdue && JobStatus.InstantOf(Condition.Due) is { } due)
            states.Add($"overdue by {Length(Now - due)}{(IsRunning ? ", because runs do not overlap" : "")}");
        if (Condition.IsFailing) states.Add("failing: the last run that ended has not succeeded");
        if (Status.NextAttempt is { } retry && !Status.IsPaused)
            states.Add($"attempt {Status.Runs[0].Tick.Attempt + 1} of the last tick is due at {Tick.Format(retry)}");
        if (Status.IsRunRequested) states.Add("a run is requested");
        if (Condition.IsInFuture(Now.ToUnixTimeMilliseconds()))
            states.Add($"no tick starts until {Tick.Format(Cursor)}, because a clock was ahead; check the clocks, then use --reset");
        return states is [] ? ["waiting for the next tick"] : states;
    }

    private string[][] TickRows() => Timetable.FindZone(Status.TimeZone, out _) is { } zone && zone != TimeZoneInfo.Utc
        ? [["NEXT TICKS", Status.TimeZone], .. NextTicks().Select(tick => (string[])[Tick.Format(tick), Local(tick, zone)])]
        : [["NEXT TICKS"], .. NextTicks().Select(tick => (string[])[Tick.Format(tick)])];

    private string[] RunRow(JobRun run) =>
    [
        Tick.Format(run.Tick.Time),
        $"{run.Tick.Attempt}",
        Tick.Format(run.Started.AddMilliseconds(-run.Started.Millisecond)),
        run.Duration is { } duration ? Length(duration) : "-",
        run.CandidateId,
        (run.Result == RunResult.Running && !IsRunning ? "unknown: its leadership has ended" : NameOf(run.Result))
            + (run.Error is null ? "" : $": {run.Error}")
            + (run.IsManual ? " (manual)" : ""),
    ];

    private static string NameOf(RunResult result) => result.ToString().ToLowerInvariant();

    private static string Local(DateTimeOffset tick, TimeZoneInfo zone) =>
        tick.ToOffset(TimeSpan.FromMinutes(ZoneFile.OffsetsOf(zone)(tick.ToUnixTimeMilliseconds()) / TimeSpan.MillisecondsPerMinute))
            .ToString("ddd yyyy-MM-dd HH:mm:ss zzz", CultureInfo.InvariantCulture);

    private static string Length(TimeSpan length) => length switch
    {
        { TotalMinutes: < 1 } => $"{Math.Max(0, length.TotalSeconds):0.00} s",
        { TotalHours: < 1 } => $"{length.Minutes} min {length.Seconds} s",
        { TotalDays: < 1 } => $"{length.Hours} h {length.Minutes} min",
        _ => $"{length.Days} d {length.Hours} h",
    };
}
