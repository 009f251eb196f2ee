using Tenure.Repair;

namespace Tenure;

/// <summary>One problem of an election, a job or a group, and what a repair does about it.</summary>
public sealed class RepairStep
{
    internal RepairStep(RepairTarget target, string name, string problem, string finding, string action)
    {
        Target = target;
        Name = name;
        Problem = problem;
        Finding = finding;
        Action = action;
    }

    internal RepairStep(RepairTarget target, Difference difference, string action)
        : this(target, difference.Election, difference.Kind, difference.Text, action)
    {
    }

    /// <summary>The election, the job or the group. A renamed job has its first name.</summary>
    public string Name { get; }

    /// <summary><c>fence_ahead</c>, <c>tick_ahead</c>, <c>effects_lost</c> or <c>job_unreadable</c>, as in the health check.</summary>
    public string Problem { get; }

    /// <summary>What was found, in words.</summary>
    public string Finding { get; }

    /// <summary>What the repair does, or why it does nothing.</summary>
    public string Action { get; }

    /// <summary>False if the problem remains, usually because it needs one of the <see cref="RepairChoices"/>.</summary>
    public bool CanApply => ApplyAsync is not null;

    internal RepairTarget Target { get; }

    /// <summary>Throws if the login may not make the change. It changes nothing.</summary>
    internal Func<CancellationToken, Task>? CheckAsync { get; init; }

    internal Func<CancellationToken, Task>? ApplyAsync { get; init; }

    /// <summary>Returns the step in one line.</summary>
    public override string ToString() => $"'{Name}': {Finding}. Repair: {Action}.";
}
