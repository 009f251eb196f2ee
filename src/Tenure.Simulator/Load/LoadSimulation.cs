using Tenure.Raft;
using Tenure.Simulator.Story;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Load;

/// <summary>One run of a cluster that has more work than its links or loops can do. It must keep its leader and its leases.</summary>
internal static class LoadSimulation
{
    /// <param name="print">Gets the lines of the run's timeline.</param>
    public static SimulationResult Run(ulong seed, Action<string>? print = null)
    {
        LoadScenario scenario = LoadScenario.Draw(seed);
        if (print is null) return Run(new LoadedCluster(seed, scenario, story: null));

        TaleRecorder recorder = new();
        SimulationResult result = Run(new LoadedCluster(seed, scenario, recorder));
        Tale tale = new($"seed {seed}: {scenario}", scenario.Nodes.Members.Count, recorder.Lines, result);
        foreach (string line in TaleText.Draw(tale)) print(line);
        return result;
    }

    private static SimulationResult Run(LoadedCluster cluster)
    {
        SimulatedWorld world = cluster.World;
        RandomStream random = RandomStream.Of(world.Seed, "trial");
        if (cluster.Start() is { } leader)
        {
            world.Observations.Publish(new SituationReached($"load {cluster.Scenario.Kind}"));
            if (cluster.Scenario.Kind is LoadKind.Snapshot or LoadKind.LongLog) new TransferTrial(cluster, leader, random).Run();
            else if (cluster.Scenario.Kind == LoadKind.Standbys) new StandbyTrial(cluster, leader, random).Run();
            else if (cluster.Scenario.Kind == LoadKind.LongEntries) new LongEntryTrial(cluster, random).Run();
            else new ImportTrial(cluster, leader, random).Run();
        }

        // Watches catch up, and each holder learns whether its lease still exists.
        cluster.RestBystanders();
        cluster.RunUntil(cluster.Now + HeldLease.TimeToLive);
        world.Observations.Finish();
        return world.Result(cluster.Faults.Counts);
    }
}

/// <summary>A step of a trial at one member, for the timeline.</summary>
internal sealed record LoadNoted(NodeId Node, string Text) : NodeObservation(Node);
