using Tenure.Node.Observation;

namespace Tenure.Embedded;

/// <summary>Tells the health check that the member is overloaded. Renewals overtake writes, so the election does not notice.</summary>
internal sealed class OverloadMonitor(EmbeddedNode node) : IWorkloadMonitor
{
    public IEnumerable<string> ProblemKinds => [ElectionProblem.MemberOverloaded];

    public WorkloadStatus GetStatus() => new(node.Started?.Observer.Overload is { } sign
        ? [new(ElectionProblem.MemberOverloaded, $"the embedded member '{node.Options.Name}' {Describe(sign)}")]
        : []);

    private static string Describe(IncidentKind sign) => sign switch
    {
        IncidentKind.MemberLags => "is more than 2 s behind the cluster",
        IncidentKind.WritesRefused => "refuses writes, because too many are waiting",
        _ => "gets writes faster than the cluster completes them",
    };
}
