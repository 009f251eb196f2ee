using Microsoft.EntityFrameworkCore;

namespace Tenure.EntityFrameworkCore;

/// <summary>Finds the changes that a tick or a seed leaves unsaved. It would be stored as done, and never run again.</summary>
internal static class UnsavedChanges
{
    /// <summary>Call it for a context that claims a tick, or joins its transaction.</summary>
    public static void Watch(TickClaim claim, DbContext context)
    {
        ContextState.Find(context)!.Joined = claim;
        if (claim.Attempt is { } run) NearbyContexts.Of(run).Keep(context);
    }

    /// <summary>Call it during each save of a work. A pool restores the event for the context's next user.</summary>
    public static void OnSaving(DbContext context)
    {
        context.SavedChanges -= OnSaved;
        context.SavedChanges += OnSaved;
    }

    /// <summary>Checks only the contexts in the tick's transaction, because the run may still use and save the others.</summary>
    public static void Report(TickClaim claim)
    {
        if (claim.Attempt is not { } run) return;
        foreach (DbContext context in NearbyContexts.Of(run).All)
        {
            if (ContextState.Find(context)?.Joined == claim && ExistIn(context)) run.OnUnsavedChanges(context.GetType().DisplayName());
        }
    }

    /// <summary>Checks any context of a work that has returned. An import may change its source's entities only to copy them.</summary>
    public static bool AreLeftIn(DbContext context)
    {
        try
        {
            if (!NearbyContexts.HasState(context)) return false;
            bool isForWriting = context.Database.CurrentTransaction is not null || Participant.Of(context)?.Connection.Atomic is not null
                || ContextFences.Of(context)?.Find(context) is not null;
            return (isForWriting || EntityFrameworkInternals.CountChanged(context) > 0) && ExistIn(context);
        }
        catch (InvalidOperationException)
        {
            // A key has changed, so that nothing could be saved, or a task that outlives the work still uses the context.
            return false;
        }
    }

    private static bool ExistIn(DbContext context) => NearbyContexts.HasState(context) && ContextState.Find(context)?.AcceptsLate != true
        && context.ChangeTracker.Entries()
            .Any(entry => entry.State != EntityState.Unchanged && !WolverineOutbox.Owns(entry.Metadata.ClrType));

    private static void OnSaved(object? context, SavedChangesEventArgs saved) =>
        ContextState.Find((DbContext?)context)?.AcceptsLate = !saved.AcceptAllChangesOnSuccess;
}
