using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Audits;

/// <summary>What a user learns about one job who reads its status after each change.</summary>
internal sealed class JobAccount
{
    private readonly Shop _shop;
    private readonly string _job;
    private readonly HashSet<(TickSkipReason Reason, DateTimeOffset First, DateTimeOffset Last)> _ranges = [];

    public JobAccount(Shop shop, string job)
    {
        _shop = shop;
        _job = job;
        SimulatedObject record = shop.World.Store.Open(Internals.RecordOf(job));
        record.Changed = () => Read(record.Content!.Content);
    }

    /// <summary>The oldest is first.</summary>
    public List<Reading> Readings { get; } = [];

    public List<ListedSkip> Skips { get; } = [];

    /// <summary>The last attempt of each tick.</summary>
    public Dictionary<TimeSpan, JobRun> Runs { get; } = [];

    /// <summary>When each failed tick was first listed.</summary>
    public Dictionary<TimeSpan, TimeSpan> Failures { get; } = [];

    public Reading? Latest => Readings.LastOrDefault();

    public static TimeSpan TimeOf(DateTimeOffset instant) => instant - SimulatedTime.Origin;

    public Reading? At(TimeSpan instant) => Readings.FindLast(reading => reading.At <= instant);

    private static string Describe(JobStatus status)
    {
        string run = status.Runs is [var last, ..] ? $", {TimeOf(last.Tick.Time)} #{last.Tick.Attempt} {last.Result}" : "";
        string next = status.NextTick is { } tick ? $"next {TimeOf(tick)}" : "paused";
        string retry = status.NextAttempt is { } at ? $", retry at {TimeOf(at)}" : "";
        return $"'{status.Expression}', {next}{run}{retry}, {status.FailedTicks.Count} failed";
    }

    private void Read(ReadOnlyMemory<byte> content)
    {
        (JobStatus status, bool isListed) = Internals.StatusOf(_job, content);
        Reading reading = new(_shop.Now, status, MinuteSchedule.Parse(status.Expression), isListed);
        _shop.World.Narrate($"status of {_job}: {Describe(status)}{(isListed ? "" : ", removed")}");
        foreach (JobRun run in status.Runs.Reverse()) Runs[TimeOf(run.Tick.Time)] = run;
        foreach (DateTimeOffset tick in isListed ? status.FailedTicks : []) Failures.TryAdd(TimeOf(tick), _shop.Now);
        foreach (JobSkip skip in status.Skips.Where(skip => _ranges.Add((skip.Reason, skip.First, skip.Last))))
        {
            Skips.Add(new(skip.Reason, TimeOf(skip.First), TimeOf(skip.Last), Latest ?? reading, reading));
            _shop.World.Narrate($"status of {_job}: skipped {skip.Count} from {TimeOf(skip.First)} to {TimeOf(skip.Last)}, {skip.Reason}");
            _shop.World.Reach($"skipped as {skip.Reason}");
        }

        Readings.Add(reading);
    }
}

/// <summary>The status after one write.</summary>
/// <param name="IsListed">False while the job is removed, and lists do not show it.</param>
internal sealed record Reading(TimeSpan At, JobStatus Status, MinuteSchedule Schedule, bool IsListed);

/// <summary>A range of skipped ticks, with the statuses before and after the write that listed it.</summary>
internal sealed record ListedSkip(TickSkipReason Reason, TimeSpan First, TimeSpan Last, Reading Before, Reading After)
{
    /// <summary>A range of one schedule says nothing about another schedule's ticks between its ends.</summary>
    public bool Covers(TimeSpan tick) => tick == First || tick == Last
        || (First < tick && tick < Last && !IsKept(tick) && new[] { Before.Schedule, After.Schedule }.Any(
            schedule => schedule.Has(First) && schedule.Has(tick) && schedule.Has(Last)));

    /// <summary>A change skips no tick that both schedules have, also if that lies within its range.</summary>
    private bool IsKept(TimeSpan tick) => Reason == TickSkipReason.ScheduleChanged
        && Before.Schedule != After.Schedule && Before.Schedule.Has(tick) && After.Schedule.Has(tick);
}
