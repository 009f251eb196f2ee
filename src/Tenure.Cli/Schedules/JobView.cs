using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Tenure.Cli.Output;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.Cli.Schedules;

/// <summary>What <c>tenure schedule</c> shows of a job, as lines or as JSON.</summary>
/// <param name="Now">By the clock of this machine.</param>
internal sealed record JobView(JobStatus Status, LeaderInfo? Leader, DateTimeOffset Now)
{
    private const int TicksShown = 5;

    /// <summary>The runs to show, the newest first.</summary>
    public IReadOnlyList<JobRun> Runs { get; init; } = Status.Runs;

    public string? Set => Status.State.Set;

    /// <summary>No new tick starts at or before this instant.</summary>
    public DateTimeOffset Cursor => DateTimeOffset.FromUnixTimeMilliseconds(Status.State.Cursor);

    public bool IsRunning => Verdict.IsRunning;

    private JobSnapshot Job => Status.Snapshot;

    private JobVerdict Verdict => Job.Verdict;

    public static JobView OfOne(JobStatus status, LeaderInfo? leader, DateTimeOffset now) =>
        new(new JobStatus(status.Snapshot.At(now).WithLeader(new(leader?.CandidateId))), leader, now);

    /// <summary>A list reads the leader only of a job that runs, and has put it into the snapshot.</summary>
    public static JobView InList(JobSnapshot job, DateTimeOffset now) => new(new JobStatus(job.At(now)), Leader: null, now);

    public IEnumerable<string> Lines()
    {
        List<string> lines = [.. TextTable.Of([.. Facts()])];
        if (Status.NextTick is not null) lines.AddRange(["", .. TextTable.Of(TickRows())]);
        if (Status.LostTicks.Count > 0)
            lines.AddRange(["", "TICKS WHOSE EFFECTS THE DATABASE HAS LOST, for `tenure repair`", .. Status.LostTicks.Select(Tick.Format)]);
        if (Status.FailedTickCount > 0)
            lines.AddRange(["", .. TextTable.Of([["FAILED TICKS", "UNTIL", "TICKS", "STATE"], .. Status.FailedRanges.Select(FailedRow)])]);
        if (Status.Skips.Count > 0)
            lines.AddRange(["", .. TextTable.Of([["LAST SKIPS", "UNTIL", "TICKS", "REASON"], .. Status.Skips.Select(SkipRow)])]);
        if (Job.HasTenants) return lines;
        string[] head = ["LAST RUNS", "ATTEMPT", "STARTED", "DURATION", "CANDIDATE", "RESULT"];
        return [.. lines, "", .. Runs.Count == 0 ? ["no runs yet"] : TextTable.Of([head, .. Runs.Select(RunRow)])];
    }

    /// <summary>The job's line in a list.</summary>
    public string[] Row() =>
    [
        Job.Label,
        Set ?? "-",
        Status.TimeZone == Timetable.Utc ? Status.Expression : $"{Status.Expression} in {Status.TimeZone}",
        Status.IsPaused ? "paused" : Format(Status.NextTick) ?? "-",
        .. Runs is [var last, ..]
            ? (string[])[Tick.Format(last.Tick.Time), IsAbandoned(last) ? "unknown" : ResultOf(last)]
            : ["-", "-"],
        string.Join(", ", Problems().DefaultIfEmpty("-")),
    ];

    /// <summary>The job's object in a list.</summary>
    public JsonObject Summary() => new()
    {
        ["job"] = Status.Name,
        ["election"] = Status.Election,
        ["set"] = Set,
        ["tenant"] = Job.Tenant,
        ["version"] = Status.Version,
        ["expression"] = Status.Expression,
        ["timeZone"] = Status.TimeZone,
        ["paused"] = Status.IsPaused,
        ["problems"] = new JsonArray([.. Problems()]),
        ["failedTickCount"] = Status.FailedTickCount,
        ["nextTick"] = Format(Status.NextTick),
        ["lastRun"] = Runs is [var last, ..] ? Values(last) : null,
    };

    public JsonObject Values()
    {
        JsonObject values = Summary();
        values["leader"] = Leader?.CandidateId;
        values["token"] = Leader?.TokenNumber;
        values["overdue"] = Verdict.IsOverdue;
        values["failing"] = Verdict.IsFailing;
        values["runRequested"] = Status.IsRunRequested;
        values["skippedTicks"] = Status.SkippedTicks;
        values["skippedByReason"] = new JsonObject(
            Status.SkippedByReason.Select(count => KeyValuePair.Create(NameOf(count.Key), (JsonNode?)count.Value)));
        values["skips"] = new JsonArray([.. Status.Skips.Select(Values)]);
        values["lostTicks"] = new JsonArray([.. Status.LostTicks.Select(Tick.Format)]);
        values["failedTicks"] = new JsonArray([.. Status.FailedTicks.Select(Tick.Format)]);
        values["failedRanges"] = new JsonArray([.. Status.FailedRanges.Select(Values)]);
        values["pendingReruns"] = new JsonArray([.. Status.PendingReruns.Select(Tick.Format)]);
        values["nextAttempt"] = Format(Status.NextAttempt);
        values["nextTicks"] = new JsonArray([.. NextTicks().Select(Tick.Format)]);
        values["runs"] = new JsonArray([.. Runs.Select(Values)]);
        return values;
    }

    private static JsonObject Values(FailedTickRange range) => new()
    {
        ["first"] = Tick.Format(range.First),
        ["last"] = Tick.Format(range.Last),
        ["count"] = range.Count,
        ["inDoubt"] = range.IsInDoubt,
        ["requested"] = range.IsRequested,
    };

    private static JsonObject Values(JobSkip skip) => new()
    {
        ["first"] = Tick.Format(skip.First),
        ["last"] = Tick.Format(skip.Last),
        ["count"] = skip.Count,
        ["reason"] = NameOf(skip.Reason),
    };

    private JsonObject Values(JobRun run)
    {
        JsonObject values = new()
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
        if (run.ErrorMessage is not null) values["errorMessage"] = run.ErrorMessage;
        if (IsAbandoned(run)) values["abandoned"] = true;
        if (run.IsCancellationRequested) values["cancelled"] = true;
        if (run.Tick.IsRerun) values["rerun"] = true;
        return values;
    }

    private IEnumerable<string[]> Facts()
    {
        yield return ["job", Job.Label];
        if (Status.Election != Status.Name) yield return ["election", Status.Election];
        if (Set is not null) yield return ["set", Set];
        yield return ["schedule", $"{Status.Expression} in {Status.TimeZone}"];
        yield return ["version", $"{Status.Version}, for --expect"];
        if (Status.FailedTickCount > 0)
            yield return ["failed", $"{Figures.Count(Status.FailedTickCount, "tick")}, for --run-failed, --run-again or --dismiss"];
        if (Job.HasTenants)
        {
            yield return ["state", Status.IsPaused ? "paused for all tenants; --resume ends the pause" : "runs for each tenant"];
            yield break;
        }

        string nobody = Set is null ? "nobody, so no tick starts" : "nobody; a job of a set has one only around a run";
        yield return ["leader", Leader is null ? nobody : $"'{Leader.CandidateId}' with token {Leader.TokenNumber}"];
        foreach (string state in States()) yield return ["state", state];
        string reasons = string.Join(", ", Status.SkippedByReason.Select(count => $"{count.Value} {InWords(count.Key)}"));
        yield return ["skipped", Figures.Count(Status.SkippedByReason.Values.Sum(), "tick") + (reasons == "" ? "" : $": {reasons}")];
    }

    private IEnumerable<string> Problems()
    {
        if (Verdict.IsOverdue) yield return "overdue";
        if (Verdict.IsFailing) yield return "failing";
        else if (Status.FailedTickCount > 0) yield return "failed-ticks";
        if (Verdict.HasConflict) yield return "conflict";
        if (Verdict.IsInFuture) yield return "clock";
        if (Verdict.HasLostEffects) yield return "lost-ticks";
    }

    private bool IsAbandoned(JobRun run) => run.Result == RunResult.Running && Verdict.IsRunAbandoned;

    private IEnumerable<DateTimeOffset> NextTicks() => Status.GetNextTicks().Take(TicksShown);

    private List<string> States()
    {
        List<string> states = [];
        bool isHeld = Status is { IsPaused: true, State.SharedPause.IsHeld: true };
        if (Status.IsPaused) states.Add(isHeld ? $"paused with all tenants of '{Job.Source}'" : "paused; --resume ends the pause");
        if (Status.SkippedByPause(Now) is { } skipped)
            states.Add($"the pause has skipped {Figures.Count(skipped.Count, "tick")} since {RunText.Instant(skipped.First)}");
        if (IsRunning) states.Add($"running for {Length(Now - Status.Runs[0].Started)}");
        if (IsRunning && Status.Runs[0].IsCancellationRequested) states.Add("the run is cancelled, but has not ended yet");
        if (Verdict.Lateness is { } late) states.Add(Describe(late));
        if (Verdict.IsFailing) states.Add("failing: the last run that ended has not succeeded");
        if (JobStatus.InstantOf(Status.State.RetryAt) is { } retry && !Status.IsPaused)
            states.Add($"attempt {Status.Runs[0].Tick.Attempt + 1} of the last tick is due at {Tick.Format(retry)}");
        if (Status.State.IsRetryPaused) states.Add("the pause holds back the retry of the last tick; --run-now starts it");
        if (Status.IsRunRequested) states.Add("a run is requested");
        states.AddRange(Status.PendingReruns.Select(tick => $"{Tick.Format(tick)} waits to run again"));
        if (Status.State.DroppedTick is { } dropped)
            states.Add($"the schedule has changed, and left a period without a tick; --run-again {RunText.Instant(dropped)} runs it");
        if (Status.State.RepeatedTick is { } earlier)
            states.Add($"the new schedule's next tick repeats the period of {RunText.Instant(earlier)}; an atomic job skips it");
        if (Verdict.HasRival && Status.State.Rival is { } rival)
        {
            string set = rival.Set is null ? "" : $" of the set '{rival.Set}'";
            states.Add($"conflict: '{rival.Runner}'{set} has this job with '{rival.Expression}' in {rival.TimeZone}");
        }

        if (Verdict.IsInFuture)
            states.Add($"no tick starts until {Tick.Format(Cursor)}, because a clock was ahead; correct it, and use `tenure repair`");
        if (Status.State.EarlyTicks is { } early) states.Add($"skips what a wrong clock has run early: {RunText.Ticks(early)}");
        if (states is []) states.Add(Status.NextTick is null ? "runs only by hand, with --run-now" : "waiting for the next tick");
        return states;
    }

    private string Describe(Lateness late)
    {
        string? cause = late.Cause switch
        {
            LatenessCause.LongRun => "runs do not overlap",
            LatenessCause.Retry => $"{late.Explanation} (--retry-delay, --retry-until-next-tick)",
            _ => late.Explanation,
        };
        return $"overdue by {Length(Now - DateTimeOffset.FromUnixTimeMilliseconds(late.Since))}"
            + (cause is null ? "" : $", because {cause}");
    }

    private string[][] TickRows() => TimeZones.OfRecord(Status.TimeZone) is { } zone && zone != TimeZoneInfo.Utc
        ? [["NEXT TICKS", Status.TimeZone], .. NextTicks().Select(tick => (string[])[Tick.Format(tick), Local(tick, zone)])]
        : [["NEXT TICKS"], .. NextTicks().Select(tick => (string[])[Tick.Format(tick)])];

    private string[] RunRow(JobRun run) =>
    [
        Tick.Format(run.Tick.Time),
        $"{run.Tick.Attempt}",
        Tick.Format(run.Started.AddMilliseconds(-run.Started.Millisecond)),
        run.Duration is { } duration ? Length(duration) : "-",
        run.CandidateId,
        (IsAbandoned(run) ? RunText.Abandoned : ResultOf(run))
            + (run.Error is null or RunText.Cancellation ? "" : $": {run.Error}")
            + (run.ErrorMessage is null ? "" : $": {run.ErrorMessage}")
            + (run.IsManual && !run.Tick.IsRerun ? " (manual)" : "")
            + (run.Tick.IsRerun ? " (rerun)" : ""),
    ];

    private static string[] FailedRow(FailedTickRange range) =>
    [
        Tick.Format(range.First),
        Tick.Format(range.Last),
        $"{range.Count}",
        range.IsRequested ? "waits to run again" : range.IsInDoubt ? "in doubt: another run may have done the work" : "undone",
    ];

    private static string[] SkipRow(JobSkip skip) =>
        [Tick.Format(skip.First), Tick.Format(skip.Last), $"{skip.Count}", InWords(skip.Reason)];

    private static string? Format(DateTimeOffset? instant) => instant is { } known ? Tick.Format(known) : null;

    private static string InWords(TickSkipReason reason) => RunText.Reason((SkipReason)reason);

    private static string NameOf(TickSkipReason reason) => JsonNamingPolicy.CamelCase.ConvertName(reason.ToString());

    private static string ResultOf(JobRun run) =>
        run is { IsCancellationRequested: true, Result: RunResult.Failed or RunResult.Interrupted } ? "cancelled" : NameOf(run.Result);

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
