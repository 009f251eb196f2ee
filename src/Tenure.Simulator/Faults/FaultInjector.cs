using Tenure.Protocols.Leases;
using Tenure.Simulator.Clients;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.Network;
using Tenure.Simulator.World;
using Tenure.Store;

namespace Tenure.Simulator.Faults;

/// <summary>Executes a schedule of faults, and repairs everything at the end.</summary>
internal sealed class FaultInjector(SimulatedWorld world, IReadOnlyList<ISimulatedClient> clients)
{
    /// <summary>ρ: the clock drift that lease holders and fences allow.</summary>
    private const int MaxDriftPpm = LeaseTerms.DefaultDriftPerMillion;

    private readonly CandidateMachine[] _candidates = [.. clients.OfType<CandidateMachine>()];
    private readonly HashSet<Action> _active = [];
    private readonly SortedDictionary<string, int> _counts = new(StringComparer.Ordinal);

    /// <summary>How many times each kind of fault has happened.</summary>
    public IReadOnlyDictionary<string, int> Counts => _counts;

    public void Schedule(IEnumerable<Fault> faults)
    {
        foreach (Fault fault in faults) world.Scheduler.At(fault.At, () => Happen(fault));
    }

    /// <summary>Ends all present faults. All processes run again.</summary>
    public void Heal()
    {
        foreach (Action end in _active.ToArray()) end();
        world.CalmNetworks();
        foreach (NodeMachine machine in world.Machines)
        {
            machine.Disk.Fault = null;
            machine.Work = WorkTimes.None;
            machine.Resume();
            machine.Start();
        }

        world.IsHealed = true;
        world.Observations.Publish(new Healed());
    }

    private void Happen(Fault fault)
    {
        NodeMachine? victim = fault is MemberFault member ? Resolve(member.Victim) : null;
        if (Begin(fault, victim) is not { } repair) return;
        if (fault is ClockJump or CandidateClockDrift || victim is { Clock.DriftPpm: > MaxDriftPpm or < -MaxDriftPpm })
            world.Observations.Publish(new ClocksLeftTheBound());
        _counts[fault.Kind] = _counts.GetValueOrDefault(fault.Kind) + 1;
        world.Observations.Publish(new FaultHappened(fault, victim?.Id, IsOver: false));
        if (fault.Length == TimeSpan.Zero) return;
        void End()
        {
            if (!_active.Remove(End)) return;
            repair();
            world.Observations.Publish(new FaultHappened(fault, victim?.Id, IsOver: true));
        }

        _active.Add(End);
        world.Scheduler.At(fault.End, End);
    }

    private NodeMachine Resolve(Victim victim) =>
        (victim.IsLeader ? world.Leader : null) ?? world.Machines[victim.Number % world.Machines.Count];

    /// <summary>Begins a fault. Returns the action that ends it, or null if the fault was not possible.</summary>
    private Action? Begin(Fault fault, NodeMachine? victim) => fault switch
    {
        Blackout => BlackOut(),
        CandidateCut cut => CutCandidate(cut, _candidates[cut.Candidate].Number),
        CandidateFault candidate => CandidateFaults.Begin(candidate, _candidates[candidate.Candidate], world.Scheduler),
        ClientCut cut => CutClient(world.Machines.Count + cut.Client),
        NetworkPartition partition => Cut(partition.Shape.Directions(world.Machines.Count, victim!.Number)),
        BrokenConnection broken => Break(victim!, broken.Other % world.Machines.Count),
        SilentConnection silent => world.KeepAlives!.SilenceOne(victim!, world.Machines[silent.Other], silent.Loss) ? () => { } : null,
        FirewallReset => ResetFirewall(),
        FalseRefusal => Refuse(victim!),
        Transfer => HandOver(victim!),
        TransferAndReturn => HandOverAndBack(victim!),
        Compaction => Compact(victim!),
        ClockJump or ClockStrobe or ClockDrift => ClockFaults.Begin(fault, victim!, world.Scheduler),
        MemberAddition or LearnerPromotion or MemberRemoval => MembershipFaults.Begin(fault, victim!),
        SlowDisk or SyncError or FullDisk or DiskDamage or StalledDisk or SnapshotDamage => DiskFaults.Begin(fault, victim!),
        LogRollback rollback => RollbackFaults.Begin(rollback, victim!),
        _ => BeginAtProcess(fault, victim!),
    };

    private static Action? BeginAtProcess(Fault fault, NodeMachine victim)
    {
        if (!victim.IsRunning) return null;
        switch (fault)
        {
            case Pause:
                victim.Pause();
                return victim.Resume;
            case Kill:
                victim.Kill();
                return victim.Start;
            case PowerLoss:
                victim.LosePower();
                return victim.Start;
            default:
                throw new ArgumentException($"{fault.GetType().Name} cannot be injected.", nameof(fault));
        }
    }

    private Action BlackOut()
    {
        foreach (NodeMachine machine in world.Machines) machine.LosePower();
        return () =>
        {
            foreach (NodeMachine machine in world.Machines) machine.Start();
        };
    }

    private Action? Cut(IEnumerable<(int From, int To)> directions)
    {
        (int From, int To)[] cut = [.. directions];
        if (cut.Length == 0) return null;
        foreach ((int from, int to) in cut) world.Connectivity.Cut(from, to);
        return () =>
        {
            foreach ((int from, int to) in cut) world.Connectivity.Heal(from, to);
        };
    }

    private Action? CutClient(int client) => client >= world.Connectivity.Machines
        ? null
        : Cut(world.Machines.SelectMany(machine => new[] { (client, machine.Number), (machine.Number, client) }));

    private Action? CutCandidate(CandidateCut cut, int client)
    {
        if (cut.DeafFor == TimeSpan.Zero) return CutClient(client);
        Action? repair = Cut(world.Machines.Select(machine => (machine.Number, client)));
        bool isOver = false;
        world.Scheduler.After(cut.DeafFor, () =>
        {
            if (isOver) return;
            repair!();
            repair = CutClient(client);
        });
        return () =>
        {
            isOver = true;
            repair!();
        };
    }

    private Action? Break(NodeMachine victim, int other)
    {
        if (other == victim.Number) return null;
        world.BreakConnection(victim, world.Machines[other]);
        return () => { };
    }

    private Action ResetFirewall()
    {
        foreach (NodeMachine dialer in world.Machines)
            foreach (NodeMachine acceptor in world.Machines) world.KeepAlives!.Silence(dialer, acceptor, SilentLoss.Both);
        return () => { };
    }

    private Action? Refuse(NodeMachine victim)
    {
        if (world.Machines.Count == 1) return null;
        Action? repair = Cut(PartitionShape.Isolate.Directions(world.Machines.Count, victim.Number));
        foreach (NodeMachine other in world.Machines.Where(other => other != victim)) other.PeerRefused(victim.Id);
        return repair;
    }

    /// <summary>
    /// Hands the leadership over. An operator's tools call the leader. Without a leader the request fails, and nobody
    /// repeats it.
    /// </summary>
    private Action? HandOver(NodeMachine victim)
    {
        if (world.Leader is not { } leader || leader == victim) return null;
        leader.Process!.Serve(new TransferCall(victim.Id), _ => { });
        return () => { };
    }

    private Action? HandOverAndBack(NodeMachine victim)
    {
        NodeMachine? former = world.Leader;
        return HandOver(victim) is null ? null : () => HandOver(former!);
    }

    private static Action? Compact(NodeMachine victim)
    {
        if (victim.Process is not { } process || process.Core.Root.Revision <= Revision.First) return null;
        process.Serve(new ProposeCall(new CompactCommand(process.Core.Root.Revision)), _ => { });
        return () => { };
    }
}
