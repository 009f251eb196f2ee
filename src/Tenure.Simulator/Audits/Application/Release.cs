using System.Collections.Immutable;

namespace Tenure.Simulator.Audits;

/// <summary>One version of the application.</summary>
/// <param name="Jobs">The declared jobs, by their first names.</param>
internal sealed record Release(ImmutableSortedDictionary<string, MinuteSchedule> Jobs)
{
    /// <summary>Whether each job and the source have their second name, and state the first as the former one.</summary>
    public bool IsRenamed { get; init; }

    /// <summary>Whether a bug makes the source return an empty list.</summary>
    public bool FindsNoTenants { get; init; }

    public static string SecondName(string first) => $"new-{first}";

    public string NameOf(string first) => IsRenamed ? SecondName(first) : first;

    public string? FormerNameOf(string first) => IsRenamed ? first : null;

    public override string ToString() => string.Join(", ", Jobs.Select(job => $"{NameOf(job.Key)} {job.Value}"))
        + (FindsNoTenants ? " (finds no tenants)" : "");
}
