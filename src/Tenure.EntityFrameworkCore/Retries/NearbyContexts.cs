using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;

namespace Tenure.EntityFrameworkCore;

/// <summary>The contexts that a run, a seed or a delegate has created or used. It keeps only the joined ones alive.</summary>
internal sealed class NearbyContexts
{
    private readonly ConditionalWeakTable<DbContext, Lease> _leases = [];
    private readonly ConcurrentQueue<DbContext> _joined = [];

    /// <summary>Those that a pool has not handed on since.</summary>
    public IEnumerable<DbContext> All => _leases.Where(each => each.Key.ContextId == each.Value.Id).Select(each => each.Key);

    public static NearbyContexts Of(IEffect run)
    {
        NearbyContexts nearby = run.Features.Get<NearbyContexts>();
        run.FindUnsaved ??= nearby.FindUnsaved;
        return nearby;
    }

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

    /// <summary>Adds a context that has joined the run's transaction. Its unsaved changes must outlast a garbage collection.</summary>
    public void Keep(DbContext context)
    {
        Add(context, context.ContextId);
        _joined.Enqueue(context);
    }

    private string? FindUnsaved() => All.FirstOrDefault(UnsavedChanges.AreLeftIn)?.GetType().DisplayName();

    private sealed record Lease(DbContextId Id);
}
