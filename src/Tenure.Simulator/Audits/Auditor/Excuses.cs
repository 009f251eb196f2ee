namespace Tenure.Simulator.Audits;

/// <summary>The only cases in which an owed tick may lack an entry in the account. Each method returns its name, or null.</summary>
internal sealed class Excuses(Shop shop, JobFacts job, JobAccount account)
{
    /// <summary>A replica that can reach the store for this long has stored a new schedule.</summary>
    private static readonly TimeSpan StoreTime = TimeSpan.FromSeconds(8);

    /// <summary>The manual's 90 seconds until a schedule applies again, or a standby has taken over.</summary>
    private static readonly TimeSpan RestoreTime = TimeSpan.FromSeconds(90);

    /// <summary>After a conflict, a schedule runs its ticks of this time at least.</summary>
    private static readonly TimeSpan ReportTime = TimeSpan.FromMinutes(1);

    /// <summary>For a tick whose schedule was not the stored one when it came.</summary>
    public string? ForUnstored(TimeSpan tick)
    {
        if (account.At(tick)?.Schedule.Has(tick) == true) return null;
        bool couldStore = OwedTicks.Deciders(job, tick).Any(holding => HadBefore(holding) && CouldStore(holding, tick));
        return couldStore ? null : "its replicas lost the schedule before they could store it";

        bool HadBefore(Holding holding) => holding.From <= tick - OwedTicks.Margin;
    }

    /// <summary>For a tick that is listed instead of run, because its schedule was stored late.</summary>
    public string? ForLateWriter(TimeSpan tick)
    {
        if (account.At(tick)?.Schedule.Has(tick) == true) return null;
        TimeSpan? stored = account.Readings.Find(reading => reading.At > tick && reading.Schedule.Has(tick))?.At;
        bool hadRival = !shop.Scenario.IsSet
            || job.Holdings.Exists(other => !other.Schedule.Has(tick) && other.Overlaps(tick - RestoreTime, tick));
        if (hadRival && stored - tick >= ReportTime) return "a schedule that is stored late after a conflict lists its older ticks";
        bool hasLateWriter = job.Holdings.Exists(holding => holding.Schedule.Has(tick) && holding.From >= tick && holding.From <= stored);
        return hasLateWriter ? "a replica that got the schedule later has stored it" : null;
    }

    /// <summary>For a tick that was still open when the last replica lost the job.</summary>
    public string? ForAbandoned(TimeSpan tick)
    {
        if (job.IsHeld || account.Latest is not { } latest) return null;
        if (job.Pauses.Exists(pause => pause.Overlaps(tick, tick))) return "nobody declares the job, and the tick is in a pause";
        if (latest.IsListed) return IsShownAsOpen(latest.Status, tick) ? "nobody declares the job, and its status shows the tick" : null;
        if (job.Removals.Exists(removal => removal.Cause == RemovalCause.Operator && removal.At >= tick))
            return "the operator removed the job";
        if (job.Removals.Exists(left => left.Cause == RemovalCause.TenantLeft && job.Holdings[^1].From < left.At && left.At < tick))
            return "the tenant had left for good, and only an old list still had it";
        return null;
    }

    private static bool IsShownAsOpen(JobStatus status, TimeSpan tick)
    {
        bool isUnfinished = status.Runs is [var last, ..] && JobAccount.TimeOf(last.Tick.Time) == tick
            && (last.Result == RunResult.Running || status.NextAttempt is not null);
        return isUnfinished || status.IsPaused || (status.NextTick is { } next && JobAccount.TimeOf(next) <= tick);
    }

    private bool CouldStore(Holding holding, TimeSpan tick)
    {
        Holding[] rivals = [.. job.Holdings.Where(other =>
            other.Schedule != holding.Schedule && other.Replica != holding.Replica && other.Overlaps(holding.From, tick))];
        TimeSpan from = rivals.Select(rival => rival.To).Append(holding.From).Max();
        TimeSpan to = holding.To.AtMost(holding.Replica.Stopped).AtMost(shop.Now);
        return shop.ReachableTime(from, to) >= (rivals.Length > 0 || !shop.Scenario.IsSet ? RestoreTime : StoreTime);
    }
}
