using Tenure.Protocols.Schedules;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Schedules;

/// <summary>Checks that a tick or a rerun gets exactly the attempts that it is owed, and none of them early.</summary>
internal sealed class AttemptChecker(RecordWorld world, ScheduleScenario job, RunChecker runs)
{
    private const int MaxFreeStops = 10;
    private const long HeartbeatInterval = 20_000;

    /// <summary>The runs that have used no attempt.</summary>
    private readonly HashSet<RunId> _free = [];

    public void Written(ScheduleState before, ScheduleWrite write, RunState? started)
    {
        ScheduleState after = write.State;
        if (started is { IsRerun: true }) CheckRerun(before, started);
        else if (started is { Attempt: > 1 }) CheckRetry(before, started);
        if (before.Last is { Status: RunStatus.Running } && after.Last is { Status: not RunStatus.Running } ended)
        {
            CheckStop(before, ended);
            CheckEnd(before, after, ended);
        }

        bool isRetried = after.RetryAt is not null || started is { Attempt: > 1, IsRerun: false };
        bool isMissed = before is { RetryAt: { } due, IsRequested: false } && IsMissed(Math.Max(due, EndOf(before.Last!)), write.Now);
        if (isMissed && started is not null) world.Report("missed-ticks", $"{RunId.Of(started)} starts although it was missed");
        if (before.RetryAt is not null && !isRetried)
        {
            if (isMissed) CheckListed(after, before.Last!.Tick);
            else CheckGivenUp(before, before.Last!, write.Now);
        }

        foreach (RerunState gone in (before.Reruns ?? []).Except(after.Reruns ?? []))
        {
            if (started is { IsRerun: true } && started.Tick == gone.Tick) continue;
            if (gone.Attempt > 1 && IsMissed(Math.Max(gone.DueAt, gone.Since), write.Now)) CheckListed(after, gone.Tick);
            else world.Report("rerun", $"the rerun of tick {ScheduleScenario.Format(gone.Tick)} is dropped");
        }
    }

    private static int StopsWith(RunState run) => run.Stops + (run.IsStopped ? 1 : 0);

    /// <summary>A run without a result has lasted until its next heartbeat at most.</summary>
    private static long EndOf(RunState run) => run.Ended ?? (run.AliveAt + HeartbeatInterval) ?? long.MaxValue;

    private bool IsMissed(long due, long now) => job.Missed == MissedTicks.None && now - due >= ScheduleScenario.Grace;

    private void CheckListed(ScheduleState state, long tick)
    {
        world.Reach("missed retry dropped");
        if (FailedTicks.Find(state, tick) is null)
            world.Report("lost-tick", $"tick {ScheduleScenario.Format(tick)} loses its retry, and is not listed as failed");
    }

    private void CheckStop(ScheduleState before, RunState ended)
    {
        RunId id = RunId.Of(ended);
        bool mayBeFree = ended.Status == RunStatus.Interrupted && job.Attempts > 1 && ended.Stops < MaxFreeStops;
        bool isKnownStop = before.Last!.IsStopped || (ended.Ended is not null && runs.WasStopped(id));
        if (isKnownStop && ended.Stops == MaxFreeStops) world.Reach("free stops used up");
        if (mayBeFree && isKnownStop && !ended.IsStopped)
            world.Report("planned-stop", $"the stop of {id} uses an attempt");
        if (!ended.IsStopped) return;

        world.Reach("stop uses no attempt");
        _free.Add(id);
        if (!mayBeFree || !runs.StoppedTokens.Contains(before.Token))
            world.Report("planned-stop", $"{id} wrongly uses no attempt");
    }

    private void CheckEnd(ScheduleState before, ScheduleState after, RunState ended)
    {
        int used = ended.Attempt - StopsWith(ended);
        bool isCancelled = ended.IsCancelled || before.Last!.IsCancelled;
        bool isOwed = ended.Status != RunStatus.Succeeded && used < job.Attempts && !isCancelled;
        bool isPlanned = after.RetryAt is not null
            || after.Reruns?.Any(rerun => rerun.Tick == ended.Tick && rerun.Attempt == ended.Attempt + 1) == true;
        if (isPlanned && !isOwed)
            world.Report(isCancelled ? "cancel" : "tick-attempts", $"{RunId.Of(ended)} is wrongly followed by another");
        if (isOwed && !isPlanned) CheckGivenUp(before, ended, (ended.Ended ?? 0) + DelayAfter(used));
    }

    private void CheckGivenUp(ScheduleState state, RunState last, long retryAt)
    {
        if (IsReplaced(state, last, retryAt)) world.Reach("next tick replaces a retry");
        else world.Report("one-effect", $"{RunId.Of(last)} is the last, although the job has {job.Attempts} attempts");
    }

    /// <summary>Whether a later tick is due at this instant, and will run instead of a retry.</summary>
    private bool IsReplaced(ScheduleState state, RunState last, long instant) =>
        job.RetryUntilNextTick && !state.IsPaused && last is { Status: RunStatus.Failed, IsRerun: false }
        && Cadence.Runnable(state, instant).Any(tick => !job.SkipWhileRunning || tick >= last.Ended);

    private void CheckRerun(ScheduleState before, RunState run)
    {
        world.Reach(run.Attempt == 1 ? "rerun" : "retry of a rerun");
        bool isRequested = before.Reruns?.Any(rerun => rerun.Tick == run.Tick && rerun.Attempt == run.Attempt) == true;
        if (!isRequested || !run.IsManual || run.Tick > before.Cursor)
            world.Report("rerun", $"{RunId.Of(run)} is not a requested run of a past tick");
        if (run.Attempt > 1 && before.Runs.FirstOrDefault(other => other.Tick == run.Tick) is { } last)
            CheckSuccessor(last, run, mayBeEarly: false);
    }

    private void CheckRetry(ScheduleState before, RunState run)
    {
        RunState last = before.Last!;
        world.Reach(last.Runner == run.Runner ? "retry" : "retry at another leader");
        CheckSuccessor(last, run, mayBeEarly: before.IsRequested);
        if (!before.IsRequested && IsReplaced(before, last, run.Started))
            world.Report("tick-attempts", $"{RunId.Of(run)} starts although the next tick is due");
    }

    private void CheckSuccessor(RunState last, RunState run, bool mayBeEarly)
    {
        RunId id = RunId.Of(run);
        bool follows = last.Tick == run.Tick && last.Attempt + 1 == run.Attempt && last.IsRerun == run.IsRerun;
        if (!follows || last.Status == RunStatus.Succeeded)
            world.Report("tick-attempts", $"{id} does not follow an unsuccessful attempt {run.Attempt - 1}");
        if (last.IsCancelled) world.Report("cancel", $"{id} follows a cancelled attempt");
        if (run.Stops != StopsWith(last)) world.Report("planned-stop", $"{id} miscounts the stops of its tick");

        int used = last.Attempt - _free.Count(free => free.Tick == run.Tick && free.IsRerun == run.IsRerun);
        if (used >= job.Attempts) world.Report("tick-attempts", $"{id} exceeds the limit of {job.Attempts}");

        // A clock that shows a time before the failure cannot measure the delay.
        long? waited = run.Started - last.Ended;
        if (last.Status == RunStatus.Failed && !mayBeEarly && waited >= 0 && waited < DelayAfter(used))
            world.Report("early-tick", $"{id} starts only {waited} ms after the failure");
    }

    private long DelayAfter(int usedAttempts) => (long)job.RetryDelay << Math.Max(0, usedAttempts - 1);
}
