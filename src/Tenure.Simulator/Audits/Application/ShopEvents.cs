using System.Collections.Immutable;
using Tenure.Simulator.World;

namespace Tenure.Simulator.Audits;

/// <summary>What happens to the application until the calm: its tenants, deployments, operator and faults.</summary>
internal sealed class ShopEvents
{
    private readonly Shop _shop;
    private readonly RandomStream _random;
    private readonly ShopOperator _operator;

    /// <summary>A run has only a few kinds of events, so that they meet each other often.</summary>
    private readonly Action<JobFacts>[] _kinds;

    public ShopEvents(Shop shop, RandomStream random)
    {
        _shop = shop;
        _random = random;
        _operator = new(shop);
        MinuteSchedule? common = random.Chance(500) ? DrawSchedule() : null;
        foreach (string tenant in AuditScenario.TenantNames.Take(Scenario.Tenants)) shop.Tenants[tenant] = common ?? DrawSchedule();
        var jobs = AuditScenario.JobNames.Take(Scenario.Jobs)
            .ToImmutableSortedDictionary(job => job, _ => DrawSchedule(), StringComparer.Ordinal);
        Platform = new(shop, random, new Release(jobs));
        Action<JobFacts>[] kinds = Kinds();
        _kinds = [.. Enumerable.Range(0, 2 + random.Below(4)).Select(_ => random.Pick(kinds))];
    }

    public Platform Platform { get; }

    private AuditScenario Scenario => _shop.Scenario;

    private Scheduler Scheduler => _shop.World.Scheduler;

    public void Plan()
    {
        Scheduler.At(AuditScenario.Start + Draw(maxSeconds: 30), Platform.Fill);
        int storm = RandomStream.Of(_shop.World.Seed, "storm").Chance(100) ? 12 : 0;
        for (int left = storm + 1 + _random.Below(6); left > 0; left--) Scheduler.At(DrawInstant(), () => Happen(DrawJob()));
        Scheduler.At(AuditScenario.Calm, ResumeAll);
        _shop.Crashed = replica => Platform.End(replica, isGraceful: false);

        // At a random time, an event would seldom hit the job that runs, or a replica whose slots are full.
        _shop.WorkBegan = (job, duration) =>
        {
            if (!_random.Chance(duration > AuditScenario.Lease ? 600 : 80)) return;
            Scheduler.After(_random.Between(TimeSpan.Zero, duration / 2), () => Happen(_random.Chance(600) ? job : DrawJob()));
        };
    }

    private Action<JobFacts>[] Kinds()
    {
        Action<JobFacts>[] ofAll =
            [ChangeSchedule, ChangeSchedule, ChangeSchedule, Pause, Pause, RunNow, EndReplica, ShutDown, CutStore];
        Action<JobFacts>[] ofSet = [AddOrRemove, AddOrRemove, Rename, RemoveByHand];
        Action<JobFacts>[] ofSource = [EmptySource, Poison, Poison];
        return [.. ofAll, .. Scenario.IsSet ? ofSet : [], .. Scenario.Tenants > 0 ? ofSource : []];
    }

    private void Happen(JobFacts job)
    {
        if (!_shop.World.IsCalm) _random.Pick(_kinds)(job);
    }

    private void ChangeSchedule(JobFacts job)
    {
        if (job.IsTenant) SetTenant(job, DrawSchedule());
        else Ship("changed schedule", Platform.Release with { Jobs = Platform.Release.Jobs.SetItem(job.Name, DrawSchedule()) });
    }

    private void AddOrRemove(JobFacts job)
    {
        Release release = Platform.Release;
        if (!IsDeclared(job) && job.IsTenant) SetTenant(job, job.Holdings.LastOrDefault()?.Schedule ?? DrawSchedule());
        else if (!IsDeclared(job)) Ship("added job", release with { Jobs = release.Jobs.Add(job.Name, DrawSchedule()) });
        else if (!job.IsTenant) Ship("removed job", release with { Jobs = release.Jobs.Remove(job.Name) });
        else if (_shop.Tenants.Count > 1) SetTenant(job, schedule: null);
    }

    private void SetTenant(JobFacts job, MinuteSchedule? schedule)
    {
        string tenant = job.Name[(AuditScenario.Source.Length + 1)..];
        string kind = schedule is null ? "tenant leaves"
            : IsDeclared(job) ? "tenant changes its schedule"
            : job.Holdings.Count > 0 ? "tenant returns" : "tenant signs up";
        _shop.World.CountFault(kind, $"{tenant} {schedule}");
        if (schedule is null) _shop.Tenants.Remove(tenant);
        else _shop.Tenants[tenant] = schedule;
    }

    private void Rename(JobFacts job)
    {
        if (_random.Chance(300)) _operator.Rename(job);
        else Ship("former name", Platform.Release with { IsRenamed = true });
    }

    private void RemoveByHand(JobFacts job)
    {
        if (IsDeclared(job)) AddOrRemove(job);
        Later(maxSeconds: 150, () =>
        {
            if (!IsDeclared(job)) _operator.Remove(job);
        });
    }

    private void EmptySource(JobFacts job)
    {
        if (_random.Chance(500))
        {
            Ship("release finds no tenants", Platform.Release with { FindsNoTenants = true });
            return;
        }

        _shop.EmptyUntil = _shop.Now + Draw(maxSeconds: 400);
        _shop.World.CountFault("empty source", $"until {_shop.EmptyUntil}");
    }

    private void Poison(JobFacts job)
    {
        if (job.IsTenant && !_shop.HasPoisonedJob) job.PoisonedFrom = _shop.Now;
    }

    private void Ship(string change, Release release)
    {
        bool isCanary = _random.Chance(300);
        _shop.World.CountFault(change, release.ToString());
        _shop.World.Reach(isCanary ? "canary" : "rolling deployment");
        if (isCanary) Platform.RunCanary(release);
        else Platform.Deploy(release);
        if (isCanary || _random.Chance(650)) return;
        Later(maxSeconds: 300, () =>
        {
            _shop.World.CountFault("rollback", "the deployment");
            Platform.RollBack();
        });
    }

    private void Pause(JobFacts job)
    {
        _operator.Pause(job);
        Later(_random.Pick([3, 200]), () =>
        {
            _operator.Resume(job);
            if (_random.Chance(300)) Later(maxSeconds: 100, () => Pause(job));
        });
    }

    private void RunNow(JobFacts job) => _operator.RunNow(job);

    private void EndReplica(JobFacts job)
    {
        if (Platform.Serving is not [_, ..] serving) return;
        Replica replica = job.Calls is [.., { IsOpen: true } call] ? call.Replica : _random.Pick(serving);
        Platform.End(replica, isGraceful: _random.Chance(500));
    }

    /// <summary>Another event often follows in the downtime, or during the catch-up.</summary>
    private void ShutDown(JobFacts job)
    {
        _shop.World.CountFault("downtime", "all replicas");
        TimeSpan end = Platform.ShutDown();
        if (_random.Chance(600)) Scheduler.At(end + Draw(maxSeconds: 3) - Draw(_random.Pick([0, 100])), () => Happen(job));
    }

    private void CutStore(JobFacts job)
    {
        if (_shop.Now < _shop.World.Store.DownUntil) return;
        _shop.World.Store.DownUntil = _shop.Now + Draw(_random.Pick([10, 40, 100]));
        _shop.Outages.Add(new(_shop.Now) { To = _shop.World.Store.DownUntil });
        _shop.World.CountFault("outage", $"until {_shop.World.Store.DownUntil}");
        if (_random.Chance(600)) Later(maxSeconds: 10, () => Happen(job));
    }

    /// <summary>A job cannot be resumed while it is removed, so this goes on.</summary>
    private void ResumeAll()
    {
        foreach (JobFacts job in _shop.Jobs.Values.Where(job => job.IsPaused && job.IsHeld)) _operator.Resume(job);
        Scheduler.After(TimeSpan.FromSeconds(30), ResumeAll);
    }

    private bool IsDeclared(JobFacts job) =>
        Platform.Release.Jobs.ContainsKey(job.Name) || _shop.Tenants.Keys.Any(tenant => AuditScenario.JobOf(tenant) == job.Name);

    /// <summary>Returns a job that the application began with, or the next one that it could add.</summary>
    private JobFacts DrawJob()
    {
        int spare = Scenario.IsSet && _random.Chance(250) ? 1 : 0;
        IEnumerable<string> tenants = AuditScenario.TenantNames.Take(Scenario.Tenants == 0 ? 0 : Scenario.Tenants + spare);
        string[] jobs = [.. AuditScenario.JobNames.Take(Scenario.Jobs + spare), .. tenants.Select(AuditScenario.JobOf)];
        return _shop.Jobs[_random.Pick(jobs)];
    }

    private void Later(int maxSeconds, Action happening) => Scheduler.After(Draw(maxSeconds), () =>
    {
        if (!_shop.World.IsCalm) happening();
    });

    private MinuteSchedule DrawSchedule() => MinuteSchedule.Draw(_random, isHourly: _random.Chance(Scenario.HourlyPermille));

    private TimeSpan DrawInstant() => _random.Between(AuditScenario.Start + TimeSpan.FromSeconds(30), AuditScenario.Calm);

    private TimeSpan Draw(int maxSeconds) => _shop.World.UntilCalm(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(maxSeconds)));
}
