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

    [Theory]
    [InlineData(Watchers.MaxChangesExamined, 1)]
    [InlineData(2 * Watchers.MaxChangesExamined, 2)]
    public void Very_many_changes_wake_all_watchers_instead_of_being_examined(int changes, int wakeUps)
    {
        StoreMachine store = new();
        Watchers watchers = new(store.Root.Revision);
        CountingWatcher watcher = new();
        watchers.Add(KeyRange.Prefix(Bytes.Utf8("quiet")), watcher, store.Root);
        Operation[] puts = [.. Enumerable.Range(0, changes).Select(i => new PutCommand(Bytes.Utf8($"{i}"), default))];

        store.Apply(new TransactionCommand([], puts, []));
        watchers.Wake(store.Root);

        watcher.WakeUps.ShouldBe(wakeUps);
    }

    [Fact]
    public void A_watcher_is_woken_only_by_the_kind_of_change_that_it_wants_until_it_is_removed()
    {
        StoreMachine store = new();
        Watchers watchers = new(store.Root.Revision);
        CountingWatcher ofPuts = new() { Kinds = ChangeKinds.Puts };
        CountingWatcher ofDeletions = new() { Kinds = ChangeKinds.Deletions };
        watchers.Add(KeyRange.All, ofPuts, store.Root);
        watchers.Add(KeyRange.All, ofDeletions, store.Root);
        PutCommand put = new(Bytes.Utf8("a"), default);

        WakeUpsAfter(put).ShouldBe((2, 1));
        WakeUpsAfter(new DeleteRangeCommand(KeyRange.All)).ShouldBe((2, 2));
        watchers.Remove(KeyRange.All, ofPuts);
        WakeUpsAfter(put).ShouldBe((2, 2));

        (int, int) WakeUpsAfter(Command command)
        {
            store.Apply(command);
            watchers.Wake(store.Root);
            return (ofPuts.WakeUps, ofDeletions.WakeUps);
        }
    }

    private sealed class CountingWatcher : IWatcher
    {
        public ChangeKinds Kinds { get; init; } = ChangeKinds.All;

        public int WakeUps { get; private set; }

        public void Wake(WakeUp wakeUp) => WakeUps++;
    }
}
