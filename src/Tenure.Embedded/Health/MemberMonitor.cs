using Tenure.Node.Observation;

namespace Tenure.Embedded;

/// <summary>Gives the health check the state of the member and its cluster. An election notices little of it.</summary>
internal sealed class MemberMonitor(EmbeddedNode node) : IWorkloadMonitor
{
    public IEnumerable<string> ProblemKinds =>
    [
        ElectionProblem.MemberOverloaded, ElectionProblem.NotAMember, ElectionProblem.NoMajority, ElectionProblem.OtherCluster,
        ElectionProblem.Unauthenticated,
    ];

    public WorkloadStatus GetStatus()
    {
        string subject = $"the embedded member '{node.Options.Name}'";
        if (node.Started is { IsRemoved: true } && !node.Options.IsListed)
            return new([new(ElectionProblem.NotAMember, $"{subject} was removed, because Peers does not name it; stop this replica")]);
        if (node.StartFailure is { } failure && node.Report is null)
            return new([new(ElectionProblem.NotAMember, $"{subject} cannot start: {OneLine.Of(failure)}")]);
        ClusterReport? report = node.Report;
        ElectionProblem[] overload =
            node.Started?.Observer.Overload is { } sign ? [new(ElectionProblem.MemberOverloaded, $"{subject} {Describe(sign)}")] : [];
        return new([.. overload, .. report?.Problems ?? []]) { Warnings = report?.Warnings ?? [], Members = report?.Members };
    }

    private static string Describe(IncidentKind sign) => sign switch
    {
        IncidentKind.MemberLags => "is more than 2 s behind the cluster",
        IncidentKind.WritesRefused => "refuses writes, because too many are waiting",
        _ => "gets writes faster than the cluster completes them",
    };
}
