namespace Tenure.Simulator.Tests.Stories;

/// <summary>
/// Judges one status of a job that has nothing to do at the moment. Each period must have had its run, or be listed, or have been left
/// out on purpose. Nothing else may be listed.
/// </summary>
internal sealed class ListAudit(Ledger ledger, Findings findings, JobStatus status)
{
    private readonly Dictionary<DateTime, FailedTickRange> _listed = Read(ledger, findings, status);

    /// <summary>The planned or manual tick that waits for its next attempt. Later ticks wait behind it.</summary>
    private readonly KnownTick? _retried = status is { NextAttempt: not null, Runs: [{ Tick.IsRerun: false } run, ..] }
        && ledger.Find(run.Tick.Time.UtcDateTime) is { HasSucceeded: false, Attempts: < JobKind.Attempts } tick ? tick : null;

    private JobKind Kind => ledger.Kind;

    /// <summary>Returns the range of each listed tick.</summary>
    public static Dictionary<DateTime, FailedTickRange> Read(Ledger ledger, Findings findings, JobStatus status)
    {
        Dictionary<DateTime, FailedTickRange> listed = [];
        foreach (FailedTickRange range in status.FailedRanges)
        {
            (DateTime first, DateTime last) = (range.First.UtcDateTime, range.Last.UtcDateTime);
            DateTime[]? ticks = range.Count == 1 ? [first] : ledger.Rhythms
                .Where(rhythm => rhythm.Has(first) && rhythm.Has(last))
                .Select(rhythm => rhythm.Between(first.AddTicks(-1), last).ToArray())
                .FirstOrDefault(ofRhythm => ofRhythm.Length == range.Count);
            if (ticks is null) findings.Report("false-entry", $"no schedule has {range.Count} ticks from {first:s} to {last:s}");
            foreach (DateTime tick in ticks ?? []) listed[tick] = range;
        }

        if (listed.Count != status.FailedTickCount)
            findings.Report("false-entry", $"{listed.Count} ticks count as {status.FailedTickCount}");
        return listed;
    }

    public void Check()
    {
        foreach (DateTime time in _listed.Keys.Where(time => ledger.Find(time) is null))
            findings.Report("false-entry", $"{time:s} is listed, but is no tick");
        foreach (KnownTick tick in ledger.Ticks)
        {
            if (_listed.TryGetValue(tick.Time, out FailedTickRange? range)) CheckEntry(tick, range);
            if (Waits(tick)) continue;
            if (!tick.IsDecided) CheckDecision(tick);
            if (range is null) CheckOmission(tick);
        }
    }

    private bool Waits(KnownTick tick) => tick == _retried || status.PendingReruns.Contains(new(tick.Time, TimeSpan.Zero))
        || (tick is { IsDecided: false, HasRun: false } && (ledger.IsPaused || _retried is not null));

    private void CheckDecision(KnownTick tick)
    {
        tick.IsDecided = true;
        if (tick is not { Duty: Duty.Owed, HasRun: false, IsOptional: false, IsGivenUp: false }) return;
        if (Kind.ServesPresent && ledger.Calls.Exists(call => call.IsRerun && call.Started > tick.Time && MayHaveCommitted(call))) return;
        if (IsServedByLateRun(tick) || (IsOnRecord(tick) && ledger.LeftAt > tick.Time)) return;
        if (Kind.IsAtomic && Others(tick).Any(other => other.HasRun || IsOnRecord(other)))
            findings.Reach("second tick of a period skipped");
        else if (tick.Time >= ledger.AttendedSince || RunAudit.IsStillOwed(ledger, tick, TimeSpan.FromSeconds(1)))
            findings.Report("not-run", $"{tick} was certainly owed, but has not run");
    }

    private void CheckEntry(KnownTick tick, FailedTickRange range)
    {
        bool mayBeListed = tick.HasRun || tick.WasRequested || tick.Duty switch
        {
            Duty.Owed => Kind.ListsMissed || (Kind.IsAtomic && tick.Period.Ticks.Count > 1),
            Duty.Displaced or Duty.Substitute => Kind.IsAtomic,
            _ => false,
        };
        if (tick.HasSucceeded && !tick.IsRequested) findings.Report("false-entry", $"{tick} is listed, but has succeeded");
        else if (tick.IsGivenUp) findings.Report("false-entry", $"{tick} is listed, but was dismissed or cancelled");
        else if (!mayBeListed) findings.Report("false-entry", $"{tick} is listed, but was not owed");
        if (tick is { HasRun: false, IsDecided: false } or { Duty: Duty.Substitute }) findings.Reach($"listed without a run: {tick.Duty}");

        if (range.IsInDoubt && !MayBeServed(tick)) findings.Report("false-doubt", $"{tick} is in doubt, but no other run has served it");
        if (range.IsInDoubt || range.IsRequested || Waits(tick)) return;
        if (tick.IsRequested) findings.Report("lost-request", $"{tick} was requested, but has not run");
        if (tick is { HasRun: true, Attempts: < JobKind.Attempts } && !MayLoseRetry(tick.LastCall!))
            findings.Report("attempts", $"{tick} is listed after {tick.Attempts} attempts");
    }

    private void CheckOmission(KnownTick tick)
    {
        if (tick.HasSucceeded || tick.IsGivenUp) return;
        if (tick.HasRun || tick.WasRequested)
        {
            findings.Report("lost-tick", $"{tick} has not succeeded, and is not listed");
            return;
        }

        bool mustBeListed = tick.Duty == Duty.Substitute ? Kind.IsAtomic : tick.Duty is Duty.Owed or Duty.Displaced && Kind.ListsMissed;
        if (!mustBeListed || tick.IsOptional || tick.Period.IsCutShort || ledger.HasTickToCome(tick.Period)) return;
        if (!Others(tick).Any(other => other.HasRun || IsOnRecord(other) || Waits(other) || IsLeftOut(other)))
            findings.Report("lost-period", $"the period of {tick} has no run, and is not listed");
    }

    private bool IsLeftOut(KnownTick tick) =>
        tick.Duty is Duty.Paused or Duty.Absent || (tick.Duty != Duty.Substitute && !Kind.ListsMissed);

    private bool IsOnRecord(KnownTick tick) => tick.IsGivenUp || _listed.ContainsKey(tick.Time);

    private static IEnumerable<KnownTick> Others(KnownTick tick) =>
        tick.Period.Ticks.Where(other => other != tick && other.Duty != Duty.Manual);

    /// <summary>The library cannot know that of a run whose process has ended.</summary>
    private static bool MayHaveCommitted(Call call) => call.HasSucceeded || call.Ended is null;

    private bool MayBeServed(KnownTick tick) =>
        Kind.IsAtomic && (tick.Period.Ticks.Any(other => other.Duty != Duty.Manual && other.Time > tick.Time)
            || ledger.HasTickToCome(tick.Period) || IsServedByRun(tick) || IsServedByLateRun(tick)
            || tick.IsOfForgottenSchedule || (tick.Duty != Duty.Manual && Others(tick).Any(other => other.HasRun)));

    private bool IsServedByRun(KnownTick tick) => ledger.Calls.Exists(call =>
        call.Tick != tick && MayHaveCommitted(call) && (call.Tick.Period == tick.Period
            || (call.Tick.Period.IsCutShort && call.Tick.Time >= tick.Period.Start && call.Tick.Time < tick.Time)
            || (Kind.ServesPresent && call.Started >= tick.Time)
            || (tick.Duty == Duty.Manual && call.Tick.Time <= tick.Time)
            || (call.Tick.Duty == Duty.Manual && call.Tick.Time >= tick.Time && ledger.Rhythms.Count > 1)));

    /// <summary>A job without its tick reads the date from the clock.</summary>
    private bool IsServedByLateRun(KnownTick tick) => Kind.ServesPresent && ledger.Calls.Exists(call =>
        call.HasSucceeded && call.Tick.Period != tick.Period && call.Started >= tick.Period.Start && call.Started < tick.Time);

    private bool MayLoseRetry(Call last) => ledger.SwitchedOffAt > last.Tick.Time
        || (ledger.AttendedSince > last.Started + JobKind.CatchUpTime - JobKind.Grace && Kind.Missed != MissedTicks.All)
        || (ledger.AttendedSince > last.Started && (Kind.Missed == MissedTicks.None || Kind.ServesPresent));
}
