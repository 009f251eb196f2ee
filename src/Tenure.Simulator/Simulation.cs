using Tenure.Node.Peers;
using Tenure.Simulator.Checkers;
using Tenure.Simulator.Clients;
using Tenure.Simulator.Faults;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.Network;
using Tenure.Simulator.World;

namespace Tenure.Simulator;

/// <summary>
/// One run. A cluster and its clients work under faults, and no guarantee may break. After that everything is repaired,
/// and the cluster must make progress. The seed decides everything.
/// </summary>
internal sealed class Simulation
{
    private readonly Scenario _scenario;
    private readonly SimulatedWorld _world;
    private readonly FaultInjector _faults;
    private readonly ProgressDemand _progress;
    private readonly IReadOnlyList<ISimulatedClient> _clients;

    private Simulation(Scenario scenario, SimulationOptions options)
    {
        _scenario = scenario;
        _world = new SimulatedWorld(
            scenario.Seed, scenario.Nodes, scenario.Workload.Clients, Checks.All(scenario.Nodes), options.Story);
        _world.ChecksReconfiguration = scenario.HasOutage;
        _world.Peers.Options = scenario.Network;
        _world.Clients.Options = scenario.Network with { IsOrdered = true, CutsHold = true, LossPermille = 0, DuplicatePermille = 0 };
        if (scenario.HasKeepAlives) _world.KeepAlives = new PeerKeepAlives(_world, scenario.Options.ElectionTimeoutMax);
        foreach (NodeMachine machine in _world.Machines) machine.Work = scenario.WorkOf(machine.Id);
        _clients = scenario.Workload.Settle(_world);
        _faults = new FaultInjector(_world, _clients);
        _progress = new ProgressDemand(_world, scenario);
    }

    public static SimulationResult Run(SimulationOptions options)
    {
        Scenario scenario = Scenario.Draw(options.Seed);
        if (options.Faults is { } faults) scenario = scenario with { Faults = faults };
        return new Simulation(scenario, options).Run(options.End ?? TimeSpan.MaxValue);
    }

    private SimulationResult Run(TimeSpan end)
    {
        foreach (NodeMachine machine in _world.Machines) machine.Start();
        foreach (ISimulatedClient client in _clients) client.Start();
        _faults.Schedule(_scenario.Faults);
        _progress.ScheduleForPartitions(_scenario.Faults);
        if (RunUntil(_scenario.Unrest, end))
        {
            _faults.Heal();
            foreach (ISimulatedClient client in _clients) client.Rest();
            AwaitReplacedConnections(end);
            TimeSpan calm = _progress.Begin();
            TimeSpan healed = _world.Scheduler.Now;
            TimeSpan length = calm > _scenario.Calm || calm == TimeSpan.Zero ? calm : _scenario.Calm;
            if (RunUntil(healed + length, end) && calm > TimeSpan.Zero)
            {
                DemandClients(healed);
                if (_scenario.HasOutage)
                    new OutageTrial(_world, _scenario, _faults, time => RunUntil(_world.Scheduler.Now + time, end)).Run();
            }
        }

        if (_world.Observations.Violation is null) _world.Observations.Finish();
        return _world.Result(_faults.Counts);
    }

    /// <summary>The members must replace dead connections themselves. <see cref="PeerKeepAlives"/> limits how long they take.</summary>
    private void AwaitReplacedConnections(TimeSpan end)
    {
        if (_world.KeepAlives is not { } keepAlives) return;
        // After a partition, it takes the members a few ticks to find out which connections have survived.
        for (TimeSpan until = _world.Scheduler.Now + (2 * ConnectionLiveness.Interval); RunUntil(until, end) && !keepAlives.AreSettled;)
            until += ConnectionLiveness.Interval;
    }

    /// <summary>Checks that every client got its response in the time that a healthy cluster needs.</summary>
    private void DemandClients(TimeSpan healed)
    {
        foreach (ISimulatedClient client in _clients)
        {
            if (client.WaitingSince is not { } since) continue;
            TimeSpan waited = _world.Scheduler.Now - (since > healed ? since : healed);
            if (waited <= ISimulatedClient.LongestWait) continue;
            _world.Observations.Report(
                new Violation("progress", $"{client.Name} has not been served for {waited.TotalSeconds:0.0} s of calm"));
        }
    }

    /// <summary>Returns false if a guarantee has broken, or if the run must end earlier.</summary>
    private bool RunUntil(TimeSpan time, TimeSpan end)
    {
        TimeSpan until = time < end ? time : end;
        while (_world.Observations.Violation is null && _world.Scheduler.RunNext(until))
        {
        }

        return _world.Observations.Violation is null && time <= end;
    }
}
