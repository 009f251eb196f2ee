namespace Tenure;

/// <summary>What a kind of work adds to its election's health check and to the gauge of problems.</summary>
internal interface IWorkloadMonitor
{
    /// <summary>The kinds of its problems, without <see cref="ElectionProblem.Kinds"/>. The gauge reports 0 for absent ones.</summary>
    IEnumerable<string> ProblemKinds => [];

    /// <summary>Uses only what the process already knows, and waits for no request.</summary>
    WorkloadStatus GetStatus();
}

/// <summary>One reading of an <see cref="IWorkloadMonitor"/>.</summary>
internal sealed record WorkloadStatus(IReadOnlyList<ElectionProblem> Problems)
{
    /// <summary>What this process does, in place of "leads" or "stands by".</summary>
    public string? Role { get; init; }

    /// <summary>The health check and the dashboard show them, but they change neither the status nor the gauge.</summary>
    public IReadOnlyList<ElectionProblem> Warnings { get; init; } = [];

    public IEnumerable<ElectionProblem> ProblemsAndWarnings => Problems.Concat(Warnings);

    /// <summary>Further parts of the health check's description.</summary>
    public IEnumerable<string> Details { get; init; } = [];

    /// <summary>Null unless the backend is an embedded cluster.</summary>
    public MemberList? Members { get; init; }

    /// <summary>Entries for the health check's data. Those without a value are left out.</summary>
    public IEnumerable<(string Key, object? Value)> Data { get; init; } = [];
}
