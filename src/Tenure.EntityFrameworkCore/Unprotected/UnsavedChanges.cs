using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;

namespace Tenure.EntityFrameworkCore;

/// <summary>Reports a context of a tick's transaction that is not saved at the commit. The tick would never run again.</summary>
internal sealed class UnsavedChanges
{
    private static readonly ConditionalWeakTable<TickClaim, List<UnsavedChanges>> OfClaims = [];

    private readonly DbContext _context;
    private readonly DbContextId _lease;

    /// <summary>Whether the application accepts its changes only after the commit, so that saved ones look unsaved.</summary>
    private bool _acceptsLate;

    private UnsavedChanges(DbContext context)
    {
        _context = context;
        _lease = context.ContextId;
        context.SavedChanges += OnSaved;
    }

    /// <summary>Call it for a context that claims a tick, or joins its transaction.</summary>
    public static void Watch(TickClaim claim, DbContext context) => OfClaims.GetOrCreateValue(claim).Add(new(context));

    public static void Report(TickClaim? claim)
    {
        if (claim is null || !OfClaims.TryGetValue(claim, out List<UnsavedChanges>? watched)) return;
        foreach (UnsavedChanges each in watched)
        {
            each._context.SavedChanges -= each.OnSaved;
            if (each.Exist()) claim.Attempt?.OnUnsavedChanges(each._context.GetType().Name);
        }
    }

    private bool Exist() => !_acceptsLate && _context.ContextId == _lease && NearbyContexts.HasState(_context)
        && _context.ChangeTracker.Entries()
            .Any(entry => entry.State != EntityState.Unchanged && !WolverineOutbox.Owns(entry.Metadata.ClrType));

    private void OnSaved(object? context, SavedChangesEventArgs saved) => _acceptsLate = !saved.AcceptAllChangesOnSuccess;
}
