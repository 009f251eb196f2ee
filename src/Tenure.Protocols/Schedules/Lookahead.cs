namespace Tenure.Protocols.Schedules;

/// <summary>
/// Decides for how many late jobs a replica takes the lease before it has a slot: as many as it has just run. Only then can their
/// requests wait for each other, and share commits, without leaving a slot idle. ADR 80 explains it.
/// </summary>
/// <param name="minRuns">With fewer runs within the horizon, batches would save little, and a slot may be far away.</param>
internal sealed class Lookahead(int minRuns)
{
    public const int DefaultMinRuns = 8;

    /// <summary>After this time without a slot, a job is left to the other replicas.</summary>
    public const long MaxWait = 2 * Horizon;

    /// <summary>A crash delays these jobs by one lease.</summary>
    public const int MaxJobs = 64;

    private const long Horizon = 500;

    /// <summary>When the last runs have ended, at most <see cref="MaxJobs"/>.</summary>
    private readonly Queue<long> _ends = [];

    private int _ahead;
    private bool _isRefilling;

    public void OnRunEnded(long now)
    {
        if (_ends.Count == MaxJobs) _ends.Dequeue();
        _ends.Enqueue(now);
    }

    /// <summary>A job has waited in vain. The clock need not show that, because it can be set or paused.</summary>
    public void OnStalled() => _ends.Clear();

    public bool IsActive(long now)
    {
        while (_ends.TryPeek(out long oldest) && Math.Abs(now - oldest) > Horizon) _ends.Dequeue();
        return _ends.Count >= minRuns;
    }

    /// <summary>Admits jobs in groups: none until half of them have got their slots, and then all that fit.</summary>
    public bool TryBegin(int freeSlots)
    {
        _isRefilling = _isRefilling ? _ahead < freeSlots + _ends.Count : _ahead <= freeSlots + (_ends.Count / 2);
        if (_isRefilling) _ahead++;
        return _isRefilling;
    }

    /// <summary>A job has got its slot, or no longer needs one.</summary>
    public void End()
    {
        Invariant.Holds(_ahead > 0);
        _ahead--;
    }
}
