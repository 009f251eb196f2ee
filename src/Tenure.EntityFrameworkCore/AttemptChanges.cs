using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// What one attempt of a transaction does to the change tracker, which a rollback does not undo. A query returns a tracked
/// entity as it is. So the next attempt would apply a change twice, or take a rolled-back value for a saved one.
/// </summary>
internal sealed class AttemptChanges : IDisposable
{
    private readonly ChangeTracker _tracker;

    /// <summary>The entities that the attempt has loaded or added.</summary>
    private readonly List<object> _new = [];

    /// <summary>The entities that were tracked and unchanged before the attempt, with their values.</summary>
    private readonly (object Entity, PropertyValues Values)[] _earlier;

    public AttemptChanges(ChangeTracker tracker)
    {
        _tracker = tracker;
        _earlier = [.. tracker.Entries().Where(entry => entry.State == EntityState.Unchanged)
            .Select(entry => (entry.Entity, entry.OriginalValues.Clone()))];
        tracker.Tracked += OnTracked;
    }

    /// <summary>Stops tracking the new entities, and gives the earlier ones their values back.</summary>
    public void Undo()
    {
        // An entry that ChangeTracker.Clear has dropped keeps its state, and changing it would corrupt EF Core's count of changes.
        Dictionary<object, EntityEntry> tracked = FindTracked();
        foreach (object entity in _new.ToArray()) tracked.GetValueOrDefault(entity)?.State = EntityState.Detached;
        foreach ((object entity, PropertyValues values) in _earlier)
        {
            // An entity whose deletion was saved is detached. The next attempt loads it again.
            if (tracked.GetValueOrDefault(entity) is not { State: not EntityState.Detached } entry) continue;
            entry.CurrentValues.SetValues(values);
            entry.OriginalValues.SetValues(values);
            entry.State = EntityState.Unchanged;
        }
    }

    public void Dispose() => _tracker.Tracked -= OnTracked;

    /// <summary>Detecting changes could throw, and hide the attempt's own error.</summary>
    private Dictionary<object, EntityEntry> FindTracked()
    {
        bool detects = _tracker.AutoDetectChangesEnabled;
        _tracker.AutoDetectChangesEnabled = false;
        Dictionary<object, EntityEntry> tracked = new(ReferenceEqualityComparer.Instance);
        foreach (EntityEntry entry in _tracker.Entries()) tracked[entry.Entity] = entry;
        _tracker.AutoDetectChangesEnabled = detects;
        return tracked;
    }

    private void OnTracked(object? sender, EntityTrackedEventArgs arguments) => _new.Add(arguments.Entry.Entity);
}
