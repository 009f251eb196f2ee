using Tenure.Simulator.World;

namespace Tenure.Simulator.Tests.Stories;

/// <summary>A person who reads the job's status, and acts on it through <see cref="ScheduledJob"/>.</summary>
internal sealed class Operator(Stage stage, RandomStream random)
{
    private Ledger Ledger => stage.Ledger;

    /// <summary>Most stories run few ticks again, because each costs time.</summary>
    private int MaxReruns => random.Chance(30) ? 150 : 6;

    private KeyValuePair<DateTime, FailedTickRange>[] Listed =>
    [
        .. ListAudit.Read(Ledger, stage.Findings, stage.Status).Where(each => Ledger.Find(each.Key) is not null).OrderBy(each => each.Key),
    ];

    public void PauseOrResume()
    {
        stage.Note(Ledger.IsPaused ? "resume" : "pause");
        if (Ledger.IsPaused) Ledger.Resume();
        else Ledger.Pause();
        Require(job => Ledger.IsPaused ? job.PauseAsync() : job.ResumeAsync());
    }

    public void RunNow()
    {
        stage.Note("run now");
        Ledger.IsRunRequested = true;
        Require(job => job.RunNowAsync());
    }

    public void CancelRetry()
    {
        if (stage.Status is not { NextAttempt: not null, PendingReruns: [], Runs: [var run, ..] }) return;
        stage.Note("cancel a retry");
        Ledger.Find(run.Tick.Time.UtcDateTime)!.IsGivenUp = true;
        Require(job => job.CancelRunAsync());
    }

    /// <summary>Runs some of the listed ticks. A few operators accept a second effect.</summary>
    public void RunRange()
    {
        if (Listed is not [_, ..] listed) return;
        int first = random.Below(listed.Length);
        RunRange(listed[first..Math.Min(listed.Length, first + 1 + random.Below(MaxReruns))], consents: random.Chance(150));
    }

    public void RunOne()
    {
        if (Listed is not [_, ..] listed) return;
        (DateTime time, FailedTickRange range) = random.Pick(listed);
        bool consents = random.Chance(150);
        stage.Note("run again", $"{time:s}{(consents ? ", with consent" : "")}");
        KnownTick tick = Ledger.Find(time)!;
        bool wasRequested = tick.IsRequested;
        if (consents || !range.IsInDoubt) Request(tick, consents);
        if (!stage.Operate(job => (consents ? job.AllowRepeats() : job).RunAgainAsync(Utc(time)))) tick.IsRequested = wasRequested;
    }

    public void RunLastPause()
    {
        if (Ledger.Pauses is not [.., (var from, { } to)]) return;
        KnownTick[] ticks = [.. Ledger.Planned.Where(tick =>
            tick is { Duty: Duty.Paused or Duty.Substitute, WasRequested: false } && tick.Time > from && tick.Time < to)];
        if (ticks is [] || ticks.Length > MaxReruns || ticks.Any(tick => !tick.IsDecided)) return;
        stage.Note("run the ticks of a pause");
        Array.ForEach(ticks, tick => tick.IsRequested = true);
        long count = 0;
        stage.Operate(async job => count = (await job.RunPausedTicksAsync(Utc(from), Utc(to))).Ticks);

        // The call says how many it has taken. If those are not all, the status shows which.
        DateTime[] listed = [.. Listed.Select(each => each.Key)];
        foreach (KnownTick tick in ticks)
        {
            tick.WasRequested = count == ticks.Length || tick.HasRun || listed.Contains(tick.Time);
            tick.IsRequested &= tick.WasRequested;
        }
    }

    public void DismissRange()
    {
        if (Listed is not [_, ..] listed) return;
        int first = random.Below(listed.Length);
        Dismiss(listed[first..(first + 1 + random.Below(listed.Length - first))]);
    }

    /// <summary>Does what the health check and the refusals say: run the listed ticks, and dismiss those in doubt.</summary>
    public void FollowAdvice()
    {
        if (Listed is not [_, ..] listed) return;
        stage.Note("follow the advice");
        int older = Math.Max(0, listed.Length - MaxReruns);
        if (older > 0) Dismiss(listed[..older]);
        RunRange(listed[older..], consents: false);
        stage.WaitUntil(stage.Now);
        foreach (var alike in Listed.Where(each => each.Value.IsInDoubt).GroupBy(each => each.Value)) Dismiss([.. alike]);
    }

    private void RunRange(KeyValuePair<DateTime, FailedTickRange>[] listed, bool consents)
    {
        (DateTime from, DateTime to) = (listed[0].Key, listed[^1].Key);
        stage.Note("run a range", $"{from:s} to {to:s}{(consents ? ", with consent" : "")}");
        foreach ((DateTime time, _) in listed.Where(each => consents || !each.Value.IsInDoubt)) Request(Ledger.Find(time)!, consents);
        if (!stage.Operate(job => (consents ? job.AllowRepeats() : job).RunFailedTicksAsync(Utc(from), Utc(to))))
            stage.Findings.Reach("range in doubt is refused");
    }

    private void Dismiss(KeyValuePair<DateTime, FailedTickRange>[] listed)
    {
        // A dismissal does not cancel a rerun, and the operator lets that end first.
        if (stage.Status is { PendingReruns: not [] } or { Runs: [{ Result: RunResult.Running }, ..] }) return;
        (DateTime from, DateTime to) = (listed[0].Key, listed[^1].Key);
        stage.Note("dismiss a range", $"{from:s} to {to:s}");
        foreach (KnownTick tick in Listed.Where(each => each.Key >= from && each.Key <= to).Select(each => Ledger.Find(each.Key)!))
            (tick.IsGivenUp, tick.IsRequested) = (true, false);
        foreach (Call call in Ledger.Calls.Where(call => call.Tick.Time >= from && call.Tick.Time <= to)) call.IsAcknowledged = true;
        Require(job => job.DismissFailuresAsync(Utc(from), Utc(to)));
    }

    private static void Request(KnownTick tick, bool consents)
    {
        tick.IsRequested = tick.WasRequested = true;
        tick.HasConsent |= consents;
    }

    private static DateTimeOffset Utc(DateTime instant) => new(instant, TimeSpan.Zero);

    private void Require(Func<ScheduledJob, Task> action)
    {
        if (!stage.Operate(action)) stage.Findings.Report("refusal", "the library has refused a sound action");
    }
}
