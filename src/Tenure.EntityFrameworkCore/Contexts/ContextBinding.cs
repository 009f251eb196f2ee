using System.Collections.Concurrent;
using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>Gives a work factories and options whose contexts belong to its leadership, whichever thread creates them.</summary>
internal sealed class ContextBinding(string election, FencedContexts contexts) : IServiceBinding
{
    private readonly ConcurrentDictionary<Type, Type?> _writingDependencies = [];

    public string Name => string.Join(", ", contexts.Of(election).Select(type => type.DisplayName()));

    public bool Covers(Type type) => type == typeof(DbContextOptions) || ContextsOf(type).Any();

    public bool Fences(Type type) => type == typeof(DbContextOptions) || ContextsOf(type).Any(IsFenced);

    public bool CanBind(Type type) => IsFactory(type) || type.IsAssignableTo(typeof(DbContextOptions));

    public object Bind(ServiceNode node, object service, WorkScope scope)
    {
        WolverineOutbox.OnResolved(node.Type);
        return service switch
        {
            _ when IsFactory(node.Type) => Activator.CreateInstance(
                typeof(LeaderFactory<>).MakeGenericType(node.Type.GenericTypeArguments), this, service, scope, node.IsSingleton)!,
            DbContextOptions options when IsFenced(options.ContextType) => OptionsOwner.Bind(options, scope),
            DbContext context => Inspect(context, scope, mayBeShared: node.IsSingleton || IsTiedByConstructor(context)),
            _ => service,
        };
    }

    private static bool IsFactory(Type type) =>
        type.IsConstructedGenericType && type.GetGenericTypeDefinition() == typeof(IDbContextFactory<>);

    /// <summary>The classes of context that a service is, creates or configures.</summary>
    private static IEnumerable<Type> ContextsOf(Type service)
    {
        if (service.IsAssignableTo(typeof(DbContext))) return [service];
        return service.GetInterfaces().Append(service)
            .Where(type => type.IsConstructedGenericType && (IsFactory(type) || type.IsAssignableTo(typeof(DbContextOptions))
                || EntityFrameworkInternals.IsLease(type.GetGenericTypeDefinition())))
            .Select(type => type.GenericTypeArguments[0]);
    }

    private bool IsFenced(Type context) => contexts.Of(election).Any(context.IsAssignableTo);

    /// <summary>
    /// Whether the context is of a fenced class and not pooled, so that its constructor ties it to a leadership. If that has not
    /// happened, its registration forwards to one that requests use.
    /// </summary>
    private bool IsTiedByConstructor(DbContext context) =>
        context.ContextId.Lease == 0 && contexts.Of(election).Contains(context.GetType());

    /// <summary>
    /// Checks a context that a work has just received. The startup cannot check a context that needs a tenant, nor the application's own
    /// factory or pool.
    /// </summary>
    private DbContext Inspect(DbContext context, WorkScope scope, bool mayBeShared)
    {
        Type type = context.GetType();
        WorkServices host = scope.Services;
        if (context.ContextId.Lease > 0) WarnOfDependency(type, host);
        // Dapper may use a connection that exists already, before any event of EF Core.
        if (AtomicTransaction.Of(WorkConnection.EffectOf(scope)) is not null && EntityFrameworkInternals.MayHaveConnection(context))
            Participant.Join(ContextFences.Of(context), context);
        // The state is available without running OnConfiguring, which may need a tenant that the work has yet to set.
        if (ContextState.Find(context)?.Owner is not null) return context;
        if (!mayBeShared) ContextOwnership.TieToCaller(context, context.ContextId);
        bool lacksOptions = IsFenced(type) && ContextFences.Of(context) is null && !Providers.IsInMemory(context.Database);
        if (lacksOptions && host.Unprotected.IsFirst(WriteCheck.SubjectOf(type.DisplayName())))
            host.Logger.ContextNotFenced(election, type.DisplayName());
        return context;
    }

    private Type? FindWritingDependency(Type context, WorkServices host) => _writingDependencies.GetOrAdd(
        context, _ => IsFenced(context) ? host.FindWritingDependency(context, ignored: typeof(DbContextOptions)) : null);

    private void WarnOfDependency(Type context, WorkServices host)
    {
        if (FindWritingDependency(context, host) is { } service && host.Unprotected.IsFirst((context, service)))
            host.Logger.DependencyNotFenced(election, context.DisplayName(), service.DisplayName());
    }

    private sealed class LeaderFactory<TContext>(
        ContextBinding binding, IDbContextFactory<TContext> factory, WorkScope scope, bool isSingleton)
        : IDbContextFactory<TContext>
        where TContext : DbContext
    {
        public TContext CreateDbContext()
        {
            using (scope.Enter()) return Inspect(TryConstruct() ?? factory.CreateDbContext());
        }

        public async Task<TContext> CreateDbContextAsync(CancellationToken cancellationToken = default)
        {
            CallerContext.Leave();
            using (scope.Enter()) return Inspect(TryConstruct() ?? await factory.CreateDbContextAsync(cancellationToken));
        }

        /// <summary>
        /// Creates the context from the work's services if its factory is a plain singleton; otherwise returns null. A singleton would
        /// give the context dependencies from the root container, without the leadership and the tenant.
        /// </summary>
        private TContext? TryConstruct()
        {
            bool mayNeedTenant = scope.PrepareNested is not null && typeof(TContext).GetConstructors().Any(HasServices);
            if (!isSingleton || (!mayNeedTenant && binding.FindWritingDependency(typeof(TContext), scope.Services) is null)) return null;
            if (EntityFrameworkInternals.IsPlainFactory(factory))
            {
                // The factory may outlive a nested scope.
                WorkScope services = scope.IsDisposed ? scope.Root : scope;
                return ActivatorUtilities.CreateInstance<TContext>(services, services.GetRequiredService<DbContextOptions<TContext>>());
            }

            binding.WarnOfDependency(typeof(TContext), scope.Services);
            return null;

            static bool HasServices(ConstructorInfo constructor) => constructor.GetParameters().Length > 1;
        }

        private TContext Inspect(TContext context) => (TContext)binding.Inspect(context, scope, mayBeShared: false);
    }
}
