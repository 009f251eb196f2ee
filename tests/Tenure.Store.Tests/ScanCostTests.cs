using static Tenure.Store.Tests.StoreTestExtensions;

namespace Tenure.Store.Tests;

/// <summary>A read does not visit deleted keys, or keys that it only counts, and still finds what a full scan finds.</summary>
public sealed class ScanCostTests
{
    private const int Keys = 20_000;
    private static readonly KeyRange Queue = KeyRange.Prefix("lock/".B());
    private static readonly RangeQuery Owner = new(Queue) { Order = SortOrder.Ascend, Target = SortTarget.CreateRevision, Limit = 1 };

    [Fact]
    public void A_lock_does_not_visit_its_former_holders()
    {
        StoreMachine machine = Filled();
        long full = machine.Revision();
        machine.Apply(new DeleteRangeCommand(Queue));
        machine.Apply(Put("lock/12345"));

        machine.Range(Owner with { Limit = 0 }).Keys().ShouldBe(["lock/12345"]);
        machine.Apply(Put("lock/5"));

        Read(machine, Owner).ScanCost(Keys).ShouldBeLessThan(100);
        Read(machine, Owner with { Revision = new(full) }).ScanCost(Keys).ShouldBeGreaterThanOrEqualTo(Keys);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_second_reader_relies_on_the_tallies_of_the_first(bool isDeleted)
    {
        StoreMachine machine = Filled();
        if (isDeleted) machine.Apply(new DeleteRangeCommand(Queue));
        RangeQuery page = new(Queue) { Limit = 10 };
        long count = machine.Range(page).Count;
        count.ShouldBe(isDeleted ? 0 : Keys);

        // A reader that visits one of these keys fails.
        foreach (TreeLeaf<Bytes, KeyHistory> leaf in Leaves(Read(machine, page).Keyspace.Keys.Root).Skip(2)) Array.Clear(leaf.Values);

        machine.Range(page).Count.ShouldBe(count);
    }

    [Fact]
    public void A_reader_tallies_nothing_outside_its_range()
    {
        StoreMachine machine = Filled();
        machine.Apply(new DeleteRangeCommand(Queue));
        RangeQuery few = new("lock/00100".To("lock/00200"));

        machine.Range(few);
        machine.Range(few with { CountOnly = true });

        Bytes last = Leaves(Read(machine, few).Keyspace.Keys.Root).Last(leaf => leaf.Tally is not null).LastKey;
        few.Range.Contains(last).ShouldBeTrue($"{last}");
    }

    [Fact]
    public void Scans_and_counts_find_what_searches_find_in_each_version_also_between_the_writes_of_one_batch()
    {
        Random random = new(1);
        StoreState state = StoreRoot.Empty.Thaw();
        CompactionSweep sweep = new(state);
        Bytes[] keys = [.. Enumerable.Range(0, 3000).Select(i => $"{i:D4}".B())];
        List<Keyspace> versions = [];
        for (int step = 0; step < 600; step++)
        {
            int first = random.Next(keys.Length);
            int last = random.Next(first, Math.Min(keys.Length, first + (1 << random.Next(13))));
            if (random.Next(2) == 0) state.Delete(new(keys[first], keys[last]));
            else Array.ForEach(keys[first..last], key => state.Put(new(key, key)));
            state.EndCommand();
            if (random.Next(50) == 0)
            {
                state.CompactRevision = state.Visible;
                sweep.Start();
            }

            sweep.Advance(500);
            if (random.Next(5) == 0) versions.Add(state.Freeze());
            Check(state.Keyspace, state.Visible);
            if (versions.Count == 0) continue;
            Keyspace old = versions[random.Next(versions.Count)];
            Check(old, new(Math.Max(old.CompactRevision.Value, old.Revision.Value - random.Next(4))));
        }

        void Check(Keyspace keyspace, Revision at)
        {
            KeyRange range = new(keys[random.Next(1000)], keys[random.Next(1000, keys.Length)]);
            KeyValue[] expected = [.. keys.Where(range.Contains).Select(key => keyspace.FindAt(key, at)).OfType<KeyValue>()];
            keyspace.Scan(range, at).SequenceEqual(expected).ShouldBeTrue();
            keyspace.Count(range, at).ShouldBe(expected.Length);
        }
    }

    private static StoreMachine Filled() => With([.. Enumerable.Range(0, Keys).Select(i => $"lock/{i:D5}")]);

    private static DeferredRange Read(StoreMachine machine, RangeQuery query) => machine.Root.Read(query).ShouldBeOfType<DeferredRange>();

    private static IEnumerable<TreeLeaf<Bytes, KeyHistory>> Leaves(TreeNode<Bytes> node) =>
        node is TreeBranch<Bytes> branch ? branch.Children.SelectMany(Leaves) : [(TreeLeaf<Bytes, KeyHistory>)node];
}
