using Microsoft.EntityFrameworkCore;

namespace Tenure.EntityFrameworkCore;

/// <summary>What the last failed delegate has left in a context, for the application's later calls.</summary>
/// <param name="Dirty">The entities that were tracked before it, of which the undo could not restore all.</param>
/// <param name="IsInDoubt">Whether its commit has an unknown outcome, so that their values may or may not be the database's.</param>
internal sealed record Leftovers(object[] Dirty, bool IsInDoubt)
{
    /// <summary>Call it before a fenced write. A warning would not do, because a wrong guess skips a batch.</summary>
    public static void ThrowIfInDoubt(DbContext context, LeaderContext leader)
    {
        if (leader.State.Leftovers is not { IsInDoubt: true } left || !left.AreTrackedBy(context)) return;
        string problem = $"{context.GetType().DisplayName()} cannot write: it tracks entities of a transaction whose commit has "
            + "failed, but may have reached the database. Call ChangeTracker.Clear() and load them again, or use a new context.";
        FailedWrites.Report(leader.Token, problem, isTransient: true);
        // A loop that catches the refusal would never write again.
        if (leader.Attempt is null) WorkServices.Of(leader.Token)?.Unprotected.RestartWork(leader.Token);
        throw new InvalidOperationException(problem);
    }

    /// <summary>Call it before a save, which would also store the changes of the failed attempt.</summary>
    public static void Report(DbContext context, ContextState state)
    {
        if (state.Leftovers?.AreTrackedBy(context) != true) return;
        if (state.Origin.Find()?.Token is not { } token || WorkServices.Of(token) is not { } host) return;
        string problem = $"its work saves a {context.GetType().DisplayName()} whose entities still have changes of a transaction "
            + "that has failed. After such an error, call ChangeTracker.Clear() and load them again, or use a new context";
        host.Unprotected.Warn((typeof(Leftovers), context.GetType()), problem);
    }

    /// <summary>It is false once the application has cleared the tracker.</summary>
    public bool AreTrackedBy(DbContext context) =>
        Dirty.Length > 0 && Dirty.Any(AttemptChanges.FindTracked(context.ChangeTracker).ContainsKey);
}
