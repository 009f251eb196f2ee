namespace Tenure.Protocols.Schedules;

/// <summary>
/// The jobs of one replica, in the order in which it campaigns for them. A replica campaigns later the more of its slots are
/// in use, and in a random order. That spreads the runs without a list of members.
/// </summary>
/// <param name="slots">How many jobs the replica may lead at a time.</param>
/// <param name="seed">Differs between replicas.</param>
internal sealed class Agenda<TJob>(int slots, ulong seed)
    where TJob : class
{
    // Together they are shorter than the lead time, so they delay no start.
    private const long MaxRandomDelay = OnDemandRules.LeadTime / 8;
    private const long MaxLoadDelay = OnDemandRules.LeadTime / 2;

    private readonly SortedSet<Entry> _order = new(Comparer<Entry>.Create((left, right) => left.Key.CompareTo(right.Key)));
    private readonly Dictionary<TJob, Entry> _entries = [];
    private SplitMix64 _random = new(seed);
    private int _usedSlots;

    public int FreeSlots => slots - _usedSlots;

    private bool HasFreeSlot => _usedSlots < slots;

    /// <summary>When <see cref="TakeNext"/> or <see cref="FindWaiting"/> next has a job; null if there is none.</summary>
    public long? WakeAt
    {
        get
        {
            if (_order.Min is not { } first) return null;
            if (!HasFreeSlot) return first.At + OnDemandRules.LeadTime;
            long randomDelay = (long)(first.Draw / (ulong.MaxValue / MaxRandomDelay));
            return first.At + randomDelay + (MaxLoadDelay * _usedSlots / slots);
        }
    }

    /// <param name="job">A job that is not in the agenda.</param>
    /// <param name="at">The earliest instant of its campaign.</param>
    /// <param name="isFirst">Whether it precedes the jobs that have waited longer.</param>
    public void Add(TJob job, long at, bool isFirst = false)
    {
        if (isFirst && _order.Min is { } first) at = Math.Min(at, first.At - 1);
        Entry entry = new(job, at, _random.Next());
        _entries.Add(job, entry);
        _order.Add(entry);
    }

    public void Remove(TJob job)
    {
        if (_entries.Remove(job, out Entry? entry)) _order.Remove(entry);
    }

    /// <summary>Removes the first job and takes a slot for it, if its time has come.</summary>
    public TJob? TakeNext(long now)
    {
        if (WakeAt is not { } at || at > now || !TryTakeSlot()) return null;
        TJob job = _order.Min!.Job;
        Remove(job);
        return job;
    }

    /// <summary>Returns a job that should have started by this instant, and has no slot.</summary>
    public TJob? FindWaiting(long by) => HasFreeSlot ? null : FindLate(by);

    /// <summary>Returns the first job if it should have started by this instant.</summary>
    public TJob? FindLate(long by) => _order.Min is { } first && first.At + OnDemandRules.LeadTime <= by ? first.Job : null;

    public bool TryTakeSlot()
    {
        if (!HasFreeSlot) return false;
        _usedSlots++;
        return true;
    }

    public void ReleaseSlot()
    {
        Invariant.Holds(_usedSlots > 0);
        _usedSlots--;
    }

    private sealed record Entry(TJob Job, long At, ulong Draw)
    {
        /// <summary>Unique, because the generator repeats no number.</summary>
        public (long, ulong) Key => (At, Draw);
    }
}
