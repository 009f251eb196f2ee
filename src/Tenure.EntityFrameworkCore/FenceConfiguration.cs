using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Tenure.Application;

namespace Tenure.EntityFrameworkCore;

/// <summary>Adds the interceptors to the options of each context of the host. Its database is not known yet when they are built.</summary>
internal sealed class FenceConfiguration<TContext>(FencedContexts contexts, IEnumerable<HostedApplication> applications)
    : IDbContextOptionsConfiguration<TContext>
    where TContext : DbContext
{
    private readonly ContextFences _fences = new(election => contexts.FenceOf(election, typeof(TContext)))
    {
        HasAtomicRuns = applications.Any(),
    };

    public void Configure(IServiceProvider serviceProvider, DbContextOptionsBuilder optionsBuilder)
    {
        if (contexts.AddsRows) optionsBuilder.AddInterceptors(EmptyDatabaseInterceptor.Instance);
        optionsBuilder.UseTableGuards();
        optionsBuilder.AddInterceptors(_fences.Interceptors);
        ((IDbContextOptionsBuilderInfrastructure)optionsBuilder).AddOrUpdateExtension(new FailureCleanupExtension());
        EntityFrameworkInternals.TrackConstruction(optionsBuilder);
        EntityFrameworkInternals.OrderInterceptors(optionsBuilder);
        if (!_fences.HasAtomicRuns) return;
        OracleConnectionService.AddTo(optionsBuilder.AddInterceptors(new AtomicInterceptor(_fences)));
        StreamingCommand.AddTo(optionsBuilder);
    }
}
