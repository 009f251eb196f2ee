namespace Tenure;

/// <summary>
/// What the application has declared for one name. <see cref="LeaderElectionBuilder"/> adds a new version to its
/// services for each backend, fence and work, which reaches neither a copy of them nor a container that was built.
/// Several containers can be built from the same services, so the state of a running host is in <see cref="HostedElection"/>.
/// </summary>
internal sealed record Registration(string Name)
{
    /// <summary>Connects to the backend; null if the application has named none.</summary>
    public Func<IServiceProvider, ElectionContext, IElectionBackend>? Connect { get; init; }

    /// <summary>Finds the candidate's address if its options have none; null if it needs none.</summary>
    public Func<IServiceProvider, Uri?>? FindAddress { get; init; }

    /// <summary>Null if the host runs nothing, and the application campaigns by itself.</summary>
    public IWorkload? Workload { get; init; }

    /// <summary>One entry for each call of <c>WithFence</c>.</summary>
    public IReadOnlyList<Func<IServiceProvider, IFence>> Fences { get; init; } = [];

    /// <summary>The outermost first.</summary>
    public IReadOnlyList<WorkFilter> Filters { get; init; } = [];

    /// <summary>The singletons of <c>CreatePerLeadership</c>.</summary>
    public HashSet<Type> PerLeadership { get; private init; } = [];

    /// <summary>Whether the works have a fence that they call with connections of their own.</summary>
    public bool HasConnectionFence { get; init; }

    /// <summary>Whether further elections share the backend's options, beside those of the workload.</summary>
    public bool HasSiblings { get; init; }

    /// <summary>Null unless <c>AddTenure</c> has added it.</summary>
    public IApplication? Application { get; init; }

    /// <summary>Whether it only has the name and the steps of an application, so that nobody campaigns.</summary>
    public bool IsIdle => Application is not null && Workload is null;

    public bool HasFence => Fences.Count > 0 || Application?.HasDatabase == true;

    public bool HasPartitions => Workload?.HasPartitions == true;

    public bool HasManyElections => Workload?.HasManyElections == true;

    /// <summary>Copies the collection that all versions of one builder share.</summary>
    public Registration ForNewBuilder() => this with { PerLeadership = [.. PerLeadership] };
}
