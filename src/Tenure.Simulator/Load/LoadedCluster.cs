using Tenure.Simulator.Checkers;
using Tenure.Simulator.Clients;
using Tenure.Simulator.Faults;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;
using Tenure.Store;

namespace Tenure.Simulator.Load;

/// <summary>The members of a run under load, with its checkers and lease holders. A trial drives it step by step.</summary>
internal sealed class LoadedCluster
{
    /// <summary>The usual clients, whose histories the checkers of safety need.</summary>
    private static readonly Workload Bystanders = new(KeyValues: 1, Leases: 1, Watches: 1, Candidates: 0, Contenders: 0, Users: 0);

    private static readonly TimeSpan SetupTimeout = TimeSpan.FromSeconds(5);

    private readonly Availability _availability = new();
    private readonly IReadOnlyList<ISimulatedClient> _bystanders;
    private long _lastLease = UserClient.Lease;

    public LoadedCluster(ulong seed, LoadScenario scenario, IObserver? story)
    {
        Scenario = scenario;
        IChecker[] checkers = [.. Checks.All(scenario.Nodes, queueTime: ImportTrial.Length), _availability, Transfers, new RefusedWrites()];
        World = new SimulatedWorld(seed, scenario.Nodes, Bystanders.Clients + 1, checkers, story);
        Transport = new ClientTransport(World, World.Connectivity.Machines - 1);
        _bystanders = Bystanders.Settle(World);
        Faults = new FaultInjector(World, _bystanders);
    }

    public LoadScenario Scenario { get; }

    public SimulatedWorld World { get; }

    public ClientTransport Transport { get; }

    public FaultInjector Faults { get; }

    public TransferMeter Transfers { get; } = new();

    public TimeSpan Now => World.Scheduler.Now;

    /// <summary>Starts the members, and the holders at each. Returns the leader, or null after a violation.</summary>
    public NodeMachine? Start()
    {
        foreach (NodeMachine machine in World.Machines) machine.Start();
        Demand("progress", "no leader is elected", SetupTimeout, () => World.Machines.All(each => each.Process!.Core.Applied.Value > 0));
        AccessCommand grant = new(AccessAction.GrantRole) { User = UserClient.User, Role = UserClient.Role };
        if (Scenario.Nodes.HasUsers) Commit([.. UserClient.Preparations, grant]);
        foreach (NodeMachine member in World.Machines)
        {
            AddHolder(member);
            if (!Scenario.HasPromptReads) continue;
            SteadyLeader candidate = new(World, Transport, _availability, member);
            candidate.Start();
            Demand("progress", "a candidate does not win", SetupTimeout, () => candidate.HasWon);
        }

        foreach (ISimulatedClient client in _bystanders) client.Start();
        return World.Observations.Violation is null ? World.Leader : null;
    }

    public void AddHolder(NodeMachine member) => new SteadyHolder(World, Transport, _availability, member, Grant())
    {
        CountsKey = Scenario.HasPromptReads,
        CountLimit = Scenario.Kind == LoadKind.LongEntries ? 1 : 0,
    }.Renew();

    /// <summary>The leader must have no fault in this run.</summary>
    public void AddLateHolder(NodeMachine leader) => new LateHolder(World, leader, Grant()).Renew();

    public void RestBystanders()
    {
        foreach (ISimulatedClient client in _bystanders) client.Rest();
    }

    /// <summary>Runs until the leader has applied these commands, one after another.</summary>
    public void Commit(IEnumerable<Command> commands)
    {
        foreach (Command command in commands)
        {
            bool isApplied = false;
            World.Leader?.Process!.Serve(new ProposeCall(command), reply => isApplied = reply is CommandReply);
            Demand("progress", "an idle cluster does not commit a write", SetupTimeout, () => isApplied);
        }
    }

    /// <summary>Runs until the condition holds, and reports a violation if that takes too long.</summary>
    public void Demand(string checker, string failure, TimeSpan timeout, Func<bool> condition)
    {
        RunUntil(Now + timeout, condition);
        if (!condition()) World.Observations.Report(new Violation(checker, $"{failure} within {timeout.TotalSeconds:0.0} s"));
    }

    /// <summary>After a violation, no more time passes.</summary>
    public void RunUntil(TimeSpan end, Func<bool>? isDone = null)
    {
        while (World.Observations.Violation is null && isDone?.Invoke() != true && World.Scheduler.RunNext(end))
        {
        }
    }

    public NodeMachine[] Others(NodeMachine member) => [.. World.Machines.Where(other => other != member)];

    public void LimitUplink(NodeMachine member, int bytesPerSecond) =>
        World.Peers.Limit(Others(member).Select(other => (member.Number, other.Number)), bytesPerSecond);

    public void LimitDownlink(NodeMachine member, int bytesPerSecond) =>
        World.Peers.Limit(Others(member).Select(other => (other.Number, member.Number)), bytesPerSecond);

    private HeldLease Grant()
    {
        HeldLease lease = new(World, ++_lastLease);
        Commit(lease.Creation.Where(command => Scenario.Nodes.HasUsers || command is not AccessCommand));
        return lease;
    }
}
