namespace Tenure.Groups;

/// <summary>Reports a campaign that waits behind the <see cref="NameClaim"/> of a group.</summary>
internal sealed class OtherKindMonitor(ElectionHealth health) : IWorkloadMonitor
{
    public static readonly ElectionProblem WaitsForGroup =
        new(ElectionProblem.OtherKind, "waits until no replica runs this name as a group");

    public static readonly ElectionProblem WaitsForLeader =
        new(ElectionProblem.OtherKind, "waits until no replica runs this name as a leader or a job");

    public WorkloadStatus GetStatus()
    {
        LeaderInfo? leader = health.PolledLeader;
        bool isBehindGroup = health.IsCampaigning && leader is not null && NameClaim.IsGroup(leader);
        return new(isBehindGroup && !health.WaitsForOtherKind ? [WaitsForGroup] : []);
    }
}
