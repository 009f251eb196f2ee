namespace Tenure.Simulator.Audits;

/// <summary>Checks that each owed tick of one job has succeeded, is listed as failed, or is skipped for a true reason.</summary>
internal sealed class TickAudit(Shop shop, JobFacts job, JobAccount account)
{
    private static readonly TimeSpan Margin = OwedTicks.Margin;

    private readonly Excuses _excuses = new(shop, job, account);

    /// <summary>The owed ticks up to this instant that have neither an entry nor an excuse.</summary>
    public IEnumerable<TimeSpan> Open(TimeSpan end) => OwedTicks.UpTo(job, end).Where(tick => !HasEntry(tick) && ExcuseFor(tick) is null);

    public void Check(TimeSpan end)
    {
        foreach (TimeSpan tick in OwedTicks.UpTo(job, end))
        {
            if (HasEntry(tick)) CheckEntry(tick);
            else if (ExcuseFor(tick) is { } excuse) shop.World.Reach($"excused: {excuse}");
            else shop.World.Report("unaccounted-tick", $"{job.Name} {tick} was owed, but has not succeeded, failed or been skipped");
        }
    }

    private bool HasSucceeded(TimeSpan tick) => account.Runs.GetValueOrDefault(tick)?.Result == RunResult.Succeeded;

    private bool HasEntry(TimeSpan tick) => HasSucceeded(tick) || account.Failures.ContainsKey(tick)
        || account.Skips.Exists(skip => skip.Covers(tick)) || (!job.IsHeld && IsLoggedAsAbandoned(tick));

    private string? ExcuseFor(TimeSpan tick) => _excuses.ForUnstored(tick) ?? _excuses.ForAbandoned(tick);

    private bool IsLoggedAsAbandoned(TimeSpan tick) => shop.Log.Exists(line => line.IsAbout(job)
        && (line.Event == LogLine.TicksAbandoned ? line.Tick <= tick && tick <= line.At : line.IsFinal && line.Tick == tick));

    private void CheckEntry(TimeSpan tick)
    {
        shop.World.Reach("owed tick has an entry");
        if (HasSucceeded(tick) && !job.Calls.Exists(call => call.Tick == tick && call.HasSucceeded))
            shop.World.Report("false-success", $"{job.Name} {tick} is listed as succeeded, but no call of its work has");
        if (account.Runs.ContainsKey(tick)) return;

        ListedSkip[] skips = [.. account.Skips.Where(skip => skip.Covers(tick))];
        if (skips.Length == 0 || skips.Any(skip => IsTrue(skip, tick))) return;
        if (skips.Select(skip => ExcuseFor(skip, tick)).FirstOrDefault(excuse => excuse is not null) is { } excuse)
            shop.World.Reach($"excused: {excuse}");
        else shop.World.Report("false-reason", $"{job.Name} {tick} is skipped as {skips[0].Reason}, which is not true");
    }

    private bool IsTrue(ListedSkip skip, TimeSpan tick) => skip.Reason switch
    {
        TickSkipReason.Missed => IsMissed(skip, tick),
        TickSkipReason.Paused => job.Pauses.Exists(pause => pause.Overlaps(tick - Margin, tick + Margin)),
        TickSkipReason.ScheduleChanged =>
            job.Holdings.Exists(holding => !holding.Schedule.Has(tick) && holding.Overlaps(tick - Margin, skip.After.At)),
        TickSkipReason.Removed => job.Removals.Exists(removal => removal.At <= skip.After.At && IsRemovedBy(removal, tick)),
        _ => false,
    };

    private bool IsMissed(ListedSkip skip, TimeSpan tick) => skip.After.At - tick >= JobPolicy.Grace && job.Policy.Missed switch
    {
        MissedTicks.None => true,
        MissedTicks.Latest => account.Runs.Keys.Any(later => later > tick) || account.Skips.Exists(other => other.First > tick),
        _ => false,
    };

    /// <summary>A tick that waited at the removal counts too, if the operator chose that or the log names it.</summary>
    private bool IsRemovedBy(Removal removal, TimeSpan tick)
    {
        if (tick < removal.At - Margin) return removal.Cause == RemovalCause.Operator || IsLoggedAsAbandoned(tick);
        return !job.Holdings.Exists(holding => holding.From > removal.At && holding.From < tick - Margin
            && holding.To > tick && shop.ReachableTime(holding.From, tick) > Margin);
    }

    private string? ExcuseFor(ListedSkip skip, TimeSpan tick) =>
        skip.Reason == TickSkipReason.ScheduleChanged ? _excuses.ForUnstored(tick) ?? _excuses.ForLateWriter(tick) : null;
}
