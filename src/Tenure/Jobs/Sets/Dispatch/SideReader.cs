namespace Tenure.Jobs;

/// <summary>
/// Reads and corrects a job's record while this replica leads it. A run can take hours, and neither a new schedule, a removal nor
/// the response to a rival may wait for its end.
/// </summary>
internal sealed class SideReader(JobDispatcher dispatcher, TrackedJob job)
{
    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(1);

    private readonly Mailbox<object> _wake = new(capacity: 1);
    private volatile TrackedJob _job = job;
    private volatile JobKnowledge? _known;

    /// <summary>What the last read has found; null if there was none.</summary>
    public JobKnowledge? Known => _known;

    /// <summary>Whether the leader has not seen the record since.</summary>
    public bool IsNewest { get; set; }

    private LeaderElection Set => dispatcher.Set;

    /// <summary>Requests a read for the job as the dispatcher has it now.</summary>
    public void Request(TrackedJob current)
    {
        _job = current;
        Wake();
    }

    public void Wake() => _wake.Post(this);

    /// <summary>Serves the requests. It never throws.</summary>
    /// <param name="known">What the visit knew when it won.</param>
    /// <param name="over">The leadership's turn has ended. A read in progress goes on, so that it reports what it has stored.</param>
    /// <param name="stopping">Also ends that read.</param>
    public async Task RunAsync(JobKnowledge known, CancellationToken over, CancellationToken stopping)
    {
        for (TimeSpan pause = OptionRules.OneDay; ;)
        {
            try
            {
                await _wake.ReceiveAsync(pause, Set.Runtime.Time, over);
                await ReadAsync(_known ?? known, stopping);
                long now = dispatcher.Now;
                pause = _known!.ObserveAt(now) is { } at
                    ? TimeSpan.FromMilliseconds(Math.Min(at - now, TimeSpan.MillisecondsPerMinute)).AtLeast(MinPause)
                    : OptionRules.OneDay;
            }
            catch (Exception exception)
            {
                if (over.IsCancellationRequested || stopping.IsCancellationRequested) return;
                dispatcher.Journal.VisitFailed(_job.Name, exception, hasCampaigned: false);
                pause = Set.Options.RetryDelay;
            }
        }
    }

    private async Task ReadAsync(JobKnowledge known, CancellationToken stopping)
    {
        using RecordSync record = new(dispatcher, _job with { Visit = null, Known = known });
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
