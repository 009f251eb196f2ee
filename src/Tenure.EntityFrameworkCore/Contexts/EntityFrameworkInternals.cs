using System.Collections.Immutable;
using System.Data;
using System.Data.Common;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking.Internal;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Diagnostics.Internal;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Infrastructure.Internal;
using Microsoft.EntityFrameworkCore.Internal;
using Microsoft.EntityFrameworkCore.Query;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

// EF Core may change all of this in any release, so HookSelfTest tries it at startup.
#pragma warning disable EF1001

namespace Tenure.EntityFrameworkCore;

/// <summary>Every use of what EF Core does not make public.</summary>
internal static class EntityFrameworkInternals
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly FieldInfo? Options = typeof(DbContext).GetField("_options", Private);
    private static readonly FieldInfo? Services = typeof(DbContext).GetField("_contextServices", Private);
    private static readonly FieldInfo? Connection = typeof(RelationalConnection).GetField("_connection", Private);
    private static readonly FieldInfo? Owned = typeof(RelationalConnection).GetField("_connectionOwned", Private);
    private static readonly FieldInfo? Openings = typeof(RelationalConnection).GetField("_openedCount", Private);
    private static readonly FieldInfo? Disposed = typeof(RelationalTransaction).GetField("_disposed", Private);
    private static readonly FieldInfo? InUse = typeof(ConcurrencyDetector).GetField("_inCriticalSection", Private);

    public static bool HasFields =>
        Services is not null && Options?.FieldType == typeof(DbContextOptions) && Disposed?.FieldType == typeof(bool)
        && Connection?.FieldType == typeof(DbConnection) && Owned?.FieldType == typeof(bool) && Openings?.FieldType == typeof(int);

    /// <summary>Adds an extension whose services replace those of all others, also of the ones that are added later.</summary>
    public static void AddLast(DbContextOptionsBuilder builder, ContextExtension extension)
    {
        // This gives the builder new options, which nobody else has seen.
        ((IDbContextOptionsBuilderInfrastructure)builder).AddOrUpdateExtension(extension);
        ExtensionsOf(builder.Options) = ExtensionsOf(builder.Options).SetItem(typeof(ContextExtension), (extension, int.MaxValue));
    }

    /// <summary>The public way would number the extensions anew, so EF Core would build its services once more.</summary>
    public static DbContextOptions<TContext> CopyOptions<TContext>(DbContext context)
        where TContext : DbContext
    {
        DbContextOptions<TContext> copy = new();
        ExtensionsOf(copy) = ExtensionsOf((DbContextOptions)context.GetService<IDbContextOptions>());
        return copy;
    }

    /// <summary>
    /// Reports each new context to <see cref="ContextOwnership"/>, for which EF Core has no public event. Also puts
    /// <see cref="TransactionStart"/> last, after the interceptors that <c>OnConfiguring</c> adds.
    /// </summary>
    public static void AddHooks(IServiceCollection services)
    {
        services.AddSingleton<IDbSetInitializer, SetInitializer>();
        Replace<DbTransactionInterceptorAggregator, StartLast>(services);
    }

    /// <summary>Replaces one of EF Core's own services, unless a provider or a plugin has done so.</summary>
    public static void Replace<TOriginal, TSubclass>(IServiceCollection services)
        where TSubclass : TOriginal
    {
        if (services.FirstOrDefault(service => service.ImplementationType == typeof(TOriginal)) is { } original)
            services[services.IndexOf(original)] = new(original.ServiceType, typeof(TSubclass), original.Lifetime);
    }

    /// <summary>
    /// Replaces the pool with one that reports each rented context, for which EF Core has no public event. This works in any order,
    /// because EF Core adds its own pool only if there is none. Without pooling, nobody resolves it.
    /// </summary>
    public static void TrackPool<TContext>(IServiceCollection services)
        where TContext : DbContext =>
        services.AddSingleton<IDbContextPool<TContext>>(
            provider => new Pool<TContext>(provider.GetRequiredService<DbContextOptions<TContext>>(), provider));

    /// <summary>Whether this is the generic service that rents a scope's context from its pool.</summary>
    public static bool IsLease(Type definition) => definition == typeof(IScopedDbContextLease<>);

    /// <summary>Whether this is the factory of <c>AddDbContextFactory</c>, which only calls a constructor.</summary>
    public static bool IsPlainFactory<TContext>(IDbContextFactory<TContext> factory)
        where TContext : DbContext => factory.GetType() == typeof(DbContextFactory<TContext>);

    /// <summary>
    /// Gives a context another connection. The public way would dispose of the former connection, and forget its connection string or
    /// data source.
    /// </summary>
    public static void ReplaceConnection(IRelationalConnection of, DbConnection? connection) => Connection!.SetValue(of, connection);

    /// <summary>Whether the context's end closes its connection.</summary>
    public static bool OwnsConnection(IRelationalConnection of) => (bool)Owned!.GetValue(of)!;

    public static int CountOpenings(IRelationalConnection of) => (int)Openings!.GetValue(of)!;

    /// <summary>
    /// A pool closes a context's connection, but keeps the count of its last user's openings. EF Core would never close it again.
    /// </summary>
    public static void ForgetOpenings(DbContext rented)
    {
        IServiceProvider? services = (Services!.GetValue(rented) as IDbContextServices)?.InternalServiceProvider;
        if (services?.GetService<IRelationalConnection>() is { } holder && FindConnection(holder)?.State == ConnectionState.Closed)
            Openings!.SetValue(holder, 0);
    }

    /// <summary>Call it in the context's constructor.</summary>
    public static void ReplaceOptions(DbContext of, DbContextOptions options) => Options!.SetValue(of, options);

    /// <summary>
    /// Returns a context's connection, or null if it has none. The public way would create one, also for a context that has been disposed
    /// of.
    /// </summary>
    public static DbConnection? FindConnection(IRelationalConnection of) => (DbConnection?)Connection!.GetValue(of);

    /// <summary>
    /// Sets whether the context buffers the results of its queries. EF Core copies this from the execution strategy only once, at a
    /// context's first use.
    /// </summary>
    public static void SetBuffering(DbContext context, bool buffers)
    {
        Set(context.GetService<CompiledQueryCacheKeyGeneratorDependencies>());
        Set(context.GetService<QueryCompilationContextDependencies>());

        void Set<T>(T holder) =>
            typeof(T).GetProperty(nameof(QueryCompilationContextDependencies.IsRetryingExecutionStrategy))!.SetValue(holder, buffers);
    }

    /// <summary>Returns null if the context was used before. This does not configure it.</summary>
    public static DbContextOptions? OptionsIfUnused(DbContext context) =>
        Services!.GetValue(context) is null ? (DbContextOptions)Options!.GetValue(context)! : null;

    /// <summary>Whether the context was used before, or its options have a connection.</summary>
    public static bool MayHaveConnection(DbContext context) =>
        OptionsIfUnused(context)?.Extensions.OfType<RelationalOptionsExtension>().Any(each => each.Connection is not null) != false;

    public static bool IsDisposed(RelationalTransaction transaction) => (bool)Disposed!.GetValue(transaction)!;

    /// <summary>
    /// Whether the context is inside SaveChanges. No interceptor sees every end of SaveChanges, so a flag of our own could be stale.
    /// </summary>
    public static bool IsSaving(DbContext context) => context.GetService<IStateManager>().SavingChanges;

    /// <summary>Whether the context is certain to be in a query, a command or a save. No event precedes a query's opening.</summary>
    public static bool IsExecuting(DbContext context) =>
        IsSaving(context) || (context.GetService<IConcurrencyDetector>() is ConcurrencyDetector detector && InUse?.GetValue(detector) is 1);

    /// <summary>
    /// Counts the tracked entities. The public way would detect changes, and configure an unused context before it has its tenant.
    /// </summary>
    public static int CountTracked(DbContext context) =>
        Services!.GetValue(context) is null ? 0 : context.GetService<IStateManager>().Count;

    /// <summary>Counts the entities that were added, removed or marked as changed, without looking for further changes.</summary>
    public static int CountChanged(DbContext context) => context.GetService<IStateManager>().ChangedCount;

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_extensionsMap")]
    private static extern ref ImmutableSortedDictionary<Type, (IDbContextOptionsExtension, int Ordinal)> ExtensionsOf(DbContextOptions of);

    /// <summary>The constructor of every context calls this service.</summary>
    private sealed class SetInitializer(IDbSetFinder finder, IDbSetSource source) : DbSetInitializer(finder, source)
    {
        public override void InitializeSets(DbContext context)
        {
            base.InitializeSets(context);
            // The public way to the options would run OnConfiguring before the context's own constructor.
            if (Options?.GetValue(context) is DbContextOptions options) ContextOwnership.OnConstructed(context, options);
        }
    }

    private sealed class StartLast : DbTransactionInterceptorAggregator
    {
        protected override IDbTransactionInterceptor CreateChain(IEnumerable<IDbTransactionInterceptor> interceptors) =>
            base.CreateChain(interceptors.OrderBy(interceptor => interceptor is TransactionStart));
    }

    private sealed class Pool<TContext>(DbContextOptions<TContext> options, IServiceProvider services)
        : DbContextPool<TContext>(options, services)
        where TContext : DbContext
    {
        public override IDbContextPoolable Rent()
        {
            DbContext context = (DbContext)base.Rent();
            // The caller starts the next lease.
            ContextOwnership.OnCreated(context, new DbContextId(context.ContextId.InstanceId, context.ContextId.Lease + 1));
            return context;
        }
    }
}
