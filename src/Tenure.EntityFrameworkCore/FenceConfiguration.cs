using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Tenure.Application;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>Adds the interceptors to the options of each context of the host. Its database is not known yet when they are built.</summary>
internal sealed class FenceConfiguration<TContext>(
    FencedContexts contexts, IEnumerable<HostedApplication> applications, ServiceGraph graph)
    : IDbContextOptionsConfiguration<TContext>
    where TContext : DbContext
{
    private readonly ContextFences _fences = new(election => contexts.FenceOf(election, typeof(TContext)))
    {
        HasAtomicRuns = applications.Any(),
    };

    private readonly bool _hasScopedOptions = ScopedOptions.AreUsedBy<TContext>(graph);

    private IInterceptor[] Interceptors => field ??=
    [
        .. contexts.AddsRows ? [EmptyDatabaseInterceptor.Instance] : Array.Empty<IInterceptor>(),
        .. _fences.Interceptors,
        .. _fences.HasAtomicRuns ? [new AtomicInterceptor(_fences)] : Array.Empty<IInterceptor>(),
    ];

    /// <summary>Each request calls this.</summary>
    public void Configure(IServiceProvider serviceProvider, DbContextOptionsBuilder optionsBuilder)
    {
        if (_hasScopedOptions) serviceProvider.GetRequiredService<ScopedOptions>().AreBuilt = true;
        ContextExtension.AddTo(optionsBuilder, Interceptors);
    }
}
