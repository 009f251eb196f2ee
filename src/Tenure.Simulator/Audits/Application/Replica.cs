using Microsoft.Extensions.Logging;
using Tenure.Jobs;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Audits;

/// <summary>
/// The application's part of a process: its source and its work. It notes what it gives the library, and what the library
/// calls. A derived class supplies the library. The work has no fence and no services.
/// </summary>
internal abstract class Replica : RecordProcess, IWorkSite
{
    /// <summary>Notifications do the work, and each poll costs time.</summary>
    private const int PollMilliseconds = 60_000;

    /// <summary>A work that ends its process first runs for this long, so that others start beside it.</summary>
    private static readonly TimeSpan TimeToCrash = TimeSpan.FromSeconds(3);

    /// <summary>The pause after a request that has failed.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stopping = new();
    private readonly Dictionary<string, Holding> _holdings = [];
    private readonly HashSet<string> _tenants = [];
    private readonly List<WorkCall> _calls = [];

    protected Replica(Shop shop, Release release, string name, string election)
        : base(shop.World, name, new ProcessClock(default), [PollMilliseconds], election, new ReplicaLog(shop, name), RetryDelay)
    {
        Shop = shop;
        Release = release;
        Started = shop.Now;
        World.Narrate($"{name} starts with {release}");
        foreach ((string job, MinuteSchedule schedule) in release.Jobs) Hold(job, schedule);
    }

    public Shop Shop { get; }

    public Release Release { get; }

    public TimeSpan Started { get; }

    /// <summary>When its graceful stop began.</summary>
    public TimeSpan Stopped { get; private set; } = Interval.Open;

    public bool IsServing => !IsDead && Stopped == Interval.Open;

    /// <summary>Since when each list of its source has been empty.</summary>
    public TimeSpan? EmptySince { get; private set; }

    public IEnumerable<JobFacts> Jobs => _holdings.Keys.Select(job => Shop.Jobs[job]);

    public IReadOnlyList<IFence> Fences => [];

    public IWorkScopeFactory? Scopes => null;

    public ILogger Logger => Election.Logger;

    /// <summary>Returns the problems that its health check reports.</summary>
    public IReadOnlyList<string> CheckHealth()
    {
        Election.Monitor.StartPolling();
        return [.. Election.Health.GetStatus().Problems.Select(problem => $"{problem.Kind}: {problem.Message}")];
    }

    public override void OnRequest(SimulatedObject record, ReadOnlyMemory<byte> content, bool isFaulty)
    {
    }

    public void Stop()
    {
        Stopped = Shop.Now;
        Tasks.Start(_stopping.Cancel);
    }

    /// <summary>Ends the process at once.</summary>
    public void Exit()
    {
        if (IsDead) return;
        World.Narrate($"{Name} exits");
        foreach (string job in _holdings.Keys.ToArray()) Hold(job, schedule: null);
        foreach (WorkCall call in _calls) call.To = Shop.Now;
        Kill();
    }

    /// <summary>The work of each job.</summary>
    public async Task WorkAsync(JobFacts job, Tick tick, CancellationToken cancellationToken)
    {
        WorkCall call = new(this, tick.Time - SimulatedTime.Origin, tick.Attempt, tick.IsManual, Shop.Now);
        job.Calls.Add(call);
        _calls.Add(call);
        World.Narrate($"{Name} begins {job.Name} {call.Tick}, attempt {tick.Attempt}");
        TimeSpan duration = DrawDuration();
        Shop.WorkBegan?.Invoke(job, duration);
        try
        {
            if (job.Calls.Find(first => first.From >= job.PoisonedFrom)?.Tick == call.Tick) await CrashAsync(job);
            await Task.Delay(duration, Time, cancellationToken);
            call.HasThrown = !World.IsCalm && Random.Chance(Shop.Scenario.FailurePermille);
            if (call.HasThrown) throw new IOException("The work has failed.");
            call.HasSucceeded = true;
        }
        finally
        {
            call.To = Shop.Now;
            _calls.Remove(call);
            World.Narrate($"{Name} ends {job.Name} {call.Tick}: {(call.HasSucceeded ? "success" : "no success")}");
        }
    }

    /// <summary>Runs the jobs until the stop.</summary>
    protected abstract Task ServeAsync(CancellationToken stopping);

    protected override async Task RunAsync()
    {
        try
        {
            await ServeAsync(_stopping.Token);
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // A campaign ends in this way.
        }

        Exit();
    }

    /// <summary>The application's source of schedules.</summary>
    protected NamedSchedule[] ReadTenants()
    {
        bool isEmpty = Release.FindsNoTenants || Shop.Now < Shop.EmptyUntil;
        EmptySince = isEmpty ? EmptySince ?? Shop.Now : null;
        foreach (string tenant in AuditScenario.TenantNames)
        {
            string job = AuditScenario.JobOf(tenant);
            MinuteSchedule? schedule = isEmpty ? null : Shop.Tenants.GetValueOrDefault(tenant);
            if (schedule != _holdings.GetValueOrDefault(job)?.Schedule)
            {
                World.Narrate($"{Name} reads {job}: {schedule?.ToString() ?? "absent"}");
                Hold(job, schedule);
            }

            if (schedule is not null) _tenants.Add(tenant);
            else if (!isEmpty && _tenants.Remove(tenant)) Shop.Jobs[job].Removals.Add(new(Shop.Now, RemovalCause.TenantLeft));
        }

        return isEmpty ? [] : [.. Shop.Tenants.Select(tenant => new NamedSchedule(tenant.Key, tenant.Value.Expression))];
    }

    private void Hold(string job, MinuteSchedule? schedule)
    {
        if (_holdings.Remove(job, out Holding? former)) former.To = Shop.Now;
        if (schedule is null) return;
        _holdings[job] = new(this, schedule, Shop.Now);
        Shop.Jobs[job].Holdings.Add(_holdings[job]);
    }

    private TimeSpan DrawDuration()
    {
        if (Shop.HasPoisonedJob) return TimeToCrash * 2;
        if (World.IsCalm) return TimeSpan.Zero;
        int maxSeconds = Random.Chance(Shop.Scenario.LongPermille) ? 240 : Random.Pick([0, 0, 8]);
        return World.UntilCalm(Random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(maxSeconds)));
    }

    private async Task CrashAsync(JobFacts job)
    {
        await Task.Delay(TimeToCrash, Time);
        World.CountFault("work ends its process", Name);
        foreach (WorkCall call in _calls) call.CrashedBy = job;
        Exit();
        Shop.Crashed?.Invoke(this);
        await Task.Delay(Timeout.InfiniteTimeSpan, Time);
    }
}
