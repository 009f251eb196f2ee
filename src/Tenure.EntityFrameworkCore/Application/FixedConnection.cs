using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Spares a request that only needs a connection the options of its context, which cost a third of a query. That is right only while
/// the request has no way to choose a database: the options and the constructor take no service, and the scope has no context yet.
/// </summary>
internal sealed class FixedConnection(Lazy<bool> takesNoService)
{
    /// <summary>Options could still read a static variable. So many must have agreed, and a single difference ends the shortcut.</summary>
    private const int MinAgreed = 200;

    /// <summary>Options that read the configuration may have a new password by then.</summary>
    private const int RecheckMilliseconds = 1_000;

    private volatile DbConnection? _original;
    private volatile bool _hasDiffered;
    private int _agreed;
    private long _validUntil;

    public static FixedConnection Of<TContext>(IServiceProvider host)
        where TContext : DbContext => new(new(() => OwnScope.Read(host, TakesNoService<TContext>), LazyThreadSafetyMode.PublicationOnly));

    public DbConnection? TryCopy(IServiceProvider scope) =>
        !_hasDiffered && Environment.TickCount64 < _validUntil && !scope.GetRequiredService<ScopedOptions>().AreBuilt
            ? ContextDataSource.Copy(_original!)
            : null;

    /// <param name="original">The connection that has served another new context; null if that one's options differ.</param>
    public void Compare(DbConnection? original)
    {
        if (original is null) _hasDiffered = true;
        else _original = original;
        if (_hasDiffered || (_agreed < MinAgreed && ++_agreed < MinAgreed) || !takesNoService.Value) return;
        _validUntil = Environment.TickCount64 + RecheckMilliseconds;
    }

    private static bool TakesNoService<TContext>(IServiceProvider scope)
        where TContext : DbContext
    {
        ServiceGraph graph = scope.GetRequiredService<ServiceGraph>();
        bool takesOnlyOptions = graph.Find(typeof(TContext), key: null).Construction?.Arguments is [ServiceNode options]
            && options.Type.IsAssignableTo(typeof(DbContextOptions));
        if (!takesOnlyOptions || !ScopedOptions.AreUsedBy<TContext>(graph)) return false;
        Witness witness = new(scope);
        DbContextOptionsBuilder<TContext> builder = new();
        foreach (var configuration in scope.GetServices<IDbContextOptionsConfiguration<TContext>>())
        {
            if (configuration is not FenceConfiguration<TContext>) configuration.Configure(witness, builder);
        }

        return !witness.WasAsked;
    }

    private sealed class Witness(IServiceProvider scope) : IKeyedServiceProvider
    {
        public bool WasAsked { get; private set; }

        public object? GetService(Type serviceType) => GetKeyedService(serviceType, serviceKey: null);

        public object GetRequiredKeyedService(Type serviceType, object? serviceKey) => GetKeyedService(serviceType, serviceKey)!;

        public object? GetKeyedService(Type serviceType, object? serviceKey)
        {
            WasAsked = true;
            return serviceKey is null ? scope.GetService(serviceType) : scope.GetKeyedService(serviceType, serviceKey);
        }
    }
}

/// <summary>Whether a scope has built the options of a context, which its code may then have moved to another database.</summary>
internal sealed class ScopedOptions
{
    public bool AreBuilt { get; set; }

    public static bool AreUsedBy<TContext>(ServiceGraph graph)
        where TContext : DbContext =>
        graph.Find(typeof(DbContextOptions<TContext>), key: null).Descriptor?.Lifetime == ServiceLifetime.Scoped;
}
