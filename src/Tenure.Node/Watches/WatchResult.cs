using Tenure.Store;

namespace Tenure.Node.Watches;

/// <summary>The messages from a stream of watches to its client.</summary>
internal abstract record WatchResult;

/// <summary>This is no message for the client. The stream's next step may take long, so its driver lets urgent work go first.</summary>
internal sealed record LongReadAhead : WatchResult;

/// <summary>The watch exists. It shows changes up to this revision only if the client requested earlier changes.</summary>
internal sealed record WatchCreated(long Watch, Revision At) : WatchResult;

internal sealed record WatchRefused(WatchRefusal Reason, Revision At) : WatchResult;

internal enum WatchRefusal : byte
{
    /// <summary>The range cannot contain any key.</summary>
    EmptyRange,

    /// <summary>The stream already has a watch with this id.</summary>
    DuplicateId,

    /// <summary>The first revision is negative, so there never was such a change.</summary>
    NegativeRevision,

    /// <summary>The watches of the stream take all the memory that it may have.</summary>
    TooMany,
}

/// <summary>The caller may not watch these keys, or no longer.</summary>
/// <param name="Watch">The watch that ends; null if it was refused from the start.</param>
internal sealed record WatchForbidden(long? Watch, StoreError Reason, Revision At) : WatchResult;

/// <summary>The client has cancelled the watch.</summary>
internal sealed record WatchCancelled(long Watch, Revision At) : WatchResult;

/// <summary>
/// The next changes for the watch are already forgotten. The watch ends, because it would otherwise leave something
/// out.
/// </summary>
internal sealed record WatchCompacted(long Watch, Revision CompactRevision) : WatchResult;

/// <summary>The next changes of the watch's keys. They are complete up to a revision, and a revision is never divided.</summary>
/// <param name="Events">A collection if they are few. Otherwise each enumeration reads them from the root.</param>
/// <param name="TakesParts">The same as in the <see cref="WatchRequest"/>.</param>
internal sealed record WatchChanges(long Watch, Revision Through, IEnumerable<WatchEvent> Events, bool TakesParts) : WatchResult;

/// <param name="Change">The new version of the key.</param>
/// <param name="Previous">The version before, if the watch requests it and it is known.</param>
internal readonly record struct WatchEvent(KeyValue Change, KeyValue? Previous);

/// <summary>The watch has seen everything up to this revision. Without a watch, this is true for the whole stream.</summary>
internal sealed record WatchProgress(long? Watch, Revision At) : WatchResult;
