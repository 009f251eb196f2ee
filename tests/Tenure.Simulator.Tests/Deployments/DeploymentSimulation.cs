using Tenure.Node;
using Tenure.Node.Log;
using Tenure.Node.Members;
using Tenure.Node.Recovery;
using Tenure.Raft;
using Tenure.Raft.Rosters;
using PeerList = System.Collections.Generic.IReadOnlyDictionary<string, string>;

namespace Tenure.Simulator.Deployments;

/// <summary>
/// The life of an embedded cluster, as its operator leads it: a first start, and then a few deployments and accidents. The
/// operator follows the manual, and so stops a replica for good only after the voters have become the list.
/// </summary>
internal sealed class DeploymentSimulation
{
    /// <summary>After the last fault, the voters must be the list within this time.</summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(15);

    private readonly Site _site;
    private readonly DeploymentFaults _faults;
    private PeerList _list;
    private int _addresses;

    private DeploymentSimulation(Site site)
    {
        (_site, _faults) = (site, new DeploymentFaults(site));
        _list = site.Shuffled(site.Machines).Take(Size()).ToDictionary(machine => machine.Name, _ => NewAddress());
    }

    private IEnumerable<Machine> Listed => _site.Machines.Where(machine => _list.ContainsKey(machine.Name));

    private IEnumerable<Machine> Deployed => _site.Machines.Where(machine => machine.List is not null);

    public static SimulationResult Run(ulong seed, Action<string>? story = null)
    {
        Site site = new(seed, story);
        try
        {
            new DeploymentSimulation(site).Run();
        }
        catch (Exception exception)
        {
            site.Report("invariant", exception.ToString());
        }

        return site.Result();
    }

    private void Run()
    {
        _site.Writes.Start();
        _faults.IsActive = true;
        StartAll(Listed);
        if (_site.Random.Chance(150)) Deploy();
        Settle();
        Action[] steps = [Deploy, Deploy, Deploy, Deploy, Deploy, Deploy, ReplaceDead, StopAll, StartEmptyBesideStale, LoseDisks];
        for (int left = 1 + _site.Random.Below(3); left > 0 && !_site.HasFailed; left--)
        {
            _site.Random.Pick(steps)();
            Settle();
        }

        if (_site.Random.Chance(30)) AwaitRemovals();
        else if (_site.Random.Chance(30)) ForgetNewcomer();
    }

    private int Size() => _site.Random.Pick([1, 1, 2, 3, 3, 3, 3, 4, 5, 5]);

    private string NewAddress() => $"h{++_addresses}";

    private void StartAll(IEnumerable<Machine> machines)
    {
        double maxDelay = _site.Random.Pick([0, 0.3, 2]);
        foreach (Machine machine in _site.Shuffled(machines))
        {
            machine.List = _list;
            machine.Start();
            _site.Run(_site.Seconds(0, maxDelay));
        }
    }

    /// <summary>Rolls out another list. At any point, the operator may roll back, or go on to a third list.</summary>
    private void Deploy()
    {
        _faults.IsActive = true;
        PeerList before = _list;
        _list = NextList();
        if (_site.Random.Chance(350))
        {
            Roll(maxSteps: 1 + _site.Random.Below(6));
            bool rollsBack = _site.Random.Chance(750);
            _site.Count(rollsBack ? "rollback" : "third list", "");
            _list = rollsBack ? before : NextList();
        }

        Roll(maxSteps: int.MaxValue);
        _site.Run(_site.Seconds(0, 2));
    }

    /// <summary>The next list keeps a name of the present one.</summary>
    private PeerList NextList()
    {
        string[] names = _site.Shuffled(_list.Keys);
        string[] unused = _site.Shuffled(_site.Machines.Select(machine => machine.Name).Except(names));
        (string kind, string[] next, string[] moved) = _site.Random.Below(8) switch
        {
            0 => ("one address changes", names, names[..1]),
            1 => ("all addresses change", names, names),
            2 when names.Length > 1 => ("swap", [.. names[1..], unused[0]], []),
            3 when names.Length == 3 => ("swap of a majority", [names[0], .. unused[..2]], []),
            _ => Resized([.. names, .. unused]),
        };
        _site.Count(kind, string.Join(' ', next));
        return next.ToDictionary(name => name, name => moved.Contains(name) ? NewAddress() : _list.GetValueOrDefault(name) ?? NewAddress());
    }

    private (string Kind, string[] Names, string[] Moved) Resized(string[] candidates)
    {
        int size = Size();
        while (size == _list.Count) size = Size();
        return (size > _list.Count ? "growth" : "shrinking", candidates[..size], []);
    }

    /// <summary>Restarts one replica after the other with the list, also those that the list lacks.</summary>
    private void Roll(int maxSteps)
    {
        double maxDelay = _site.Random.Pick([0.2, 1.5, 4]);
        bool losesDisks = _site.Random.Chance(200);
        if (losesDisks) _site.Count("deployment without volumes", "");
        foreach (Machine machine in _site.Shuffled(Deployed.Union(Listed).Where(machine => machine.List != _list)).Take(maxSteps))
        {
            Replica? former = machine.Replica;
            machine.List = _list;
            former?.Stop(_site.Seconds(0, 0.3));
            _site.RunUntil(() => former is null || machine.Replica != former, 2 * Replica.ShutdownTimeout);
            if (losesDisks && machine.Replica is null && !_site.Clusters.IsMajorityLost(without: machine)) machine.LoseDisk();
            _site.Run(_site.Seconds(0, 0.3));
            machine.Start();
            _site.Run(_site.Seconds(0, maxDelay));
        }
    }

    /// <summary>A machine is gone for good, and the next list has another name in its place.</summary>
    private void ReplaceDead()
    {
        if (_list.Count < 3) return;
        Machine dead = _site.Random.Pick([.. Listed]);
        Machine spare = _site.Random.Pick([.. _site.Machines.Except(Listed)]);
        _site.Count("swap of a dead machine", dead);
        dead.LoseDisk();
        dead.List = null;
        _list = _list.Where(peer => peer.Key != dead.Name).Append(new(spare.Name, NewAddress())).ToDictionary();
        _faults.IsActive = true;
        Roll(maxSteps: int.MaxValue);
    }

    /// <summary>Stops all replicas without a fault. They may return at new addresses, or at those of each other.</summary>
    private void StopAll()
    {
        _site.Count("stop of all", "");
        _site.Run(Replica.PollTimeout + (2 * Roster.PollInterval));
        TimeSpan spread = _site.Random.Pick([TimeSpan.Zero, Roster.PollInterval, Departure.GracePeriod - (2 * Roster.PollInterval)]);
        foreach (Replica replica in _site.Replicas)
        {
            TimeSpan drainTime = _site.Random.Chance(500) ? TimeSpan.Zero : _site.Seconds(0, 5);
            replica.After(_site.Random.Between(TimeSpan.Zero, spread), () => replica.Stop(drainTime, () => MustHaveMajority(replica)));
        }

        if (!_site.RunUntil(() => !_site.Replicas.Any(), Replica.ShutdownTimeout)) _site.Report("departure", $"a replica stays: {State()}");
        string[] addresses = _site.Random.Chance(500) ? _site.Shuffled(_list.Values) : [.. _list.Select(_ => NewAddress())];
        foreach (Machine machine in Listed) machine.List = null;
        if (_site.Random.Chance(500)) _list = _list.Keys.Zip(addresses).ToDictionary();
        StartAll(Listed);
    }

    private void MustHaveMajority(Replica draining)
    {
        if (2 * _site.Replicas.Count() <= _list.Count) _site.Report("departure", $"{draining} drains without a majority");
    }

    /// <summary>If the empty member voted, it would elect the stale one, and the writes of the others would be lost.</summary>
    private void StartEmptyBesideStale()
    {
        if (_list.Count < 3) return;
        Machine[] machines = _site.Shuffled(Listed);
        Machine[] stale = machines[..(machines.Length / 2)];
        _site.Count("empty member beside a stale one", machines[^1]);
        foreach (Machine machine in stale) machine.Kill();
        _site.Run(_site.Seconds(1, 2));
        foreach (Machine machine in machines) machine.Kill();
        machines[^1].LoseDisk();
        StartAll([machines[^1], .. stale]);
        _site.Run(_site.Seconds(1, 3));
        StartAll(Listed);
    }

    private void LoseDisks()
    {
        Machine[] victims = _site.Random.Chance(400) ? _site.Machines : _site.Shuffled(Listed)[..((_list.Count + 1) / 2)];
        _site.Count("loss of many disks", string.Join(' ', victims.Select(victim => victim.Name)));
        foreach (Machine victim in victims) victim.LoseDisk();
        _faults.IsActive = true;
        StartAll(Listed);
    }

    /// <summary>Ends the faults, waits until the voters are the list, and stops the replicas that it lacks.</summary>
    private void Settle()
    {
        _faults.Heal();
        _site.Note("the faults have ended");
        TimeSpan healedAt = _site.Now;
        foreach (Machine machine in Deployed) machine.Start();
        // A cluster without a majority may still recover by itself: if it has no data, or if a change is taken back.
        if (_site.Clusters.IsMajorityLost()) _site.RunUntil(IsSettled, SettleTime / 2);
        if (_site.Clusters.IsMajorityLost()) Recover();
        if (!_site.RunUntil(IsSettled, SettleTime)) _site.Report("progress", $"the voters do not become the list: {State()}");
        if (_site.HasFailed) return;
        _site.Writes.CheckAll(_site.Clusters.Leader!);
        foreach (Machine machine in Deployed.Except(Listed))
        {
            machine.List = null;
            if (_site.Random.Chance(500)) machine.LoseDisk();
            else machine.Kill();
        }

        bool IsSettled() => _site.Writes.LastConfirmed > healedAt && HasListedVoters();
    }

    private bool HasListedVoters()
    {
        if (_site.Clusters.Leader?.Member is not { Core.Members.Configuration: { IsJoint: false } configuration } leader) return false;
        ClusterMember[] voters = [.. configuration.Members.ToArray().Where(member => !member.IsLearner)];
        return voters.Length == _list.Count && Listed.All(machine => voters.Any(voter => IsOf(voter, machine)));

        bool IsOf(ClusterMember voter, Machine machine) =>
            machine.Replica is { Member: { IsPublished: true } member } && member.Core.Id == voter.Id
            && member.Core.Applied == leader.Core.Applied && MemberContext.Read(voter.Context)[0] == _list[machine.Name];
    }

    /// <summary>Forces a new cluster on the survivor with the longest log. A log without data must need no such step.</summary>
    private void Recover()
    {
        var logs = Deployed.Select(machine => (Machine: machine, Log: StoppedMember.Read(machine.Disk))).Where(one => one.Log is not null);
        if (logs.OrderBy(one => one.Log!.Last).LastOrDefault() is not ({ } survivor, { Last.Index.Value: > 1 } log)) return;
        survivor.Kill();
        Member self = new(log.Id!.Value, survivor.Name, [survivor.Address!], []);
        ulong cluster = NewCluster.Force(survivor.Disk, log, self, Replica.ClusterName, new NodeId(_site.Random.Next()), terms: 10_000);
        survivor.BeginLog(new LogIdentity(cluster, self.Id));
        _site.Writes.KeepOnly(log.Store);
        _site.Count("recovery", survivor);
        _site.Clusters.Forced(cluster, self.Id, log.Last.Index.Next);
        survivor.Start();
    }

    private void AwaitRemovals()
    {
        bool HasOnlyList() => _site.Clusters.Leader?.Member!.Core.Members.Members.Count == _list.Count;
        if (HasOnlyList()) return;
        _site.Count("wait for a learner to be forgotten", "");
        if (!_site.RunUntil(HasOnlyList, MemberPlan.ForgetAfter + SettleTime)) _site.Report("progress", $"a learner stays: {State()}");
    }

    /// <summary>A newcomer is cut off before it learns of its acceptance, and returns after the cluster has removed its id.</summary>
    private void ForgetNewcomer()
    {
        Machine spare = _site.Random.Pick([.. _site.Machines.Except(Listed)]);
        _site.Count("newcomer that is forgotten", spare.Name);
        _list = _list.Append(new(spare.Name, NewAddress())).ToDictionary();
        spare.LoseDisk();
        spare.List = _list;
        spare.Start();
        _site.RunUntil(() => _site.Clusters.Leader?.Member!.Core.Members.Configuration.Contains(spare.Replica!.Id) == true, SettleTime);
        _site.Separate([spare], isCut: true);
        _site.Run(MemberPlan.ForgetAfter + TimeSpan.FromSeconds(3));
        _site.Separate([spare], isCut: false);
        Roll(maxSteps: int.MaxValue);
        Settle();
    }

    private string State() => string.Concat(Deployed.Select(machine => $"\n{machine}"));
}
