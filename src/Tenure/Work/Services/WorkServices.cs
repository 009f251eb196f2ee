using System.Collections;
using System.Collections.Concurrent;
using System.Data;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>Decides how the works of one election get the host's services: see docs/dev/adr/0048.</summary>
internal sealed class WorkServices(Registration election, IServiceProvider host) : IWorkScopeFactory
{
    private readonly IServiceBinding? _binding = BindingOf(election, host.GetKeyedService<IServiceBinding>(election.Name));
    private readonly ConcurrentDictionary<ServiceNode, bool> _isConstructed = new(concurrencyLevel: 1, capacity: 0);
    private readonly ConcurrentDictionary<ServiceNode, string?> _heldConnections = new(concurrencyLevel: 1, capacity: 0);
    private FailedWrites? _failedWrites;

    public string Election => election.Name;

    /// <summary>The host's root services.</summary>
    public IServiceProvider Host => host;

    /// <summary>It is known from the first leadership on, because a late write may come after the container's disposal.</summary>
    public LeaderElection Candidate { get; private set; } = null!;

    public Features Features { get; } = new();

    public ILogger Logger { get; } = CreateLogger(host);

    public UnprotectedWrites Unprotected { get; } = new(election.Name, CreateLogger(host));

    public FailedWrites FailedWrites => _failedWrites ?? LazyInitializer.EnsureInitialized(ref _failedWrites, () => new(Candidate));

    public ILoggerFactory Loggers => host.GetRequiredService<ILoggerFactory>();

    public IReadOnlyList<WorkFilter> Filters => election.Filters;

    public bool HasBinding => _binding is not null;

    /// <summary>Whether the container's connections are fenced for the works.</summary>
    public bool FencesConnections => election.Application?.HasDatabase == true;

    /// <summary>Whether the drivers start no command of a run that is over.</summary>
    public bool StopsCommands => HasBinding || election.Application is not null;

    public ServiceGraph Graph { get; } = host.GetRequiredService<ServiceGraph>();

    /// <summary>Whether the work's services have to keep its leadership. Without a fence, nothing depends on that.</summary>
    public bool IsFenced => election.HasFence;

    /// <summary>Another container has registrations and rules that <see cref="Graph"/> does not know.</summary>
    public bool IsDefaultContainer { get; } = host.GetType().Assembly == typeof(ServiceProvider).Assembly;

    /// <summary>Returns null if no host runs work with this token.</summary>
    public static WorkServices? Of(FencingToken token) => token.Hosted?.Features.Find<WorkServices>();

    /// <summary>Whether this is a general type of ADO.NET, in whose place a work can get a wrapper.</summary>
    public static bool IsConnection(Type type) =>
        type == typeof(DbConnection) || type == typeof(IDbConnection) || type == typeof(DbDataSource);

    /// <summary>Gives a leadership these services. Call it before any code of the application can get that leadership.</summary>
    public void Serve(Leadership leadership)
    {
        Candidate ??= host.Election(election.Name);
        leadership.Token.Host(leadership).Features.GetOrAdd(this);
    }

    public WorkScope CreateScope(RunContext run) => CreateScope(run, parent: null);

    /// <param name="run">The run that the scope's services belong to. Its first scope is its own.</param>
    /// <param name="parent">The scope that creates this one; null for the first of a leadership.</param>
    public WorkScope CreateScope(RunContext run, WorkScope? parent)
    {
        if (parent is null) Serve(run.Leadership);
        WorkScope scope = new(this, host.CreateAsyncScope(), run, parent);
        run.Scope ??= scope;
        return scope;
    }

    public bool IsPerLeadership(ServiceNode node) => node.IsSingleton && election.PerLeadership.Contains(node.Type);

    /// <summary>
    /// Whether a <see cref="WorkScope"/> creates the service, because the container would give it something that lacks the
    /// leadership. What cannot be created is left to the container, which reports the reason.
    /// </summary>
    public bool IsConstructed(ServiceNode node) =>
        _isConstructed.GetOrAdd(node, static (node, services) => services.NeedsConstruction(node), this);

    public object? Bind(ServiceNode node, object? service, WorkScope scope) =>
        service is null || _binding is null ? service : _binding.Bind(node, service, scope);

    /// <summary>Gets a service from a scope of the container, so that no singleton is created within a leadership.</summary>
    public object? Resolve(ServiceNode node, IServiceProvider scope)
    {
        if (node.IsSingleton) return ResolveSingleton(node, scope);
        foreach (ServiceNode dependency in node.Dependencies)
        {
            if (dependency.IsSingleton) ResolveSingleton(dependency, scope);
        }

        return Get(scope, node.Type, node.Key);
    }

    /// <summary>
    /// Throws if a service that must be new for each leadership is a shared singleton. A factory may only forward to another singleton.
    /// That one is not fenced, and must outlive the leadership.
    /// </summary>
    public void ThrowIfShared(ServiceNode perLeadership, object service)
    {
        if (Graph.FindSingletons(service).FirstOrDefault(node => !IsPerLeadership(node)) is not { } shared) return;
        throw new InvalidOperationException(
            $"Election '{election.Name}': the factory of {perLeadership.Type.DisplayName()} returns the singleton "
            + $"{shared.Type.DisplayName()}, which requests use too. "
            + $"Add CreatePerLeadership<{shared.Type.DisplayName()}>() to the election.");
    }

    /// <summary>Returns why the works could never run, or null.</summary>
    public string? CheckContainer()
    {
        if (election.PerLeadership.FirstOrDefault(type => host.GetServices<IHostedService>().Any(type.IsInstanceOfType)) is { } hosted)
        {
            return $"{hosted.DisplayName()} is a hosted service, and nothing would start the instance that "
                + "CreatePerLeadership creates. Replace its AddHostedService with RunWhileLeader.";
        }

        Type? unfit = election.PerLeadership.FirstOrDefault(type => Graph.Find(type, key: null) is { Factory: null, Construction: null });
        return unfit is not null
            ? $"CreatePerLeadership cannot create a {unfit.DisplayName()}. "
                + "Register it and its dependencies, by its class or with a factory, and not as an instance."
            : null;
    }

    private static IServiceBinding? BindingOf(Registration election, IServiceBinding? contexts) =>
        election.Application?.Extend(contexts) ?? contexts;

    private static ILogger CreateLogger(IServiceProvider host) =>
        host.GetRequiredService<ILoggerFactory>().CreateLogger(WorkServiceLogMessages.Category);

    private static object? Get(IServiceProvider scope, Type type, object? key) =>
        key is null ? scope.GetService(type) : scope.GetKeyedService(type, key);

    /// <summary>
    /// Whether a type belongs to the platform or to Tenure. Many singletons of .NET, EF Core and Tenure take a provider, and none of them
    /// writes the application's data.
    /// </summary>
    private bool IsInfrastructure(Type type) =>
        type.Assembly == typeof(WorkServices).Assembly || type.Namespace?.Split('.')[0] is "System" or "Microsoft" or "Npgsql"
        || host.GetKeyedService<IServiceBinding>(election.Name)?.GetType().Assembly == type.Assembly;

    private bool NeedsConstruction(ServiceNode node)
    {
        if (node.IsSingleton || !IsDefaultContainer || (!IsFenced && election.PerLeadership.Count == 0)) return false;
        if (node is { Factory: null, Items: null, Construction: null } || node.Dependencies.Contains(node)) return false;
        // Nothing shows what a factory will request, and the container cannot create one entry of a list.
        return node.Dependencies.Append(node).Any(each => each.IsProvider || IsPerLeadership(each)
            || _binding?.Covers(each.Type) == true
            || (!each.IsSingleton && (each.Factory is not null || each.Hidden is not null)));
    }

    private object? ResolveSingleton(ServiceNode node, IServiceProvider scope)
    {
        object? instance = IsDefaultContainer ? node.Instance : null;
        if (instance is null)
        {
            if (node.Hidden is { } hidden) ResolveScopedServices(Graph.Find(hidden.List, node.Key), scope);
            using IDisposable outside = RunFlow.Leave();
            node.Instance = instance = node.Hidden is var (list, index)
                ? ((IEnumerable)Get(scope, list, node.Key)!).Cast<object>().ElementAtOrDefault(index)
                : Get(scope, node.Type, node.Key);
        }

        if (instance is not null && FindHeldConnection(node, instance.GetType()) is { } held) throw new InvalidOperationException(held);
        return instance;
    }

    /// <summary>
    /// Resolves the scoped services of a list within the leadership. The list is about to be created outside the leadership, and the
    /// scope would keep these services from then.
    /// </summary>
    private void ResolveScopedServices(ServiceNode list, IServiceProvider scope)
    {
        foreach (ServiceNode node in list.Dependencies.Where(node => node is { Descriptor.Lifetime: ServiceLifetime.Scoped, Hidden: null }))
        {
            if (!IsConstructed(node) && !node.Dependencies.Contains(node)) Resolve(node, scope);
        }
    }

    /// <summary>
    /// Returns why a work may not use a singleton that holds a connection, or null. The container's connections are promised to be
    /// fenced, but a singleton gets the driver's own.
    /// </summary>
    private string? FindHeldConnection(ServiceNode singleton, Type implementation)
    {
        return !FencesConnections ? null : _heldConnections.GetOrAdd(singleton, _ => Holds(implementation, singleton.Key, seen: [])
            ? $"The singleton {singleton.Type.DisplayName()} has a DbDataSource or a connection, which cannot be fenced for the work of "
                + $"'{election.Name}': register it with AddScoped, or give it a keyed one if it only reads."
            : null);

        bool Holds(Type type, object? key, HashSet<ServiceNode> seen) => !IsInfrastructure(type)
            && ParametersOf(type, key).Where(node => node.Descriptor is not null && seen.Add(node)).Any(node => IsConnection(node.Type)
                ? node.Key is null
                : Holds(node.Implementation ?? node.Type, node.Key, seen));
    }

    /// <summary>Inspects every constructor, because a factory can call one that the container could not.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = ServiceGraph.AsTheContainer)]
    private IEnumerable<ServiceNode> ParametersOf(Type type, object? key) => type.GetConstructors()
        .SelectMany(constructor => constructor.GetParameters())
        .Select(parameter => Graph.Find(parameter, key))
        .SelectMany(node => node.Items ?? [node]);
}
