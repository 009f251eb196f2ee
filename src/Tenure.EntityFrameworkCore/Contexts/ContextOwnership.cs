using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Notes the run in which each context is created. The context then stays fenced on threads to which
/// <see cref="Leadership.Current"/> does not flow.
/// </summary>
internal static class ContextOwnership
{
    public static void OnConstructed(DbContext context, DbContextOptions options)
    {
        IEnumerable<IInterceptor> interceptors = options.FindExtension<CoreOptionsExtension>()?.Interceptors ?? [];
        using IDisposable? entry = interceptors.OfType<OptionsOwner>().LastOrDefault()?.Claim(options)?.Enter();
        if (OnCreated(context, context.ContextId) is not { } state) return;
        if (options.Extensions.OfType<RelationalOptionsExtension>().FirstOrDefault() is not { Connection: { } connection } relational)
            return;

        // A provider prepares only a connection of its own driver.
        if (connection is WorkConnection shared)
        {
            (connection, state.Shared) = (shared.Driver, shared);
            DbContextOptionsBuilder unwrapped = new(options);
            ((IDbContextOptionsBuilderInfrastructure)unwrapped).AddOrUpdateExtension(relational.WithConnection(connection));
            EntityFrameworkInternals.ReplaceOptions(context, unwrapped.Options);
        }

        // EF Core has no event for a connection that the application has put into the options.
        interceptors.OfType<ConnectionFence>().FirstOrDefault()?.Watch(context, connection);
    }

    /// <summary>Returns null outside a run.</summary>
    public static ContextState? OnCreated(DbContext context, DbContextId lease)
    {
        AtomicRun.LeaveIfEnded();
        RunContext? run = RunContext.Current;
        if (run is null && context is not HookSelfTest.Probe) return null;
        if (lease.Lease > 1) EntityFrameworkInternals.ForgetOpenings(context);
        RetryCheck.OnCreated(context, lease, run?.Effect);
        return ContextState.Create(context, lease, RunOrigin.Here);
    }
}
