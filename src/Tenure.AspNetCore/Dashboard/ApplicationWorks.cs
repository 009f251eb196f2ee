using Tenure.Jobs;
using Tenure.Replicas;

namespace Tenure.AspNetCore;

/// <summary>The groups and elections of a page: its host's, and those that only other replicas of its applications have.</summary>
internal sealed class ApplicationWorks(IReadOnlyList<HostedElection> hosted, ReadCache cache) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, PageWork> _own = hosted
        .Where(each => LocalReplica.KindOf(each.Registration) is not null)
        .Select(each => Open(each, cache))
        .ToDictionary(work => work.Election.Name);

    /// <summary>One that no replica reports any more stays open, because a request may still use it.</summary>
    private readonly Dictionary<(string Name, string Kind), PageWork> _others = [];

    public PageWork[] List(ReplicaPage replicas)
    {
        var reported =
            from application in hosted.Where(each => each.Registration.IsApplication && each.Election.HasSiblings)
            from work in replicas.Applications[application.Name].SelectMany(replica => replica.Works)
            where work.Kind is ReportedWork.Group or ReportedWork.Election && !_own.ContainsKey(work.Name) && FencingToken.IsName(work.Name)
            select (application, work);
        lock (_gate)
        {
            IEnumerable<PageWork> others = reported.DistinctBy(each => each.work.Name).Select(each => Open(each.application, each.work));
            return [.. _own.Values.Concat(others).OrderBy(work => work.Election.Name, StringComparer.Ordinal)];
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            foreach (PageWork work in _others.Values) work.Election.Dispose();
        }
    }

    private static PageWork Open(HostedElection own, ReadCache cache) =>
        new(own.Election, own.Registration.HasPartitions ? new(own.GetService<PartitionGroup>(), cache) : null) { IsOwn = true };

    private PageWork Open(HostedElection application, ReportedWork work)
    {
        if (_others.TryGetValue((work.Name, work.Kind), out PageWork? known)) return known;
        LeaderElection election = application.Election.OpenJob(work.Name);
        ApplicationGroup? group = work.Kind == ReportedWork.Group ? new(new(election, application.Clock), cache) : null;
        return _others[(work.Name, work.Kind)] = new(election, group);
    }
}

/// <param name="Group">Null for an election.</param>
internal sealed record PageWork(LeaderElection Election, ApplicationGroup? Group)
{
    public bool IsOwn { get; init; }

    /// <summary>Another replica may have its work at another backend, so it shows only once it has been found at this one.</summary>
    public bool IsFound { get => field || IsOwn; set; }
}
