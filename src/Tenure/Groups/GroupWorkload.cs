namespace Tenure.Groups;

/// <summary>What a host does in a group instead of campaigning. Its container offers the <see cref="PartitionGroup"/>.</summary>
internal abstract class GroupWorkload : IWorkload
{
    public string Description => "a group";

    public bool HasPartitions => true;

    public bool HasManyElections => true;

    public abstract bool Leads { get; }

    public IEnumerable<string> StartupProblems(HostedElection hosted)
    {
        string? problem = FindProblem(hosted) ?? hosted.CheckRecords<PartitionGroup>("A group");
        return problem is null ? [] : [problem];
    }

    public abstract Task RunAsync(HostedElection hosted, CancellationToken stopping);

    public virtual Task ObserveAsync(HostedElection hosted, CancellationToken over) =>
        new GroupObserver(hosted.Election, hosted.GetService<PartitionGroup>()).RunAsync(over);

    protected virtual string? FindProblem(HostedElection hosted) => null;
}
