using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Ties a context to the leadership in whose work it is resolved. It then stays fenced on threads to which
/// <see cref="Leadership.Current"/> does not flow, and after the work has ended.
/// </summary>
internal static class ContextOwnership
{
    public static void OnConstructed(DbContext context, DbContextOptions options)
    {
        IEnumerable<IInterceptor> interceptors = options.FindExtension<CoreOptionsExtension>()?.Interceptors ?? [];
        using IDisposable? entry = interceptors.OfType<OptionsOwner>().LastOrDefault()?.Claim(options)?.Enter();
        if (TieToCaller(context, context.ContextId)?.Owner is null) return;

        // EF Core has no event for a connection that the application has put into the options.
        if (options.Extensions.OfType<RelationalOptionsExtension>().FirstOrDefault()?.Connection is { } connection)
            interceptors.OfType<ConnectionFence>().FirstOrDefault()?.Watch(context, connection);
    }

    /// <summary>Returns null outside a work.</summary>
    public static ContextState? TieToCaller(DbContext context, DbContextId lease) =>
        Leadership.Current is not null || context is HookSelfTest.Probe
            ? ContextState.Create(context, lease, Leadership.Current)
            : null;
}
