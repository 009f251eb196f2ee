using Tenure.Node.Log;
using Tenure.Node.Snapshots;
using Tenure.Raft;
using Tenure.Simulator.Disk;
using Tenure.Simulator.Hosts;

namespace Tenure.Simulator.Faults;

/// <summary>
/// Puts an older copy of a member's disk back. Raft guarantees nothing if a member forgets what others rely on. So the
/// copy is put back only if all other members have everything that this one loses. The member must then catch up.
/// </summary>
internal static class RollbackFaults
{
    /// <summary>
    /// The member is down for this part of the fault, in which the others get the entries that it has.
    /// </summary>
    private const double Downtime = 0.25;

    public static Action? Begin(LogRollback fault, NodeMachine victim)
    {
        if (!victim.IsRunning) return null;
        SimulatedDisk copy = victim.Disk.Copy(new SeededChoices(victim.Random.Next()));
        bool isOver = false;
        victim.World.Scheduler.After(fault.Length * (1 - Downtime), () =>
        {
            if (!isOver) victim.Kill();
        });
        return () =>
        {
            isOver = true;
            victim.Kill();
            if (IsSafe(victim, copy)) victim.PutBack(copy);
            victim.Start();
        };
    }

    private static bool IsSafe(NodeMachine victim, SimulatedDisk copy)
    {
        RecoveredLog now = Read(victim, victim.Disk, isDurableOnly: false);
        Term term = now.State.Term, then = Read(victim, copy, isDurableOnly: true).State.Term;

        // A member that forgets its own campaign could win the same term a second time, with the old votes.
        bool forgetsCampaign = term > then.Next || (now.State.Vote == victim.Id && term != then);

        // With an entry of this term at every other member, nobody still campaigns for a vote that this one forgets.
        return !forgetsCampaign
            && victim.World.Machines.All(other => other == victim || Has(other, new LogPosition(term, LastOf(now).Index)));
    }

    private static bool Has(NodeMachine machine, LogPosition position)
    {
        RecoveredLog log = Read(machine, machine.Disk, isDurableOnly: true);
        // A running member does not vote by a snapshot that it has received, but not installed.
        bool isInEffect = machine.Process is not { } process || process.Core.Applied >= log.Base.Index;
        return isInEffect && LastOf(log).Term == position.Term && LastOf(log).Index >= position.Index;
    }

    private static LogPosition LastOf(RecoveredLog log) => log.Entries is [.., var newest] ? newest.Position : log.Base;

    private static RecoveredLog Read(NodeMachine machine, SimulatedDisk disk, bool isDurableOnly)
    {
        SimulatedDisk copy = disk.Copy(MinChoices.Instance);
        if (isDurableOnly) copy.Crash(MinChoices.Instance);
        var identity = new LogIdentity(machine.Settings.ClusterId, machine.Id);
        return NodeStorage.Open(copy, identity, machine.Settings.FirstSnapshot(joins: false), salt: 0).Recovered;
    }
}
