namespace Tenure.Protocols.Schedules;

/// <summary>
/// One record of a job's history. Runs are added to the head. A full head is copied to a numbered page, so a run
/// rewrites only a few runs, however long the history is.
/// </summary>
/// <param name="Entries">The runs, the newest first.</param>
/// <param name="Length">In the head: how many runs the history shows.</param>
/// <param name="Pages">In the head: the numbers of the pages with older runs, the newest first.</param>
internal sealed record HistoryPage(IReadOnlyList<HistoryEntry> Entries, int Length, IReadOnlyList<int> Pages)
{
    public const int MaxLength = 1000;
    public const int MaxEntries = ScheduleState.MaxRuns;

    public static readonly HistoryPage Empty = new([], ScheduleState.MaxRuns, []);

    /// <summary>Merges the history with the runs in the job's record, whose results have precedence.</summary>
    public static IEnumerable<HistoryEntry> Merge(IReadOnlyList<RunState> recent, IReadOnlyList<HistoryEntry> stored)
    {
        IEnumerable<HistoryEntry> older = stored
            .Where(entry => !recent.Any(entry.Run.IsSameRun))
            .DistinctBy(entry => (entry.Run.Tick, entry.Run.Attempt, entry.Run.Started));
        return recent.Select(run => new HistoryEntry(run, MessageOf(run))).Concat(older);

        string? MessageOf(RunState run) => stored.FirstOrDefault(entry => entry.Run.IsSameRun(run))?.Message;
    }

    /// <summary>
    /// Returns the entries of this head with a run that has ended. Earlier runs that it lacks are added too: their
    /// replica has died, could not write the history, or keeps none.
    /// </summary>
    /// <param name="ended">The run.</param>
    /// <param name="earlier">The runs before it in the job's record, the newest first.</param>
    public HistoryEntry[] Add(HistoryEntry ended, IReadOnlyList<RunState> earlier)
    {
        // The next leader has been faster, but did not know the message.
        if (Entries.Any(IsEnded))
            return [.. Entries.Select(entry => IsEnded(entry) ? entry with { Message = ended.Message } : entry)];

        IEnumerable<RunState> missing = earlier;
        if (Entries is [{ Run: var newest }, ..])
        {
            missing = earlier.Any(newest.IsSameRun)
                ? earlier.TakeWhile(run => !run.IsSameRun(newest))
                : earlier.Where(run => run.Started > newest.Started);
        }

        return [ended, .. missing.Select(run => new HistoryEntry(run)), .. Entries];

        bool IsEnded(HistoryEntry entry) => entry.Run.IsSameRun(ended.Run);
    }

    /// <summary>Returns <see cref="Pages"/> with a new first page. That reuses a number if the history is full.</summary>
    public int[] AddPage(int length)
    {
        int[] kept = [.. Pages.Take((length - 1) / MaxEntries)];
        return [Enumerable.Range(0, kept.Length + 1).Except(kept).First(), .. kept];
    }
}

/// <summary>A run that has ended, and the message of its exception if the job keeps that.</summary>
internal sealed record HistoryEntry(RunState Run, string? Message = null);
