using Tenure.Protocols.Schedules;
using Tenure.Records;

namespace Tenure.Simulator.Schedules;

/// <summary>A write of the job's record, with what its sender knew.</summary>
/// <param name="Now">The sender's wall clock at its decision.</param>
/// <param name="Known">The last record that a replica had seen by then.</param>
/// <param name="SentAt">In true time.</param>
internal sealed record ScheduleWrite(
    ScheduleState State, ScheduleProcess Sender, long Now, ScheduleState? Known, TimeSpan SentAt)
{
    public static ScheduleState Parse(ReadOnlyMemory<byte> content) =>
        ScheduleFormat.Read(RecordEnvelope.Unwrap(content, "the job's record").Span, out string problem)
        ?? throw new InvalidOperationException($"A process wrote a content that {problem}.");

    public override string ToString() =>
        $"job, by {Sender.Name} at {ScheduleScenario.Format(Now)}: '{State.Expression}', token {State.Token}, "
        + $"cursor {ScheduleScenario.Format(State.Cursor)}, {State.Skipped} skipped"
        + (State.IsPaused ? ", paused" : "")
        + (State.IsRequested ? ", requested" : "")
        + (State.Reruns is { } reruns ? $", {reruns.Count} reruns" : "")
        + (State.Rival is { } rival ? $", rival {rival.Runner}{(rival.IsAcknowledged ? " acknowledged" : "")}" : "")
        + (State.Last is { } run ? $"; {RunId.Of(run)}: {run.Status}" : "")
        + (State.Last is { IsStopped: true } ? ", stopped" : "")
        + (State.Last is { IsCancelled: true } ? ", cancelled" : "");
}
