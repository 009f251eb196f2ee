namespace Tenure.Protocols.Groups;

/// <summary>
/// Lets the works of names start in small batches. It uses the time, and not the works' progress, so a work that hangs delays
/// no other. It also waits for slow raises: they queue for the same connections as the works that have just started.
/// </summary>
/// <param name="startsPerSecond">The user's limit. Without one, a long queue gets larger batches.</param>
internal sealed class StartPacer(int? startsPerSecond)
{
    private const int DefaultRate = 200;
    private const int BatchesPerSecond = 10;
    private const int MaxQueueSeconds = 30;
    private const int MaxRaisingBatches = 5;

    /// <summary>A raise that takes longer probably waits for its own fence.</summary>
    private static readonly TimeSpan MaxRaiseWait = TimeSpan.FromSeconds(10);

    private int _longestQueue;
    private int _started;

    public int BatchSize => Math.Max(1, Rate / BatchesPerSecond);

    public TimeSpan Interval => TimeSpan.FromSeconds((double)BatchSize / Rate);

    public MonotonicTime NextBatchAt { get; private set; } = MonotonicTime.LongAgo;

    private int Rate => startsPerSecond ?? DefaultRate;

    /// <summary>Returns the works that start now. Restarts come last, so that failing names delay no others.</summary>
    /// <param name="ready">The works that only wait for their turn.</param>
    /// <param name="all">All works.</param>
    /// <param name="now">The time.</param>
    public List<Work> Admit(List<Work> ready, IEnumerable<Work> all, MonotonicTime now)
    {
        _longestQueue = ready.Count == 0 ? 0 : Math.Max(_longestQueue, ready.Count);
        if (ready.Count == 0) return ready;
        if (now >= NextBatchAt)
        {
            NextBatchAt = now + Interval;
            _started = 0;
        }

        int size = startsPerSecond is null ? Math.Max(BatchSize, _longestQueue / (MaxQueueSeconds * BatchesPerSecond)) : BatchSize;
        Work[] raising = [.. all.Where(work => work.IsRaising && now < work.StartedAt + MaxRaiseWait)];
        bool restartsWait = raising.Length >= MaxRaisingBatches * size;
        bool firstStartsWait = raising.Count(work => !work.HasFailed) >= MaxRaisingBatches * size;
        List<Work> admitted = [];
        foreach (Work work in ready.Where(work => work.Restarts == 0).Concat(ready.Where(work => work.Restarts > 0)))
        {
            // The giver has set the pace of a planned move, while the name still ran.
            bool hasHadTurn = work.IsRenewed || (work.IsHandedOver && startsPerSecond is null);
            bool waitsForRaises = !work.IsRenewed && (work.HasFailed ? restartsWait : firstStartsWait);
            if (waitsForRaises || (!hasHadTurn && _started >= size)) continue;
            if (!hasHadTurn) _started++;
            admitted.Add(work);
        }

        return admitted;
    }
}
