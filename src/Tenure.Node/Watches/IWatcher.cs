using Tenure.Store;

namespace Tenure.Node.Watches;

/// <summary>
/// A watcher of keys. The node only wakes it. The watcher then reads the changes from a root with its own cursor. So a
/// slow watcher delays nobody and misses nothing.
/// </summary>
internal interface IWatcher
{
    /// <summary>The changes that wake it. The value must stay the same.</summary>
    ChangeKinds Kinds => ChangeKinds.All;

    /// <summary>Whether it may have changes to send from before this revision. Metrics call this from any thread.</summary>
    bool IsBehind(Revision revision) => false;

    /// <summary>The node's loop calls this method after it has published a new root. It must return at once.</summary>
    void Wake(WakeUp wakeUp);
}

/// <summary>Notifies a watcher that it must look for changes.</summary>
/// <param name="Since">Since the watcher was last woken, no change before this revision concerned it. If the watcher
/// had seen everything before, it may continue from here. Compactions in the meantime do not matter to it.</param>
/// <param name="Root">A root with all changes since then, even if the newest root has forgotten some of them when the
/// watcher checks.</param>
internal sealed record WakeUp(Revision Since, StoreRoot Root)
{
    /// <summary>
    /// Whether the root came with a snapshot that has forgotten some of the changes. Nobody can know whether they
    /// concerned the watcher.
    /// </summary>
    public bool IsGap => Since < Root.CompactRevision;
}
