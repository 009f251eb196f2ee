using System.Text.Json.Serialization;

namespace Tenure.Dashboard;

/// <summary>One page of the list of jobs.</summary>
/// <param name="Total">How many jobs there are in all.</param>
/// <param name="Found">How many of them match the search and the filter. Folded tenants count as one.</param>
/// <param name="Problems">How many of all jobs have a problem, or failed ticks.</param>
/// <param name="Running">How many of all jobs run.</param>
/// <param name="Paused">How many of all jobs are paused.</param>
internal sealed record JobPage(int Total, int Found, int Problems, int Running, int Paused)
{
    public static readonly JobPage Empty = new(0, 0, 0, 0, 0);

    /// <summary>Whether there are more records than were searched.</summary>
    public bool IsTruncated { get; init; }

    /// <summary>How many jobs have tenants. The other counts have a job for each of those tenants instead.</summary>
    public int TenantJobs { get; init; }

    /// <summary>What each filter lets pass, by its name.</summary>
    public IReadOnlyDictionary<string, JobCount> Counts { get; init; } = new Dictionary<string, JobCount>();

    public int TenantProblems => TenantsWithProblems.Count;

    [JsonIgnore]
    public IReadOnlyList<string> TenantsWithProblems { get; init; } = [];

    public long FailedTicks { get; init; }

    /// <summary>Whether a job that the search finds has a failed tick, or one that waits for its retry.</summary>
    public bool HasFailures { get; init; }

    public IReadOnlyList<JobRow> Rows { get; init; } = [];
}

/// <param name="Jobs">Those without tenants.</param>
/// <param name="Tenants">Each counts once, in however many jobs it is.</param>
internal sealed record JobCount(int Jobs, int Tenants);
