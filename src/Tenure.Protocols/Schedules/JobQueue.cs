namespace Tenure.Protocols.Schedules;

/// <summary>Where a job of a set waits on one replica. A read can be requested in each phase.</summary>
internal enum JobPhase
{
    /// <summary>Only a read can give it something to do.</summary>
    Idle,

    /// <summary>It waits for the time of its next read.</summary>
    Observing,

    /// <summary>It is in the agenda, and waits for its time and a slot.</summary>
    Planned,

    /// <summary>A visit without a slot reads its record.</summary>
    Reading,

    /// <summary>A visit that may lead campaigns, stands by or leads.</summary>
    Campaigning,

    /// <summary>It is due, and returns to the agenda when no other retry after a crash runs.</summary>
    HeldBack,

    /// <summary>Its last visit has failed, and it waits for its turn to be read again.</summary>
    Failed,
}

/// <summary>
/// Decides which job of a set a replica visits next. A job has one visit at a time, and only that visit's result moves it to
/// another <see cref="JobPhase"/>.
/// </summary>
/// <remarks>Each collection has at most one entry for each job.</remarks>
/// <inheritdoc cref="Agenda" path="/param"/>
internal sealed class JobQueue(int slots, ulong seed, Lookahead lookahead)
{
    private const int MaxReads = 32;

    private readonly Agenda _agenda = new(slots, seed);
    private readonly Dictionary<string, Entry> _entries = [];
    private readonly Queue<string> _unread = [];
    private readonly Queue<string> _unswept = [];
    private readonly OrderedDictionary<string, Entry> _failed = [];
    private readonly OrderedDictionary<string, Entry> _heldBack = [];
    private readonly Dictionary<string, Entry> _observing = [];
    private readonly CrashRetries _crashRetries = new();
    private Queue<string> _waiting = [];
    private int _reads;
    private long _visits;

    /// <inheritdoc cref="Agenda.WakeAt"/>
    public long? WakeAt => _agenda.WakeAt;

    public int HeldBack => _heldBack.Count;

    /// <summary>Whether a job has been without a visit since it was due at this instant, or is held back.</summary>
    public bool HasBacklog(long by) => _agenda.FindLate(by) is not null || _heldBack.Count > 0;

    /// <summary>Whether a job should have started by this instant, and has no slot.</summary>
    public bool HasWaiting(long by) => _agenda.FindWaiting(by) is not null;

    /// <summary>When the job should start, by its place in the agenda.</summary>
    public long? DueAt(string job) => _entries.GetValueOrDefault(job)?.DueAt;

    /// <summary>Adds the job if it is new. During a visit, the read follows that visit.</summary>
    public void RequestRead(string job)
    {
        if (!_entries.TryGetValue(job, out Entry? entry)) _entries.Add(job, entry = new Entry());
        if (entry is { NeedsRead: false, IsVisited: false }) _unread.Enqueue(job);
        entry.NeedsRead = true;
    }

    /// <summary>Requests a read of the jobs that failed first.</summary>
    public void Retry(int count)
    {
        foreach ((string job, _) in _failed.Where(failed => !failed.Value.NeedsRead).Take(count)) RequestRead(job);
    }

    /// <summary>Only a read shows whether another replica has had a slot for a job. The late ones are read in turn.</summary>
    public void ReadNextLate(long overdue)
    {
        IEnumerable<KeyValuePair<string, Entry>> waiting = HasWaiting(overdue) ? _entries : _heldBack;
        string? next = waiting.Where(job => job.Value.Phase is JobPhase.Planned or JobPhase.HeldBack && job.Value.DueAt <= overdue)
            .OrderBy(job => job.Value.LastVisit).Select(job => job.Key).FirstOrDefault();
        if (next is not null) RequestRead(next);
    }

    /// <summary>The job's fence has this token. If the job waits, it is read once for each token.</summary>
    public void OnRaised(string job, long token, long now)
    {
        if (_entries.GetValueOrDefault(job) is not { Phase: JobPhase.Planned or JobPhase.HeldBack } entry) return;
        if (entry.DueAt > now || entry.RaisedToken == token) return;
        entry.RaisedToken = token;
        RequestRead(job);
    }

    /// <summary>
    /// Reads the jobs for which a replica with a free slot would campaign by now, each once for its place in the agenda. They may be
    /// thousands, so all requested reads go first, such as those of the jobs that need a takeover.
    /// </summary>
    public void ReadWaiting(long now) => _waiting = new(_entries.Where(job => job.Value.WaitsUnread(now)).Select(job => job.Key));

    /// <summary>A read goes on as a standby, which may last for hours. So it no longer counts among the reads.</summary>
    public void OnStandby(string job)
    {
        Entry entry = _entries[job];
        Invariant.Holds(entry.Phase == JobPhase.Reading);
        entry.Phase = JobPhase.Campaigning;
        _reads--;
    }

    public void ReadObserved(long now)
    {
        foreach ((string job, _) in _observing.Where(observed => observed.Value.WakeAt <= now)) RequestRead(job);
    }

    /// <summary>Requests a read of one job, and of each in turn.</summary>
    public void SweepNext()
    {
        if (_unswept.Count == 0) Array.ForEach([.. _entries.Keys], _unswept.Enqueue);
        if (_unswept.TryDequeue(out string? job) && _entries.ContainsKey(job)) RequestRead(job);
    }

    /// <summary>Begins a visit: for a job that is due, or else a read. Returns null if none can begin.</summary>
    public (string Job, VisitKind Kind)? TakeNext(long now)
    {
        if (lookahead.IsActive(now) && _agenda.FindLate(now) is { } late && !_entries[late].WasAhead)
        {
            if (lookahead.TryBegin(_agenda.FreeSlots)) return Begin(late, VisitKind.Ahead);
        }
        else if (_agenda.TakeNext(now) is { } due)
        {
            return Begin(due, VisitKind.WithSlot);
        }

        while (_reads < MaxReads && _unread.TryDequeue(out string? job))
        {
            if (_entries.GetValueOrDefault(job) is { NeedsRead: true, IsVisited: false }) return Begin(job, VisitKind.Read);
        }

        while (_reads < MaxReads / 2 && _waiting.TryDequeue(out string? job))
        {
            if (_entries.GetValueOrDefault(job) is not { } entry || !entry.WaitsUnread(now)) continue;
            entry.ReadFor = entry.WakeAt;
            return Begin(job, VisitKind.Read);
        }

        return null;
    }

    /// <summary>Ends the job's visit, which has released its slot. Returns false if the queue no longer has the job.</summary>
    public bool End(string job, VisitResult result)
    {
        Entry entry = _entries[job];
        Invariant.Holds(entry.IsVisited);
        bool hadSlot = entry.Phase == JobPhase.Campaigning;
        if (!hadSlot) _reads--;
        if (result is VisitResult.Sleeps { HasLed: false }) _agenda.OnTaken(entry.Walk);
        entry.NeedsRead |= result is VisitResult.Unfinished;
        if (entry.NeedsRead) _unread.Enqueue(job);
        entry.WasAhead &= result is VisitResult.WaitsForSlot;
        entry.IsFirst = result is VisitResult.WaitsForSlot { FollowsCrash: true } or VisitResult.WaitsForRetries;
        entry.WakeAt = result switch
        {
            VisitResult.Sleeps sleeps => sleeps.WakeAt,
            VisitResult.Observes observes => observes.ReadAt,
            VisitResult.WaitsForSlot waits => Math.Min(waits.WakeAt, entry.WakeAt ?? long.MaxValue),
            VisitResult.WaitsForRetries waits => Math.Min(waits.WakeAt, entry.WakeAt ?? long.MaxValue),

            // With their old places, jobs whose campaigns keep failing would get every free slot.
            VisitResult.Failed when !hadSlot => entry.WakeAt,
            _ => null,
        };
        Enter(job, entry, result switch
        {
            VisitResult.Failed => JobPhase.Failed,
            VisitResult.Observes => JobPhase.Observing,
            VisitResult.WaitsForRetries when !_crashRetries.IsEmpty => JobPhase.HeldBack,
            _ => entry.WakeAt is null ? JobPhase.Idle : JobPhase.Planned,
        });
        if (result is VisitResult.Left && !entry.NeedsRead) _entries.Remove(job);
        return _entries.ContainsKey(job);
    }

    /// <summary>For a standby that has won.</summary>
    public bool TryTakeSlot() => _agenda.TryTakeSlot();

    public void ReleaseSlot() => _agenda.ReleaseSlot();

    public bool Admits(CrashRetry retry) => _crashRetries.Admits(retry);

    public bool TryBeginRetry(CrashRetry retry) => _crashRetries.TryBegin(retry);

    public void EndRetry()
    {
        _crashRetries.End();
        if (!_crashRetries.IsEmpty) return;
        foreach ((string job, Entry entry) in _heldBack.ToArray()) Enter(job, entry, JobPhase.Planned);
    }

    private void Enter(string job, Entry entry, JobPhase phase)
    {
        _agenda.Remove(job);
        _failed.Remove(job);
        _heldBack.Remove(job);
        _observing.Remove(job);
        entry.Phase = phase;
        if (phase == JobPhase.Planned) _agenda.Add(job, entry.WakeAt!.Value, entry.IsFirst);
        if (phase == JobPhase.Failed) _failed.Add(job, entry);
        if (phase == JobPhase.HeldBack) _heldBack.Add(job, entry);
        if (phase == JobPhase.Observing) _observing.Add(job, entry);
    }

    private (string Job, VisitKind Kind) Begin(string job, VisitKind kind)
    {
        Entry entry = _entries[job];
        Enter(job, entry, kind == VisitKind.Read ? JobPhase.Reading : JobPhase.Campaigning);
        entry.NeedsRead = false;
        entry.LastVisit = ++_visits;
        entry.Walk = kind == VisitKind.Read ? null : _agenda.Walk;
        entry.WasAhead |= kind == VisitKind.Ahead;
        if (kind == VisitKind.Read) _reads++;
        return (job, kind);
    }

    private sealed class Entry
    {
        public JobPhase Phase { get; set; }

        public bool NeedsRead { get; set; }

        /// <summary>The job's place in the agenda, or the time of its next read.</summary>
        public long? WakeAt { get; set; }

        public bool IsFirst { get; set; }

        /// <summary>Whether the job was in the lookahead and still waits. If it went ahead again, others could overtake it.</summary>
        public bool WasAhead { get; set; }

        public long LastVisit { get; set; }

        /// <summary>The <see cref="Agenda.Walk"/> that has led to its last visit; null for a read.</summary>
        public ulong? Walk { get; set; }

        /// <summary>The last token of its fence that has caused a read.</summary>
        public long RaisedToken { get; set; }

        /// <summary>The last <see cref="WakeAt"/> that has caused a read in <see cref="ReadWaiting"/>.</summary>
        public long? ReadFor { get; set; }

        public long? DueAt => WakeAt + OnDemandRules.LeadTime;

        public bool IsVisited => Phase is JobPhase.Reading or JobPhase.Campaigning;

        public bool WaitsUnread(long now) => Phase is JobPhase.Planned or JobPhase.HeldBack && WakeAt <= now && ReadFor != WakeAt;
    }
}
