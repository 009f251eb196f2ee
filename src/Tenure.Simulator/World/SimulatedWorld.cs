using Tenure.Raft;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.Network;

namespace Tenure.Simulator.World;

/// <summary>
/// All machines and the networks between them. The members' machines have the first numbers, and the clients' machines
/// follow.
/// </summary>
internal sealed class SimulatedWorld
{
    private static readonly TimeSpan LongestDialPause = TimeSpan.FromMilliseconds(312);
    private static readonly TimeSpan Forever = TimeSpan.FromDays(1);

    private readonly Dictionary<NodeId, NodeMachine> _byId = [];
    private readonly RandomStream _dialling;

    public SimulatedWorld(ulong seed, NodeSettings settings, int clients, IReadOnlyList<IChecker> checkers, IObserver? story)
    {
        Seed = seed;
        Scheduler = new Scheduler(Trace);
        Observations = new ObservationHub(Scheduler, checkers, story);
        int machines = settings.Members.Count + settings.Spares;
        Connectivity = new Connectivity(machines + clients);
        _dialling = RandomStream.Of(seed, "dialling");
        Peers = new PeerNetwork(Scheduler, Connectivity, seed, FrameArrived);
        Clients = new SimulatedNetwork<Action>(Scheduler, Connectivity, seed, "clients", (_, _, arrived) => arrived());
        Machines = [.. Enumerable.Range(0, machines).Select(number => new NodeMachine(this, number, settings))];
        foreach (NodeMachine machine in Machines) _byId.Add(machine.Id, machine);
    }

    public ulong Seed { get; }

    public TraceHash Trace { get; } = new();

    public Scheduler Scheduler { get; }

    public ObservationHub Observations { get; }

    public Connectivity Connectivity { get; }

    /// <summary>The network between the members.</summary>
    public PeerNetwork Peers { get; }

    /// <summary>The network between clients and members.</summary>
    public SimulatedNetwork<Action> Clients { get; }

    public IReadOnlyList<NodeMachine> Machines { get; }

    /// <summary>Null in runs whose connections cannot die silently.</summary>
    public PeerKeepAlives? KeepAlives { get; set; }

    /// <summary>Off in most runs, so that the protocol also meets the changes that the check would refuse.</summary>
    public bool ChecksReconfiguration { get; set; }

    /// <summary>From now on, the networks neither lose nor repeat nor delay messages.</summary>
    public void CalmNetworks()
    {
        Peers.Options = Peers.Options.Calm();
        Clients.Options = Clients.Options.Calm();
    }

    /// <summary>
    /// The machines among which a client chooses after a failure. When the faults are over, these are the members. A client
    /// that kept choosing removed ones by chance would count as one that the cluster does not serve.
    /// </summary>
    public IReadOnlyList<NodeMachine> Endpoints =>
        IsHealed && Machines.Where(machine => Configuration.Contains(machine.Id)).ToArray() is [_, ..] members ? members : Machines;

    public bool IsHealed { get; set; }

    public NodeMachine MachineOf(NodeId id) => _byId[id];

    public SimulationResult Result(IReadOnlyDictionary<string, int> faults) => new()
    {
        Seed = Seed,
        TraceHash = Trace.Value,
        Violation = Observations.Violation,
        Undecided = Observations.Undecided,
        SimulatedTime = Observations.Violation is null ? Scheduler.Now : Observations.ViolatedAt,
        Faults = faults,
        Coverage = Observations.Coverage.Counts,
        Events = Scheduler.Happened,
    };

    /// <summary>The configuration at the running process that has applied most.</summary>
    public Configuration Configuration => Machines
        .Where(machine => machine.IsRunning)
        .MaxBy(machine => machine.Process!.Core.Applied.Value)?.Process!.Core.Members.Configuration ?? Configuration.Empty;

    /// <summary>The running member that leads the highest term, or null.</summary>
    public NodeMachine? Leader => Machines
        .Where(machine => machine.Process is { IsStopped: false, Core.Role: Role.Leader })
        .MaxBy(machine => machine.Process!.Core.Term.Value);

    /// <summary>
    /// A process has started. It connects to the others at once, and they connect to it after their next pause.
    /// </summary>
    public void PeersOpen(NodeMachine started)
    {
        foreach (NodeMachine other in Others(started))
        {
            Peers.Break(started.Number, other.Number, _dialling.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(5)));
            Peers.Break(other.Number, started.Number, _dialling.Between(TimeSpan.Zero, LongestDialPause));
            if (Knows(other, started)) NotifyRemoved(other, started);
        }
    }

    /// <summary>
    /// A member has a new list of peers. It closes the connections of removed members. They connect again until they
    /// are notified of their removal.
    /// </summary>
    public void PeersChosen(NodeMachine member)
    {
        foreach (NodeMachine removed in Others(member).Where(other => Knows(member, other))) NotifyRemoved(member, removed);
    }

    /// <summary>
    /// A process has ended, and its connections break. Peers that connect before it is back find that its port refuses
    /// them. They learn this after the last messages of the process.
    /// </summary>
    public void PeersClose(NodeMachine ended)
    {
        KeepAlives?.ProcessEnded(ended);
        foreach (NodeMachine other in Others(ended))
        {
            Peers.Break(ended.Number, other.Number, Forever);
            Peers.Break(other.Number, ended.Number, Forever);
            TimeSpan dialled = Scheduler.Now + _dialling.Between(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(5));
            TimeSpan lastWords = Peers.LastArrival(ended.Number, other.Number);
            Scheduler.At(dialled > lastWords ? dialled : lastWords, () => Refuse(other, ended));
        }
    }

    /// <summary>Breaks the connections between two members. They connect again.</summary>
    public void BreakConnection(NodeMachine one, NodeMachine other)
    {
        if (!one.IsRunning || !other.IsRunning) return;
        Peers.Break(one.Number, other.Number, _dialling.Between(TimeSpan.Zero, LongestDialPause));
        Peers.Break(other.Number, one.Number, _dialling.Between(TimeSpan.Zero, LongestDialPause));
    }

    private static bool Knows(NodeMachine member, NodeMachine removed) =>
        member.Process is { } process && process.Core.Members.Removed.Contains(removed.Id);

    /// <summary>The removed member keeps dialing, also while the other one restarts and has not applied the removal again.</summary>
    private void NotifyRemoved(NodeMachine member, NodeMachine removed) =>
        Scheduler.After(_dialling.Between(TimeSpan.Zero, LongestDialPause), () =>
        {
            if (!removed.IsRunning) return;
            bool isReached = !Connectivity.IsCut(removed.Number, member.Number) && !Connectivity.IsCut(member.Number, removed.Number);
            if (isReached && Knows(member, removed) && removed.Process is { IsStopped: false }) removed.LearnsOfRemoval();
            else NotifyRemoved(member, removed);
        });

    private void Refuse(NodeMachine dialler, NodeMachine dead)
    {
        bool isReached = !Connectivity.IsCut(dialler.Number, dead.Number) && !Connectivity.IsCut(dead.Number, dialler.Number);
        bool isSilent = KeepAlives?.LosesFrames(new Route(dialler.Number, dead.Number, IsUrgent: false)) ?? false;
        if (isReached && !isSilent && !dead.IsRunning) dialler.PeerRefused(dead.Id);
    }

    private IEnumerable<NodeMachine> Others(NodeMachine machine) => Machines.Where(other => other != machine);

    private void FrameArrived(Route route, byte[] frame)
    {
        if (KeepAlives?.LosesFrames(route) ?? false) return;
        (int from, int to, _) = route;
        Trace.Mix(frame);
        if (Machines[to].Process is { } receiver && receiver.Core.Members.Removed.Contains(Machines[from].Id))
        {
            // The member learns this from the response to its next handshake.
            if (!Connectivity.IsCut(to, from)) Machines[from].LearnsOfRemoval();
            return;
        }

        Machines[to].Arrived(Machines[from].Id, frame);
    }
}
