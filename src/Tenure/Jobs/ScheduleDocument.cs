using Tenure.Protocols.Schedules;
using Tenure.Records;

namespace Tenure.Jobs;

/// <summary>A job's record at the service of its election. Its state is null until a replica has led the job.</summary>
internal sealed class ScheduleDocument(ILeaderElection election, string key = ScheduleFormat.Key)
    : Document<ScheduleState?>(election.OpenRecord(key))
{
    protected override ScheduleState? Missing => null;

    protected override ScheduleState? Parse(ReadOnlySpan<byte> content)
    {
        ScheduleState state = ScheduleFormat.Read(content, out string problem, Timetable.TicksOf)
            ?? throw new LeaderElectionException($"Job '{election.Name}': {Name} {problem}", isTransient: false) { IsDamage = true };
        // A record cannot be deleted, so a pointer to itself stands for a free name.
        return state.AliasOf == election.Name ? null : state;
    }

    protected override byte[] Serialize(ScheduleState? state) => ScheduleFormat.Write(state!);
}
