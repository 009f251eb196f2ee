using System.Text.Json;
using System.Text.Json.Serialization;

namespace Tenure.Simulator.Audits;

/// <summary>
/// A job's record as 8227fb2 reads and writes it: other fields are dropped, and other reasons and states are refused. It
/// leaves out jitter, reruns and cancellations, which the application does not use. Instants are milliseconds of Unix time.
/// </summary>
internal sealed record OldRecord(
    string Expression, string TimeZone, long Token, long Cursor, long? Next, long Skipped, long? RetryAt, bool IsPaused,
    long? ResumedAt, bool IsRequested, OldRun[] Runs, long? SucceededAt = null, string? Set = null, string? Name = null,
    bool IsRemoved = false, OldRival? Rival = null, OldBacklog? Backlog = null, Dictionary<OldReason, long>? SkipCounts = null,
    OldSkip[]? SkippedRanges = null, long[]? FailedTicks = null)
{
    public const int MaxRuns = 20;
    public const int MaxRanges = 10;

    [JsonIgnore]
    public OldRun? Last => Runs.FirstOrDefault();

    [JsonIgnore]
    public bool IsRunning => Last?.Status == OldStatus.Running;

    private static ReadOnlySpan<byte> Format => "schedule 1\n"u8;

    private bool IsValid =>
        Runs.Length <= MaxRuns && Runs.All(run => Enum.IsDefined(run.Status) && run.Stops < run.Attempt)
        && (RetryAt is null || Last?.Status is OldStatus.Failed or OldStatus.Interrupted)
        && SkippedRanges is null or { Length: <= MaxRanges }
        && SkippedRanges?.All(range => range.Count > 0 && Enum.IsDefined(range.Reason)) != false
        && Backlog?.Ticks.All(tick => tick <= Backlog.Until) != false;

    /// <exception cref="JsonException">8227fb2 would refuse the content.</exception>
    public static OldRecord Read(ReadOnlySpan<byte> content) =>
        content.StartsWith(Format)
        && JsonSerializer.Deserialize(content[Format.Length..], OldJson.Default.OldRecord) is { IsValid: true } record
            ? record
            : throw new JsonException("The record has an unknown format, or breaks a limit.");

    public byte[] ToBytes() => [.. Format, .. JsonSerializer.SerializeToUtf8Bytes(this, OldJson.Default.OldRecord)];
}

internal sealed record OldRun(
    long Tick, int Attempt, bool IsManual, string Runner, long Started, long? Ended, OldStatus Status, string? Error,
    bool IsStopped = false, int Stops = 0);

internal sealed record OldRival(
    string Expression, string TimeZone, string? Set, string Runner, long At, bool IsAcknowledged, long? Since = null);

internal sealed record OldBacklog(long[] Ticks, long Until);

internal sealed record OldSkip(OldReason Reason, long First, long Last, int Count);

internal enum OldStatus
{
    Running,
    Succeeded,
    Failed,
    Interrupted,
}

internal enum OldReason
{
    Missed,
    Paused,
    StillRunning,
    ScheduleChanged,
    Removed,
    RecordLost,
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true,
    UseStringEnumConverter = true)]
[JsonSerializable(typeof(OldRecord))]
internal sealed partial class OldJson : JsonSerializerContext;
