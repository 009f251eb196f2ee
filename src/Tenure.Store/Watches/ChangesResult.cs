namespace Tenure.Store;

/// <summary>The result of <see cref="StoreRoot.Changes"/>.</summary>
/// <param name="IsCompacted">Whether the requested revision is lower than the compact revision. Its changes are
/// forgotten, so the watcher must be cancelled. Otherwise it would miss changes.</param>
/// <param name="Events">The changes of whole revisions, in the order of their operations. A change is the new version of a key.
/// A tombstone (<see cref="KeyValue.IsTombstone"/>) is a deletion, and everything else is a put.</param>
/// <param name="Next">The revision with which to continue. All earlier ones were read.</param>
internal readonly record struct ChangesResult(bool IsCompacted, IEnumerable<KeyValue> Events, Revision Next);
