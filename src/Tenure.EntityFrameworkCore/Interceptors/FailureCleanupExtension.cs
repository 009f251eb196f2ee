using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Adds <see cref="FailureCleanup"/> to EF Core's own services, whose interceptors run before those of the options. An
/// application's interceptor may throw its own exception for a failure, and EF Core then skips the later ones.
/// </summary>
internal sealed class FailureCleanupExtension : IDbContextOptionsExtension
{
    public DbContextOptionsExtensionInfo Info => field ??= new ExtensionInfo(this, "FenceDbContext");

    public void ApplyServices(IServiceCollection services)
    {
        services.AddSingleton<IInterceptor>(new FailureCleanup());
        ContextCleanup.AddTo(services);
    }

    public void Validate(IDbContextOptions options)
    {
    }
}
