using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;

namespace Tenure.EntityFrameworkCore;

/// <summary>Gives a work a factory and options whose contexts belong to its leadership, whichever thread creates them.</summary>
internal sealed class ContextBinding<TContext>(string election) : IServiceBinding
    where TContext : DbContext
{
    private bool _hasWarned;

    public string Name => typeof(TContext).Name;

    public bool Covers(Type type) =>
        type.IsAssignableTo(typeof(TContext)) || type.IsAssignableTo(typeof(IDbContextFactory<TContext>)) || CanBind(type)
        || ContextOwnership.IsLease<TContext>(type);

    public bool CanBind(Type type) =>
        type == typeof(IDbContextFactory<TContext>) || type == typeof(DbContextOptions<TContext>) || type == typeof(DbContextOptions);

    public object Bind(Type type, object service, Leadership leadership, ILogger logger) => service switch
    {
        IDbContextFactory<TContext> factory when CanBind(type) =>
            new LeaderFactory(factory, leadership, context => WarnIfUnfenced(context, logger)),
        DbContextOptions<TContext> options => OptionsOwner.Bind(options, leadership),
        TContext context => WarnIfUnfenced(context, logger),
        _ => service,
    };

    /// <summary>
    /// The state is available without running <c>OnConfiguring</c>, which may need a tenant that the work has yet to
    /// set.
    /// </summary>
    private static bool IsFenced(TContext context) =>
        ContextState.Find(context) is not null || ContextFences.Of(context) is not null || Providers.IsInMemory(context.Database);

    /// <summary>The startup cannot check a context that needs a tenant, nor the application's own factory.</summary>
    private TContext WarnIfUnfenced(TContext context, ILogger logger)
    {
        if (!_hasWarned && !IsFenced(context) && !Interlocked.Exchange(ref _hasWarned, true)) logger.ContextNotFenced(election, Name);
        return context;
    }

    private sealed class LeaderFactory(IDbContextFactory<TContext> factory, Leadership leadership, Func<TContext, TContext> check)
        : IDbContextFactory<TContext>
    {
        public TContext CreateDbContext()
        {
            using (leadership.Enter()) return check(factory.CreateDbContext());
        }

        public async Task<TContext> CreateDbContextAsync(CancellationToken cancellationToken = default)
        {
            CallerContext.Leave();
            using (leadership.Enter()) return check(await factory.CreateDbContextAsync(cancellationToken));
        }
    }
}
