namespace Tenure.Protocols.Groups;

/// <summary>The work of one member: what runs, with which token, and when what has failed may start again.</summary>
/// <param name="maxPause">The longest pause before a restart.</param>
internal sealed class WorkTable(TimeSpan maxPause)
{
    /// <summary>After this many failures in a row, the fault may be this member's.</summary>
    private const int FailuresPerMember = 3;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(250);

    /// <summary>Work that should move after its pause waits this long for the write, before it restarts here.</summary>
    private static readonly TimeSpan PassTime = TimeSpan.FromMilliseconds(50);

    /// <summary>Work that has run this long has recovered from its earlier failures.</summary>
    private static readonly TimeSpan Recovery = TimeSpan.FromMinutes(1);

    /// <summary>Work that fails on every member comes back. Its pause must go on growing then.</summary>
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(10);

    private readonly Dictionary<WorkKey, Work> _works = [];

    /// <summary>The highest token of any entry that was dropped. A name that returns must not get it again.</summary>
    private long _retired;

    public Dictionary<WorkKey, Work>.ValueCollection All => _works.Values;

    public Work? Find(WorkKey key) => _works.GetValueOrDefault(key);

    /// <summary>Makes exactly these keys wanted, and drops the entries that are no longer needed.</summary>
    public void Want(IEnumerable<WorkKey> keys, MonotonicTime now)
    {
        foreach (Work work in _works.Values) work.IsWanted = false;
        foreach (WorkKey key in keys)
        {
            if (!_works.TryGetValue(key, out Work? work)) _works.Add(key, work = new Work(key) { Token = _retired });
            work.IsWanted = true;
        }

        foreach (Work work in _works.Values)
        {
            if (work.IsWanted || work.IsActive) continue;
            work.PassesOn = false;
            if (work.Restarts > 0 && now < work.NotBefore + Memory) continue;
            _retired = Math.Max(_retired, work.Token);
            _works.Remove(work.Key);
        }
    }

    public void Progressed(WorkKey key, WorkProgress progress, string? error)
    {
        Work work = _works[key];
        work.Progress = progress;
        work.CountError(error);
    }

    public void Ended(WorkKey key, WorkResult result, string? error, MonotonicTime now)
    {
        Work work = _works[key];
        bool wasStopped = work.Phase == WorkPhase.Stopping;
        work.Phase = WorkPhase.Idle;
        work.IsRenewed = result == WorkResult.Renewed && !wasStopped;
        if (work.IsRenewed || (wasStopped && work.Progress == WorkProgress.Paused))
        {
            // Requests wait from now on, so the rest of the pause is dropped.
            work.NotBefore = work.PassesOn ? now + PassTime : now;
            return;
        }

        ForgetIfRecovered(work, now);
        if (!wasStopped) BeginPause(work, result, error, now);
    }

    public void Paused(WorkKey key, WorkResult result, string? error, MonotonicTime now)
    {
        Work work = _works[key];
        work.Progress = WorkProgress.Paused;
        ForgetIfRecovered(work, now);
        BeginPause(work, result, error, now);
    }

    private static void ForgetIfRecovered(Work work, MonotonicTime now)
    {
        if (now - work.StartedAt >= Recovery) (work.Restarts, work.Failures, work.HasFailed) = (0, 0, false);
    }

    private void BeginPause(Work work, WorkResult result, string? error, MonotonicTime now)
    {
        work.HasFailed = error is not null;
        if (work.Progress != WorkProgress.Ending) work.CountError(error);
        TimeSpan pause = FirstPause * (1 << Math.Min(work.Restarts++, 20));
        work.NotBefore = now + (pause < maxPause ? pause : maxPause);
        work.Failures = result == WorkResult.Failed ? work.Failures + 1 : 0;
        work.PassesOn = result == WorkResult.Resigned || work.Failures == FailuresPerMember;
        if (work.PassesOn) work.Failures = 0;
    }
}

/// <summary>An entry of a <see cref="WorkTable"/>.</summary>
internal sealed class Work(WorkKey key)
{
    public WorkKey Key => key;

    public WorkPhase Phase { get; set; }

    public bool IsActive => Phase != WorkPhase.Idle;

    public WorkProgress Progress { get; set; }

    public bool IsRaising => Phase == WorkPhase.Running && Progress == WorkProgress.Raising;

    public bool IsPaused => Phase == WorkPhase.Running && Progress == WorkProgress.Paused;

    /// <summary>Whether it has ended with <see cref="WorkResult.Renewed"/>, and has not started since.</summary>
    public bool IsRenewed { get; set; }

    /// <summary>Whether a living member has given it to this one, and it has not started since.</summary>
    public bool IsHandedOver { get; set; }

    /// <summary>Whether it was handed over because its partition's work had failed or resigned there.</summary>
    public bool IsPassedOn { get; set; }

    /// <summary>Whether its next start follows an end that was not planned, here or on the member that passed it on.</summary>
    public bool IsRestart => Restarts > 0 || IsPassedOn;

    /// <summary>Whether the member owns the partition, and lists the name.</summary>
    public bool IsWanted { get; set; }

    /// <summary>Whether the member should give the partition to another one before the next start.</summary>
    public bool PassesOn { get; set; }

    /// <summary>The token of the last start. The next start needs a higher one.</summary>
    public long Token { get; set; }

    public MonotonicTime StartedAt { get; set; }

    public MonotonicTime StoppedAt { get; set; }

    public MonotonicTime NotBefore { get; set; }

    /// <summary>Since when it has waited for its turn to start; never if it does not wait for that.</summary>
    public MonotonicTime WaitingSince { get; set; } = MonotonicTime.Never;

    public bool IsWaiting => WaitingSince != MonotonicTime.Never;

    /// <summary>Whether a first start has gone before it since it has been the next restart.</summary>
    public bool WasOvertaken { get; set; }

    public int Restarts { get; set; }

    /// <summary>The failures in a row since it should last have moved.</summary>
    public int Failures { get; set; }

    public int TotalFailures { get; private set; }

    /// <summary>Whether its last run has ended with an error.</summary>
    public bool HasFailed { get; set; }

    /// <summary>The type of its last error.</summary>
    public string? Error { get; private set; }

    public void CountError(string? error)
    {
        if (error is null) return;
        Error = error;
        TotalFailures++;
    }

    public void Begin(MonotonicTime now)
    {
        Phase = WorkPhase.Running;
        Progress = WorkProgress.Raising;
        StartedAt = now;
        IsRenewed = false;
        IsHandedOver = false;
        IsPassedOn = false;
        WaitingSince = MonotonicTime.Never;
        WasOvertaken = false;
    }
}

internal enum WorkPhase
{
    Idle,
    Running,
    Stopping,
}
