namespace Tenure.Simulator.Audits;

/// <summary>Compares the health checks of the replicas with what the application knows.</summary>
internal sealed class HealthAudit(Shop shop, IReadOnlyDictionary<string, JobAccount> accounts)
{
    private const string FalseHealthy = "false-healthy";

    /// <summary>So many owed ticks in a row without a run must be reported.</summary>
    private const int MaxTicksWithoutRun = 3;

    /// <summary>A tick may be a minute late, and a replica may take a lease to notice that.</summary>
    private static readonly TimeSpan NoticeTime = JobPolicy.Grace + AuditScenario.Lease;

    /// <summary>A conflict is reported for two minutes after its last report.</summary>
    private static readonly TimeSpan RecoveryTime = TimeSpan.FromMinutes(3);

    /// <summary>The replicas whose last response was wrong. A health check may show what it read at the probe before.</summary>
    private readonly HashSet<(Replica Replica, string Checker)> _suspects = [];

    private readonly HashSet<Replica> _unhealthy = [];

    /// <summary>Calls the health check in the replica's process, as a probe does.</summary>
    public void Probe(Replica replica) => replica.Tasks.Start(() =>
    {
        if (replica is not SetReplica { IsServing: true }) return;
        IReadOnlyList<string> problems = replica.CheckHealth();
        if (problems.Count == 0) _unhealthy.Remove(replica);
        else if (_unhealthy.Add(replica)) shop.World.Narrate($"{replica.Name} reports {string.Join("; ", problems)}");
        string? stall = shop.Now - replica.Started > NoticeTime ? FindStalledJob(replica) ?? FindLostTenant(replica) : null;
        if (stall is not null && problems.Count > 0) shop.World.Reach("health reports what has stopped");
        Judge(replica, FalseHealthy, problems.Count == 0 && stall is not null ? $"is healthy, but {stall}" : null);
        Judge(replica, "false-alarm", problems.Count > 0 && IsSound(replica) ? $"reports {problems[0]}" : null);
    });

    /// <summary>Whether further probes of the replica would add nothing.</summary>
    public bool IsRightlyHealthy(Replica replica) => replica.EmptySince is null && !_unhealthy.Contains(replica)
        && !_suspects.Contains((replica, FalseHealthy));

    private void Judge(Replica replica, string checker, string? error)
    {
        if (error is null) _suspects.Remove((replica, checker));
        else if (!_suspects.Add((replica, checker))) shop.World.Report(checker, $"{replica.Name} {error}");
    }

    private string? FindStalledJob(Replica replica)
    {
        foreach (JobFacts job in replica.Jobs.Where(job => !job.IsPaused))
        {
            JobAccount account = accounts[job.Name];
            TimeSpan since = new[]
            {
                account.Latest?.Status.Runs is [var last, ..] ? JobAccount.TimeOf(last.Started) : TimeSpan.Zero,
                job.Pauses.LastOrDefault()?.To ?? TimeSpan.Zero,
                ReturnOf(job),
            }.Max();
            if (shop.Now - NoticeTime - since < TimeSpan.FromMinutes(MaxTicksWithoutRun - 1)) continue;

            Excuses excuses = new(shop, job, account);
            int count = OwedTicks.UpTo(job, shop.Now - NoticeTime).Count(tick => tick > since && excuses.ForUnstored(tick) is null);
            if (count >= MaxTicksWithoutRun) return $"{job.Name} has had no run for {count} ticks";
        }

        return null;
    }

    /// <summary>When a replica got the job again after its last removal.</summary>
    private static TimeSpan ReturnOf(JobFacts job) => job.Removals is [.., var removal]
        ? job.Holdings.Find(holding => holding.From > removal.At)?.From ?? removal.At
        : TimeSpan.Zero;

    private string? FindLostTenant(Replica replica)
    {
        if (replica.EmptySince is not { } since || shop.ReachableTime(since, shop.Now) < NoticeTime) return null;
        JobFacts? lost = shop.Jobs.Values.FirstOrDefault(job => job is { IsTenant: true, Removals: [] }
            && job.Holdings.Exists(holding => shop.ReachableTime(holding.From, holding.To.AtMost(since)) > AuditScenario.Lease));
        return lost is null ? null : $"its source has lost all tenants, such as {lost.Name}";
    }

    private bool IsSound(Replica replica) => shop.Now > AuditScenario.Calm + RecoveryTime
        && replica.EmptySince is null && !HasOnlyOtherTenants(replica) && replica.Jobs.All(IsSound);

    /// <summary>Whether a stored tenant has no replica, and this one lists only tenants that were stored after its start.</summary>
    private bool HasOnlyOtherTenants(Replica replica) =>
        shop.Jobs.Values.Any(job => job is { IsTenant: true, IsHeld: false } && accounts[job.Name].Latest is { IsListed: true })
        && replica.Jobs.Where(job => job.IsTenant).Select(job => accounts[job.Name]).All(account =>
            account.At(replica.Started - OwedTicks.Margin) is not { IsListed: true }
            || account.Readings.Exists(reading => !reading.IsListed && reading.At >= replica.Started));

    /// <summary>Whether the job's last run has succeeded, and no tick has been left out or has waited since.</summary>
    private bool IsSound(JobFacts job)
    {
        JobAccount account = accounts[job.Name];
        JobRun? last = account.Latest?.Status.Runs is [var run, ..] ? run : null;
        TimeSpan started = last is null ? TimeSpan.Zero : JobAccount.TimeOf(last.Started);
        return last is null or { Result: RunResult.Succeeded }
            && !account.Skips.Exists(skip => skip.After.At > started + OwedTicks.Margin && skip.Reason != TickSkipReason.Paused)
            && !new TickAudit(shop, job, account).Open(shop.Now - JobPolicy.Grace).Any();
    }
}
