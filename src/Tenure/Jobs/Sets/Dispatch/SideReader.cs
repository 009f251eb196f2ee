namespace Tenure.Jobs;

/// <summary>
/// Reads and corrects a job's record while this replica leads it. A run can take hours, and neither a new schedule, a removal nor
/// the response to a rival may wait for its end.
/// </summary>
internal sealed class SideReader(JobDispatcher dispatcher)
{
    private readonly Mailbox<TrackedJob> _requests = new(capacity: 1);
    private volatile JobKnowledge? _known;

    /// <summary>What the last read has found; null if there was none.</summary>
    public JobKnowledge? Known => _known;

    /// <summary>Whether the leader has not seen the record since.</summary>
    public bool IsNewest { get; set; }

    /// <summary>It replaces a request that still waits.</summary>
    public void Request(TrackedJob job) => _requests.Post(job);

    /// <summary>Serves the requests. It never throws.</summary>
    /// <param name="over">The leadership's turn has ended. A read in progress goes on, so that it reports what it has stored.</param>
    /// <param name="stopping">Also ends that read.</param>
    public async Task RunAsync(CancellationToken over, CancellationToken stopping)
    {
        LeaderElection set = dispatcher.Set;
        TrackedJob? failed = null;
        while (!over.IsCancellationRequested)
        {
            try
            {
                TimeSpan wait = failed is null ? OptionRules.OneDay : set.Options.RetryDelay;
                if ((await _requests.ReceiveAsync(wait, set.Runtime.Time, over) ?? failed) is not { } job) continue;
                failed = job;
                await ReadAsync(job, stopping);
                failed = null;
            }
            catch (Exception exception)
            {
                if (over.IsCancellationRequested || stopping.IsCancellationRequested) return;
                dispatcher.Journal.VisitFailed(failed!.Name, exception, hasCampaigned: false);
            }
        }
    }

    private async Task ReadAsync(TrackedJob job, CancellationToken stopping)
    {
        using RecordSync record = new(dispatcher, _known is { } known ? job with { Visit = null, Known = known } : job);
        try
        {
            await record.OpenAsync(stopping);
        }
        finally
        {
            _known = record.Known;
        }

        IsNewest = true;
    }
}
