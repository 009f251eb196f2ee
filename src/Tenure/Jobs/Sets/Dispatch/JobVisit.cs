using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>
/// The time in which a replica attends to one job. It reads the record. If it has a slot and the job is due, it also campaigns,
/// and then leads, or stands by without the slot until the record shows that no leader is needed. A visit of the
/// <see cref="Lookahead"/> campaigns before it has its slot. A takeover needs no slot until the next start, because the former
/// leader's locks may be what keeps all slots busy (ADR 87).
/// </summary>
internal sealed partial class JobVisit(JobDispatcher dispatcher, TrackedJob job, VisitKind kind)
{
    // Never disposed of, because the dispatcher may cancel it at any time.
    private readonly CancellationTokenSource _yielding = new();
    private readonly RecordSync _record = new(dispatcher, job) { IsInBurst = kind == VisitKind.Ahead };
    private readonly SideReader _beside = new(dispatcher, job);
    private readonly Slot _slot = new(dispatcher, kind);
    private bool _mayLead = kind != VisitKind.Read;
    private bool _hasLed;
    private bool _isUnfinished;

    public JobKnowledge Known => _beside.Refresh(_record.Known);

    /// <summary>The job's candidate, while it campaigns or leads.</summary>
    public LeaderElection? Candidate { get; private set; }

    private ElectionRuntime Runtime => dispatcher.Set.Runtime;

    private LeaderElectionOptions Options => dispatcher.Set.Options;

    private bool IsStandby => _slot.State == SlotState.None;

    private bool IsHeldBack => !dispatcher.Admits(NextRetry);

    private CrashRetry NextRetry =>
        _record.Known is { State: { } state, Rules: { } rules }
            ? CrashRetries.KindOf(rules.Plan, state, dispatcher.Now)
            : CrashRetry.None;

    /// <summary>Has the record read at once if the visit leads or only waits. Another visit follows in any case.</summary>
    public void ReadBeside(TrackedJob current)
    {
        _beside.Request(current);
        if (WaitsForLostLease) Yield();
    }

    /// <summary>Ends the visit before its next start. A run in progress goes on.</summary>
    public void Yield() => _ = Runtime.Run(() => _yielding.Cancel());

    /// <summary>It never throws.</summary>
    public async Task<VisitResult> RunAsync(CancellationToken stopping)
    {
        ElectionProblem? failure = null;
        VisitResult result = new VisitResult.Unfinished();
        try
        {
            using RecordSync opened = _record;
            await _record.OpenAsync(stopping);
            if (_record.HasLeftDuringRun) await FenceLastRunAsync(stopping);

            // A read looks at the lease too, because no slot may become free for the visit that would stand by.
            if (_record.NeedsLease && !(_mayLead && IsHeldBack)) failure = await WinAndLeadAsync(stopping);

            // A read does not show that a campaign or a fence works again.
            bool stillWaits = _record.NeedsLease && !_mayLead;
            if (!stillWaits || Known.Failure?.Kind == JobFinding.Unreadable) SetFailure(failure);
            if (!_isUnfinished) result = NextWait();
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The host may be started again.
        }
        catch (Exception exception)
        {
            failure = dispatcher.Journal.VisitFailed(job.Name, exception, hasCampaigned: _mayLead && Candidate is not null);
            SetFailure(failure);
        }

        Candidate = null;
        _slot.Release();
        if (failure is { Kind: ElectionProblem.WorkFailing or ElectionProblem.TokenRefused })
            await Runtime.TryDelayAsync(Options.RetryDelay, stopping);
        return failure is null ? result : new VisitResult.Failed();
    }

    private VisitResult NextWait()
    {
        if (job.Definition.IsDropped) return new VisitResult.Left();
        long now = dispatcher.Now;
        if (Known.ObserveAt(now) is { } readAt) return new VisitResult.Observes(readAt);
        long? wakeAt = Known.State is { } state ? Known.Rules?.WakeAt(state, now) : null;
        if (_record.NeedsLease && IsHeldBack)
            return Known.Rules!.Plan.NeedsHeartbeat ? new VisitResult.Observes(now) : new VisitResult.WaitsForRetries(wakeAt!.Value);

        bool isLate = !_hasLed && _record.NeedsLease && wakeAt + OnDemandRules.LeadTime <= now;
        bool followsCrash = Known.State?.Last is { } last && (last.Status == RunStatus.Running || CrashRetries.HasCrashed(last));
        return isLate ? new VisitResult.WaitsForSlot(wakeAt!.Value, followsCrash) : new VisitResult.Sleeps(wakeAt, _hasLed);
    }

    private void SetFailure(ElectionProblem? failure) => _record.Known = _record.Known with { Failure = failure };

    /// <summary>Returns why the leadership could not do its work, or null.</summary>
    private async Task<ElectionProblem?> WinAndLeadAsync(CancellationToken stopping)
    {
        LeaderElection candidate = Candidate = _record.Candidate;
        await using Leadership? leadership = await TryWinAsync(stopping);
        if (leadership is null) return null;
        if (IsStandby)
        {
            await _record.RefreshAsync(isStandby: false, stopping);
            if (!_record.NeedsLease || !(_slot.TryTake() || _record.HasOpenRun)) return null;
        }

        using (CancellationTokenSource over = new())
        {
            Task reads = _beside.RunAsync(_record, over.Token, stopping);
            try
            {
                await LeadAsync(leadership, stopping);
            }
            finally
            {
                // The next job need not wait for the release of the lease.
                _slot.Release();
                over.Cancel();
                await reads;
                _record.Known = _beside.End(_record.Known);
            }
        }

        ProblemSet problems = candidate.Health.Problems;
        return problems.Find(ElectionProblem.TokenRefused) ?? problems.Find(ElectionProblem.WorkFailing);
    }
}
