using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// What one attempt of a transaction does to the change tracker, which a rollback does not undo. A query returns a tracked
/// entity as it is. So the next attempt would apply a change twice, or take a rolled-back value for a saved one.
/// </summary>
/// <remarks>The undo only drops new entities and resets properties. A comparison decides whether that was enough.</remarks>
internal sealed class AttemptChanges
{
    private readonly ChangeTracker _tracker;

    /// <summary>The entities that were unchanged before the attempt, with their values and complex objects.</summary>
    private readonly (object Entity, IEntityType Type, object?[] Values, object?[] Parts)[] _unchanged;

    private readonly ObjectGraph _entities;
    private readonly ObjectGraph _entries;

    public AttemptChanges(ChangeTracker tracker)
    {
        _tracker = tracker;
        EntityEntry[] entries = [.. tracker.Entries()];
        Earlier = [.. entries.Select(entry => entry.Entity)];
        using IDisposable passive = new PassiveTracker(tracker);
        _unchanged = [.. entries.Where(entry => entry.State == EntityState.Unchanged).Select(entry => (
            entry.Entity,
            entry.Metadata,
            PropertiesOf(entry).Select(property => property.CurrentValue).ToArray(),
            PartsOf(entry.ComplexProperties).ToArray()))];
        _entities = new ObjectGraph(Earlier, excluded: []);
        _entries = Describe(entries);
    }

    /// <summary>The entities that were tracked before the attempt.</summary>
    public object[] Earlier { get; }

    /// <summary>Lists the entries by their entities. Detecting changes could throw, and hide the attempt's own error.</summary>
    public static Dictionary<object, EntityEntry> FindTracked(ChangeTracker tracker)
    {
        using IDisposable passive = new PassiveTracker(tracker);
        Dictionary<object, EntityEntry> tracked = new(ReferenceEqualityComparer.Instance);
        foreach (EntityEntry entry in tracker.Entries()) tracked[entry.Entity] = entry;
        return tracked;
    }

    /// <summary>Returns whether the tracker and its entities are exactly as they were before the attempt.</summary>
    public bool TryUndo(bool resetsProperties)
    {
        try
        {
            using IDisposable passive = new PassiveTracker(_tracker);
            DropNewEntities();
            if (resetsProperties) ResetProperties();
            Dictionary<object, EntityEntry> tracked = FindTracked(_tracker);
            return tracked.Count == Earlier.Length && Earlier.All(tracked.ContainsKey)
                && Describe(Earlier.Select(entity => tracked[entity])).IsSameAs(_entries)
                && new ObjectGraph(Earlier, excluded: []).IsSameAs(_entities);
        }
        catch (Exception)
        {
            // EF Core, a setter or an event handler has objected. The caller must see the attempt's own error.
            return false;
        }
    }

    private static IEnumerable<PropertyEntry> PropertiesOf(EntityEntry entry) =>
        entry.Metadata.GetFlattenedProperties().Select(entry.Property);

    private static IEnumerable<object?> PartsOf(IEnumerable<ComplexPropertyEntry> properties) => properties.SelectMany(property =>
        PartsOf(property.ComplexProperties).Prepend(property.Metadata.ClrType.IsValueType ? null : property.CurrentValue));

    private static ObjectGraph Describe(IEnumerable<EntityEntry> entries) => new(entries.SelectMany(StateOf), excluded: []);

    /// <summary>What only the tracker knows about an entity.</summary>
    private static IEnumerable<object?> StateOf(EntityEntry entry)
    {
        yield return entry.State;
        foreach (NavigationEntry navigation in entry.Navigations) yield return navigation.IsLoaded;
        foreach (PropertyEntry property in PropertiesOf(entry))
        {
            yield return property.IsModified;
            if (property.Metadata.IsShadowProperty()) yield return property.CurrentValue;
            if (KeepsOriginal(property))
                yield return property.Metadata.GetValueComparer().Equals(property.OriginalValue, property.CurrentValue);
        }
    }

    private static bool KeepsOriginal(PropertyEntry property) => property.Metadata.IsConcurrencyToken
        || property.EntityEntry.Metadata.GetChangeTrackingStrategy() != ChangeTrackingStrategy.ChangingAndChangedNotifications;

    private static bool HasNavigations(IEntityType type) =>
        type.IsOwned() || type.GetNavigations().Any() || type.GetSkipNavigations().Any();

    private void DropNewEntities()
    {
        if (Earlier.Length == 0) _tracker.Clear();
        Dictionary<object, EntityEntry> added = FindTracked(_tracker);
        foreach (object entity in Earlier) added.Remove(entity);
        foreach (EntityEntry entry in added.Values) entry.State = EntityState.Detached;
    }

    private void ResetProperties()
    {
        // A saved deletion detaches an entity, and so does ChangeTracker.Clear.
        Dictionary<object, EntityEntry> tracked = FindTracked(_tracker);
        bool canAttach = !_unchanged.Any(each => !tracked.ContainsKey(each.Entity) && HasNavigations(each.Type));
        foreach ((object entity, _, object?[] values, object?[] parts) in _unchanged)
        {
            if (!tracked.TryGetValue(entity, out EntityEntry? entry) && !canAttach) continue;
            entry ??= _tracker.Context.Entry(entity);
            // EF Core would write the former values into the new object, even if that is immutable and shared.
            if (!PartsOf(entry.ComplexProperties).SequenceEqual(parts, ReferenceEqualityComparer.Instance)) continue;
            foreach ((PropertyEntry property, object? value) in PropertiesOf(entry).Zip(values))
            {
                if (ObjectGraph.AreSame(property.CurrentValue, value)) continue;
                property.CurrentValue = value;
                if (entry.State == EntityState.Detached) continue;
                if (KeepsOriginal(property)) property.OriginalValue = value;
                property.IsModified = false;
            }

            if (entry.State != EntityState.Modified || !entry.ComplexCollections.Any()) entry.State = EntityState.Unchanged;
        }
    }

    /// <summary>Keeps the tracker from detecting changes and from cascading them, until it is disposed.</summary>
    private sealed class PassiveTracker : IDisposable
    {
        private readonly ChangeTracker _tracker;
        private readonly (bool Detects, CascadeTiming Cascades, CascadeTiming Orphans) _settings;

        public PassiveTracker(ChangeTracker tracker)
        {
            _tracker = tracker;
            _settings = (tracker.AutoDetectChangesEnabled, tracker.CascadeDeleteTiming, tracker.DeleteOrphansTiming);
            Apply(detects: false, CascadeTiming.Never, CascadeTiming.Never);
        }

        public void Dispose() => Apply(_settings.Detects, _settings.Cascades, _settings.Orphans);

        private void Apply(bool detects, CascadeTiming cascades, CascadeTiming orphans)
        {
            _tracker.AutoDetectChangesEnabled = detects;
            _tracker.CascadeDeleteTiming = cascades;
            _tracker.DeleteOrphansTiming = orphans;
        }
    }
}
