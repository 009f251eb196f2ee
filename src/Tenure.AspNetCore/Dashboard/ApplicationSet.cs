using Tenure.Dashboard;
using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Replicas;

namespace Tenure.AspNetCore;

/// <summary>
/// The jobs of one application for one request. It joins their records with what all replicas declare, so that the result does not
/// depend on the replica that responds.
/// </summary>
internal sealed class ApplicationSet
{
    /// <summary>Just after its start or a pause of the page, a replica does not know yet which jobs are failing.</summary>
    public const string Unread = "jobs_unread";

    private readonly JobMirror _mirror;
    private readonly ILookup<string, ReportedWork> _declared;
    private readonly ILookup<string, ReportedFinding> _findings;
    private readonly bool _knowsAllCode;
    private readonly long _now;
    private readonly long _grace;
    private Dictionary<string, MirroredJob> _mirrored = [];
    private Dictionary<string, Reading<ScheduleState?>> _wholes = [];
    private Exception? _outage;

    private ApplicationSet(HostedElection owner, JobMirror mirror, ReportedApplication[] replicas, DateTimeOffset now)
    {
        (Owner, _mirror, _now) = (owner, mirror, now.ToUnixTimeMilliseconds());
        _grace = (long)ScheduleRunner.GraceOf(owner.Election).TotalMilliseconds;
        _declared = replicas.SelectMany(replica => replica.Works)
            .Where(work => work.Kind is ReportedWork.Job or ReportedWork.TenantJob).ToLookup(work => work.Name);
        _findings = replicas.SelectMany(replica => replica.Findings).Distinct().ToLookup(finding => finding.Job);
        _knowsAllCode = replicas.All(replica => replica.IsComplete);
    }

    public HostedElection Owner { get; }

    public JobSnapshot[] Jobs { get; private set; } = [];

    public IEnumerable<JobSnapshot> TenantJobs =>
        from whole in _wholes
        let job = UnknownIf(whole.Key, _outage ?? whole.Value.Error) ?? JobSnapshot.Of(whole.Key, whole.Value.Value, _now, _grace)
        select job with { Set = Owner.Name, HasTenants = true };

    /// <summary>Opens the set also on a replica that has none of its jobs.</summary>
    public static JobSet Open(HostedElection owner) =>
        LocalReplica.JobsOf(owner) is null ? new JobSet(owner.Election, owner.Clock) : owner.GetService<JobSet>();

    public static async Task<ApplicationSet> ReadAsync(
        HostedElection owner, JobMirror mirror, Task<ReplicaPage> replicas, ReadCache cache, Action<ProblemRow> report)
    {
        Reading<MirroredSet> list = await cache.GetAsync(mirror, ReadCache.Live, mirror.ListAsync);
        ApplicationSet set = new(owner, mirror, [.. (await replicas).Applications[owner.Name]], cache.Now) { _outage = list.Error };
        MirroredJob[] jobs = (list.Value ?? mirror.Last).Jobs;
        set._mirrored = jobs.DistinctBy(job => job.Id).ToDictionary(job => job.Id);
        set._wholes = await set.ReadWholesAsync(cache);
        set.Jobs = [.. set._mirrored.Values.Select(set.ToSnapshot)];

        Exception? outage = list.Error ?? set._wholes.Values.FirstOrDefault(whole => whole.IsOutage)?.Error;
        if (outage is not null) report(ProblemRow.Unreachable(owner.Name, outage));
        if (list.Value?.CatalogError is { } error) report(new(owner.Name, JobSetMonitor.CatalogFailing, error.Message));
        if (list.Value is { Outdated: > 0 and var count })
            report(new(owner.Name, Unread, $"{count} of its jobs have not been read yet, so the counts may be too low"));
        return set;
    }

    /// <summary>Returns the job with all of its runs.</summary>
    public async Task<JobSnapshot> ReadAsync(JobSnapshot job, TimeSpan maxAge, Action<ProblemRow> report)
    {
        if (_outage is not null) return job;
        try
        {
            return ToSnapshot(await _mirror.ReadAsync(_mirrored[job.Id], maxAge));
        }
        catch (Exception exception)
        {
            _outage = exception;
            report(ProblemRow.Unreachable(Owner.Name, exception));
            return ToSnapshot(_mirrored[job.Id]);
        }
    }

    public JobRow ToRow(JobSnapshot job)
    {
        ReportedWork[] code = [.. CodeOf(job)];
        return JobRow.Of(job, Timetable.TicksOf) with
        {
            IsRegistered = code is not [] || !_knowsAllCode,
            IsEnabled = code is [] || code.Any(work => work.IsEnabled) || !_knowsAllCode,
        };
    }

    /// <summary>A job that has got tenants, or lost them, leaves a record of the other kind under its name.</summary>
    public IEnumerable<ReportedWork> CodeOf(JobSnapshot job) => job.HasTenants || job.Source is not null
        ? _declared[job.Source ?? job.Id].Where(work => work.Kind == ReportedWork.TenantJob)
        : _declared[job.Name].Concat(_declared[job.Id]).Where(work => work.Kind == ReportedWork.Job);

    private static JobSnapshot? UnknownIf(string id, Exception? error) => error switch
    {
        null => null,
        LeaderElectionException { IsTransient: false } => JobSnapshot.Unknown(id, JobProblem.Unreadable, error.Message),
        _ => JobSnapshot.Unknown(id, JobProblem.Unreachable, error.Message),
    };

    private async Task<Dictionary<string, Reading<ScheduleState?>>> ReadWholesAsync(ReadCache cache)
    {
        IEnumerable<string> declared =
            _declared.Where(code => code.Any(work => work.Kind == ReportedWork.TenantJob)).Select(code => code.Key);
        IEnumerable<string> undeclared = _mirrored.Values.Select(job => job.State?.Name ?? job.Id).Where(name => !_declared.Contains(name));
        Dictionary<string, Reading<ScheduleState?>> wholes = [];
        foreach (string[] batch in declared.Union(JobDirectory.GuessSources(undeclared)).Chunk(ReadCache.MaxConcurrentReads))
        {
            foreach ((string source, var whole) in batch.Zip(await Task.WhenAll(batch.Select(ReadAsync)))) wholes[source] = whole;
        }

        return wholes;

        Task<Reading<ScheduleState?>> ReadAsync(string source) => _outage is not null
            ? Task.FromResult(new Reading<ScheduleState?>(Value: null, cache.Now, _outage))
            : _mirror.ReadWholeAsync(source);
    }

    private JobSnapshot ToSnapshot(MirroredJob job)
    {
        string? source = _declared.Contains(job.Id) ? null : JobDirectory.SourceOf(job.Id, job.State, _wholes.ContainsKey);
        Reading<ScheduleState?>? whole = source is null ? null : _wholes[source];
        JobSnapshot? unknown = UnknownIf(job.Id, _outage ?? whole?.Error)
            ?? (job.Damage is { } damage ? JobSnapshot.Unknown(job.Id, JobProblem.Unreadable, damage) : null);
        if (unknown is not null) return unknown with { Set = Owner.Name, Source = source };

        ScheduleState? state = job.State is null ? null : SharedPause.Follow(job.State, whole?.Value);
        JobSnapshot known = JobSnapshot.Of(job.Id, state, _now, _grace) with { Set = Owner.Name, Source = source };

        // A job whose code is gone would be overdue for ever. One that waits for its schedule must show that cause.
        bool ignoresLateness = (_knowsAllCode && !CodeOf(known).Any()) || _findings[job.Election].Any(found => found.IsInvalid);
        return known with
        {
            Verdict = known.Verdict with { AsOf = job.AsOf, Leader = job.Leader, IgnoresLateness = ignoresLateness },
            OtherFindings = [.. _findings[job.Election].Select(ToFinding)],
        };

        static JobFinding ToFinding(ReportedFinding found) => new(found.IsInvalid ? JobProblem.Invalid : JobProblem.Overdue, found.Message);
    }
}
