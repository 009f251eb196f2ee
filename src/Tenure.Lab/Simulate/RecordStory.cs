using System.Text.Json.Nodes;
using Tenure.Cli;
using Tenure.Cli.Output;
using Tenure.Simulator;
using Tenure.Simulator.Audits;
using Tenure.Simulator.Groups;
using Tenure.Simulator.Records;
using Tenure.Simulator.Schedules;
using Tenure.Simulator.Takeovers;

namespace Tenure.Lab.Simulate;

/// <summary>A simulation on a store of records, and the option that selects it.</summary>
internal sealed record RecordStory(string Option, string Subject, Func<ulong, Action<string>?, SimulationResult> Run)
{
    public static IReadOnlyList<RecordStory> All { get; } =
    [
        new("--records", "an election on a versioned record", RecordSimulation.Run),
        new("--schedules", "the replicas of a scheduled job", ScheduleSimulation.Run),
        new("--audits", "an audited application with scheduled jobs", AuditSimulation.Run),
        new("--groups", "the members of a group of partitions", GroupSimulation.Run),
        new("--takeovers", "the fast takeover", TakeoverSimulation.Run),
    ];

    /// <summary>Runs one seed, and prints each write, fault and leadership.</summary>
    public int Print(ulong seed, bool json) =>
        Run(seed, line => Report.Line(json, line, new JsonObject { ["text"] = line })).Violation is { } violation
            ? throw new CommandFailedException($"seed {seed} broke a guarantee: {violation.Checker}: {violation.Text}")
            : ExitCode.Done;
}
