namespace Tenure.Simulator.Tests.Stories;

/// <summary>Judges each call of the work when it begins, and each effect when it commits.</summary>
internal sealed class RunAudit(Ledger ledger, Findings findings)
{
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(15);

    /// <summary>Whether the manual lets an owed tick start by itself at this moment.</summary>
    public static bool IsStillOwed(Ledger ledger, KnownTick tick, TimeSpan margin)
    {
        DateTime now = ledger.Now + margin;
        if (now - tick.Time <= JobKind.Grace || ledger.Kind.Missed == MissedTicks.All) return true;
        if (ledger.Kind.Missed == MissedTicks.None) return false;
        if (ledger.Kind.CatchesUp && now - tick.Time <= JobKind.CatchUpTime) return true;

        // Only the latest missed tick is left. For a job that does not catch up, a tick that is in time replaces that too.
        DateTime upTo = ledger.Kind.CatchesUp ? now - JobKind.Grace : now;
        return !ledger.Planned.Reverse().TakeWhile(later => later != tick)
            .Any(later => later is { Duty: Duty.Owed } && later.Time <= upTo && (margin > TimeSpan.Zero || !later.IsOptional));
    }

    /// <summary>Returns null for a tick that the application does not know.</summary>
    public Call? Begin(Tick given)
    {
        DateTime time = given.Time.UtcDateTime;
        KnownTick? tick = ledger.Find(time) ?? (given.IsManual && ledger.IsRunRequested ? ledger.AddManual(time) : null);
        if (tick is null)
        {
            findings.Report("not-owed", $"{time:s} runs, but is no tick");
            return null;
        }

        if (given is { IsRerun: true, Attempt: 1 }) BeginRerun(tick);
        else if (!tick.HasRun && tick.Duty != Duty.Manual) CheckFirstAttempt(tick);
        else if (tick.HasRun) CheckRetry(tick, tick.LastCall!);

        if (!given.IsRerun) ledger.IsRunRequested = false;
        tick.IsRequested = false;
        tick.Attempts++;
        ledger.Calls.Add(tick.LastCall = new(tick, ledger.Now, given.IsRerun));
        return tick.LastCall;
    }

    /// <summary>The transaction of an atomic job commits, unless the database has its tick.</summary>
    public void Commit(Call call)
    {
        if (!ledger.Kind.IsAtomic || call.Tick.IsCommitted) return;
        call.Tick.IsCommitted = true;
        Period period = ledger.Kind.ServesPresent ? ledger.PeriodAt(call.Started) : call.Tick.Period;
        if (period.ServedBy is not { } first) period.ServedBy = call.Tick;
        else if (call.Tick.HasConsent) findings.Reach("second effect with consent");
        else if (first.Duty == Duty.Manual && call.Tick.Duty != Duty.Manual && call.Tick.Time > first.Time)
            findings.Reach("excused: a planned tick follows a requested run in its period");
        else if (first.Period != period && call.Tick.Period == period && period.Ticks[0] != call.Tick && call.Tick.Duty != Duty.Manual)
            findings.Reach("excused: a late run without its tick has served the period of a new schedule's tick");
        else findings.Report("second-effect", $"{call.Tick} serves the period that {first} has served");
    }

    private void BeginRerun(KnownTick tick)
    {
        if (!tick.IsRequested) findings.Report("not-requested", $"{tick} runs again, but nobody has asked for that");
        findings.Reach(tick.Duty == Duty.Paused ? "paused tick runs" : "listed tick runs");
        tick.Attempts = 0;
    }

    private void CheckFirstAttempt(KnownTick tick)
    {
        if (tick.Duty != Duty.Owed || tick.IsGivenUp) findings.Report("not-owed", $"{tick} runs by itself");
        else if (ledger.IsPaused && !ledger.IsRunRequested) findings.Report("not-owed", $"{tick} runs in a pause");
        else if (!IsStillOwed(ledger, tick, -TimeSpan.FromSeconds(1)))
            findings.Report("not-owed", $"{tick} is too old to run by itself");
        else if (ledger.Now - tick.Time > JobKind.Grace) findings.Reach("missed tick runs");
    }

    private void CheckRetry(KnownTick tick, Call last)
    {
        if (tick.Attempts >= JobKind.Attempts) findings.Report("attempts", $"{tick} has a fourth attempt");
        if (last.HasSucceeded) findings.Report("attempts", $"{tick} runs again after its success");
        if (tick.IsGivenUp && !last.IsRerun) findings.Report("attempts", $"{tick} runs again after it was cancelled");
        if (last.IsRerun || tick.Duty == Duty.Manual) return;
        if (ledger.Rhythm.Unit == Unit.Never && !ledger.IsRunRequested && ledger.Now - ledger.SwitchedOffAt > Margin)
            findings.Report("not-owed", $"{tick} is retried, although the job has @never");
        if (tick.Attempts == 2 && last.Ended is { } ended && ledger.DisturbedAt < tick.Time) CheckThirdAttempt(tick, ended);
    }

    private void CheckThirdAttempt(KnownTick tick, DateTime failed)
    {
        DateTime next = ledger.Rhythm.After(tick.Time);
        DateTime due = new[] { failed + JobKind.ThirdAttemptDelay, next - Margin }.Min();

        // Reruns do not wait for five minutes.
        bool hasReruns = ledger.Ticks.Any(other => other.IsRequested || other is { LastCall.IsRerun: true, HasSucceeded: false });
        if (ledger.Now >= due + Margin) findings.Report("retry-delay", $"the third attempt of {tick} is late");
        else if (ledger.Now >= due.AddSeconds(-1)) findings.Reach("third attempt waits");
        else if (!hasReruns) findings.Report("retry-delay", $"the third attempt of {tick} does not wait");
    }
}
