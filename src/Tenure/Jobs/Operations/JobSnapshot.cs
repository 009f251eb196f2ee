using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>What a <see cref="JobVerdict"/> needs from the store.</summary>
/// <param name="State">Null if there is no such job.</param>
/// <param name="Leader">It is read only while the record shows a run.</param>
internal readonly record struct JobSnapshot(ScheduleState? State, KnownLeader? Leader);
