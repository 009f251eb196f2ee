using Tenure.Node.Log;
using Tenure.Node.Loop;
using Tenure.Simulator.Disk;

namespace Tenure.Simulator.Deployments;

/// <summary>The place of one name in a deployment. Its disk and its configuration outlive its processes.</summary>
internal sealed class Machine(Site site, int number)
{
    public int Number => number;

    public string Name { get; } = $"{(char)('a' + number)}";

    /// <summary>The list with which its next process starts; null while it is not deployed.</summary>
    public IReadOnlyDictionary<string, string>? List { get; set; }

    public string? Address { get; private set; }

    public SimulatedDisk Disk { get; private set; } = new(new SeededChoices(site.Random.Next()));

    /// <summary>Whose log is on the disk; null if it is empty.</summary>
    public LogIdentity? Identity { get; private set; }

    public TimeSpan HasLogSince { get; private set; }

    public Replica? Replica { get; private set; }

    /// <summary>Whether it has no power, so that calls time out instead of being refused.</summary>
    public bool IsOff { get; private set; }

    public TimeSpan StoppedAt { get; private set; }

    /// <summary>A replica whose list lacks its name keeps its address. Without a log it has none, and does not start.</summary>
    public void Start()
    {
        IsOff = false;
        if (Replica is not null || List is null) return;
        if ((List.GetValueOrDefault(Name) ?? (Identity is null ? null : Address)) is not { } address) return;
        Address = address;
        Launch(List, address);
    }

    public void BeginLog(LogIdentity identity) => (Identity, HasLogSince) = (identity, site.Now);

    /// <summary>The process ends, and the kernel closes its connections.</summary>
    public void Kill()
    {
        if (Replica is not { } ended) return;
        End();
        Disk.Kill();
        if (ended.Member is null) return;
        foreach (Replica peer in site.Replicas)
            site.Send(this, peer.Machine, () => peer.Run(() => peer.Member?.Post(new PeerDied(ended.Id))));
    }

    public void LosePower()
    {
        End();
        Disk.Crash(new SeededChoices(site.Random.Next()));
        IsOff = true;
    }

    public void LoseDisk()
    {
        Kill();
        Disk = new SimulatedDisk(new SeededChoices(site.Random.Next()));
        Identity = null;
    }

    /// <summary>The process puts its log aside, and goes on with the list that it has.</summary>
    public void StartOver()
    {
        Replica former = Replica!;
        LoseDisk();
        if (former.IsStopping) return;
        if (former.List.TryGetValue(Name, out string? address)) Launch(former.List, address);
        else Start();
    }

    public override string ToString() => Replica?.ToString() ?? $"{Name} (stopped, {Identity?.Member})";

    private void Launch(IReadOnlyDictionary<string, string> list, string address)
    {
        Replica = new Replica(site, this, list, address);
        Replica.Start();
    }

    private void End()
    {
        if (Replica is null) return;
        Replica.End();
        Replica = null;
        StoppedAt = site.Now;
    }
}
