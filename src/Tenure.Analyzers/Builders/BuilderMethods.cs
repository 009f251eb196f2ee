namespace Tenure.Analyzers;

/// <summary>Which methods of <c>LeaderElectionBuilder</c> exclude each other. A test compares this with the real builder.</summary>
internal static class BuilderMethods
{
    private enum Kind
    {
        Neutral,
        Election,
        Set,
        PartOfSet,
        Leader,
        SingleJob,
        Group,
    }

    /// <summary>Returns what to do instead if the later call throws on a builder that has had the earlier one, or null.</summary>
    public static string? Advice(string earlier, string later) => (KindOf(earlier), KindOf(later)) switch
    {
        (Kind.Election or Kind.Leader or Kind.SingleJob or Kind.Group, Kind.PartOfSet) => "call it on the result of AddJobs",
        (Kind.Set or Kind.PartOfSet, Kind.SingleJob) => "add a job to a set with Add",
        (Kind.SingleJob, Kind.SingleJob) => "use AddJobs for several jobs",
        (Kind.Set or Kind.PartOfSet or Kind.Group, Kind.Leader or Kind.SingleJob or Kind.Group)
            or (Kind.Leader or Kind.SingleJob, Kind.Group) => "give this work its own AddLeaderElection",
        _ => null,
    };

    private static Kind KindOf(string method) => method switch
    {
        "AddLeaderElection" => Kind.Election,
        "AddJobs" => Kind.Set,
        "Add" or "AddForEach" or "ConfigureDefaults" or "ConfigureJobs" => Kind.PartOfSet,
        "RunWhileLeader" or "ServeLeaderEndpoints" => Kind.Leader,
        "RunOnSchedule" => Kind.SingleJob,
        "RunForEachPartition" or "RunForEachName" or "RunOnAtMost" or "JoinGroup" or "ObserveGroup" => Kind.Group,
        _ => Kind.Neutral,
    };
}
