using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>A service of the host's container, with the services that its constructor takes.</summary>
internal sealed class ServiceNode(Type type, object? key, Func<ServiceNode, ServiceConstruction?>? plan = null)
{
    private ServiceConstruction? _construction;
    private bool _isPlanned;
    private object? _planning;

    public Type Type => type;

    public object? Key => key;

    /// <summary>Null for a list, and for a service that the collection does not have.</summary>
    public ServiceDescriptor? Descriptor { get; init; }

    /// <summary>The class to construct; null if a factory creates the service.</summary>
    public Type? Implementation { get; init; }

    public Func<IServiceProvider, object?>? Factory { get; init; }

    /// <summary>The services of an <see cref="IEnumerable{T}"/>.</summary>
    public ServiceNode[]? Items { get; init; }

    /// <summary>If a later registration hides this one, the only way to reach it: a list, and the position in it.</summary>
    public (Type List, int Index)? Hidden { get; init; }

    /// <summary>The container's object of a singleton, once a work has needed it.</summary>
    public object? Instance { get; set; }

    public bool IsSingleton => Descriptor?.Lifetime == ServiceLifetime.Singleton;

    public bool IsProvider => key is null && (type == typeof(IServiceProvider) || type == typeof(IServiceScopeFactory));

    /// <summary>Null if the class has no constructor that the container could call.</summary>
    public ServiceConstruction? Construction =>
        LazyInitializer.EnsureInitialized(ref _construction, ref _isPlanned, ref _planning, () => plan?.Invoke(this));

    /// <summary>All dependencies at any depth. It has singletons, but not what they depend on.</summary>
    public HashSet<ServiceNode> Dependencies => field ??= Collect([]);

    private HashSet<ServiceNode> Collect(HashSet<ServiceNode> found)
    {
        foreach (ServiceNode dependency in Items ?? Construction?.Arguments.OfType<ServiceNode>() ?? [])
        {
            if (found.Add(dependency) && !dependency.IsSingleton) dependency.Collect(found);
        }

        return found;
    }
}

/// <summary>A constructor, and for each of its parameters a <see cref="ServiceNode"/> or a constant.</summary>
internal sealed record ServiceConstruction(ConstructorInfo Constructor, object?[] Arguments);
