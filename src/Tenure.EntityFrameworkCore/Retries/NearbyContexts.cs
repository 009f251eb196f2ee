using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Tenure.Jobs;

namespace Tenure.EntityFrameworkCore;

/// <summary>The contexts that a run or a delegate has created or used. It keeps none of them alive.</summary>
internal sealed class NearbyContexts
{
    private static readonly ConditionalWeakTable<TickAttempt, NearbyContexts> OfRuns = [];

    private readonly ConditionalWeakTable<DbContext, StrongBox<DbContextId>> _leases = [];

    public static NearbyContexts Of(TickAttempt run) => OfRuns.GetValue(run, _ => new());

    /// <summary>Whether the context has state that an earlier attempt may have changed. Another thread may be using it.</summary>
    public static bool HasState(DbContext context)
    {
        try
        {
            return EntityFrameworkInternals.CountTracked(context) > 0;
        }
        catch (Exception exception)
        {
            return exception is not ObjectDisposedException;
        }
    }

    /// <summary>Returns whether the context is new here.</summary>
    public bool Add(DbContext context, DbContextId lease)
    {
        if (_leases.TryGetValue(context, out StrongBox<DbContextId>? known) && known.Value == lease) return false;
        _leases.AddOrUpdate(context, new(lease));
        return true;
    }

    public DbContext? FindWithState(DbContext except) => _leases
        .FirstOrDefault(each => each.Key != except && each.Key.ContextId == each.Value.Value && HasState(each.Key)).Key;
}
