using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

// What a visit does while it has the lease.
internal sealed partial class JobVisit : IScheduleOwner
{
    /// <summary>After this time, the leader of a job that is always due gives the other replicas a turn.</summary>
    private static readonly TimeSpan MaxLeadership = TimeSpan.FromSeconds(10);

    private long _leadingSince;
    private long _idleUntil;

    /// <summary>Until when the leader has nothing to do; 0 unless it leads.</summary>
    public long IdleUntil => Volatile.Read(ref _idleUntil);

    CancellationToken IScheduleOwner.Yielding => _yielding.Token;

    async Task<bool> IScheduleOwner.MayBeginAsync(CancellationToken stop)
    {
        if (_slot.State != SlotState.Ahead) return true;
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, _yielding.Token);
        return await _slot.WaitAsync(either.Token);
    }

    void IScheduleOwner.OnObserved(ScheduleState? state, Leadership leadership)
    {
        if (state is not { AliasOf: null })
        {
            // The next visit restores the record from what this replica remembers.
            _isUnfinished = true;
            _yielding.Cancel();
            return;
        }

        SetFailure(null);
        _record.Observe(state);

        // The fences have been raised by now.
        if (_record.Known.NeedsRaise) _record.Known = _record.Known with { NeedsRaise = false };
        bool isRunning = state.Last is { Status: RunStatus.Running };
        _slot.HasServedRun |= isRunning && state.Token == leadership.Token.Number;
        bool mustMakeRoom =
            dispatcher.HasWaiting || _slot.IsForCrashRetry || Runtime.Time.GetElapsedTime(_leadingSince) > MaxLeadership;
        bool hasHadTurn = _slot.HasServedRun && !isRunning && mustMakeRoom;

        // Without a slot, the leader only stores that the former one's run was interrupted.
        bool lacksSlot = IsStandby && !isRunning;
        if (hasHadTurn || lacksSlot || !_record.NeedsLease || !_slot.TryBegin(NextRetry)) _yielding.Cancel();

        long now = dispatcher.Now;
        long due = _record.Known.Rules!.DueAt(state, now) ?? now;
        Volatile.Write(ref _idleUntil, due > now ? due : 0);
        if (due > now) dispatcher.Wake();
    }

    Task<ScheduleState?> IScheduleOwner.HoldBackAsync(ScheduleState state, long tick, CancellationToken cancellationToken) =>
        _record.HoldBackAsync(state, tick, cancellationToken);

    void IScheduleOwner.OnConflict() => _beside.Wake();

    /// <summary>Passes the slot on in a burst. The next job's start can then share its commit with this job's result.</summary>
    void IScheduleOwner.OnWorkEnded()
    {
        if (!_record.IsInBurst || _slot.IsForCrashRetry || !dispatcher.HasWaiting) return;
        _yielding.Cancel();
        _slot.Release();
    }

    private async Task LeadAsync(Leadership leadership, CancellationToken stopping)
    {
        // A run whose result this replica knows has ended here.
        bool isOwnRun = _record.Known.LastEnded is { } own && own.Started == _record.Known.State?.Last?.Started;
        if (_record.HasOpenRun && !isOwnRun)
            await FinishRule.PrepareTakeoverAsync(dispatcher.Set, dispatcher.Site.Fences, leadership, stopping);
        _leadingSince = Runtime.Time.GetTimestamp();
        SchedulePlan plan = _record.Known.Rules!.Plan;
        ScheduleRunner runner = new(this, _record.Candidate, job.Definition.Options, dispatcher.Clock, plan)
        {
            AlreadyRead = _record.LastRead,
            ScheduleName = job.Definition.ScheduleName,
            LastEnded = _record.Known.LastEnded,
            Health = dispatcher.Set.Health,
        };
        try
        {
            leadership.Admit(new TokenOrigin(dispatcher.Set.Name) { IsInBurst = _slot.State == SlotState.Ahead });
            JobLeader leader = new(_record.Candidate, runner, job.Definition.Work) { SharedFailures = dispatcher.Set.Context.Failures };
            Task leading = leader.RunAsync(dispatcher.Site, leadership, stopping);
            dispatcher.LeadingBegan?.Invoke(leadership, leading);
            await leading;
        }
        finally
        {
            Volatile.Write(ref _idleUntil, 0);
            _hasLed = _slot.State == SlotState.Held || _slot.HasServedRun;
            bool isResultStored = _record.Known.State?.Last is not { Status: RunStatus.Running };
            _record.Known = _record.Known with { LastEnded = isResultStored ? null : runner.LastEnded };
        }
    }
}
