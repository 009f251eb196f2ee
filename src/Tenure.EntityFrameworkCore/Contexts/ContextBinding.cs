using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Tenure.EntityFrameworkCore;

/// <summary>Gives a work a factory and options whose contexts belong to its leadership, whichever thread creates them.</summary>
internal sealed class ContextBinding<TContext> : IServiceBinding
    where TContext : DbContext
{
    public string Name => typeof(TContext).Name;

    public bool Covers(Type type) =>
        type.IsAssignableTo(typeof(TContext)) || type.IsAssignableTo(typeof(IDbContextFactory<TContext>)) || CanBind(type);

    public bool CanBind(Type type) =>
        type == typeof(IDbContextFactory<TContext>) || type == typeof(DbContextOptions<TContext>) || type == typeof(DbContextOptions);

    public object Bind(object service, Leadership leadership) => service switch
    {
        IDbContextFactory<TContext> factory => new LeaderFactory(factory, leadership),
        DbContextOptions<TContext> options =>
            new DbContextOptionsBuilder<TContext>(options).AddInterceptors(new OptionsOwner(leadership)).Options,
        _ => service,
    };

    private sealed class LeaderFactory(IDbContextFactory<TContext> factory, Leadership leadership) : IDbContextFactory<TContext>
    {
        public TContext CreateDbContext()
        {
            using (leadership.Enter()) return factory.CreateDbContext();
        }

        public Task<TContext> CreateDbContextAsync(CancellationToken cancellationToken = default)
        {
            using (leadership.Enter()) return factory.CreateDbContextAsync(cancellationToken);
        }
    }
}

/// <summary>Marks the options that a work was given. It intercepts nothing, but options keep their interceptors when copied.</summary>
internal sealed record OptionsOwner(Leadership Leadership) : IInterceptor;
