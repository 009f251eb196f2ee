using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.ExceptionServices;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>
/// The services of a work: a scope of the host's container, whose services carry one run to every thread. It is also
/// the provider and the scope factory that these services get.
/// </summary>
/// <param name="services">The election's rules.</param>
/// <param name="container">Creates the services that need no leadership.</param>
/// <param name="context">The run that its services belong to.</param>
/// <param name="parent">The scope that has created this one; null for the first of a leadership.</param>
internal sealed class WorkScope(WorkServices services, AsyncServiceScope container, RunContext context, WorkScope? parent)
    : IKeyedServiceProvider, IServiceScope, IServiceScopeFactory, IWorkScopeFactory, IOwningScope, IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly WorkScope? _root = parent?.Root;

    // A member of a group has thousands of scopes, and many of them create nothing.
    private Dictionary<ServiceNode, object?>? _scoped;
    private Stack<DisposalSlot>? _disposables;
    private Stack<object>? _owned;
    private volatile bool _hasOwnServices;
    private volatile bool _isDisposed;

    public IServiceProvider ServiceProvider => field ??= AutofacProvider.Wrap(this, container.ServiceProvider);

    public bool IsDisposed => _isDisposed;

    public WorkServices Services => services;

    public RunContext Context => context;

    public RunOrigin Origin => new(context, IsOfScope: true);

    public Leadership Leadership => context.Leadership;

    /// <summary>The first scope of the leadership.</summary>
    public WorkScope Root => _root ?? this;

    /// <summary>The run whose work uses this scope; null in a scope that the work has created, and after the work's end.</summary>
    public WorkRun? Run { get; set; }

    /// <summary>Prepares each scope that is created below this one; null unless the work has a tenant to enter.</summary>
    public Action<IServiceProvider>? PrepareNested { get; set; }

    /// <summary>Whether the work is not disposable, and has resolved only the host's singletons.</summary>
    public bool HasNothingToDispose => _owned is null && _disposables is null && !_hasOwnServices;

    public void Own(object disposable) => (_owned ??= []).Push(disposable);

    /// <summary>Ties what is created to this scope's run, until the result is disposed.</summary>
    public IDisposable? Enter() => services.IsFenced && !RunFlow.IsSuppressed ? RunFlow.Resolve(context) : null;

    public IServiceScope CreateScope()
    {
        WorkScope nested = services.CreateScope(context, this);
        PrepareNested?.Invoke(nested.ServiceProvider);
        // Only now, because the preparation may create a scope itself.
        nested.PrepareNested = PrepareNested;
        return nested;
    }

    WorkScope IWorkScopeFactory.CreateScope(RunContext run) => services.CreateScope(run, this);

    public object? GetService(Type serviceType) => GetKeyedService(serviceType, serviceKey: null);

    public object? GetKeyedService(Type serviceType, object? serviceKey)
    {
        ThrowIfDisposed();
        if (serviceType == typeof(IOwningScope)) return this;
        using IDisposable? entry = Enter();
        ServiceNode node = services.Graph.Find(serviceType, serviceKey);
        using ITimer? limit = node.Instance is null ? Run?.LimitCreation(serviceType) : null;
        object? service = Resolve(node);
        if (service is not null && !node.IsSingleton && !node.IsProvider) _hasOwnServices = true;
        return service;
    }

    public object GetRequiredKeyedService(Type serviceType, object? serviceKey) =>
        GetKeyedService(serviceType, serviceKey) ?? container.ServiceProvider.GetRequiredKeyedService(serviceType, serviceKey);

    /// <summary>Calls a registration's factory or constructor, whatever its lifetime. The caller disposes of the result.</summary>
    public object? Instantiate(ServiceNode node) => node.Factory is { } factory ? factory(ServiceProvider) : Construct(node.Construction!);

    /// <summary>Disposes of the service with the scope, before those that were created earlier.</summary>
    public void Track(object service)
    {
        lock (_gate)
        {
            // The scope may have ended while the service was being created.
            if (_isDisposed) (service as IDisposable)?.Dispose();
            ThrowIfDisposed();
            DisposalSlot slot = container.ServiceProvider.GetRequiredService<DisposalSlot>();
            slot.Fill(service);
            (_disposables ??= []).Push(slot);
        }
    }

    public void Dispose()
    {
        TakeDisposables();
        container.Dispose();
    }

    public async ValueTask DisposeAsync()
    {
        Exception? first = null;
        await DisposeAsync(exception => first ??= exception).ConfigureAwait(false);
        if (first is not null) ExceptionDispatchInfo.Throw(first);
    }

    /// <summary>Disposes of everything, and passes each exception to the callback when it is thrown.</summary>
    public async ValueTask DisposeAsync(Action<Exception> failed)
    {
        await Disposal.RunAsync(Interlocked.Exchange(ref _owned, null), failed).ConfigureAwait(false);
        Stack<DisposalSlot> slots = TakeDisposables();
        foreach (DisposalSlot slot in slots) slot.Failed = failed;
        // The slots are empty after the container's disposal, unless one of its own services has thrown.
        await Disposal.RunAsync([container, .. slots], failed).ConfigureAwait(false);
    }

    private object? Resolve(ServiceNode node)
    {
        if (node.IsProvider) return node.Type == typeof(IServiceProvider) ? ServiceProvider : this;
        if (services.IsPerLeadership(node))
        {
            // Its loops outlast the call that needs it first.
            using (Root.Enter()) return Root.CreateOnce(node);
        }

        if (!services.IsConstructed(node)) return services.Bind(node, services.Resolve(node, container.ServiceProvider), this);
        if (node.Items is not null) return CreateList(node.Type, node.Items);
        return node.Descriptor!.Lifetime == ServiceLifetime.Scoped ? CreateOnce(node) : Create(node);
    }

    private object? CreateOnce(ServiceNode node)
    {
        lock (_gate)
        {
            ThrowIfDisposed();
            return (_scoped ??= []).TryGetValue(node, out object? service) ? service : _scoped[node] = Create(node);
        }
    }

    private object? Create(ServiceNode node)
    {
        object? service = Instantiate(node);
        if (node is { IsSingleton: true, Factory: not null } && service is not null) services.ThrowIfShared(node, service);
        if (service is IDisposable or IAsyncDisposable && service != this) Track(service);
        return services.Bind(node, service, this);
    }

    private object Construct(ServiceConstruction construction)
    {
        object?[] arguments = [.. construction.Arguments.Select(argument => argument is ServiceNode node ? Resolve(node) : argument)];
        return construction.Constructor.Invoke(BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null);
    }

    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = ServiceGraph.AsTheContainer)]
    private Array CreateList(Type type, ServiceNode[] items)
    {
        Array list = Array.CreateInstance(type.GenericTypeArguments[0], items.Length);
        for (int index = 0; index < items.Length; index++) list.SetValue(Resolve(items[index]), index);
        return list;
    }

    /// <summary>Returns the newest first, so that a service ends before its dependencies.</summary>
    private Stack<DisposalSlot> TakeDisposables()
    {
        lock (_gate)
        {
            Stack<DisposalSlot> taken = _disposables ?? [];
            (_isDisposed, _disposables, _scoped) = (true, null, null);
            return taken;
        }
    }

    private void ThrowIfDisposed() => ObjectDisposedException.ThrowIf(_isDisposed, typeof(IServiceProvider));
}
