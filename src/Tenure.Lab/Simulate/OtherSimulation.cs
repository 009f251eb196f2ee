using System.Text.Json.Nodes;
using Tenure.Cli;
using Tenure.Cli.Output;
using Tenure.Simulator;
using Tenure.Simulator.Audits;
using Tenure.Simulator.Groups;
using Tenure.Simulator.Load;
using Tenure.Simulator.Records;
using Tenure.Simulator.Schedules;
using Tenure.Simulator.Takeovers;

namespace Tenure.Lab.Simulate;

/// <summary>A simulation other than the cluster under faults, and the option that selects it.</summary>
internal sealed record OtherSimulation(string Option, string Subject, Func<ulong, Action<string>?, SimulationResult> Run)
{
    public static IReadOnlyList<OtherSimulation> All { get; } =
    [
        new("--load", "a cluster with slow links and too much work", LoadSimulation.Run),
        new("--records", "an election on a versioned record", RecordSimulation.Run),
        new("--schedules", "the replicas of a scheduled job", ScheduleSimulation.Run),
        new("--audits", "an audited application with scheduled jobs", AuditSimulation.Run),
        new("--groups", "the members of a group of partitions", GroupSimulation.Run),
        new("--takeovers", "the fast takeover", TakeoverSimulation.Run),
    ];

    /// <summary>Runs one seed, and prints what happens.</summary>
    public int Print(ulong seed, bool json) =>
        Run(seed, line => Report.Line(json, line, new JsonObject { ["text"] = line })).Violation is { } violation
            ? throw new CommandFailedException($"seed {seed} broke a guarantee: {violation.Checker}: {violation.Text}")
            : ExitCode.Done;
}
