using System.Text.Json.Serialization;
using Tenure.Dashboard;

namespace Tenure.Replicas;

/// <summary>What only one host knows about itself. It is a stored format.</summary>
/// <param name="Id">Identifies the host, because names need not be unique.</param>
/// <param name="Names">The ids of its candidates, without their addresses. Usually they all have the same one.</param>
/// <param name="ProblemCount">Also counts the problems for which the record has no room.</param>
/// <param name="WantsMessages">Whether its page lets all replicas store the messages of exceptions.</param>
internal sealed record ReplicaReport(
    Guid Id,
    string[] Names,
    string Application,
    string Version,
    string TenureVersion,
    DateTimeOffset Started,
    int ProblemCount,
    ReportedProblem[] Problems,
    ReportedLeadership[] Leaderships,
    RefusedRow[] Refused,
    bool WantsMessages)
{
    public const int MaxItems = 100;

    /// <summary>Null unless the list is that of an application.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ReportedApplication? Declares { get; init; }

    /// <summary>The elections that it leads or waits for. An earlier version leaves this and the next two null in all reports.</summary>
    public ReportedCandidacy[]? Candidacies { get; init; }

    public bool? IsTakenOut { get; init; }

    /// <summary>False if it only observes, or only shows the page.</summary>
    public bool? HasWork { get; init; }

    /// <summary>Nothing reads it, but version 0.1.1365 takes a list for damaged if a report lacks it.</summary>
    public string[] FailedJobs { get; } = [];

    public ReplicaReport WithAtMost(int items) => this with
    {
        Names = [.. Names.Take(Math.Max(1, items))],
        Problems = [.. Problems.Take(items)],
        Leaderships = [.. Leaderships.Take(items)],
        Candidacies = Candidacies?.Take(items).ToArray(),
        Refused = [.. Refused.Take(items)],
        Declares = Declares?.WithAtMost(items),
    };

    /// <summary>Messages do not count, because some contain a duration, and would cause a write at each poll.</summary>
    public bool HasSameState(ReplicaReport other) =>
        Problems.Select(KeyOf).SequenceEqual(other.Problems.Select(KeyOf))
        && Leaderships.SequenceEqual(other.Leaderships)
        && IsTakenOut == other.IsTakenOut
        && Refused.SequenceEqual(other.Refused)
        && (Declares?.Findings ?? []).SequenceEqual(other.Declares?.Findings ?? []);

    /// <summary>Whether the report has a name, and no null in its lists. The serializer does not check the elements of arrays.</summary>
    public bool IsValid()
    {
        object?[] items = [.. Names, .. Problems, .. Leaderships, .. Refused, .. Declares?.Works ?? [], .. Declares?.Findings ?? []];
        return Names.Length > 0 && items.Concat(Candidacies ?? []).All(item => item is not null);
    }

    private static (string, string, bool) KeyOf(ReportedProblem problem) => (problem.Name, problem.Kind, problem.Message is null);
}

/// <param name="Name">The election, group or job set.</param>
/// <param name="Message">Null if it may quote an exception, and the user has not allowed to store that.</param>
internal sealed record ReportedProblem(string Name, string Kind, string? Message);

internal sealed record ReportedCandidacy(string Election, string CandidateId);

internal sealed record ReportedLeadership(string Election, long Token, DateTimeOffset Since);
