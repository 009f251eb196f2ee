using Tenure.Protocols.Schedules;
using Tenure.Records;

namespace Tenure.Jobs;

/// <summary>The records with a job's older runs, error messages and output. No guarantee depends on them.</summary>
/// <remarks>The methods throw <see cref="LeaderElectionException"/> if a request fails.</remarks>
internal sealed class JobHistory(ILeaderElection election)
{
    private const int MaxConcurrentReads = 8;

    private readonly PageDocument _head = new(election, HistoryFormat.HeadKey);
    private readonly OutputDocument _output = new(election);

    /// <summary>Returns the runs of the job's record and of the history, the newest first.</summary>
    public async Task<JobRun[]> ReadRunsAsync(string name, ScheduleState job, CancellationToken cancellationToken)
    {
        HistoryPage head = (await _head.ReadAsync(cancellationToken)).State;
        List<HistoryEntry> stored = [.. head.Entries];
        foreach (int[] numbers in head.Pages.Chunk(MaxConcurrentReads))
        {
            var pages = await Task.WhenAll(numbers.Select(number => Page(number).ReadAsync(cancellationToken)));
            stored.AddRange(pages.SelectMany(page => page.State.Entries));
        }

        // Runs that have ended since the job's record was read would appear among the old ones.
        int newer = stored.FindIndex(entry => job.Runs.Any(entry.Run.IsSameRun));
        HistoryEntry[] entries = [.. HistoryPage.Merge(job.Runs, stored[Math.Max(newer, 0)..]).Take(head.Length)];

        // The successes of a frequent job must not hide why a tick that is still listed has failed.
        OutputPage output = await _output.ReadOrEmptyAsync(cancellationToken);
        IEnumerable<HistoryEntry> olderFailures = output.Entries.Select(entry => entry.Run)
            .Select(run => run.Status == RunStatus.Running ? run with { Status = RunStatus.Interrupted } : run)
            .Where(run => FailedTicks.Find(job, run.Tick) is not null)
            .Where(run => entries.All(entry => entry.Run.Started >= run.Started && !entry.Run.IsSameRun(run)))
            .Select(run => stored.Find(entry => entry.Run.IsSameRun(run)) ?? new HistoryEntry(run));
        return [.. entries.Concat(olderFailures).Select(ToRun)];

        JobRun ToRun(HistoryEntry entry) => new(name, entry.Run)
        {
            ErrorMessage = entry.Message,
            Output = output.Find(entry.Run) is { } kept ? new RunOutput(kept) : null,
        };
    }

    /// <summary>Adds a run, and those before it that the history lacks: see <see cref="HistoryPage.Add"/>.</summary>
    public Task AddAsync(
        HistoryEntry ended, IReadOnlyList<RunState> earlier, int length, CancellationToken cancellationToken)
    {
        return _head.UpdateAsync(seen => NextHeadAsync(seen.State), cancellationToken);

        async Task<HistoryPage?> NextHeadAsync(HistoryPage head)
        {
            HistoryEntry[] entries = head.Add(ended, earlier);
            if (entries.Length <= HistoryPage.MaxEntries) return new HistoryPage(entries, length, head.Pages);

            int[] pages = head.AddPage(length);
            HistoryPage full = HistoryPage.Empty with { Entries = entries[^HistoryPage.MaxEntries..] };
            await Page(pages[0]).UpdateAsync(_ => full, cancellationToken);
            foreach (int dropped in head.Pages.Except(pages)) await Page(dropped).ClearAsync(cancellationToken);
            return new HistoryPage(entries[..^HistoryPage.MaxEntries], length, pages);
        }
    }

    /// <summary>Returns false if there was nothing to clear.</summary>
    public async Task<bool> ClearAsync(CancellationToken cancellationToken)
    {
        HistoryPage head = (await _head.ReadAsync(cancellationToken)).State;
        bool hadEntries = head.Entries.Count > 0;

        // A crash can leave a page that the head does not name. Pages take the lowest free number, so they have no gaps.
        for (int number = 0; ; number++)
        {
            Versioned<HistoryPage> page = await Page(number).ReadAsync(cancellationToken);
            if (page.Version is null && !head.Pages.Any(named => named > number)) break;
            hadEntries |= page.State.Entries.Count > 0;
            await Page(number).ClearAsync(cancellationToken);
        }

        await _head.ClearAsync(cancellationToken);
        return await _output.ClearAsync(cancellationToken) || hadEntries;
    }

    private PageDocument Page(int number) => new(election, HistoryFormat.PageKey(number));

    private sealed class PageDocument(ILeaderElection election, string key)
        : Document<HistoryPage>(election.OpenRecord(key))
    {
        protected override HistoryPage Missing => HistoryPage.Empty;

        /// <summary>Empties the history, because a record cannot be deleted.</summary>
        public Task ClearAsync(CancellationToken cancellationToken) =>
            UpdateAsync(seen => seen.State.Entries.Count > 0 ? HistoryPage.Empty : null, cancellationToken);

        protected override HistoryPage Parse(ReadOnlySpan<byte> content) =>
            HistoryFormat.Read(content) ?? throw new LeaderElectionException(
                $"Job '{election.Name}': {Name} is not a history that this version can read, and was not changed; "
                + "upgrade Tenure, or delete the record",
                isTransient: false);

        protected override byte[] Serialize(HistoryPage state) => HistoryFormat.Write(state);
    }
}
