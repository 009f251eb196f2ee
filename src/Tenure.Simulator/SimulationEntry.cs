using Tenure.Simulator.Audits;
using Tenure.Simulator.CrashPoints;
using Tenure.Simulator.CrashPoints.Fences;
using Tenure.Simulator.Groups;
using Tenure.Simulator.Load;
using Tenure.Simulator.Records;
using Tenure.Simulator.Schedules;
using Tenure.Simulator.Search;
using Tenure.Simulator.Takeovers;
using Tenure.Simulator.World;

namespace Tenure.Simulator;

/// <summary>The entry point for programs that load the simulator in a separate context, and so cannot use its types.</summary>
public static class SimulationEntry
{
    /// <summary>Runs a seed of a simulation, or a search until a property is broken.</summary>
    /// <param name="words">The name of the simulation, or <c>search</c> and the name of a search.</param>
    /// <param name="seed">A search ignores it.</param>
    /// <returns>An empty text after a success. Otherwise the checker's name, a vertical bar, and what the checker found.</returns>
    public static string Run(string[] words, ulong seed)
    {
        Violation? violation = words switch
        {
            ["cluster"] => Simulation.Run(new SimulationOptions(seed)).Violation,
            ["load"] => LoadSimulation.Run(seed).Violation,
            ["records"] => RecordSimulation.Run(seed).Violation,
            ["schedules"] => ScheduleSimulation.Run(seed).Violation,
            ["audits"] => AuditSimulation.Run(seed).Violation,
            ["groups"] => GroupSimulation.Run(seed).Violation,
            ["takeovers"] => TakeoverSimulation.Run(seed).Violation,
            ["search", var what] => Searches.Run(what).Select(result => result.Violation).FirstOrDefault(found => found is not null),
            ["crash-points"] => SearchCrashPoints(),
            _ => throw new ArgumentException($"The simulator has no '{string.Join(' ', words)}'.", nameof(words)),
        };
        return violation is null ? "" : $"{violation.Checker}|{violation.Text}";
    }

    /// <summary>These small limits are enough to find all known mistakes.</summary>
    private static Violation? SearchCrashPoints()
    {
        CrashPointReport report = CrashPointSearch.Run(new CrashPointOptions { Steps = 8, Bound = 2, RecoveryBound = 1 });
        if (report.Violation is { } found) return new(found.Checker, $"{found.Text} {found.Story}");
        return FenceCrashSearch.Run(bound: 4).Violation is { } wrong ? new(FenceCrashSearch.Checker, wrong) : null;
    }
}
