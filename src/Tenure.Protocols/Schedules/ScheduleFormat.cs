using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using System.Text.Unicode;

namespace Tenure.Protocols.Schedules;

/// <summary>How a job's record is stored: the line <c>schedule 1</c>, where 1 is the format, and one JSON object.</summary>
internal static class ScheduleFormat
{
    /// <summary>The key of the record in the job's election.</summary>
    public const string Key = "schedule";

    /// <summary>The start of the year 9000. Instants from 0 to this one can be stored, and a delay can be added to them.</summary>
    public const long MaxInstant = 221_845_392_000_000;

    public const int MaxTextLength = 256;

    /// <summary>The limit of a candidate's name.</summary>
    private const int MaxRunnerLength = 512;

    /// <summary>The limit of a record's content.</summary>
    public const int MaxLength = 128 * 1024;

    /// <summary>Versions up to 0.1.1365 add it to the stored attempt of a rerun.</summary>
    private const int RerunMark = 10_000;

    private static ReadOnlySpan<byte> AnyFormat => "schedule "u8;

    private static ReadOnlySpan<byte> ThisFormat => "schedule 1\n"u8;

    /// <summary>The name of the job's election follows.</summary>
    private static ReadOnlySpan<byte> AliasFormat => "schedule alias 1\n"u8;

    public static byte[] Write(ScheduleState state) => state.AliasOf is { } election
        ? [.. AliasFormat, .. Encoding.UTF8.GetBytes(election)]
        : [.. ThisFormat, .. JsonSerializer.SerializeToUtf8Bytes(FailedTicksFormat.ToStored(state), ScheduleJson.Default.ScheduleState)];

    /// <summary>Returns null if the content cannot be used. The problem then continues a sentence about the record.</summary>
    /// <remarks>A reader that writes the record must pass a parser: see <see cref="FailedTicksFormat"/>.</remarks>
    public static ScheduleState? Read(ReadOnlySpan<byte> content, out string problem, ScheduleParser? parse = null)
    {
        if (content.StartsWith(AliasFormat))
        {
            problem = "is a damaged alias, and was not changed; deploy the job with its FormerName, and then delete the alias";
            string election = Encoding.UTF8.GetString(content[AliasFormat.Length..]);
            return Utf8.IsValid(content) && IsName(election) ? ScheduleState.PointerTo(election) : null;
        }

        problem = !content.StartsWith(AnyFormat) ? "is not the record of a schedule, and was not changed; use another name for the job"
            : !content.StartsWith(ThisFormat) ? "has a format that this version does not know, and was not changed; upgrade Tenure"
            : "is damaged, and was not changed; restore it, or delete it to count the ticks from now";
        ScheduleState? state = ScheduleJson.Read(content, ThisFormat, ScheduleJson.Default.ScheduleState);
        if (state is not null) state = FromStored(state);
        state = state is not null && IsValid(state) ? FailedTicksFormat.FromStored(state, parse) : null;
        return state is not null && HasValidFailures(state) ? state : null;
    }

    /// <summary>Reads the record as a store has it, with its <see cref="RecordHeader"/>. Returns null if it cannot be used.</summary>
    public static ScheduleState? ReadStored(ReadOnlySpan<byte> stored) =>
        RecordHeader.Length(stored) is { } header && stored.Length - header <= MaxLength ? Read(stored[header..], out _) : null;

    private static ScheduleState FromStored(ScheduleState state) => state with
    {
        Runs = [.. state.Runs.Select(Unmark)],
        SkippedRanges = state.SkippedRanges?
            .Select(range => range is { IsEarly: true } ? range with { Reason = SkipReason.RanEarly, IsEarly = false } : range)
            .ToArray(),
    };

    private static RunState Unmark(RunState run) =>
        run is { Attempt: > RerunMark } ? run with { Attempt = run.Attempt - RerunMark, IsRerun = true } : run;

    private static bool IsValid(ScheduleState state) =>
        IsText(state.Expression) && IsText(state.TimeZone) && state.Skipped is >= 0 and <= Skips.MaxCount
        && IsInstant(state.Cursor) && IsInstant(state.Next) && IsInstant(state.RetryAt) && IsInstant(state.ResumedAt)
        && IsInstant(state.SucceededAt) && state.Runs.Count <= ScheduleState.MaxRuns && state.Runs.All(IsValid)
        && (state.RetryAt is null
            || state.Last is { Status: RunStatus.Failed or RunStatus.Interrupted, IsRerun: false })
        && state.NextDelay is >= 0 and <= TimeSpan.MillisecondsPerDay && HasValidSkips(state)
        && IsList(state.Reruns, RunRequests.MaxReruns + 1, IsValid) && (state.Backlog is null || IsValid(state.Backlog))
        && IsList(state.SingleFailedTicks, RangeFolding.MaxSingles, tick => IsInstant(tick)) && IsInstant(state.CreatedAt)
        && IsList(state.FailedRanges, RangeFolding.MaxSize, range => range is not null)
        && IsInstant(state.Uncounted?.After) && IsInstant(state.Uncounted?.UpTo) && IsInstant(state.RetainedSince)
        && IsInstant(state.RemovedAt) && HasValidPauses(state) && (state.Change is null || IsValid(state.Change))
        && IsName(state.Set) && IsName(state.Name) && (state.Rival is null || IsValid(state.Rival)) && HasValidRecovery(state);

    private static bool HasValidFailures(ScheduleState state) => state.FailedRanges is not { } ranges
        || (ranges.All(IsValid) && ranges.Zip(ranges.Skip(1)).All(pair => pair.First.Last < pair.Second.First));

    private static bool IsValid(FailedRange range) => IsInstant(range.First) && IsInstant(range.Last)
        && (range.End is null || (range.First < range.Last && range.Count is > 1 and <= MaxInstant))
        && IsText(range.End?.Schedule?.Expression ?? "") && IsText(range.End?.Schedule?.TimeZone ?? "");

    private static bool HasValidRecovery(ScheduleState state) =>
        IsInstant(state.PauseVersion) && IsInstant(state.SharedPause?.Version) && state.SkippedEarly is >= 0 and <= Skips.MaxCount
        && state is { Commits: not [], Lost: not { Ticks: [] } }
        && IsList(state.Commits, LostEffects.MaxMarks, mark => mark is not null && IsInstant(mark.Tick) && IsInstant(mark.UnrecordedAfter))
        && IsList(state.Lost?.Ticks, LostEffects.MaxTicks, tick => IsInstant(tick))
        && IsList(state.EarlyTicks, EarlyTicks.MaxCount, tick => IsInstant(tick)) && state.EarlyTicks is not [];

    private static bool HasValidSkips(ScheduleState state) =>
        IsList(state.SkippedRanges, Skips.MaxRanges, IsValid)
        && state.SkipCounts?.All(
            count => Enum.IsDefined(count.Key) && count.Value is >= 0 and <= Skips.MaxCount) != false;

    private static bool HasValidPauses(ScheduleState state) => state.Pauses is not { } pauses
        || (IsList(pauses, Pauses.MaxCount, pause => pause is not null && IsInstant(pause.From) && IsInstant(pause.To))
            && pauses.Any(pause => pause.To is null) == state.IsPaused
            && pauses.Any(pause => pause.To is not null) == state.ResumedAt.HasValue);

    private static bool IsValid(LastChange change) =>
        IsText(change.FormerExpression) && IsText(change.FormerTimeZone)
        && IsInstant(change.Repeats?.Earlier) && IsInstant(change.Repeats?.Later) && IsInstant(change.Replaced)
        && IsInstant(change.Expected?.Last) && IsInstant(change.Expected?.Next) && IsText(change.Expected?.TimeZone ?? "");

    private static bool IsValid(SkippedRange? range) =>
        range is { Count: > 0 } && Enum.IsDefined(range.Reason) && IsInstant(range.First) && IsInstant(range.Last);

    private static bool IsValid(Backlog backlog) =>
        IsInstant(backlog.Until) && IsList(backlog.Ticks, Backlog.MaxTicks, tick => tick >= 0 && tick <= backlog.Until);

    private static bool IsValid(RerunState? rerun) =>
        rerun is { Attempt: > 0 and < RerunMark, Stops: >= 0 and <= RunState.MaxStops } && rerun.Stops < rerun.Attempt
        && IsInstant(rerun.Tick) && IsInstant(rerun.Since) && IsInstant(rerun.DueAt);

    private static bool IsList<T>(IReadOnlyList<T>? list, int maxCount, Func<T, bool> isValid) =>
        list is null || (list.Count <= maxCount && list.All(isValid));

    private static bool IsValid(RivalState rival) =>
        IsText(rival.Expression) && IsText(rival.TimeZone) && IsName(rival.Set) && IsName(rival.Runner) && IsInstant(rival.At)
        && IsInstant(rival.Since);

    private static bool IsName(string? name) => name is null || (!string.IsNullOrWhiteSpace(name) && IsText(name, MaxRunnerLength));

    public static bool IsValid(RunState? run) =>
        run is { Attempt: > 0 and < RerunMark, Stops: >= 0, StopsAfter: <= RunState.MaxStops }
        && run.Stops < run.Attempt
        && IsInstant(run.SkipsUntil) && IsInstant(run.AliveAt) && Enum.IsDefined(run.Status) && IsText(run.Runner, MaxRunnerLength)
        && IsText(run.Error ?? "") && IsInstant(run.Tick) && IsInstant(run.Started) && IsInstant(run.Ended);

    private static bool IsInstant(long? instant) => instant is null or >= 0 and <= MaxInstant + (2 * TimeSpan.MillisecondsPerDay);

    public static bool IsText(string text, int maxLength = MaxTextLength) => text.Length <= maxLength && !text.Any(char.IsControl);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true,
    AllowDuplicateProperties = false,
    UseStringEnumConverter = true)]
[JsonSerializable(typeof(ScheduleState))]
[JsonSerializable(typeof(HistoryPage))]
[JsonSerializable(typeof(OutputPage))]
internal sealed partial class ScheduleJson : JsonSerializerContext
{
    /// <summary>Reads the object after a record's first line. Returns null if that line is another, or the object is damaged.</summary>
    public static T? Read<T>(ReadOnlySpan<byte> content, ReadOnlySpan<byte> firstLine, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return content.StartsWith(firstLine) ? JsonSerializer.Deserialize(content[firstLine.Length..], type) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
