using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Tenure.Groups;

/// <summary>What a host does in a group instead of campaigning. Its container offers the <see cref="PartitionGroup"/>.</summary>
internal abstract class GroupWorkload : IWorkload
{
    public string Description => "a group";

    public bool HasPartitions => true;

    public bool HasManyElections => true;

    public abstract bool Leads { get; }

    public LeaderElectionBuilder AddTo(LeaderElectionBuilder builder)
    {
        builder.Run(this);
        builder.Services.AddKeyedSingleton(builder.Name, (provider, _) =>
        {
            LeaderElection election = provider.Election(builder.Name);
            PartitionGroup group = new(election, election.Runtime.Time);
            // Probes arrive while the host still starts, before the workload has a monitor of its own.
            election.Health.SetMonitor(new GroupMonitor(election, group, isObserver: !Leads));
            return group;
        });
        builder.Services.TryAddSingleton(provider => AmbiguousService.Single<PartitionGroup>(provider, "groups", group => group.Name));
        return builder;
    }

    public IEnumerable<string> StartupProblems(HostedElection hosted)
    {
        string? problem = FindProblem(hosted) ?? hosted.CheckRecords<PartitionGroup>("A group");
        return problem is null ? [] : [problem];
    }

    public abstract Task RunAsync(HostedElection hosted, CancellationToken stopping);

    protected virtual string? FindProblem(HostedElection hosted) => null;
}
