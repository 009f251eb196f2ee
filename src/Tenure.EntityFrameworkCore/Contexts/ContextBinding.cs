using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>Gives a work factories and options whose contexts belong to its leadership, whichever thread creates them.</summary>
internal sealed class ContextBinding(string election, FencedContexts contexts) : IServiceBinding
{
    public bool Covers(Type type) => type == typeof(DbContextOptions) || ContextsOf(type).Any();

    public object Bind(ServiceNode node, object service, WorkScope scope)
    {
        WolverineOutbox.OnResolved(node.Type, service);
        return service switch
        {
            _ when IsFactory(node.Type) => Activator.CreateInstance(
                typeof(LeaderFactory<>).MakeGenericType(node.Type.GenericTypeArguments), service, scope, node.IsSingleton)!,
            DbContextOptions options when IsFenced(options.ContextType) => OptionsOwner.Bind(options, scope),
            DbContext context when !node.IsSingleton && !IsTiedByConstructor(context) => Tie(context),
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

    /// <summary>Ties a context from the application's own factory or pool, which no hook has seen.</summary>
    private static T Tie<T>(T context)
        where T : DbContext
    {
        if (ContextState.Find(context) is null) ContextOwnership.OnCreated(context, context.ContextId);
        return context;
    }

    private sealed class LeaderFactory<TContext>(IDbContextFactory<TContext> factory, WorkScope scope, bool isSingleton)
        : IDbContextFactory<TContext>
        where TContext : DbContext
    {
        public TContext CreateDbContext()
        {
            using (scope.Enter()) return Tie(TryConstruct() ?? factory.CreateDbContext());
        }

        public Task<TContext> CreateDbContextAsync(CancellationToken cancellationToken = default)
        {
            AtomicRun.LeaveIfEnded();
            return CreateAsync(cancellationToken);
        }

        private async Task<TContext> CreateAsync(CancellationToken cancellationToken)
        {
            CallerContext.Leave();
            using (scope.Enter()) return Tie(TryConstruct() ?? await factory.CreateDbContextAsync(cancellationToken));
        }

        /// <summary>
        /// Creates the context from the work's services if its factory is a plain singleton; otherwise returns null. A singleton would
        /// give the context dependencies from the root container, without the leadership and the tenant.
        /// </summary>
        private TContext? TryConstruct()
        {
            bool hasServices = typeof(TContext).GetConstructors().Any(constructor => constructor.GetParameters().Length > 1);
            if (!isSingleton || !hasServices || !EntityFrameworkInternals.IsPlainFactory(factory)) return null;
            // The factory may outlive its scope.
            WorkScope services = scope.IsDisposed ? scope.Root : scope;
            if (services.IsDisposed) return null;
            return ActivatorUtilities.CreateInstance<TContext>(services, services.GetRequiredService<DbContextOptions<TContext>>());
        }
    }
}
