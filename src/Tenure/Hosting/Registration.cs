namespace Tenure;

/// <summary>
/// What the application has declared for one name. <see cref="LeaderElectionBuilder"/> fills it before the container is built.
/// Several containers can be built from the same services, so the state of a running host is in <see cref="HostedElection"/>.
/// </summary>
internal sealed class Registration(string name)
{
    public string Name => name;

    /// <summary>Connects to the coordination service; null if the application has named none.</summary>
    public Func<IServiceProvider, ElectionContext, IElectionBackend>? Connect { get; set; }

    /// <summary>Null if the host runs nothing, and the application campaigns by itself.</summary>
    public IWorkload? Workload { get; set; }

    /// <summary>One entry for each call of <c>WithFence</c>.</summary>
    public List<Func<IServiceProvider, IFence>> Fences { get; } = [];

    /// <summary>Give the leadership to the services of a work's scope.</summary>
    public List<IServiceBinding> Bindings { get; } = [];

    /// <summary>The singletons of <c>CreatePerLeadership</c>.</summary>
    public HashSet<Type> PerLeadership { get; } = [];

    public bool HasFence => Fences.Count > 0;

    public bool HasPartitions => Workload?.HasPartitions == true;
}
