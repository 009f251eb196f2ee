using System.Runtime.CompilerServices;

namespace Tenure;

/// <summary>A hosted service as one of a leader's works.</summary>
internal sealed record HostedServiceWork : LeaderWork
{
    private readonly HostedServiceSource _source;

    public HostedServiceWork(HostedServiceSource source, Func<HostedElection, string?> checkConstructor)
        : base(CreateRun(source), hosted => new HostedServiceCheck(hosted, source).FindProblem(checkConstructor))
    {
        _source = source;
        IsUserCode = true;
    }

    /// <summary>Returns an election's hosted services in the order of their start.</summary>
    public static HostedServiceSource[] In(Registration election) =>
        [.. (election.Workload as LeaderWorkload)?.Works.OfType<HostedServiceWork>().Select(work => work._source) ?? []];

    private static Func<WorkScope, Leadership, CancellationToken, Task> CreateRun(HostedServiceSource source)
    {
        // Several hosts can be built from the same registrations.
        ConditionalWeakTable<HostedElection, HostedServiceSupervisor> supervisors = [];
        return (scope, _, lost) => supervisors
            .GetValue(HostedElection.Find(scope, scope.Services.Election)!, hosted => new(hosted, source))
            .RunAsync(scope, lost);
    }
}
