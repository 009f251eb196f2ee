namespace Tenure.Analyzers;

/// <summary>Which methods of <c>LeaderElectionBuilder</c> exclude each other. A test compares this with the real builder.</summary>
internal static class BuilderMethods
{
    /// <summary>Whether the later call throws on a builder that has had the earlier one.</summary>
    public static bool Excludes(string earlier, string later) =>
        IsOfGroup(earlier) ? IsOfGroup(later) || IsOfLeader(later) : IsOfLeader(earlier) && IsOfGroup(later);

    private static bool IsOfLeader(string method) => method is "RunWhileLeader" or "ServeLeaderEndpoints";

    private static bool IsOfGroup(string method) =>
        method is "RunForEachPartition" or "RunForEachName" or "RunOnAtMost" or "JoinGroup" or "ObserveGroup";
}
