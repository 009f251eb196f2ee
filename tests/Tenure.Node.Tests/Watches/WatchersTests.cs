using Tenure.Node.Watches;
using Tenure.Store;

namespace Tenure.Node.Tests.Watches;

public sealed class WatchersTests
{
    [Fact]
    public void A_change_that_is_applied_together_with_a_very_large_one_wakes_its_watcher()
    {
        StoreMachine store = new();
        Watchers watchers = new(store.Root.Revision);
        CountingWatcher watcher = new();
        watchers.Add(KeyRange.Prefix(Bytes.Utf8("last")), watcher, store.Root);
        Operation[] puts = [.. Enumerable.Range(0, ChangeScan.MaxEventsScanned).Select(i => new PutCommand(Bytes.Utf8($"{i}"), default))];

        store.Apply(new TransactionCommand([], puts, []));
        store.Apply(new PutCommand(Bytes.Utf8("last"), default));
        watchers.Wake(store.Root);

        watcher.WakeUps.ShouldBe(2, "once when it is added, and once for its key");
    }

    private sealed class CountingWatcher : IWatcher
    {
        public int WakeUps { get; private set; }

        public void Wake(WakeUp wakeUp) => WakeUps++;
    }
}
