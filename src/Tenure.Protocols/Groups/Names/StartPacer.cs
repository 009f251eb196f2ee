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
    private const int MaxQueueBatches = 30 * BatchesPerSecond;
    private const int MaxRaisingBatches = 5;

    /// <summary>A raise that takes longer probably waits for its own fence.</summary>
    private static readonly TimeSpan MaxRaiseWait = TimeSpan.FromSeconds(10);

    private int _longestQueue;
    private int _started;

    public int BatchSize => Math.Max(1, Rate / BatchesPerSecond);

    public TimeSpan Interval => TimeSpan.FromSeconds((double)BatchSize / Rate);

    public MonotonicTime NextBatchAt { get; private set; } = MonotonicTime.LongAgo;

    private int Rate => startsPerSecond ?? DefaultRate;

    /// <summary>Returns the works that start now.</summary>
    /// <param name="ready">The works that only wait for their turn.</param>
    /// <param name="all">All works.</param>
    /// <param name="now">The time.</param>
    public List<Work> Admit(List<Work> ready, IEnumerable<Work> all, MonotonicTime now)
    {
        // No work is ready during a write, but the queue is still there.
        _longestQueue = all.Any(work => work.IsWaiting) ? Math.Max(_longestQueue, ready.Count) : 0;
        if (ready.Count == 0) return ready;
        if (now >= NextBatchAt)
        {
            NextBatchAt = now + Interval;
            _started = 0;
        }

        int size = startsPerSecond is null ? Math.Max(BatchSize, 1 + ((_longestQueue - 1) / MaxQueueBatches)) : BatchSize;

        // Failed works and the others each wait only for their own raises, so neither kind can keep the other waiting.
        Work[] raising = [.. all.Where(work => work.IsRaising && now < work.StartedAt + MaxRaiseWait)];
        bool failedWait = raising.Count(work => work.HasFailed) >= MaxRaisingBatches * size;
        bool othersWait = raising.Count(work => !work.HasFailed) >= MaxRaisingBatches * size;
        Work[] free = [.. ready.Where(work => work.IsRenewed || !(work.HasFailed ? failedWait : othersWait))];

        List<Work> admitted = [.. free.Where(HasHadTurn)];
        if (_started < size) admitted.AddRange(TakeTurns(free.Where(work => !HasHadTurn(work)), size));
        return admitted;
    }

    /// <summary>The giver has set the pace of a planned move, while the name still ran.</summary>
    private bool HasHadTurn(Work work) => work.IsRenewed || (work.IsHandedOver && startsPerSecond is null);

    /// <summary>
    /// Fills the batch with the works that have waited longest. Each restart lets one first start pass, so that a new name does
    /// not wait for all failing ones, and a stream of new names at most doubles the wait of a restart.
    /// </summary>
    private List<Work> TakeTurns(IEnumerable<Work> waiting, int size)
    {
        Work[] ordered = [.. waiting.OrderBy(work => work.WaitingSince)];
        Queue<Work> firstStarts = new(ordered.Where(work => !work.IsRestart));
        Queue<Work> restarts = new(ordered.Where(work => work.IsRestart));
        List<Work> taken = [];
        for (; _started < size && taken.Count < ordered.Length; _started++)
        {
            if (firstStarts.TryPeek(out Work? first) && restarts.TryPeek(out Work? restart))
            {
                bool restartGoes = restart.WasOvertaken && restart.WaitingSince <= first.WaitingSince;
                restart.WasOvertaken = true;
                taken.Add((restartGoes ? restarts : firstStarts).Dequeue());
            }
            else
            {
                taken.Add((first is null ? restarts : firstStarts).Dequeue());
            }
        }

        return taken;
    }
}
