using Tenure.Protocols.Schedules;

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

    /// <summary>What the leader had seen when the last successful read began.</summary>
    private volatile ScheduleState? _basis;

    private LeaderElection Set => dispatcher.Set;

    /// <summary>Requests a read for the job as the dispatcher has it now.</summary>
    public void Request(TrackedJob current)
    {
        _job = current;
        Wake();
    }

    /// <summary>Returns what the last read has found, unless the leader has seen the record since that read began.</summary>
    public JobKnowledge Refresh(JobKnowledge leader) => IsNewerThan(leader) ? _known! with { Failure = leader.Failure } : leader;

    public void Wake() => _wake.Post(this);

    /// <summary>Serves the requests. It never throws.</summary>
    /// <param name="leader">The first read continues from what the leader knows by then.</param>
    /// <param name="over">The visit has stopped leading. A read in progress goes on, so that it reports what it has stored.</param>
    /// <param name="stopping">Also ends that read.</param>
    public async Task RunAsync(RecordSync leader, CancellationToken over, CancellationToken stopping)
    {
        for (TimeSpan pause = OptionRules.OneDay; ;)
        {
            try
            {
                if ((await _wake.TryReceiveAsync(pause, Set.Runtime.Time, over)).IsCancelled) return;
                await ReadAsync(leader, stopping);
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

    /// <summary>Passes its rules to the leader, for which a schedule that was stored during the run is then no longer new.</summary>
    public JobKnowledge End(JobKnowledge leader)
    {
        _basis = null;
        return Merge(leader);
    }

    private bool IsNewerThan(JobKnowledge leader) => _basis is { } basis && ReferenceEquals(basis, leader.State);

    /// <summary>The newer state of the two, with the rules of the last read.</summary>
    private JobKnowledge Merge(JobKnowledge leader)
    {
        if (_known is not { } read) return leader;

        // The leader may itself have stored a schedule that was still new at that read.
        bool hasLeadersRules = read.Rules is { IsNew: true } && ReferenceEquals(read.RulesFor, leader.RulesFor);
        return (IsNewerThan(leader) ? read : leader) with
        {
            Rules = hasLeadersRules ? leader.Rules : read.Rules,
            RulesFor = read.RulesFor,
            Unconfirmed = read.Unconfirmed,
        };
    }

    private async Task ReadAsync(RecordSync leader, CancellationToken stopping)
    {
        JobKnowledge basis = leader.Known;
        using RecordSync record = new(dispatcher, _job with { Visit = null, Known = Merge(basis) });
        record.PairWith(leader);
        try
        {
            await record.OpenAsync(stopping);
        }
        finally
        {
            _known = record.Known;
        }

        _basis = basis.State;
    }
}
