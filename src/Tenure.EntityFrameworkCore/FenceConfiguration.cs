using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Tenure.EntityFrameworkCore;

/// <summary>One call of <c>FenceDbContext</c>. The fence is made late, because a later call may make the election a group.</summary>
internal sealed record FenceRegistration<TContext>(string Election, Lazy<SqlFence> Fence);

/// <summary>Adds the interceptors to the options of each context type that an election fences.</summary>
internal sealed class FenceConfiguration<TContext>(IEnumerable<FenceRegistration<TContext>> registrations)
    : IDbContextOptionsConfiguration<TContext>
    where TContext : DbContext
{
    private readonly ContextFences? _fences =
        registrations.Any() ? new(registrations.Select(registration => registration.Fence.Value)) : null;

    public void Configure(IServiceProvider serviceProvider, DbContextOptionsBuilder optionsBuilder)
    {
        if (_fences is null) return;
        optionsBuilder.UseTableGuards();
        optionsBuilder.AddInterceptors(_fences.Interceptors);
        ((IDbContextOptionsBuilderInfrastructure)optionsBuilder).AddOrUpdateExtension(new FailureCleanupExtension());
        ContextOwnership.TrackConstruction(optionsBuilder);
    }
}
