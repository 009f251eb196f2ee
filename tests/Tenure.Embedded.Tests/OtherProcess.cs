using Tenure.Embedded.Tests.Deployments;
using Tenure.Embedded.Tests.Processes;

namespace Tenure.Embedded.Tests;

/// <summary>This assembly, run by itself: the other process in tests that need one.</summary>
internal static class OtherProcess
{
    public static Task<int> Main(string[] arguments) => arguments switch
    {
        [Worker.Verb, var folder, var name, var ports, var timeout] =>
            Worker.RunAsync(folder, name, ports.Split(','), TimeSpan.Parse(timeout)),
        [TakeoverMeasurement.Verb, var kills] => TakeoverMeasurement.RunAsync(int.Parse(kills)),
        [ReplicaProgram.Verb] => ReplicaProgram.RunAsync(),
        [GrowthMeasurement.Verb, var trials] => GrowthMeasurement.RunAsync(int.Parse(trials)),
        [Drill.Verb, var deployments, var firstSeed, var atOnce] =>
            Drill.RunAsync(int.Parse(deployments), int.Parse(firstSeed), int.Parse(atOnce), Console.WriteLine),
        _ => Task.FromResult(2),
    };
}
