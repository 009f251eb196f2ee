namespace Tenure.Simulator.Deployments;

/// <summary>Injects faults at random times, and at the moments at which the members change.</summary>
internal sealed class DeploymentFaults
{
    private readonly Site _site;
    private readonly Action<Machine>[] _kinds;
    private readonly List<Action> _repairs = [];
    private readonly double _maxInterval;

    /// <summary>How often a disk is lost although the majority needs it, in thousandths.</summary>
    private readonly int _recklessness;

    public DeploymentFaults(Site site)
    {
        _site = site;
        Action<Machine>[] all = [Kill, CutPower, LoseDisk, Pause, Isolate, CutOneLink, Split];
        _kinds = [.. all.Where(_ => site.Random.Chance(500))];
        _maxInterval = site.Random.Pick([1.5, 4, 10]);
        _recklessness = site.Random.Pick([0, 0, 300]);
        site.Reached = Reached;
        Repeat();
    }

    public bool IsActive { get; set; }

    /// <summary>Ends all faults, and injects no more.</summary>
    public void Heal()
    {
        IsActive = false;
        Action[] repairs = [.. _repairs];
        _repairs.Clear();
        foreach (Action repair in repairs) repair();
    }

    private void Repeat() => _site.Scheduler.After(_site.Seconds(0, _maxInterval), () =>
    {
        Strike();
        Repeat();
    });

    private void Reached(string situation)
    {
        if (situation == "founding" && _site.Random.Chance(300)) _site.Scheduler.After(TimeSpan.Zero, RestartFounders);
        bool isChange = situation is "founding" or "join" or "addition" or "promotion" or "demotion" or "removal of a voter" or "move";
        if (isChange && _site.Random.Chance(150)) _site.Scheduler.After(_site.Seconds(0, 0.1), Strike);
    }

    private void Strike()
    {
        Machine[] deployed = [.. _site.Machines.Where(machine => machine.List is not null)];
        if (!IsActive || _kinds.Length == 0 || deployed.Length == 0) return;
        Machine victim = _site.Random.Chance(300) && _site.Clusters.Leader is { } leader ? leader.Machine : _site.Random.Pick(deployed);
        _site.Random.Pick(_kinds)(victim);
    }

    private void RestartFounders()
    {
        if (!IsActive) return;
        foreach (Replica empty in _site.Replicas.Where(replica => replica.Member is null && _site.Random.Chance(700)))
        {
            empty.Machine.Kill();
            Begin("restart of a founder without a log", empty.Machine, empty.Machine.Start);
        }
    }

    private void Kill(Machine victim)
    {
        victim.Kill();
        Begin("kill", victim, victim.Start);
    }

    private void CutPower(Machine victim)
    {
        victim.LosePower();
        Begin("power loss", victim, victim.Start);
    }

    private void LoseDisk(Machine victim)
    {
        if (_site.Clusters.IsMajorityLost(without: victim) && !_site.Random.Chance(_recklessness)) return;
        victim.LoseDisk();
        Begin("lost disk", victim, victim.Start);
    }

    private void Pause(Machine victim)
    {
        if (victim.Replica is not { IsPaused: false } replica) return;
        replica.Pause();
        Begin("pause", victim, replica.Resume);
    }

    private void Isolate(Machine victim) => Separate("isolation", [victim]);

    private void Split(Machine victim) =>
        Separate("partition", [.. _site.Machines.Where(machine => machine == victim || _site.Random.Chance(400))]);

    private void CutOneLink(Machine victim)
    {
        Machine other = _site.Random.Pick([.. _site.Machines.Where(machine => machine != victim)]);
        _site.SetCut(victim, other, isCut: true);
        Begin("cut in one direction", $"{victim.Name} to {other.Name}", () => _site.SetCut(victim, other, isCut: false));
    }

    private void Separate(string kind, Machine[] side)
    {
        _site.Separate(side, isCut: true);
        Begin(kind, string.Join(' ', side.Select(machine => machine.Name)), () => _site.Separate(side, isCut: false));
    }

    private void Begin(string kind, object victim, Action end)
    {
        _site.Count(kind, victim);
        Action repair = () =>
        {
            _site.Note($"end of {kind}");
            end();
        };
        _repairs.Add(repair);
        _site.Scheduler.After(_site.Seconds(0, _site.Random.Pick([0.3, 2, 8])), () =>
        {
            if (_repairs.Remove(repair)) repair();
        });
    }
}
