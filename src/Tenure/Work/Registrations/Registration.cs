using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>
/// What the application has declared for one name. The builders fill it, and the container has it with that name as its key.
/// Several containers can be built from the same services, so the state of a running host is in <see cref="HostedElection"/>.
/// </summary>
internal sealed class Registration(string name)
{
    public string Name => name;

    /// <summary>Connects to the backend; null if the application has named none.</summary>
    public Func<IServiceProvider, ElectionContext, IElectionBackend>? Connect { get; set; }

    /// <summary>Finds the candidate's address if its options have none; null if it needs none.</summary>
    public Func<IServiceProvider, Uri?>? FindAddress { get; set; }

    /// <summary>Finds the backend's <see cref="IServiceOptions.DefaultLease"/>; null if the backend has no options.</summary>
    public Func<IServiceProvider, TimeSpan?>? FindDefaultLease { get; set; }

    /// <summary>Null if the application has added no work.</summary>
    public IWorkload? Workload { get; set; }

    /// <summary>Whether the host never campaigns by itself.</summary>
    public bool ObservesOnly { get; set; }

    /// <summary>Whether the host leads without work, although others have taken part with work.</summary>
    public bool LeadsWithoutWork { get; set; }

    /// <summary>Whether the end of its first leadership stops the host.</summary>
    public bool StopsHostOnLoss { get; set; }

    /// <summary>The hosted service that runs the workload. A test may have removed it from the services.</summary>
    public ServiceDescriptor? Service { get; set; }

    /// <summary>One entry for each call of <c>WithFence</c>.</summary>
    public IReadOnlyList<Func<IServiceProvider, IFence>> Fences { get; set; } = [];

    /// <summary>The outermost first.</summary>
    public IReadOnlyList<WorkFilter> Filters { get; set; } = [];

    /// <summary>The singletons of <c>CreatePerLeadership</c>.</summary>
    public HashSet<Type> PerLeadership { get; private set; } = [];

    /// <summary>Whether further elections share the backend's options, beside those of the workload.</summary>
    public bool HasSiblings { get; set; }

    /// <summary>Null unless <c>AddTenure</c> has added it.</summary>
    public IApplication? Application { get; set; }

    /// <summary>Whether it only has the name and the steps of an application, so that nobody campaigns.</summary>
    public bool IsIdle => Application is not null && Workload is null;

    /// <summary>Whether it has the name of an <c>AddTenure</c>. Each replica of that application has it, whatever else it runs.</summary>
    public bool IsApplication => Application?.Name == Name;

    public bool HasFence => Fences.Count > 0 || Application?.HasDatabase == true;

    public bool HasPartitions => Workload?.HasPartitions == true;

    public bool HasManyElections => Workload?.HasManyElections == true;

    /// <summary>Returns everything that a host runs, in the order in which it was added.</summary>
    public static IReadOnlyList<Registration> AllIn(IServiceProvider host) => ServiceGraph.GetAllKeyed<Registration>(host);

    public static Registration? Find(IServiceProvider host, string name) => host.GetKeyedService<Registration>(name);

    /// <exception cref="ArgumentException">The services already have this election.</exception>
    public static Registration AddTo(IServiceCollection services, string name)
    {
        if (FindService(typeof(Registration)) is not { KeyedImplementationInstance: Registration earlier } descriptor)
        {
            Registration created = new(name);
            services.AddKeyedSingleton(name, created);
            return created;
        }

        if (FindService(typeof(ILeaderElection)) is not null)
        {
            throw new ArgumentException(
                $"The election '{name}' was added before. Give each its own name, or add the other work to the first call's result. "
                + "AddTenure can be called in each module with the same name.",
                nameof(name));
        }

        // A test has removed the election, to add it again. Its work and fences stay, and other copies of the services must not change.
        Registration copy = (Registration)earlier.MemberwiseClone();
        copy.PerLeadership = [.. earlier.PerLeadership];
        services[services.IndexOf(descriptor)] = ServiceDescriptor.KeyedSingleton(name, copy);
        return copy;

        ServiceDescriptor? FindService(Type type) =>
            services.FirstOrDefault(service => service.ServiceType == type && Equals(service.ServiceKey, name));
    }
}
