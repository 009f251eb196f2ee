using System.Diagnostics;
using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// Runs the jobs of a set on one replica, with one timer and one watch. It starts the visits that the pure
/// <see cref="JobQueue"/> chooses, and passes their results back. It is the same for a host and the simulator.
/// </summary>
internal sealed partial class JobDispatcher
{
    /// <summary>How many failed jobs are retried in each interval. Each one that recovers lets two more follow at once.</summary>
    private const int RetriesPerInterval = 4;

    /// <summary>The clock of the ticks is read at least this often, because a timer does not follow a clock that is set.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan MinSweepInterval = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private readonly Mailbox<object> _wake = new(capacity: 1);
    private readonly Dictionary<string, TrackedJob> _jobs = [];

    /// <summary>The names of the jobs that were renamed, by their elections.</summary>
    private readonly Dictionary<string, string> _renamed = [];

    private readonly Dictionary<JobVisit, Task> _visits = [];
    private readonly JobQueue _queue;
    private readonly JobSetOptions _options;
    private readonly List<ScheduleList> _sources = [];
    private readonly List<TenantJobWatch> _tenantJobs = [];
    private readonly TaskCompletionSource _stopping = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long? _stoppedSince;

    /// <param name="set">The candidate with the set's name. It never campaigns.</param>
    /// <param name="site">Has the fences and the scopes of the runs.</param>
    /// <param name="options">Valid options.</param>
    /// <param name="clock">The clock of the ticks. Leases and timeouts follow the election's clock.</param>
    /// <param name="forcesLookahead">Lets a simulation reach the lookahead with few jobs, on any backend.</param>
    /// <exception cref="NotSupportedException">The backend has no records.</exception>
    public JobDispatcher(LeaderElection set, IWorkSite site, JobSetOptions options, TimeProvider clock, bool forcesLookahead = false)
    {
        Set = set;
        Site = site;
        _options = options;
        Clock = clock;
        _stoppedSince = Now;
        Journal = new JobSetJournal(set);
        Catalog = new CatalogChannel(set, Journal);
        if (options.TenantRetention is { } period) Retention = new TenantRetention(this, period, options.SourceInterval);
        _isLookaheadForced = forcesLookahead;
        _lookahead = new Lookahead(forcesLookahead ? 1 : Lookahead.DefaultMinRuns);
        _queue = new JobQueue(options.Slots, (ulong)set.Runtime.Random.NextInt64(), _lookahead);
    }

    public LeaderElection Set { get; }

    public IWorkSite Site { get; }

    public TimeProvider Clock { get; }

    /// <summary>How many sets the host has. They may all use one connection pool.</summary>
    public int SetsOfHost { get; init; } = 1;

    public JobSetJournal Journal { get; }

    public CatalogChannel Catalog { get; }

    public TenantRetention? Retention { get; }

    public IReadOnlyList<ScheduleList> Sources => _sources;

    /// <summary>Completes when the stop begins.</summary>
    public Task Stopping => _stopping.Task;

    /// <summary>Shows the simulator each leadership, with the task of its <see cref="JobLeader"/>.</summary>
    public Action<Leadership, Task>? LeadingBegan { get; init; }

    public long Now => Timetable.Now(Clock);

    /// <inheritdoc cref="SchedulePlan.Grace"/>
    public long Grace => (long)ScheduleRunner.GraceOf(Set).TotalMilliseconds;

    /// <summary>Since when it has not started yet, or has ended; null while it runs.</summary>
    public long? StoppedSince
    {
        get
        {
            lock (_gate) return _stoppedSince;
        }
    }

    private ElectionRuntime Runtime => Set.Runtime;

    public TrackedJob[] GetJobs()
    {
        lock (_gate) return [.. _jobs.Values.Where(job => !job.Definition.IsDropped)];
    }

    /// <summary>Finds a job by its name or its election.</summary>
    public TrackedJob? Find(string name)
    {
        lock (_gate)
        {
            return Declared(name) ?? (_renamed.TryGetValue(name, out string? renamed) ? Declared(renamed) : null);
        }

        TrackedJob? Declared(string job) => _jobs.GetValueOrDefault(job) is { Definition.IsDropped: false } found ? found : null;
    }

    /// <inheritdoc cref="JobQueue.DueAt"/>
    public long? DueAt(string job)
    {
        lock (_gate) return _queue.DueAt(job);
    }

    /// <summary>Adds a job for each schedule that the source returns. Call it before the start.</summary>
    public void AddSource(JobDefinition template, Func<CancellationToken, Task<IEnumerable<NamedSchedule>>> source)
    {
        if (template is { HasTenants: true, Options.Enabled: true })
        {
            template = template with { Whole = new(this, template) };
            _tenantJobs.Add(template.Whole);
        }

        ScheduleCheck check = new(this, template, source);
        source = template.Options.Enabled ? check.ReadAsync : new ScheduleWriter(this, template, check).ReadAsync;
        _sources.Add(new ScheduleList(this, template, source, _options.SourceInterval));
    }

    /// <summary>Call it when another replica may have a newer list.</summary>
    public void RefreshSources() => _sources.ForEach(source => source.Refresh());

    /// <summary>Adds, replaces and drops jobs. A run in progress goes on.</summary>
    /// <param name="changed">New jobs, and new definitions of others.</param>
    /// <param name="dropped">The names of the jobs to drop.</param>
    /// <param name="keepsRecords">See <see cref="JobDefinition.StaysStored"/>.</param>
    /// <exception cref="InvalidOperationException">The set would have too many jobs. Nothing was changed.</exception>
    public void Update(IEnumerable<JobDefinition> changed, IReadOnlyCollection<string> dropped, bool keepsRecords = false)
    {
        // The jobs that are due soonest are read first, and replicas that start together create different records.
        Moment given = new(Clock);
        long recently = given.Instant - JobVerdict.MinGrace;
        JobDefinition[] ordered = [.. changed
            .GroupBy(job => (job.Plan?.Expression, job.Plan?.TimeZone))
            .OrderBy(alike => alike.First().Plan?.NextAfter(recently) ?? long.MaxValue)
            .SelectMany(alike => alike.OrderBy(_ => Runtime.Random.Next()))];
        lock (_gate)
        {
            int count = GetJobs().Length - dropped.Count + ordered.Count(job => Find(job.Name) is null);
            if (count > JobSetOptions.MaxJobs)
                throw new InvalidOperationException($"The set would have {count} jobs, but may have {JobSetOptions.MaxJobs}.");
            foreach (string name in dropped) Redefine(_jobs[name].Definition with { IsDropped = true, StaysStored = keepsRecords }, given);
            foreach (JobDefinition definition in ordered) Redefine(definition, given);
        }
    }

    /// <summary>Returns after the stop, when no run is left.</summary>
    /// <param name="stopping">No tick starts after this. The present runs may go on for the drain timeout.</param>
    public Task RunAsync(CancellationToken stopping) => Runtime.Run(async () =>
    {
        Journal.Started(GetJobs().Select(job => job.Definition), _sources, FitSlotsToPool());
        Set.Peers?.Join();
        foreach (ScheduleList source in _sources) source.Start(stopping);
        await using CancellationTokenRegistration stopped = stopping.Register(MarkStopped);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        using Activity untraced = Untraced.Start();
        CancellationToken token = over.Token;
        lock (_gate) _stoppedSince = null;
        List<Task> loops =
        [
            .. _tenantJobs.Select(job => job.RunAsync(token)),
            Catalog.WatchAsync(OnAnnounced, token), Catalog.WriteAsync(token), DispatchAsync(token), SweepAsync(token),
            new BacklogWatch(this).RunAsync(token), .. _sources.Select(source => source.Stored?.RunAsync(token)).OfType<Task>(),
        ];
        if (Retention is not null) loops.Add(Retention.RunAsync(token));
        Task first = await Task.WhenAny(loops);
        await Runtime.CancelAsync(over);
        await Task.WhenAll(loops).SuppressThrowing();

        Task[] visits;
        lock (_gate) visits = [.. _visits.Values];
        await Task.WhenAll([.. visits, Catalog.FlushAsync()]);
        MarkStopped();
        long ended = Now;
        lock (_gate) _stoppedSince = ended;
        if (!stopping.IsCancellationRequested) await first;
    });

    /// <exception cref="LeaderElectionException">Another job of the set has this election.</exception>
    public void SetElection(string job, string election)
    {
        lock (_gate)
        {
            if (Find(election) is { } other && other.Name != job)
            {
                throw new LeaderElectionException(
                    $"'{job}' and '{other.Name}' are two names of one job, which was renamed. Remove one of the registrations, "
                    + "or if they do different work, give the new one another name",
                    isTransient: false);
            }

            if (_jobs[job].Election is { } former && _renamed.GetValueOrDefault(former) == job) _renamed.Remove(former);
            _jobs[job] = _jobs[job] with { Election = election };
            if (election != job) _renamed[election] = job;
        }
    }

    public void ReadTenantsOf(TenantJobWatch whole)
    {
        lock (_gate)
        {
            foreach (TrackedJob job in GetJobs().Where(job => job.Definition.Whole == whole)) RequestRead(job.Name);
        }
    }

    /// <summary>Completes <see cref="Stopping"/>, also for a dispatcher that never runs.</summary>
    public void MarkStopped() => _stopping.TrySetResult();

    public void Wake() => _wake.Post(null);

    private async Task DispatchAsync(CancellationToken stopping)
    {
        await using ITimer timer = Clock.CreateTimer(_ => Wake(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        await Set.Clock.CheckAsync(stopping);
        while (true)
        {
            if (Set.Clock.IsWrong) await WaitForClockAsync(stopping);
            long now = Now;
            if (Dispatch(now, stopping) is { } wakeAt && wakeAt > now)
            {
                timer.Change(TimeSpan.FromMilliseconds(Math.Min(wakeAt - now, TimeSpan.MillisecondsPerDay)), Timeout.InfiniteTimeSpan);

                // A test's clock may have jumped since it was read.
                if (Now >= wakeAt) Wake();
            }

            await _wake.ReceiveAsync(Interval, Runtime.Time, stopping);
        }
    }

    /// <summary>Leaves all jobs to the other replicas. A run in progress goes on.</summary>
    private Task WaitForClockAsync(CancellationToken stopping)
    {
        lock (_gate)
        {
            foreach (JobVisit visit in _visits.Keys) visit.Yield();
        }

        return Set.Clock.WaitWhileWrongAsync(stopping);
    }

    /// <summary>Returns when there is more to do.</summary>
    private long? Dispatch(long now, CancellationToken stopping)
    {
        lock (_gate)
        {
            while (_queue.TakeNext(now) is var (job, kind)) Start(_jobs[job], kind, stopping);

            // A leader that only waits for its tick must not keep the slot from a job that is due.
            if (HasWaitingAt(now)) _visits.Keys.FirstOrDefault(visit => visit.IdleUntil > now)?.Yield();
            return _queue.WakeAt;
        }
    }

    private void Redefine(JobDefinition definition, Moment given)
    {
        // Another job has followed an alias to this name, and must find out again whether they are one.
        if (!definition.IsDropped && _renamed.Remove(definition.Name, out string? alias)) Replace(_jobs[alias] with { Election = null });

        TrackedJob? job = _jobs.GetValueOrDefault(definition.Name);
        Replace(job is null ? new TrackedJob(definition, given) : job with { Definition = definition, Given = given });

        void Replace(TrackedJob changed)
        {
            _jobs[changed.Name] = changed;
            changed.Visit?.Yield();
            RequestRead(changed.Name);
        }
    }

    private void Start(TrackedJob job, VisitKind kind, CancellationToken stopping)
    {
        JobVisit visit = new(this, job, kind);
        _jobs[job.Name] = job with { Visit = visit };
        _visits.Add(visit, Runtime.Run(async () =>
        {
            VisitResult result = await visit.RunAsync(stopping);
            lock (_gate) End(job, visit, result);
            Wake();
        }));
    }

    /// <param name="before">The job before its visit.</param>
    /// <param name="visit">It has ended.</param>
    /// <param name="result">Its result.</param>
    private void End(TrackedJob before, JobVisit visit, VisitResult result)
    {
        _visits.Remove(visit);
        if (before.Known.Failure is not null && visit.Known.Failure is null) _queue.Retry(count: 2);
        TrackedJob job = _jobs[before.Name] = _jobs[before.Name] with { Visit = null, Known = visit.Known };
        if (_queue.End(job.Name, result)) return;
        _jobs.Remove(job.Name);
        if (job.Election is { } election && _renamed.GetValueOrDefault(election) == job.Name) _renamed.Remove(election);
    }

    /// <summary>
    /// Retries failed jobs, and reads all others in turn, at a rate that does not depend on their number. That finds a change
    /// without an announcement, and shows whether the store responds.
    /// </summary>
    private async Task SweepAsync(CancellationToken stopping)
    {
        TimeSpan sinceRead = TimeSpan.Zero;
        while (true)
        {
            await Runtime.DelayAsync(Interval, stopping);
            sinceRead += Interval;
            long now = Now;
            lock (_gate)
            {
                _queue.Retry(RetriesPerInterval);
                _queue.ReadObserved(now);
                _queue.ReadNextLate(now - JobVerdict.MinGrace);
                if (sinceRead >= MinSweepInterval && sinceRead * _jobs.Count >= Set.Options.LeaseDuration)
                {
                    sinceRead = TimeSpan.Zero;
                    _queue.SweepNext();
                }
            }

            Wake();
        }
    }

    private void OnAnnounced(IEnumerable<string>? elections)
    {
        if (elections?.Contains(CatalogChannel.Sources) == true) RefreshSources();
        foreach (TenantJobWatch whole in _tenantJobs.Where(job => elections?.Contains(job.Election) != false)) whole.Refresh();
        lock (_gate)
        {
            foreach (TrackedJob job in elections?.Select(Find).OfType<TrackedJob>() ?? GetJobs())
            {
                // The store may have lost the catalog.
                if (elections is null && job is { Known.Rules: not null, Election: { } listed }) Catalog.SetListed(listed, isListed: true);
                RequestRead(job.Name);
            }
        }
    }

    private void RequestRead(string job)
    {
        _queue.RequestRead(job);
        _jobs[job].Visit?.ReadBeside(_jobs[job]);
        Wake();
    }
}
