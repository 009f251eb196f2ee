using Microsoft.EntityFrameworkCore;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// A refused save leaves its changes in the context. A handler of that error, which saves its own entry inside
/// <see cref="Leadership.Suppress"/>, would write them too.
/// </summary>
internal static class RefusedChanges
{
    public static void Remember(DbContext context) => ContextState.Find(context)?.Refused = [.. ChangedIn(context)];

    public static void ThrowIfLeftIn(DbContext context)
    {
        if (ContextState.Find(context)?.Refused is not { } refused) return;
        if (!ChangedIn(context).Intersect(refused, ReferenceEqualityComparer.Instance).Any()) return;
        throw new InvalidOperationException(
            $"{context.GetType().DisplayName()} cannot save inside Leadership.Suppress(): it still has changes that the fence has "
            + "refused. Call ChangeTracker.Clear() first, or use a new context.");
    }

    private static IEnumerable<object> ChangedIn(DbContext context) =>
        context.ChangeTracker.Entries().Where(entry => entry.State != EntityState.Unchanged).Select(entry => entry.Entity);
}
