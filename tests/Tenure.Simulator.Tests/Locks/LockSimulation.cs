using Tenure.Node;
using Tenure.Raft;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.Network;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Locks;

/// <summary>
/// One run of the Lock or the Election service on three members. The clients give up requests, and retry them through
/// other members with the same lease.
/// </summary>
internal static class LockSimulation
{
    private const int Members = 3;

    private static readonly TimeSpan Unrest = TimeSpan.FromSeconds(15);

    /// <summary>Much longer than the last fault and a turn for each client, but shorter than most leases.</summary>
    private static readonly TimeSpan End = Unrest + TimeSpan.FromSeconds(45);

    public static SimulationResult Run(ulong seed)
    {
        RandomStream random = RandomStream.Of(seed, "locks");
        (int count, bool campaigns, bool cancelsLate) = (2 + random.Below(2), random.Chance(500), random.Chance(250));
        SimulatedWorld world = new(seed, Settings(), count, [new LockHistory(keepsPlaces: !cancelsLate)], story: null);
        // With these delays, a cancellation reaches its member before a retry can be committed through another one.
        world.Clients.Options = new NetworkOptions { MinDelay = TimeSpan.FromMilliseconds(1) };
        world.Peers.Options = world.Clients.Options with { CutsHold = random.Chance(600) };
        LockFaults faults = new(world, Unrest);
        RetryingClient[] clients = [.. Enumerable.Range(0, count).Select(number =>
        {
            RandomStream own = RandomStream.Of(seed, $"client {number}");
            LockCaller caller = new(world, new ClientTransport(world, Members + number), faults, own, cancelsLate);
            return new RetryingClient(world, caller, faults, own, $"c{number + 1}", campaigns);
        })];

        foreach (NodeMachine machine in world.Machines) machine.Start();
        foreach (RetryingClient client in clients) client.Start();
        while (world.Observations.Violation is null && Array.Find(clients, client => !client.IsDone) is { } waiting)
        {
            if (world.Scheduler.RunNext(End)) continue;
            world.Observations.Report(new Violation("progress", $"{waiting.Name} gets no turn after the faults"));
        }

        return world.Result(faults.Counts);
    }

    private static NodeSettings Settings() => new()
    {
        ClusterId = 1,
        Members = [.. Enumerable.Range(1, Members)
            .Select(id => new Member(new NodeId((ulong)id), $"n{id}", [$"http://n{id}:2380"], []))],
        RaftOptions = id => new RaftOptions { Id = id },
    };
}
