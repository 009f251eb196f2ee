using Tenure.Node;
using Tenure.Node.Loop;
using Tenure.Raft;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;
using Tenure.Store;

namespace Tenure.Simulator.Faults;

/// <summary>
/// The last phase of some runs: a minority fails for longer than any timeout, and nobody repairs it. The healthy majority
/// must keep accepting writes, even if an operator tries to remove one of its members. After the repair the others must
/// catch up, even if the snapshots that they need are damaged.
/// </summary>
/// <param name="runFor">Lets time pass. It returns false if the run is over.</param>
internal sealed class OutageTrial(SimulatedWorld world, Scenario scenario, FaultInjector injector, Func<TimeSpan, bool> runFor)
{
    private static readonly TimeSpan RequestInterval = TimeSpan.FromMilliseconds(100);

    private readonly RandomStream _random = RandomStream.Of(world.Seed, "outage");

    /// <summary>Enough for a failed handover, and for several elections that fail by chance.</summary>
    private readonly TimeSpan _timeToRecover = (scenario.Options.PreVote ? 10 : 20) * scenario.LongestTimeout;

    private TimeSpan Now => world.Scheduler.Now;

    public void Run()
    {
        Configuration configuration = world.Configuration;
        List<NodeMachine> healthy = [.. world.Machines.Where(machine => configuration.IsVoter(machine.Id))];
        if (healthy.Count < 3 || configuration.IsJoint || healthy.Exists(machine => !machine.IsRunning)) return;

        bool stallsSnapshots = _random.Chance(200);
        TimeSpan maxGap = (stallsSnapshots ? DiskMonitor.SnapshotTimeout : DiskMonitor.WriteTimeout) + _timeToRecover;
        TimeSpan length = maxGap + TimeSpan.FromSeconds(stallsSnapshots ? 12 : 4);
        List<MemberFault> faults = [];
        for (int victims = 1 + _random.Below((healthy.Count - 1) / 2); victims > 0; victims--)
        {
            NodeMachine victim = world.Leader is { } leader && healthy.Contains(leader) && _random.Chance(600)
                ? leader
                : _random.Pick(healthy);
            healthy.Remove(victim);
            faults.Add(Draw(VictimOf(victim), length, stallsSnapshots && faults.Count == 0));
        }

        injector.Schedule(faults);
        // With the other faults, a member may acknowledge an entry and fail afterwards, which no check can foresee.
        if (faults.TrueForAll(fault => fault is Kill or StalledDisk { IsSnapshotsOnly: false }) && _random.Chance(500))
            injector.Schedule([new MemberRemoval(Now + _random.Between(RequestInterval / 10, 10 * RequestInterval), AnyOf(healthy))]);
        if (!DemandWrites(healthy, until: Now + length - (2 * RequestInterval), maxGap)) return;

        foreach (StalledDisk stall in faults.OfType<StalledDisk>().Where(stall => !stall.IsSnapshotsOnly)) DemandReport(MachineOf(stall));
        if (_random.Chance(500)) injector.Schedule(healthy.Select(machine => new SnapshotDamage(Now, VictimOf(machine))));
        if (!runFor(3 * RequestInterval)) return;
        foreach (MemberFault fault in faults) DemandCatchUp(MachineOf(fault));
    }

    private static Victim VictimOf(NodeMachine machine) => new(IsLeader: false, machine.Number);

    private Victim AnyOf(List<NodeMachine> machines) => VictimOf(_random.Pick(machines));

    private NodeMachine MachineOf(MemberFault fault) => world.Machines[fault.Victim.Number];

    private MemberFault Draw(Victim victim, TimeSpan length, bool stallsSnapshots) => _random.Below(5) switch
    {
        var kind when kind < 2 || stallsSnapshots => new StalledDisk(Now, length, victim, stallsSnapshots),
        2 => new FullDisk(Now, length, victim),
        3 => new Pause(Now, length, victim),
        _ => new Kill(Now, length, victim),
    };

    private bool DemandWrites(List<NodeMachine> healthy, TimeSpan until, TimeSpan maxGap)
    {
        TimeSpan lastWrite = Now;
        while (Now < until)
        {
            PutCommand put = new(Bytes.Utf8("progress"), Bytes.Utf8($"{Now.Ticks,200}"));
            _random.Pick(healthy).Process?.Serve(new ProposeCall(put), reply => lastWrite = reply is CommandReply ? Now : lastWrite);
            if (Now - lastWrite > maxGap) Report($"no write for {maxGap.TotalSeconds:0.0} s, although only a minority has failed");
            if (!runFor(RequestInterval)) return false;
        }

        return true;
    }

    private void DemandReport(NodeMachine stalled)
    {
        if (stalled.Process is not { IsWriting: true } process) return;
        NodeStatus status = process.Core.ToStatus(scenario.Nodes.ClusterId, logBytes: 0);
        if (!status.Condition.HasFlag(MemberCondition.DiskStalled)) Report($"member {stalled.Id} does not report that its disk stalls");
        else if (!status.IsUnavailable) Report($"member {stalled.Id} keeps its clients although its disk stalls");
    }

    /// <summary>It only reads, because writes would soon replace a damaged snapshot.</summary>
    private void DemandCatchUp(NodeMachine repaired)
    {
        ReadCall read = new(new RangeQuery(KeyRange.Single(Bytes.Utf8("progress"))), IsLinearizable: true);
        bool isServed = false;
        for (TimeSpan until = Now + (2 * _timeToRecover); !isServed && runFor(RequestInterval);)
        {
            if (Now > until) Report($"member {repaired.Id} does not catch up after its repair");
            repaired.Process?.Serve(read, reply => isServed |= reply is CommandReply);
        }
    }

    private void Report(string what) => world.Observations.Report(new Violation("progress", what));
}
