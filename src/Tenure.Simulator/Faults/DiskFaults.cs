using Tenure.Node.Disk;
using Tenure.Node.Snapshots;
using Tenure.Simulator.Disk;
using Tenure.Simulator.Hosts;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Faults;

/// <summary>The faults of a machine's disk.</summary>
internal static class DiskFaults
{
    public static Action? Begin(Fault fault, NodeMachine victim)
    {
        switch (fault)
        {
            case SlowDisk slow:
                victim.DiskSlowness = slow.Times;
                return () => victim.DiskSlowness = 1;
            case SyncError when victim.IsRunning:
                victim.Disk.Fault = operation => FailOneSync(victim.Disk, operation);
                return () => { };
            case FullDisk:
                victim.Disk.Fault = operation =>
                    operation.Kind is DiskOperationKind.Append or DiskOperationKind.Create ? DiskFault.NoSpace : DiskFault.None;
                return () => victim.Disk.Fault = null;
            case DiskDamage damage:
                return Damage(damage, victim);
            case StalledDisk stall:
                List<DiskGate> gates = stall.IsSnapshotsOnly ? [victim.SnapshotGate] : [victim.LogGate, victim.SnapshotGate];
                gates.ForEach(gate => gate.Stall());
                return () => gates.ForEach(gate => gate.Resume());
            case SnapshotDamage when victim.IsRunning:
                DamageSnapshot(victim);
                return () => { };
            default:
                return null;
        }
    }

    private static void DamageSnapshot(NodeMachine victim)
    {
        using IDiskFile file = victim.Disk.Open(victim.Disk.Files().Last(name => SnapshotHeader.IndexIn(name) is not null));
        int at = victim.Random.Below((int)file.Length);
        byte[] bits = [0];
        file.Read(at, bits);
        bits[0] ^= (byte)(1 << victim.Random.Below(8));
        file.Overwrite(at, bits);
    }

    private static DiskFault FailOneSync(SimulatedDisk disk, in DiskOperation operation)
    {
        if (operation.Kind is not DiskOperationKind.Sync) return DiskFault.None;
        disk.Fault = null;
        return DiskFault.Error;
    }

    /// <summary>Damages the disk. The page cache hides the damage until the power fails.</summary>
    private static Action? Damage(DiskDamage damage, NodeMachine victim)
    {
        var choices = new SeededChoices(victim.Random.Next());
        (string File, int Byte)? hit = damage.IsMisdirected ? victim.Disk.Misdirect(choices) : victim.Disk.Rot(choices);
        if (hit is not var (file, at)) return null;
        victim.LosesWhatItsDiskHad();
        victim.World.Observations.Publish(new DiskDamaged(victim.Id, $"{damage.Kind} in {file} at byte {at}"));
        victim.LosePower();
        return victim.Start;
    }
}
