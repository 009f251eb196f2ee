namespace Tenure.Simulator.Audits;

/// <summary>A stand-in for when a replica of 8227fb2 needs a job's lease, and for its reports of another schedule.</summary>
internal sealed class OldConflictRules(OldScheduler scheduler, string runner, bool isTenant)
{
    public const long LeadTime = 2000;

    private const long CatchUpTime = 5000;
    private const long ResponseTime = 20_000;
    private const long ReportInterval = 60_000;

    private bool _isNew = true;
    private long? _replacedAt;

    public OldScheduler Scheduler => scheduler;

    public bool IsReplaced => _replacedAt is not null;

    public void Observe(OldRecord state, long now)
    {
        _isNew &= scheduler.Differs(state);
        _replacedAt = scheduler.Differs(state) && !_isNew ? _replacedAt ?? now : null;
    }

    /// <summary>Returns the record with a report or an acknowledgement, if one is due.</summary>
    public OldRecord Correct(OldRecord state, long now)
    {
        if (!scheduler.Differs(state)) return OldScheduler.Acknowledge(state);
        OldRival? last = state.Rival;
        bool mayReport = now >= _replacedAt + CatchUpTime && (last is null || (last.IsAcknowledged && now - last.At >= ReportInterval));
        if (!mayReport) return state;
        bool continues = last is not null && (last.Runner == runner || now - last.At < 2 * ReportInterval);
        long? since = continues ? last!.Since ?? last.At : null;
        OldRival report = new(scheduler.Schedule.Expression, "UTC", AuditScenario.Set, runner, now, IsAcknowledged: false, since);
        return state with { Rival = report };
    }

    public long? DueAt(OldRecord state, long now)
    {
        if (!scheduler.Differs(state)) return scheduler.DueAt(state, now);
        if (_isNew) return now;
        return state.Rival is { IsAcknowledged: false } report ? report.At + ResponseTime + LeadTime : null;
    }

    public bool NeedsLease(OldRecord state, long now) => DueAt(state, now) - now <= LeadTime;

    public long? WakeAt(OldRecord state, long now)
    {
        if (DueAt(state, now) is { } due) return due - LeadTime;
        if (_replacedAt is not { } replaced) return null;
        if (now < replaced + CatchUpTime || state.Rival is null) return replaced + CatchUpTime;
        long repetition = state.Rival.At + ReportInterval;
        long start = Math.Min(scheduler.OwnTickAfter(now), state.RetryAt ?? state.Next ?? long.MaxValue);
        return isTenant && !state.IsRunning ? Math.Max(repetition, start - (2 * ResponseTime)) : repetition;
    }
}
