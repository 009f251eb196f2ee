using System.Text.Json;

namespace Tenure.Protocols.Schedules;

/// <summary>The output of a job's last runs, the newest first. It is stored as the line <c>output 1</c> and one JSON object.</summary>
internal sealed record OutputPage(IReadOnlyList<OutputEntry> Entries)
{
    /// <summary>The key of the record in the job's election.</summary>
    public const string Key = "schedule-output";

    /// <summary>In bytes of JSON. Two of the largest entries fit, so a run never displaces the last failed tick.</summary>
    public const int MaxSize = 64_000;

    private const int MaxFailures = 5;
    private const int MaxSuccesses = 2;

    public static readonly OutputPage Empty = new([]);

    private static ReadOnlySpan<byte> FirstLine => "output 1\n"u8;

    /// <summary>Returns null if the content is damaged, or has another format.</summary>
    public static OutputPage? Read(ReadOnlySpan<byte> content) =>
        ScheduleJson.Read(content, FirstLine, ScheduleJson.Default.OutputPage) is { } page && page.Entries.All(IsValid) ? page : null;

    public byte[] Write() => [.. FirstLine, .. JsonSerializer.SerializeToUtf8Bytes(this, ScheduleJson.Default.OutputPage)];

    public OutputEntry? Find(RunState run) => Entries.FirstOrDefault(entry => entry.Run.IsSameRun(run));

    /// <summary>Adds or replaces a run's output. Returns null if its final output is already stored.</summary>
    /// <param name="output">It is always kept.</param>
    /// <param name="job">The job's record during the run. The output of older runs that it no longer names is dropped.</param>
    public OutputPage? With(OutputEntry output, ScheduleState job)
    {
        if (Find(output.Run) is { Run.Status: not RunStatus.Running }) return null;
        ILookup<bool, OutputEntry> bySuccess = Entries
            .Where(entry => !entry.Run.IsSameRun(output.Run) && IsListed(entry.Run))
            .ToLookup(entry => entry.Run.Status == RunStatus.Succeeded);

        // Failures that a retry has made good must not displace the last attempt of a tick that stays failed.
        IEnumerable<OutputEntry> failures = bySuccess[false]
            .Where(entry => FailedTicks.Find(job, entry.Run.Tick) is not null)
            .DistinctBy(entry => entry.Run.Tick)
            .Union(bySuccess[false]);

        List<OutputEntry> kept = [output];
        int room = MaxSize - SizeOf(output);
        foreach (OutputEntry entry in failures.Take(MaxFailures).Concat(bySuccess[true].Take(MaxSuccesses)))
        {
            room -= SizeOf(entry);
            if (room >= 0) kept.Add(entry);
        }

        return new OutputPage([.. kept.OrderByDescending(entry => entry.Run.Started)]);

        // A former leader does not know the runs after its own.
        bool IsListed(RunState run) =>
            run.Started > output.Run.Started || job.Runs.Any(run.IsSameRun) || FailedTicks.Find(job, run.Tick) is not null;
    }

    private static int SizeOf(OutputEntry entry) => new OutputPage([entry]).Write().Length;

    private static bool IsValid(OutputEntry? entry) =>
        entry is { OmittedLines: >= 0, Progress: null or (>= 0 and <= 1) }
        && ScheduleFormat.IsValid(entry.Run)
        && entry.Lines.All(line => line is { Time: >= 0 and <= ScheduleFormat.MaxInstant, Level: >= 0 and <= OutputLine.MaxLevel });
}

/// <summary>The output of one run. If its process has died, its status stays <see cref="RunStatus.Running"/>.</summary>
internal sealed record OutputEntry(
    RunState Run,
    string? StackTrace,
    IReadOnlyList<OutputLine> Lines,
    long OmittedLines,
    double? Progress,
    string? ProgressText,
    string? TraceId);

/// <summary>A line of a run's log. The levels have the numbers of .NET's <c>LogLevel</c>.</summary>
internal sealed record OutputLine(long Time, int Level, string Category, string Message)
{
    public const int MaxLevel = 5;
}
