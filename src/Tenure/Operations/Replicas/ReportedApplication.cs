using System.Text.Json.Serialization;

namespace Tenure.Replicas;

/// <summary>What one host has of an application, for the page of a host without that code. It is a stored format.</summary>
/// <param name="Works">Its groups, elections and jobs.</param>
/// <param name="IsComplete">False if the record has no room for all of them.</param>
/// <param name="Findings">The problems of its jobs that their records do not show.</param>
internal sealed record ReportedApplication(ReportedWork[] Works, bool IsComplete, ReportedFinding[] Findings)
{
    /// <summary>Only in the stored form: the position of an earlier entry with the same works, which this one then leaves out.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? SameAs { get; init; }

    public ReportedApplication WithAtMost(int items) =>
        new([.. Works.Take(items)], IsComplete && Works.Length <= items, [.. Findings.Take(items)]);
}

/// <param name="Kind">A reader ignores one that it does not know.</param>
/// <param name="IsEnabled">False if the host's configuration switches it off.</param>
internal sealed record ReportedWork(string Name, string Kind, bool IsEnabled)
{
    public const string Group = "group";
    public const string Election = "election";
    public const string Job = "job";
    public const string TenantJob = "tenant-job";
}

/// <param name="Job">The job's election.</param>
/// <param name="IsInvalid">Whether its schedule was rejected. Otherwise it is overdue.</param>
internal sealed record ReportedFinding(string Job, bool IsInvalid, string Message);
