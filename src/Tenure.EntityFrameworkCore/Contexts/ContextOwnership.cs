using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Internal;
using Microsoft.Extensions.DependencyInjection;

// EF Core has no public event for a context that is constructed, or taken from its pool.
#pragma warning disable EF1001

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Ties a context to the leadership in whose work it is resolved. It then stays fenced on threads to which
/// <see cref="Leadership.Current"/> does not flow, and after the work has ended.
/// </summary>
internal static class ContextOwnership
{
    public static void TrackConstruction(DbContextOptionsBuilder options) => options.ReplaceService<IDbSetInitializer, SetInitializer>();

    /// <summary>
    /// This works in any order, because EF Core adds its own pool only if there is none. Without pooling, nobody
    /// resolves it.
    /// </summary>
    public static void TrackPool<TContext>(IServiceCollection services)
        where TContext : DbContext =>
        services.AddSingleton<IDbContextPool<TContext>>(
            provider => new Pool<TContext>(provider.GetRequiredService<DbContextOptions<TContext>>(), provider));

    /// <summary>Whether this is the service that rents a scope's context from its pool.</summary>
    public static bool IsLease<TContext>(Type type)
        where TContext : DbContext => type == typeof(IScopedDbContextLease<TContext>);

    /// <summary>The constructor of every context calls this service.</summary>
    private sealed class SetInitializer(IDbSetFinder finder, IDbSetSource source) : DbSetInitializer(finder, source)
    {
        /// <summary>The public way to the options would run <c>OnConfiguring</c> before the context's own constructor.</summary>
        [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_options")]
        private static extern ref DbContextOptions OptionsOf(DbContext context);

        public override void InitializeSets(DbContext context)
        {
            base.InitializeSets(context);
            DbContextOptions options = OptionsOf(context);
            IEnumerable<IInterceptor> interceptors = options.FindExtension<CoreOptionsExtension>()?.Interceptors ?? [];
            using IDisposable? entry = interceptors.OfType<OptionsOwner>().LastOrDefault()?.Claim(options)?.Enter();
            if (Leadership.Current is not { } leadership) return;
            ContextState.Create(context, context.ContextId, leadership);

            // EF Core has no event for a connection that the application has put into the options.
            if (options.Extensions.OfType<RelationalOptionsExtension>().FirstOrDefault()?.Connection is { } connection)
                interceptors.OfType<ConnectionFence>().FirstOrDefault()?.Watch(context, connection);
        }
    }

    private sealed class Pool<TContext>(DbContextOptions<TContext> options, IServiceProvider services)
        : DbContextPool<TContext>(options, services)
        where TContext : DbContext
    {
        public override IDbContextPoolable Rent()
        {
            DbContext context = (DbContext)base.Rent();
            // The caller starts the next lease.
            if (Leadership.Current is { } leadership)
                ContextState.Create(context, new DbContextId(context.ContextId.InstanceId, context.ContextId.Lease + 1), leadership);
            return context;
        }
    }
}
