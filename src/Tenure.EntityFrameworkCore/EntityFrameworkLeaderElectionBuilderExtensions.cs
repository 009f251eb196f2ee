using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Tenure;
using Tenure.EntityFrameworkCore;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Fences the Entity Framework Core contexts of an election's leader work.</summary>
public static class EntityFrameworkLeaderElectionBuilderExtensions
{
    /// <summary>
    /// Fences every write of a context type in this election's leader work, so that a former leader cannot write. The same
    /// context type is not affected elsewhere, for example in requests. The host checks at startup that the fence exists,
    /// and raises it before the work starts. In a group, the work of each partition writes with that partition's token.
    /// </summary>
    /// <remarks>
    /// It also fences every other context of the host whose connection string names the same server and database, unless that one
    /// has a call of its own. If the context needs a tenant, it fences all others that need one.
    /// </remarks>
    /// <typeparam name="TContext">A context that is registered with <c>AddDbContext</c>, <c>AddDbContextPool</c> or one of
    /// the factory methods, before or after this call.</typeparam>
    /// <param name="builder">The election.</param>
    /// <param name="options">The fence's table and timeout.</param>
    /// <exception cref="ArgumentException">The table's name is not valid, or the election fences this type already.</exception>
    public static LeaderElectionBuilder FenceDbContext<TContext>(this LeaderElectionBuilder builder, SqlFenceOptions? options = null)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(builder);
        IServiceCollection services = builder.Services;
        if (services.Any(service => !service.IsKeyedService && service.ImplementationInstance is FenceRegistration earlier
            && earlier.Election == builder.Name && earlier.Context == typeof(TContext)))
            throw new ArgumentException(
                $"The election '{builder.Name}' fences {typeof(TContext).DisplayName()} already: call FenceDbContext once.",
                nameof(builder));

        SqlFence ofElection = new(builder.Name, options);
        Lazy<SqlFence> fence = new(() => builder.IsGroup ? SqlFence.ForGroup(builder.Name, options) : ofElection);
        services.AddSingleton(_ => fence.Value.Dumps);
        builder.FenceContexts<TContext>(_ => fence.Value);
        return builder.WithFence(host => CreateFence<TContext>(host, fence.Value, options));
    }

    /// <summary>Ties the contexts in the election's works to its fence.</summary>
    internal static void FenceContexts<TContext>(this LeaderElectionBuilder builder, Func<IServiceProvider, SqlFence> fence)
        where TContext : DbContext
    {
        IServiceCollection services = builder.Services;
        services.AddSingleton(new FenceRegistration(builder.Name, typeof(TContext), fence));
        services.TryAddSingleton(host => new FencedContexts(host, ContextDataSource.TypesIn(services)));
        services.TryAddScoped<ScopedOptions>();
        // Tests replace a context's database by removing its configurations. They do not remove an open generic one.
        services.TryAddEnumerable(ServiceDescriptor.Singleton(typeof(IDbContextOptionsConfiguration<>), typeof(FenceConfiguration<>)));
        services.TryAddKeyedSingleton<IServiceBinding>(
            builder.Name, (host, _) => new ContextBinding(builder.Name, host.GetRequiredService<FencedContexts>()));
        EntityFrameworkInternals.TrackPool<TContext>(services);
        FrameworkServices.AddTo(services);
    }

    internal static IFence CreateFence<TContext>(IServiceProvider host, SqlFence fence, SqlFenceOptions? options)
        where TContext : DbContext
    {
        UnregisteredContexts.Watch();
        DriverCheck.Start();
        _ = host.GetRequiredService<FencedContexts>().Of(fence.Scope);
        return DbContextFence<TContext>.Create(host, fence, options);
    }
}
