using Tenure.Protocols;

namespace Tenure.Jobs;

/// <summary>
/// Polls the tenants and the schedules of one declared job. Unless that is disabled, it keeps the dispatcher's jobs equal to the list.
/// </summary>
/// <param name="dispatcher">Runs the jobs.</param>
/// <param name="template">The name, the options and the code that all these jobs share.</param>
/// <param name="source">Returns the list.</param>
/// <param name="interval">The time between two reads.</param>
internal sealed class ScheduleList(
    JobDispatcher dispatcher, JobDefinition template, Func<CancellationToken, Task<IEnumerable<NamedSchedule>>> source, TimeSpan interval)
    : ListPoller<NamedSchedule>(source, JobSetOptions.MaxJobs, interval, dispatcher.Set.Runtime)
{
    /// <summary>How many invalid schedules of one read are logged. The health check counts all of them.</summary>
    private const int MaxLogged = 20;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, JobDefinition> _jobs = [];
    private TaskCompletionSource<SourceRead> _nextRead = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource<SourceRead>? _read;
    private bool _isNextReadRequested;
    private bool _isReadRequested;
    private bool _hasGrownSinceRequest;
    private int _countBeforeDoubt;
    private volatile bool _isSlow;
    private volatile bool _isFailing;
    private volatile string? _problem;

    /// <summary>That of the declared job.</summary>
    public string Name => template.Name;

    public bool IsEnabled => template.Options.Enabled;

    public ElectionProblem? Problem
    {
        get
        {
            string?[] problems = [_isSlow ? "does not respond" : _problem, Stored?.Problem];
            string text = string.Join("; it also ", problems.OfType<string>());
            return text.Length == 0 || !IsEnabled ? null : new(JobSetMonitor.SourceFailing, $"the source of '{template.Name}' {text}");
        }
    }

    /// <summary>Null unless this replica runs a job with tenants.</summary>
    public StoredNames? Stored { get; } = template is { HasTenants: true, Options.Enabled: true } ? new(dispatcher, template) : null;

    protected override RemovalHold Hold => field ??= new(Interval);

    private ElectionContext Context => dispatcher.Set.Context;

    /// <summary>Each source has its own, so that a read of another one does not count as its recovery.</summary>
    private FailureLog Failures => field ??= new(template.Name, Context.Log, Context.Runtime.Time);

    /// <summary>Returns after a read that begins after the call.</summary>
    public Task<SourceRead> ReadNowAsync()
    {
        Task<SourceRead> read;
        lock (_gate)
        {
            read = _nextRead.Task;
            _isNextReadRequested = true;
        }

        Refresh();
        return read;
    }

    /// <summary>Finds a job by its full name, also if it is disabled.</summary>
    public JobDefinition? Find(string name)
    {
        lock (_gate) return _jobs.Values.FirstOrDefault(job => job.Name == name);
    }

    protected override void OnReading()
    {
        lock (_gate)
        {
            _read = _nextRead;
            _isReadRequested = _isNextReadRequested;
            _nextRead = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _isNextReadRequested = false;
        }
    }

    protected override void OnSlow()
    {
        _isSlow = true;
        FollowRecords();
    }

    protected override bool OnRead(NamedSchedule[] items)
    {
        Failures.Recovered();
        _isFailing = false;
        Dictionary<string, ScheduleKey> listed = new(items.Length);
        int ignored = 0;
        foreach (NamedSchedule item in items)
        {
            if (IsValid(item.Name)) listed[item.Name] = new(item.Expression, item.TimeZone ?? template.Options.TimeZone, item.Rejection);
            else ignored++;
        }

        string? problem = ignored == 0
            ? null
            : $"has {ignored} names that are ignored; a name needs 1 to {JobDefinition.MaxTenantLength} characters, "
                + "without control characters";

        CountIfRequested(hasAddedNames: !listed.Keys.All(_jobs.ContainsKey));
        if (!Hold.IsHolding) _countBeforeDoubt = _jobs.Count;
        int room = JobSetOptions.MaxJobs - dispatcher.GetJobs().Length;
        // A job without tenants has had its place since the start.
        if (!template.HasTenants) room = 1;
        JobDefinition[] rejected = Apply(listed, Hold.Apply(_jobs.Keys, listed.Keys, maxCount: _jobs.Count + room, Now));
        string outlook = listed.Count > 0 ? RemovalHold.Outlook : "if the list stays empty, their jobs stop, but remain stored";
        if (Hold.IsHolding) problem = $"has lost over half of its {_countBeforeDoubt} names; {outlook}";

        if (problem is not null && problem != _problem) Context.Log.SourceSuspect(Context.Name, template.Name, problem);
        Stored?.Listed(_jobs.Count);
        _problem = problem;
        _isSlow = false;
        _read!.SetResult(new(Name, Failure: null, rejected));
        return !Hold.IsHolding;
    }

    protected override void OnFailed(Exception exception)
    {
        Failures.For($"{template.Name}: {exception.Message}").SourceFailed(Context.Name, template.Name, exception);
        FollowRecords();
        _problem = Describe(exception);
        _isSlow = false;
        _read!.SetResult(new(Name, exception, Rejected: []));
    }

    /// <summary>
    /// The application confirms a removal with its own refreshes, but not with those that follow its sign-ups. Another read may
    /// find the new name just before the refresh does.
    /// </summary>
    private void CountIfRequested(bool hasAddedNames)
    {
        _hasGrownSinceRequest |= hasAddedNames;
        if (!_isReadRequested) return;
        if (!_hasGrownSinceRequest) Hold.CountNextRead();
        _hasGrownSinceRequest = false;
    }

    /// <summary>While this replica cannot read the schedules, it runs those that other replicas have read and stored.</summary>
    private void FollowRecords()
    {
        _isFailing = true;
        if (!template.IsEditable) return;
        Dictionary<string, ScheduleKey> replaced = [];
        foreach ((string name, JobDefinition job) in _jobs)
        {
            if (ScheduleCheck.FindReplacement(dispatcher.Find(job.Name)) is { } stored)
                replaced.Add(name, new(stored.Expression, stored.TimeZone!, job.Rejection));
        }

        Apply(replaced, [.. _jobs.Keys]);
    }

    private bool IsValid(string? name) => name is not null && (_jobs.ContainsKey(name) || template.Accepts(name));

    /// <summary>Returns the jobs whose schedules are newly rejected.</summary>
    /// <param name="listed">The schedule of each name.</param>
    /// <param name="names">The names that have a job from now on. One that is not listed keeps its schedule.</param>
    private JobDefinition[] Apply(Dictionary<string, ScheduleKey> listed, HashSet<string> names)
    {
        Dictionary<ScheduleKey, JobDefinition> shared = [];
        Dictionary<string, JobDefinition> changed = [];
        foreach ((string name, ScheduleKey schedule) in listed.Where(each => names.Contains(each.Key)))
        {
            if (_jobs.TryGetValue(name, out JobDefinition? known) && ScheduleOf(known) == schedule) continue;
            if (!shared.TryGetValue(schedule, out JobDefinition? definition)) shared[schedule] = definition = Define(schedule);
            changed.Add(name, definition.For(name));
        }

        string[] dropped = [.. _jobs.Keys.Where(name => !names.Contains(name))];
        if (changed.Count + dropped.Length == 0) return [];
        if (IsEnabled) dispatcher.Update(changed.Values, [.. dropped.Select(name => _jobs[name].Name)], keepsRecords: listed.Count == 0);
        lock (_gate)
        {
            foreach (string name in dropped) _jobs.Remove(name);
            foreach ((string name, JobDefinition job) in changed) _jobs[name] = job;
        }

        if (template.HasTenants) Context.Log.SourceChanged(Context.Name, template.Name, _jobs.Count, changed.Count, dropped.Length);
        else if (_jobs[""] is { Rejection: null, Plan: { } plan })
            Context.Log.ScheduleRead(Context.Name, Name, plan.Expression, plan.TimeZone);
        JobDefinition[] rejected = [.. changed.Values.Where(job => job.Rejection is not null)];
        foreach (JobDefinition job in rejected.Take(MaxLogged)) Context.Log.ScheduleInvalid(Context.Name, job.Name, job.Complaint!);
        return rejected;
    }

    private static ScheduleKey ScheduleOf(JobDefinition job) => new(job.Options.Expression, job.Options.TimeZone, job.Rejection);

    private JobDefinition Define(ScheduleKey schedule) =>
        template.With(schedule.Expression, schedule.TimeZone, schedule.Rejection, dispatcher.Set) with
        {
            IsInDoubt = template.IsEditable ? () => _isFailing || schedule.Rejection is not null : null,
        };

    private readonly record struct ScheduleKey(string Expression, string TimeZone, string? Rejection);
}

/// <summary>The result of one read of a <see cref="ScheduleList"/>.</summary>
/// <param name="Job">The name of the declared job.</param>
/// <param name="Failure">Why the last list stays in use.</param>
/// <param name="Rejected">The jobs whose schedules have changed, and are not valid.</param>
internal sealed record SourceRead(string Job, Exception? Failure, JobDefinition[] Rejected);
