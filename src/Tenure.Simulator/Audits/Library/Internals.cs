using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Records;
using Tenure.Simulator.Clocks;

namespace Tenure.Simulator.Audits;

/// <summary>What the audit needs from the inside of the library. It has no rule about ticks.</summary>
internal static class Internals
{
    public static string RecordOf(string job) => StoreRecord.NameOf(job, ScheduleFormat.Key);

    /// <summary>What <see cref="ScheduledJob.GetStatusAsync"/> makes of a record. It hides a job that is not listed.</summary>
    public static (JobStatus Status, bool IsListed) StatusOf(string job, ReadOnlyMemory<byte> stored)
    {
        ScheduleState state = ScheduleFormat.ReadStored(stored.Span)
            ?? throw new InvalidOperationException($"The record of {job} cannot be read.");
        return (new JobStatus(JobSnapshot.Of(job, state)), !state.IsRemoved);
    }

    /// <summary>Returns a record that names no set, and whose cursor is at the start of the audit.</summary>
    public static byte[] OldRecordOf(MinuteSchedule schedule)
    {
        long cursor = (SimulatedTime.Origin + AuditScenario.Start).ToUnixTimeMilliseconds();
        long next = (SimulatedTime.Origin + schedule.After(AuditScenario.Start)).ToUnixTimeMilliseconds();
        ScheduleState state = new(schedule.Expression, "UTC", Token: 1, cursor, next, Skipped: 0, null, false, null, false, Runs: []);
        return RecordEnvelope.Wrap(ScheduleFormat.Write(state), Guid.Empty);
    }
}
