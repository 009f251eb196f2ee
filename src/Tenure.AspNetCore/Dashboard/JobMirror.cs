using System.Collections.Concurrent;
using System.Diagnostics;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;

namespace Tenure.AspNetCore;

/// <summary>
/// A copy of all records of one job set, whether or not this replica has their code (ADR 100). A record changes only after an
/// announcement or while its job has something to do, so only those are read again, and only while somebody has the page open.
/// </summary>
/// <param name="application">The registration with the set's name.</param>
/// <param name="own">Its jobs on this replica, whose records need no read; null if it has none.</param>
/// <param name="cache">Limits each read.</param>
internal sealed class JobMirror(HostedElection application, HostedJobSet? own, ReadCache cache)
{
    /// <summary>A request waits for so many reads. More go on in the background, and the page says how many are left.</summary>
    private const int MaxAwaited = 100;

    /// <summary>Busy jobs are read each second, and less often if there are more of them.</summary>
    private const int ReadsPerSecond = 500;

    /// <summary>How many idle or dormant jobs each list reads in turn, to find a change without an announcement.</summary>
    private const int SweptJobs = 20;

    private static readonly TimeSpan MaxBusyAge = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan BackgroundWait = TimeSpan.FromMilliseconds(100);

    private readonly JobCatalog _catalog = new(application.Election);
    private readonly ConcurrentDictionary<string, Copy> _copies = [];
    private readonly Lock _gate = new();
    private CatalogState? _changes;

    /// <summary>
    /// When a read in turn last found a dormant job to have run, or an idle one with another schedule. The replica that is back, or the
    /// deployment, has probably changed the others too.
    /// </summary>
    private long _wokenAt;

    private Task<Exception?> _reads = Task.FromResult<Exception?>(null);

    /// <summary>The last list that could be read, for its names.</summary>
    public MirroredSet Last { get; private set; } = new([], Outdated: 0, CatalogError: null);

    private LeaderElection Set => application.Election;

    /// <exception cref="LeaderElectionException">The backend does not respond.</exception>
    public async Task<MirroredSet> ListAsync(CancellationToken timeout)
    {
        // An idle set may take long to notice an outage, so this read also shows that the store responds.
        CatalogState? changes = null;
        Exception? catalogError = null;
        try
        {
            changes = await _catalog.ReadChangesAsync(timeout);
        }
        catch (LeaderElectionException exception) when (!exception.IsTransient)
        {
            catalogError = exception;
        }

        Reading<HashSet<string>> listed = await cache.GetAsync((this, changes?.Sequence), ReadCache.Live, _catalog.ReadNamesAsync);
        if (listed.IsOutage) throw listed.Error!;
        TrackedJob[] tracked = own?.Dispatcher.GetJobs() ?? [];
        Dictionary<string, TrackedJob?> jobs = tracked.DistinctBy(ElectionOf).ToDictionary(ElectionOf, TrackedJob? (job) => job);
        foreach (string name in listed.Value?.Where(name => own?.Dispatcher.Find(name) is null) ?? []) jobs.TryAdd(name, null);

        await FollowResumptionsAsync();
        if (await RefreshAsync(jobs, changes) is { } outage) throw outage;
        long now = cache.Now.ToUnixTimeMilliseconds();
        MirroredJob[] known = [.. jobs.Select(job => ToJob(job.Key, job.Value)).OfType<MirroredJob>()];
        int outdated = jobs.Keys.Count(name => IsOutdated(name, jobs[name], now, 2 * MaxBusyAge));
        return Last = new(known, outdated, catalogError ?? listed.Error);
    }

    /// <summary>Returns a job with all of its runs.</summary>
    /// <exception cref="LeaderElectionException">The backend does not respond.</exception>
    public async Task<MirroredJob> ReadAsync(MirroredJob job, TimeSpan maxAge)
    {
        if (_copies.GetValueOrDefault(job.Election) is not { IsWhole: true, IsAnnounced: false } copy || copy.Age > maxAge)
        {
            object key = (this, job.Election, _copies.GetValueOrDefault(job.Election)?.ReadAt);
            Reading<Copy> read = await cache.GetAsync(key, ReadCache.Live, timeout => CopyAsync(job.Election, isWhole: true, timeout));
            copy = read.Value ?? throw read.Error!;
        }

        return ToJob(job.Election, job.Id, copy);
    }

    public Task<Reading<ScheduleState?>> ReadWholeAsync(string job) =>
        cache.GetAsync((this, job), ReadCache.Live, timeout => WholeJob.FindAsync(Set, job, timeout));

    private static string ElectionOf(TrackedJob job) => job.Election ?? job.Name;

    /// <summary>Only the whole job's resumption is announced, and a copy that stayed paused would never become due.</summary>
    private async Task FollowResumptionsAsync()
    {
        var held = _copies.Where(copy => copy.Value.State?.SharedPause?.IsHeld == true);
        foreach (var tenants in held.GroupBy(copy => TenantJobName.Split(copy.Key).Source))
        {
            if ((await ReadWholeAsync(tenants.Key)).Value is not { } whole) continue;
            foreach ((string name, Copy copy) in tenants)
            {
                ScheduleState followed = SharedPause.Follow(copy.State!, whole);
                if (!ReferenceEquals(followed, copy.State)) _copies.TryUpdate(name, copy with { State = followed, IsRead = false }, copy);
            }
        }
    }

    private bool IsOutdated(string name, TrackedJob? job, long now, TimeSpan busyAge)
    {
        if (_copies.GetValueOrDefault(name) is not { IsAnnounced: false } copy) return true;
        if (copy.IsSwept(job) && copy.ReadAt < Volatile.Read(ref _wokenAt) && copy.Age > ReadCache.Recent) return true;

        // What this replica's set remembers of a busy job may be hours old.
        return copy.IsBusy(now) && !copy.IsDormant && (copy.Age > busyAge || now - copy.AsOf > busyAge.TotalMilliseconds);
    }

    /// <summary>Returns null for a job that has left, and that only the catalog still lists.</summary>
    private MirroredJob? ToJob(string election, TrackedJob? job)
    {
        Copy? copy = _copies.GetValueOrDefault(election);
        return job is null && copy is { State: null, Damage: null } ? null : ToJob(election, job?.Name ?? election, copy);
    }

    private MirroredJob ToJob(string election, string id, Copy? copy)
    {
        long now = cache.Now.ToUnixTimeMilliseconds();
        return new(election, id, copy?.State, copy?.IsBusy(now) == true ? copy.AsOf : now, copy?.Leader, copy?.Damage);
    }

    /// <summary>Returns the error of a backend that does not respond, or null.</summary>
    private async Task<Exception?> RefreshAsync(Dictionary<string, TrackedJob?> jobs, CatalogState? changes)
    {
        Task<Exception?> reads;
        bool isShort = false;
        lock (_gate)
        {
            foreach (string left in _copies.Keys.Where(name => !jobs.ContainsKey(name))) _copies.TryRemove(left, out _);
            foreach ((string name, TrackedJob? job) in jobs)
            {
                if (job?.Known is { State: { } state } known && !ReferenceEquals(state, _copies.GetValueOrDefault(name)?.Tracked))
                    _copies[name] = new(state is { IsRemoved: false } ? state : null, known.AsOf!.Value) { Tracked = state };
            }

            foreach (string name in Announced(jobs, changes))
            {
                if (_copies.TryGetValue(name, out Copy? copy)) _copies[name] = copy with { IsAnnounced = true };
            }

            if (_reads.IsCompleted)
            {
                string[] due = Due(jobs);
                isShort = due.Length <= MaxAwaited;
                _reads = Task.Run(() => CopyAllAsync(due, isWhole: isShort));
            }

            reads = _reads;
        }

        if (!isShort) await Task.WhenAny(reads, Task.Delay(BackgroundWait));
        return isShort || reads.IsCompleted ? await reads : null;
    }

    /// <summary>If the changes are no longer known, this replica's set reads its own jobs anyway.</summary>
    private IEnumerable<string> Announced(Dictionary<string, TrackedJob?> jobs, CatalogState? changes)
    {
        CatalogState? before = _changes;
        _changes = changes;
        if (changes is null || changes.Sequence == before?.Sequence) return [];
        return (before is null ? null : changes.ChangesSince(before)) ?? jobs.Keys.Where(name => jobs[name]?.State is null);
    }

    private string[] Due(Dictionary<string, TrackedJob?> jobs)
    {
        long now = cache.Now.ToUnixTimeMilliseconds();
        int busy = _copies.Values.Count(copy => copy.IsBusy(now));
        TimeSpan busyAge = (ReadCache.Live * (busy / (double)ReadsPerSecond)).AtMost(MaxBusyAge);
        IEnumerable<string> outdated = jobs.Keys.Where(name => IsOutdated(name, jobs[name], now, busyAge));
        IEnumerable<string> swept = _copies
            .Where(copy => copy.Value.Age > ReadCache.Recent && copy.Value.IsSwept(jobs.GetValueOrDefault(copy.Key)))
            .OrderBy(copy => copy.Value.ReadAt).Take(SweptJobs).Select(copy => copy.Key);
        return [.. outdated.Union(swept)];
    }

    private async Task<Exception?> CopyAllAsync(string[] names, bool isWhole)
    {
        Exception? outage = null;
        await Parallel.ForEachAsync(names, new ParallelOptions { MaxDegreeOfParallelism = ReadCache.MaxConcurrentReads }, async (name, _) =>
        {
            if (outage is not null) return;
            if ((await cache.ReadAsync(timeout => CopyAsync(name, isWhole, timeout))).Error is { } error) outage = error;
        });
        return outage;
    }

    private async Task<Copy> CopyAsync(string election, bool isWhole, CancellationToken timeout)
    {
        Copy? before = _copies.GetValueOrDefault(election);
        Copy copy = new(State: null, cache.Now.ToUnixTimeMilliseconds()) { Tracked = before?.Tracked, IsRead = true, IsWhole = isWhole };
        try
        {
            using JobHandle job = await JobAlias.OpenAsync(Set, election, formerName: null, timeout);
            KnownLeader? leader = await job.ReadLeaderOfRunAsync(timeout);
            if (job.State is { IsRemoved: false } state)
                copy = copy with { State = isWhole ? state : state.WithNewestRuns(), Leader = leader };
        }
        catch (LeaderElectionException exception) when (!exception.IsTransient)
        {
            copy = copy with { Damage = exception.Message };
        }

        bool isSurprise = (before?.State, copy.State) is ({ } old, { } found)
            && ((old.Expression, old.TimeZone) != (found.Expression, found.TimeZone) || (before!.IsDormant && old.Cursor != found.Cursor));
        if (isSurprise) Volatile.Write(ref _wokenAt, copy.ReadAt);

        // An announcement or a newer state may have come during the read.
        _copies.AddOrUpdate(election, copy, (_, present) => ReferenceEquals(present, before) ? copy : present);
        return copy;
    }

    /// <param name="State">Null if the job has no record that can be used.</param>
    /// <param name="AsOf">When the record had this state, by the clock of the ticks.</param>
    private sealed record Copy(ScheduleState? State, long AsOf)
    {
        public long ReadAt { get; } = Stopwatch.GetTimestamp();

        public TimeSpan Age => Stopwatch.GetElapsedTime(ReadAt);

        /// <summary>What this replica's set knew then. Any other state of the set is newer than this copy.</summary>
        public ScheduleState? Tracked { get; init; }

        public KnownLeader? Leader { get; init; }

        public string? Damage { get; init; }

        /// <summary>False if the state is only remembered or deduced.</summary>
        public bool IsRead { get; init; }

        public bool IsWhole { get; init; }

        public bool IsAnnounced { get; init; }

        /// <summary>Whether a read has found that nobody attends to the job. Thousands of those must not be read each second.</summary>
        public bool IsDormant => IsRead && State is { Last: not { Status: RunStatus.Running } } state
            && AsOf - state.NextStart > JobVerdict.MinGrace;

        /// <summary>Whether the record may change without an announcement.</summary>
        public bool IsBusy(long now) => State is not { } state
            || state is { Last.Status: RunStatus.Running } or { IsRequested: true } or { Lost.IsRequested: true } || state.NextStart <= now;

        /// <summary>Whether only a read in turn finds a change that is not announced.</summary>
        public bool IsSwept(TrackedJob? job) => IsDormant || job?.Definition.Plan is null || job.State is null;
    }
}

/// <param name="Jobs">Those of this replica and of the catalog.</param>
/// <param name="Outdated">How many of them still wait for a read.</param>
/// <param name="CatalogError">Why those of other replicas are missing.</param>
internal sealed record MirroredSet(MirroredJob[] Jobs, int Outdated, Exception? CatalogError);

/// <param name="Id">The job's name in this replica's code, or else its election.</param>
/// <param name="AsOf">Until when the record is known to have had this state.</param>
/// <param name="Damage">Why the record cannot be used.</param>
internal sealed record MirroredJob(string Election, string Id, ScheduleState? State, long AsOf, KnownLeader? Leader, string? Damage);
