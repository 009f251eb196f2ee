namespace Tenure.Store.Tests;

/// <summary>Watches cost their number plus the events, and the indexes that achieve this find what a scan finds.</summary>
public sealed class WatchCostTests
{
    private const int Events = 70_000;
    private const int Watches = 1000;

    [Theory]
    [InlineData("prefixes")]
    [InlineData("keys")]
    [InlineData("filter")]
    public void Watches_that_resume_at_different_places_do_not_read_the_events_of_others(string shape)
    {
        EventLog log = EventLog.Empty.Append([.. Enumerable.Range(0, Events).Select(i => Change($"{i % Watches}/busy/{i}"))]);
        long cost = 0;
        for (int i = 0; i < Watches; i++)
        {
            EventSearch search = shape switch
            {
                "prefixes" => new(log, KeyRange.Prefix($"{i}/quiet/".B()), ChangeKinds.All),
                "keys" => new(log, KeyRange.Single($"{i}/busy/{i + 50_000}".B()), ChangeKinds.All),
                _ => new(log, KeyRange.All, ChangeKinds.Deletions),
            };
            search.Find(i * 7, Events).Count().ShouldBe(shape == "keys" ? 1 : 0);
            cost += search.Cost;
            cost.ShouldBeLessThan((3 * Events) + (500 * Watches));
        }
    }

    [Fact]
    public void A_search_finds_what_a_scan_finds_in_each_version_of_a_log_that_grows_and_is_compacted()
    {
        Random random = new(1);
        List<EventLog> logs = [EventLog.Empty];
        foreach (int count in (int[])[50, 1500, 40_000, 35_000, 31])
        {
            logs.Add(logs[^1].Append([.. Enumerable.Range(0, count).Select(_ => Change($"{random.Next(9999)}", random.Next(9) == 0))]));
            logs.Add(logs[^1].WithoutFirst(random.Next(count / 4)));
        }

        for (int i = 0; i < 400; i++)
        {
            EventLog log = logs[random.Next(logs.Count)];
            KeyRange range = random.Next(4) == 0 ? KeyRange.Single(AnyKey(random)) : AnyRange(random);
            var kinds = (ChangeKinds)random.Next(4);
            int start = random.Next(log.Count);
            int end = random.Next(2) == 0 ? log.Count : random.Next(start, log.Count);

            IEnumerable<int> scanned =
                Enumerable.Range(start, end - start).Where(at => range.Contains(log[at].Key) && kinds.Include(log[at]));
            new EventSearch(log, range, kinds).Find(start, end).SequenceEqual(scanned).ShouldBeTrue($"search {i}");
        }
    }

    [Fact]
    public void A_change_checks_few_of_many_ranges_also_after_most_were_removed()
    {
        RangeTree<int> tree = new();
        tree.Add(KeyRange.All, -1);
        for (int i = 0; i < 5000; i++) tree.Add(KeyRange.Prefix($"{i:D4}/".B()), i);
        for (int i = 0; i < 3000; i++) tree.Remove(KeyRange.Prefix($"{i:D4}/".B()));

        for (int i = 0; i < 5000; i += 50)
        {
            List<int> found = [];
            tree.Find([$"{i:D4}/key".B()], found).ShouldBeLessThan(100);
            found.ShouldBe(i < 3000 ? [-1] : [-1, i]);
        }
    }

    [Fact]
    public void The_tree_finds_exactly_the_overlapping_ranges_that_contain_a_key()
    {
        Random random = new(1);
        RangeTree<KeyRange> tree = new();
        HashSet<KeyRange> ranges = [];
        for (int i = 0; i < 1000; i++)
        {
            KeyRange range = AnyRange(random);
            if (ranges.Add(range)) tree.Add(range, range);
            else if (ranges.Remove(range)) tree.Remove(range);

            Bytes[] keys = [.. Enumerable.Range(0, random.Next(4)).Select(_ => AnyKey(random)).Order()];
            List<KeyRange> found = [];
            tree.Find(keys, found);
            found.ToHashSet().SetEquals(ranges.Where(each => keys.Any(each.Contains))).ShouldBeTrue($"step {i}");
        }
    }

    [Fact]
    public void Many_changes_of_one_key_collect_each_watcher_once()
    {
        WatchIndex<int> index = new();
        index.Add(KeyRange.Single("hot".B()), 1);
        index.Add(KeyRange.All, 2);
        List<int> concerned = [];

        index.Collect(Enumerable.Repeat(Change("hot"), 20_000), concerned);

        concerned.Count.ShouldBe(2);
    }

    private static Bytes AnyKey(Random random) => $"{random.Next(1000, 9999)}"[..random.Next(1, 5)].B();

    private static KeyRange AnyRange(Random random) => random.Next(8) switch
    {
        0 => KeyRange.From(AnyKey(random)),
        1 => new(AnyKey(random), AnyKey(random)),
        _ => KeyRange.Prefix(AnyKey(random)),
    };

    private static KeyValue Change(string key, bool isDeletion = false) =>
        new(key.B(), default, default, default, isDeletion ? 0 : 1, default);
}
