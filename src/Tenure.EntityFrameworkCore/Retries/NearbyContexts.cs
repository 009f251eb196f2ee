using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Tenure.Jobs;

namespace Tenure.EntityFrameworkCore;

/// <summary>The contexts that a run or a delegate has created or used. It keeps none of them alive.</summary>
internal sealed class NearbyContexts
{
    private readonly ConditionalWeakTable<DbContext, Lease> _leases = [];
    private volatile bool _hasSuspects;

    public static NearbyContexts Of(TickAttempt run) => run.Features.Get<NearbyContexts>();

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
        if (_leases.TryGetValue(context, out Lease? known) && known.Id == lease) return false;
        _leases.AddOrUpdate(context, new(lease));
        return true;
    }

    /// <summary>Remembers the contexts that have state when an attempt has failed, and returns one of them.</summary>
    public DbContext? MarkSuspects(DbContext except)
    {
        _hasSuspects = true;
        DbContext? found = null;
        foreach ((DbContext context, Lease lease) in _leases.Where(each => each.Key != except))
        {
            lease.IsSuspect = context.ContextId == lease.Id && HasState(context);
            if (lease.IsSuspect) found = context;
        }

        return found;
    }

    /// <summary>Returns those of them that the application has neither cleared nor disposed of since.</summary>
    public DbContext[] FindSuspects(DbContext except) => _hasSuspects
        ? [.. _leases.Where(each => each.Value.IsSuspect && each.Key != except && HasState(each.Key)).Select(each => each.Key)]
        : [];

    private sealed record Lease(DbContextId Id)
    {
        public bool IsSuspect { get; set; }
    }
}
