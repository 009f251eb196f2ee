using System.Reflection;
using Tenure.Mutants.Catalog;

namespace Tenure.Mutants.Hunting;

/// <summary>
/// The part of the simulator that a hunt runs, as words that the tool can pass to another process. The simulator's
/// entry point returns an empty text, or the checker and what it found, separated by a bar.
/// </summary>
internal sealed record Proof(string[] Words)
{
    private const string Entry = "Tenure.Simulator.SimulationEntry";

    /// <summary>Returns null if the simulator has no such proof.</summary>
    public static Proof? For(Finder finder) => finder switch
    {
        SimulatorFinder => new(["cluster"]),
        LoadSimulatorFinder => new(["load"]),
        RecordSimulatorFinder => new(["records"]),
        ScheduleSimulatorFinder => new(["schedules"]),
        AuditSimulatorFinder => new(["audits"]),
        GroupSimulatorFinder => new(["groups"]),
        TakeoverSimulatorFinder => new(["takeovers"]),
        SearchFinder search => new(["search", search.What]),
        CrashPointsFinder => new(["crash-points"]),
        _ => null,
    };

    /// <summary>Whether the hunt runs the proof with many seeds.</summary>
    public bool HasSeeds => Words is not ["search" or "crash-points", ..];

    /// <summary>Runs the proof once.</summary>
    public string Run(Assembly simulator, ulong seed)
    {
        MethodInfo run = simulator.GetType(Entry)?.GetMethod("Run") ?? throw new BadInputException($"the simulator has no {Entry}");
        try
        {
            return (string)run.Invoke(null, [Words, seed])!;
        }
        catch (TargetInvocationException exception)
        {
            return $"exception|{exception.InnerException}";
        }
    }
}
