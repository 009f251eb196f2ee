namespace Tenure.Simulator.Audits;

/// <summary>Checks that an hourly job whose minute changes once says so if that leaves the hour with no tick, or with two.</summary>
internal sealed class PeriodAudit(Shop shop, JobFacts job, JobAccount account)
{
    public void Check()
    {
        MinuteSchedule[] given = [.. job.Holdings.Select(holding => holding.Schedule).Distinct()];
        if (given is not [{ IsHourly: true } before, { IsHourly: true } after] || job.Removals.Count > 0) return;

        // Only a change that was stored once, and that has lasted.
        Reading[] changes = [.. account.Readings.Skip(1).Where((reading, index) => reading.Schedule != account.Readings[index].Schedule)];
        if (changes is not [var change] || change.Schedule != after) return;

        TimeSpan began = job.Holdings.Find(holding => holding.Schedule == after)!.From;
        TimeSpan oldTick = TimeSpan.FromMinutes(before.Offset);
        TimeSpan newTick = TimeSpan.FromMinutes(after.Offset);
        if (newTick < began - OwedTicks.Margin && oldTick > change.At + OwedTicks.Margin)
        {
            shop.World.Reach("change leaves an hour without a tick");
            if (account.Skips.Count == 0 && !account.Runs.ContainsKey(newTick))
                shop.World.Report("lost-period", $"{job.Name} has moved from {oldTick} to {newTick}, and lost the hour without a skip");
        }
        else if (job.Calls.Exists(call => call.Tick == oldTick) && job.Calls.Exists(call => call.Tick == newTick))
        {
            shop.World.Reach("change gives an hour two ticks");
            if (!shop.Log.Exists(line => line.Event == LogLine.PeriodRepeated && line.IsAbout(job)))
                shop.World.Report("repeated-period", $"{job.Name} has run at {oldTick} and {newTick} without a warning");
        }
    }
}
