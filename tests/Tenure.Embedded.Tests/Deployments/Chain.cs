namespace Tenure.Embedded.Tests.Deployments;

internal enum Change
{
    GrowToThree,
    GrowToFive,
    ShrinkToThree,
    ShrinkToOne,
    MoveAddress,
    ReplaceSecret,
    SwitchElections,

    /// <summary>One of the other changes, which is taken back before it has reached all replicas.</summary>
    RollBack,
}

internal enum Fault
{
    Kill,
    LostDisk,
    Partition,
}

/// <summary>
/// Deployments with faults on one living cluster. The seed chooses the changes, the order of the replicas, and the faults. It
/// cannot choose who leads, so a run repeats only roughly.
/// </summary>
internal sealed class Chain(Fleet fleet, int seed)
{
    private readonly Random _random = new(seed);
    private Release _release = null!;

    /// <summary>A second lost disk could be a majority, because the first one's replica may not vote yet.</summary>
    private bool _hasLostDisk;

    public List<Change> Changes { get; } = [];

    public List<Fault> Faults { get; } = [];

    public Task BeginAsync(int members, EmbeddedElections elections) => fleet.CheckAsync(async () =>
    {
        _release = new(fleet.NewPeers(Fleet.Machines.Take(members)), elections);
        foreach (string name in _release.Names) await fleet.StartAsync(name, _release);
        await fleet.SettledAsync(_release);
    });

    /// <param name="chosen">By default a possible change, with a preference for those that this chain has seldom made.</param>
    public Task DeployAsync(Change? chosen = null) => fleet.CheckAsync(async () =>
    {
        Change change = chosen ?? Possible().Append(Change.RollBack).MinBy(Familiarity);
        fleet.Note($"seed {seed}, deployment {Changes.Count + 1}: {change}");
        _hasLostDisk = false;
        if (change == Change.RollBack) await RollBackAsync(After(_release.Peers.Count == 1 ? Change.GrowToThree : Pick(Possible())));
        else await RollOutAsync(After(change));
        if (change == Change.ReplaceSecret) await RollOutAsync(_release with { PreviousSecret = null });
        Changes.Add(change);
    });

    /// <summary>Changes of the size come more often, because only they change who votes.</summary>
    private double Familiarity(Change change)
    {
        bool resizes = change is Change.GrowToThree or Change.GrowToFive or Change.ShrinkToThree or Change.ShrinkToOne;
        return (Changes.Count(made => made == change) + (3 * _random.NextDouble())) / (resizes ? 3 : 1);
    }

    private T Pick<T>(IReadOnlyList<T> choices) => choices[_random.Next(choices.Count)];

    private string[] Shuffled(IEnumerable<string> names) => [.. names.OrderBy(_ => _random.Next())];

    private Change[] Possible() => (_release.Peers.Count, _release.Elections) switch
    {
        (1, _) => [Change.GrowToThree, Change.MoveAddress, Change.ReplaceSecret],
        (3, EmbeddedElections.OnStore) =>
            [Change.GrowToFive, Change.ShrinkToOne, Change.MoveAddress, Change.ReplaceSecret, Change.SwitchElections],
        (3, _) => [Change.GrowToFive, Change.MoveAddress, Change.ReplaceSecret, Change.SwitchElections],
        _ => [Change.ShrinkToThree, Change.MoveAddress, Change.ReplaceSecret, Change.SwitchElections],
    };

    private Release After(Change change) => change switch
    {
        Change.GrowToThree or Change.GrowToFive =>
            _release with { Peers = _release.Peers.AddRange(fleet.NewPeers(Shuffled(Fleet.Machines.Except(_release.Names))[..2])) },
        Change.ShrinkToThree or Change.ShrinkToOne => _release with { Peers = _release.Peers.RemoveRange(Shuffled(_release.Names)[..2]) },
        Change.MoveAddress => _release with { Peers = _release.Peers.SetItem(Pick(_release.Names), fleet.NewAddress()) },
        Change.ReplaceSecret => _release with { Secret = Release.NewSecret(), PreviousSecret = _release.Secret },
        _ => _release with
        {
            Elections = _release.Elections == EmbeddedElections.OnStore ? EmbeddedElections.ClusterLeader : EmbeddedElections.OnStore,
        },
    };

    /// <summary>The newcomers start first, and then all others restart, also those that leave.</summary>
    private string[] OrderOf(Release next) => [.. next.Names.Except(_release.Names), .. Shuffled(_release.Names)];

    private async Task RollOutAsync(Release next)
    {
        await RollAsync(OrderOf(next), next, isComplete: true);
        // Those that stay must be a majority without the others. If they are not yet, the operator waits for the health check.
        if (2 * next.Peers.Count <= _release.Peers.Count) await fleet.FollowsAsync(next);
        await FinishAsync(next);
    }

    private async Task RollBackAsync(Release next)
    {
        string[] order = OrderOf(next), reached = order[..((order.Length + 1) / 2)];
        await RollAsync(reached, next, isComplete: false);
        await RollAsync([.. reached.Intersect(_release.Names).Reverse()], _release, isComplete: false);
        await FinishAsync(_release);
    }

    private async Task FinishAsync(Release release)
    {
        string[] leavers = [.. fleet.Running.Except(release.Names)];
        if (leavers.Length > 0) await fleet.StopAsync(leavers);
        // A StatefulSet keeps the volume of a pod that it removes, so a later newcomer may have an old log.
        foreach (string name in leavers.Where(_ => _random.Next(2) == 0)) fleet.LoseDisk(name);
        await fleet.SettledAsync(_release = release);
    }

    /// <summary>At least one step has a fault. Half of the faults come while the new process starts, and the others after that.</summary>
    private async Task RollAsync(string[] names, Release release, bool isComplete)
    {
        int faulty = _random.Next(names.Length);
        foreach ((int step, string name) in names.Index())
        {
            if (fleet.Running.Contains(name)) await fleet.StopAsync(name);
            else if (!release.Peers.ContainsKey(name)) continue;
            await fleet.StartAsync(name, release);
            if (step == faulty || _random.Next(5) == 0)
            {
                if (_random.Next(2) == 0) await fleet.ReadyAsync(name);
                // The voters follow the list after the last step. On the way from or to one member, two voters have no minority.
                int minVoters = Math.Min(_release.Peers.Count, isComplete && step == names.Length - 1 ? release.Peers.Count : int.MaxValue);
                await InjectAsync(minVoters);
            }

            await fleet.ReadyAsync(fleet.Running);
        }
    }

    private async Task InjectAsync(int minVoters)
    {
        // This moves the fault among the cluster's changes. It waits for nothing.
        await Task.Delay(_random.Next(600));
        string anyone = Pick(fleet.Running), victim = _random.Next(2) == 0 ? anyone : fleet.LastLeader ?? anyone;
        Fault fault = Pick(Enum.GetValues<Fault>());
        if (fault == Fault.LostDisk && (_hasLostDisk || minVoters < 3)) fault = Fault.Kill;
        if (fault == Fault.Partition && fleet.Running.Length == 1) fault = Fault.Kill;
        Faults.Add(fault);
        await (fault == Fault.Partition ? PartitionAsync(victim) : CrashAsync(victim, fault == Fault.LostDisk));
    }

    private async Task PartitionAsync(string victim)
    {
        string[] side = [victim, .. Shuffled(fleet.Running.Except([victim])).Take(_random.Next(fleet.Running.Length / 2))];
        fleet.Note($"cut off {string.Join(' ', side)}");
        await fleet.Network.PartitionAsync(side);
        // The longest ones outlast a lease on the store.
        await Task.Delay(_random.Next(300, 6000));
        await fleet.Network.PartitionAsync([]);
        fleet.Note("end the partition");
    }

    private async Task CrashAsync(string victim, bool losesDisk)
    {
        Release release = fleet.ReleaseOf(victim);
        await fleet.KillAsync(victim);
        _hasLostDisk |= losesDisk;
        if (losesDisk) fleet.LoseDisk(victim);
        // A replica with neither a log nor a place in its list refuses to start.
        if (!losesDisk || release.Peers.ContainsKey(victim)) await fleet.StartAsync(victim, release);
    }
}
