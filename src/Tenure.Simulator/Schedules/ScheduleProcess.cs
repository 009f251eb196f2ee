using Microsoft.Extensions.Logging;
using Tenure.Protocols;
using Tenure.Protocols.Schedules;
using Tenure.Simulator.Clocks;
using Tenure.Simulator.Records;

namespace Tenure.Simulator.Schedules;

/// <summary>A process that writes the job's record. It shows each write to the checkers, with what it knew.</summary>
internal abstract class ScheduleProcess : RecordProcess
{
    /// <summary>By the header of a write. Its mark is drawn at the decision, and the request is sent later.</summary>
    private readonly Dictionary<string, (long Now, ScheduleState? Known)> _decisions = [];

    private TimeSpan _disturbed = TimeSpan.MinValue;

    /// <summary>When a write of the job's record last had a fault.</summary>
    private TimeSpan _faultyWrite = TimeSpan.MinValue;

    protected ScheduleProcess(
        RecordWorld world, ScheduleChecker checker, string name, ProcessClock clock, string election, ILogger? logger)
        : base(world, name, clock, pollMilliseconds: [500, 2000], election, logger)
    {
        Checker = checker;
        Began = Now;
        Runtime.GuidDrawn = mark => _decisions[Convert.ToBase64String(RecordHeader.Write(mark))] = (Now, Known);
    }

    /// <summary>The process's wall clock, in milliseconds of Unix time.</summary>
    public long Now => Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>When the process started, by that clock.</summary>
    public long Began { get; }

    protected ScheduleChecker Checker { get; }

    /// <summary>The last record that the process has seen.</summary>
    protected virtual ScheduleState? Known => null;

    /// <summary>A request has a fault, or the clock jumps.</summary>
    public void Disturb() => _disturbed = World.Scheduler.Now;

    public bool IsUndisturbedSince(TimeSpan time) => !IsDead && PausedUntil < time && _disturbed < time;

    /// <summary>A pause can lose a response too, because the request times out in it.</summary>
    public bool MayHaveLostResponse(ScheduleWrite write) => _faultyWrite >= write.SentAt || PausedUntil >= write.SentAt;

    public override void OnRequest(SimulatedObject record, ReadOnlyMemory<byte> content, bool isFaulty)
    {
        if (isFaulty) Disturb();
        if (record != World.Store.Data || content.IsEmpty) return;
        if (isFaulty) _faultyWrite = World.Scheduler.Now;

        string header = Convert.ToBase64String(content.Span[..RecordHeader.Length(content.Span)!.Value]);
        bool isRetry = !_decisions.Remove(header, out var decision);
        if (isRetry) return;
        ScheduleWrite write =
            new(ScheduleWrite.Parse(content), this, decision.Now, decision.Known, World.Scheduler.Now);
        Checker.Sent(content, write);
        OnWrite(write);
    }

    protected abstract void OnWrite(ScheduleWrite write);
}
