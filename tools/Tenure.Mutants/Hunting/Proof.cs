using System.Reflection;
using Tenure.Mutants.Catalog;

namespace Tenure.Mutants.Hunting;

/// <summary>
/// The part of the simulator that a hunt runs, as words that the tool can pass to another process: an entry point and
/// its arguments. Each entry point returns an empty text, or the checker and what it found, separated by a bar.
/// </summary>
internal sealed record Proof(string[] Words)
{
    private const string Simulation = "Tenure.Simulator.SimulationEntry";
    private const string Load = "Tenure.Simulator.Load.LoadSimulationEntry";
    private const string Records = "Tenure.Simulator.Records.RecordSimulationEntry";
    private const string Schedules = "Tenure.Simulator.Schedules.ScheduleSimulationEntry";
    private const string Audits = "Tenure.Simulator.Audits.AuditSimulationEntry";
    private const string Groups = "Tenure.Simulator.Groups.GroupSimulationEntry";
    private const string Takeovers = "Tenure.Simulator.Takeovers.TakeoverSimulationEntry";
    private const string CrashPoints = "Tenure.Simulator.CrashPoints.CrashPointsEntry";
    private const string Search = "Tenure.Simulator.Search.SearchEntry";

    /// <summary>Returns null if the simulator has no such proof.</summary>
    public static Proof? For(Finder finder) => finder switch
    {
        SimulatorFinder => new([Simulation]),
        LoadSimulatorFinder => new([Load]),
        RecordSimulatorFinder => new([Records]),
        ScheduleSimulatorFinder => new([Schedules]),
        AuditSimulatorFinder => new([Audits]),
        GroupSimulatorFinder => new([Groups]),
        TakeoverSimulatorFinder => new([Takeovers]),
        SearchFinder search => new([Search, search.What]),
        CrashPointsFinder => new([CrashPoints]),
        _ => null,
    };

    /// <summary>Whether the hunt runs the proof with many seeds.</summary>
    public bool HasSeeds => Words is [Simulation or Load or Records or Schedules or Audits or Groups or Takeovers];

    /// <summary>Runs the proof once.</summary>
    public string Run(Assembly simulator, ulong seed)
    {
        object[] arguments = HasSeeds ? [seed] : [.. Words.Skip(1)];
        MethodInfo run = simulator.GetType(Words[0])?.GetMethod("Run", [.. arguments.Select(argument => argument.GetType())])
            ?? throw new BadInputException($"the simulator has no {Words[0]}");
        try
        {
            return (string)run.Invoke(null, arguments)!;
        }
        catch (TargetInvocationException exception)
        {
            return $"exception|{exception.InnerException}";
        }
    }
}
