namespace Tenure.Simulator.Audits;

/// <summary>Checks how often and when the work of one job was called, and that a failed tick had its attempts.</summary>
internal sealed class AttemptAudit(Shop shop, JobFacts job, JobAccount account)
{
    /// <summary>With <see cref="MissedTicks.None"/>, retries wait for each other at least this long after a crash.</summary>
    private static readonly TimeSpan LongestHold = TimeSpan.FromSeconds(45);

    /// <summary>A run writes so often that it lives. If its end is not stored, nobody knows that more exactly.</summary>
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(5);

    private JobPolicy Policy => job.Policy;

    public void Check()
    {
        foreach (IGrouping<TimeSpan, WorkCall> ofTick in job.Calls.Where(call => !call.IsManual).GroupBy(call => call.Tick))
        {
            WorkCall[] calls = [.. ofTick];
            CheckCount(ofTick.Key, calls);
            if (Policy.Missed == MissedTicks.None) CheckDelays(ofTick.Key, calls);
            if (!account.Failures.TryGetValue(ofTick.Key, out TimeSpan listed)) continue;
            shop.World.Reach("failed tick");
            CheckDroppedRetry(ofTick.Key, calls, listed);
            CheckCrashes(ofTick.Key, calls);
        }
    }

    private void CheckCount(TimeSpan tick, WorkCall[] calls)
    {
        if (!job.Holdings.Exists(holding => holding.Schedule.Has(tick) && holding.From <= calls[0].From) || calls[0].From < tick)
            Report("tick-starts", tick, "has started, but was not due by any schedule");

        // A planned stop uses no attempt, if there are several.
        int stops = Policy.Attempts == 1 ? 0 : calls.Count(call => call.Replica.Stopped <= call.To + Margin);
        if (calls.Length > Policy.Attempts + stops) Report("tick-starts", tick, $"has started {calls.Length} times");
        Reading? success = account.Readings.Find(reading =>
            reading.Status.Runs is [{ Result: RunResult.Succeeded } run, ..] && JobAccount.TimeOf(run.Tick.Time) == tick);
        if (success?.At < calls[^1].From) Report("tick-starts", tick, "has started again after its success");
    }

    private void CheckDelays(TimeSpan tick, WorkCall[] calls)
    {
        foreach ((int index, WorkCall call) in calls.Index())
        {
            TimeSpan due = index == 0 ? tick : LatestDueAfter(calls[..index]);

            // A start whose process died before the call leaves only its entry in the status.
            TimeSpan stored = account.Readings.SelectMany(reading => reading.Status.Runs.Take(1))
                .Where(run => JobAccount.TimeOf(run.Tick.Time) == tick && run.CandidateId != call.Replica.Name)
                .Select(run => JobAccount.TimeOf(run.Started)).LastOrDefault(started => started < call.From);
            bool isRequested = index > 0 && job.Requests.Exists(request => request > tick && request < call.From);
            if (call.From - due.AtLeast(stored + Heartbeat) <= JobPolicy.Grace + Margin || isRequested) continue;
            Report("late-start", tick, $"starts at {call.From} with Missed = None, but was due at {due}");
        }
    }

    private void CheckDroppedRetry(TimeSpan tick, WorkCall[] calls, TimeSpan listed)
    {
        JobRun last = account.Runs[tick];
        if (last.Tick.Attempt >= Policy.Attempts) return;
        shop.World.Reach("missed retry dropped");
        WorkCall call = calls[^1];
        TimeSpan due = last.Result == RunResult.Failed ? call.To + Policy.DelayAfter(calls.Count(each => each.HasThrown))
            : last.Duration is not null ? call.To
            : LastSignOfLife(call);
        bool isMissed = Policy.Missed == MissedTicks.None && listed - due >= JobPolicy.Grace - Margin;
        if (!isMissed && !job.Removals.Exists(removal => removal.At > tick && removal.At < listed))
            Report("dropped-retry", tick, $"is listed as failed at {listed}, but its retry was due at {due}");
    }

    /// <summary>The earliest instant at which a run without a stored end may seem to have ended.</summary>
    private TimeSpan LastSignOfLife(WorkCall call)
    {
        Interval? outage = shop.Outages.Find(each => each.Overlaps(call.To - Heartbeat - Heartbeat, call.To));
        return call.To.AtMost(outage?.From ?? call.To);
    }

    private void CheckCrashes(TimeSpan tick, WorkCall[] calls)
    {
        bool isVictim = Policy.Attempts > 1 && calls.Length >= Policy.Attempts
            && calls.All(call => call.CrashedBy is { } other && other.Name != job.Name);
        if (!isVictim) return;
        if (Policy.Missed == MissedTicks.None && calls[^1].To - calls[^2].To > LongestHold)
            shop.World.Reach("excused: a retry that would be missed waits no longer");
        else Report("crash-victim", tick, $"has used up its attempts, because {calls[0].CrashedBy!.Name} ends the process");
    }

    private TimeSpan LatestDueAfter(WorkCall[] calls)
    {
        WorkCall last = calls[^1];
        TimeSpan delay = last.HasThrown ? Policy.DelayAfter(last.Attempt) : TimeSpan.Zero;
        bool isEndStored = account.At(last.To + Margin)?.Status.Runs.Any(run =>
            run is { Duration: not null } && run.CandidateId == last.Replica.Name && JobAccount.TimeOf(run.Tick.Time) == last.Tick
            && JobAccount.TimeOf(run.Started) > last.From - Margin) == true;
        return last.To + (isEndStored ? delay : delay.AtLeast(Heartbeat));
    }

    private void Report(string checker, TimeSpan tick, string text) => shop.World.Report(checker, $"{job.Name} {tick} {text}");
}
