namespace Tenure.Dashboard;

/// <summary>What a run has thrown, logged and reported.</summary>
internal sealed record OutputRow(
    string? StackTrace, IReadOnlyList<LogLineRow> Lines, long OmittedLines, double? Progress, string? ProgressText, string? TraceId);

internal sealed record LogLineRow(DateTimeOffset Time, string Level, string Category, string Message);
