using Tenure.Protocols.Groups;

namespace Tenure.Protocols.Schedules;

/// <summary>
/// The jobs of one replica, in the order in which it campaigns for them. A replica campaigns later the more of its slots are in use.
/// Jobs that are due together form a ring, which is the same on all replicas. Each walks it from a random place, and jumps when it
/// meets the work of another. So they divide a burst without a list of members (ADR 101).
/// </summary>
/// <param name="slots">How many jobs the replica may lead at a time.</param>
/// <param name="seed">Differs between replicas.</param>
internal sealed class Agenda(int slots, ulong seed)
{
    // Together they are shorter than the lead time, so they delay no start.
    private const long MaxRandomDelay = OnDemandRules.LeadTime / 8;
    private const long MaxLoadDelay = OnDemandRules.LeadTime / 2;

    private readonly SortedSet<Entry> _order = new(Comparer<Entry>.Create((left, right) => left.Key.CompareTo(right.Key)));
    private readonly Dictionary<string, Entry> _entries = [];
    private SplitMix64 _random = new(seed);
    private int _usedSlots;

    /// <summary>Null after each change, until somebody asks for it.</summary>
    private Entry? _first;

    public int FreeSlots => slots - _usedSlots;

    /// <summary>Identifies the present walk, and decides where it begins.</summary>
    public ulong Walk { get; private set; } = SplitMix64.Mix(~seed);

    private bool HasFreeSlot => _usedSlots < slots;

    private Entry? First => _first ??= _order.Min is { } earliest ? NextInWalk(earliest.At) ?? earliest : null;

    /// <summary>When <see cref="TakeNext"/> or <see cref="FindWaiting"/> next has a job; null if there is none.</summary>
    public long? WakeAt
    {
        get
        {
            if (First is not { } first) return null;
            if (!HasFreeSlot) return first.At + OnDemandRules.LeadTime;
            long randomDelay = (long)(first.Draw / (ulong.MaxValue / MaxRandomDelay));
            return first.At + randomDelay + (MaxLoadDelay * _usedSlots / slots);
        }
    }

    /// <param name="job">A job that is not in the agenda.</param>
    /// <param name="at">The earliest instant of its campaign.</param>
    /// <param name="isFirst">Whether it precedes the jobs that have waited longer.</param>
    public void Add(string job, long at, bool isFirst = false)
    {
        if (isFirst && _order.Min is { } first) at = Math.Min(at, first.At - 1);
        Entry entry = new(job, at, GroupLayout.HashOf(job), _random.Next());
        _entries.Add(job, entry);
        _order.Add(entry);
        _first = null;
    }

    public void Remove(string job)
    {
        if (!_entries.Remove(job, out Entry? entry)) return;
        _order.Remove(entry);
        _first = null;
    }

    /// <summary>
    /// Another replica has had a job of this walk, and so probably the next ones too. The results of an earlier walk say nothing about
    /// the present one.
    /// </summary>
    public void OnTaken(ulong? walk)
    {
        if (walk != Walk) return;
        Walk = _random.Next();
        _first = null;
    }

    /// <summary>Removes the first job and takes a slot for it, if its time has come.</summary>
    public string? TakeNext(long now)
    {
        if (WakeAt is not { } at || at > now || !TryTakeSlot()) return null;
        string job = First!.Job;
        Remove(job);
        return job;
    }

    /// <summary>Returns a job that should have started by this instant, and has no slot.</summary>
    public string? FindWaiting(long by) => HasFreeSlot ? null : FindLate(by);

    /// <summary>Returns the first job if it should have started by this instant.</summary>
    public string? FindLate(long by) => First is { } first && first.At + OnDemandRules.LeadTime <= by ? first.Job : null;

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

    /// <summary>Each instant has another start. A replica that never jumps would otherwise always run the same jobs last.</summary>
    private Entry? NextInWalk(long at) =>
        _order.GetViewBetween(new("", at, SplitMix64.Mix(Walk ^ (ulong)at), 0), new("", at, ulong.MaxValue, ulong.MaxValue)).Min;

    private sealed record Entry(string Job, long At, ulong Place, ulong Draw)
    {
        /// <summary>Unique, because the generator repeats no number.</summary>
        public (long, ulong, ulong) Key => (At, Place, Draw);
    }
}
