namespace Tenure.Simulator.Tests.Stories;

/// <summary>A host must be Degraded exactly while its job is failing or overdue, or is atomic and has a listed tick.</summary>
internal sealed class HealthAudit(Ledger ledger, Findings findings)
{
    /// <param name="status">Null if the host does not run the job.</param>
    /// <param name="isScheduleBroken">Whether the application gives it a schedule that cannot be used.</param>
    /// <param name="problems">What its health check reports.</param>
    public void Check(JobStatus? status, bool isScheduleBroken, IReadOnlyList<string> problems)
    {
        (string? reason, bool isOpen) =
            status is null ? (null, isScheduleBroken) : isScheduleBroken ? ("has an unusable schedule", false) : Expect(status);
        if (reason is not null && problems is []) findings.Report("false-healthy", $"the host is Healthy, but the job {reason}");
        else if (reason is not null) findings.Reach($"Degraded: the job {reason}");
        else if (problems is [var first, ..] && !isOpen) findings.Report("false-alarm", first);
        else if (status?.FailedTickCount > 0 && problems is []) findings.Reach("Healthy with a plain job's failed tick");
    }

    public void CheckDuring(Call hung, IReadOnlyList<string> problems)
    {
        bool isLate = ledger.Planned.Any(tick => tick is { Duty: Duty.Owed, HasRun: false, IsDecided: false }
            && tick.Time > hung.Started && ledger.Now - tick.Time > JobKind.Grace);
        if (isLate && problems is []) findings.Report("false-healthy", "the host is Healthy, but a tick waits behind a run that hangs");
        else if (isLate) findings.Reach("Degraded: a run hangs");
    }

    /// <summary>Returns why the host must be Degraded, or else whether the manual allows both responses.</summary>
    private (string? Reason, bool IsOpen) Expect(JobStatus status)
    {
        if (ledger.Kind.IsAtomic && status.FailedTickCount > 0) return ("has a listed tick", false);
        if (ledger.IsPaused) return (null, false);

        // A failure is not reported while a quick repetition can still fix it.
        Call? failure = LastFailure();
        DateTime repetition = status.NextAttempt?.UtcDateTime ?? ledger.Rhythm.After(ledger.Now);
        bool isAmongLastRuns = failure is not null && ledger.Calls.TakeLast(20).Contains(failure);
        if (isAmongLastRuns && repetition - (failure!.Ended ?? failure.Started) > JobKind.Grace * 1.5) return ("is failing", false);

        // One missed tick is what the options ask for after an outage. A tick that a change has skipped may count too.
        DateTime lastRun = ledger.Calls is [.., var last] ? last.Ended ?? last.Started : default;
        KnownTick[] since = [.. ledger.Planned.Reverse().TakeWhile(tick => tick.Time > lastRun)];
        bool hasTicks = ledger.Rhythm.Unit != Unit.Never;
        if (hasTicks && since.Count(tick => tick is { Duty: Duty.Owed, IsOptional: false }) >= 2) return ("is overdue", false);
        bool waitsBehindRetry = status.NextAttempt is not null && ledger.Planned.Any(tick => !tick.IsDecided && !tick.HasRun);
        return (null, failure is not null || waitsBehindRetry || (hasTicks && since.Count(tick => tick.Duty != Duty.Paused) >= 2));
    }

    /// <summary>The last run, if it has failed and nobody has dealt with it. The rerun of an older tick does not count.</summary>
    private Call? LastFailure()
    {
        DateTime newest = ledger.Calls.FindLast(call => !call.IsRerun)?.Tick.Time ?? default;
        Call? last = ledger.Calls.FindLast(call =>
            !(call.IsRerun && call.Tick.Time < newest) && !IsCancelled(call) && !IsSwitchedOff(call));
        return last is { Tick.HasSucceeded: false, IsAcknowledged: false } ? last : null;

        static bool IsCancelled(Call call) => call is { Tick.IsGivenUp: true, IsAcknowledged: false };

        bool IsSwitchedOff(Call call) =>
            ledger.Rhythm.Unit == Unit.Never && call is { IsRerun: false, HasSucceeded: false, Tick.Duty: not Duty.Manual };
    }
}
