using System.Text;
using Tenure.Laws;
using Tenure.Node.Watches;
using Tenure.Store;

namespace Tenure.Node.Tests.Watches;

public sealed class WatchStreamTests : IDisposable
{
    private readonly StandInNode _node = new();
    private readonly WatchStream _stream;
    private int _news;

    public WatchStreamTests() => _stream = new WatchStream(_node, () => _news++);

    public void Dispose() => _stream.Dispose();

    [Fact]
    public void A_stream_refuses_watches_beyond_its_memory_until_one_is_cancelled()
    {
        WatchRequest large = new(0, Key(new string('k', 1 << 20)), Revision.None);
        for (int i = 0; i < 127; i++) _stream.Create(large).Single().ShouldBeOfType<WatchCreated>();

        _stream.Create(large).Single().ShouldBeOfType<WatchRefused>().Reason.ShouldBe(WatchRefusal.TooMany);

        _stream.Cancel(0).Single().ShouldBeOfType<WatchCancelled>();
        _stream.Create(large).Single().ShouldBeOfType<WatchCreated>();
    }

    [Fact]
    public void A_watch_sees_what_happens_after_it_was_created()
    {
        _node.Apply(Put("a", "0"));
        Watch("a");
        _node.Apply(Put("a", "1"), Put("b", "1"));
        _node.WakeWatchers();

        Look().ShouldBe(["0: a=1 through 4"]);
        Look().ShouldBeEmpty();
    }

    [Fact]
    public void What_happens_before_the_node_knows_of_the_watch_is_not_missed()
    {
        Say(_stream.Create(new WatchRequest(0, Key("a"), Revision.None)));
        _node.Apply(Put("a", "1"));
        _node.WakeWatchers();
        Look().ShouldBeEmpty();

        _node.Register();
        Look().ShouldBe(["0: a=1 through 2"]);
    }

    [Fact]
    public void A_quiet_watch_outlives_the_compaction_of_what_it_slept_through()
    {
        Watch("a");
        _node.Apply(Put("b", "1"), Put("b", "2"), Put("b", "3"), new CompactCommand(new Revision(4)), Put("a", "1"));
        _node.WakeWatchers();

        Look().ShouldBe(["0: a=1 through 5"]);
    }

    [Fact]
    public void A_watch_that_had_seen_all_learns_what_was_compacted_before_it_could_read()
    {
        Watch("a");
        _node.Apply(Put("a", "1"), Put("a", "2"), Put("a", "3"), new CompactCommand(new Revision(4)));
        _node.WakeWatchers();

        Look().ShouldBe(["0: a=1, a=2, a=3 through 4"]);
        _node.Apply(Put("a", "4"));
        _node.WakeWatchers();
        Look().ShouldBe(["0: a=4 through 5"]);
    }

    [Fact]
    public void What_happened_between_a_compaction_and_the_read_is_not_lost_behind_it()
    {
        Watch("a");
        _node.Apply(Put("a", "1"), Put("a", "2"), new CompactCommand(new Revision(3)), Put("a", "3"));
        _node.WakeWatchers();

        Look().ShouldBe(["0: a=1, a=2 through 3", "0: a=3 through 4"]);
    }

    [Fact]
    public void A_watch_that_lags_behind_a_compaction_ends()
    {
        _node.Apply(Put("a", "1"), Put("a", "2"), Put("a", "3"));
        Say(_stream.Create(new WatchRequest(0, Key("a"), new Revision(2))));
        _node.Apply(new CompactCommand(new Revision(4)));
        _node.Register();

        Look().ShouldBe(["0: compacted at 4"]);
        Look().ShouldBeEmpty();
    }

    [Fact]
    public void Progress_of_the_stream_comes_behind_all_that_happened()
    {
        Watch("a");
        _node.Apply(Put("a", "1"));

        // The watch was not woken yet, and nobody has to wait for that.
        Say(_stream.RespondWithProgress()).ShouldBe(["0: a=1 through 2", "progress 2"]);
    }

    /// <summary>etcd issue 15220: the response overtook the changes of a watch that was still catching up.</summary>
    [Fact]
    public void Progress_does_not_overtake_a_watch_that_is_far_behind()
    {
        _node.Apply([.. Enumerable.Range(0, 2500).Select(number => Put("a", $"{number}"))]);
        Say(_stream.Create(new WatchRequest(0, Key("a"), new Revision(2))));
        Say(_stream.RespondWithProgress()).ShouldBeEmpty("the watch has not begun");
        _node.Register();

        // It begins in the middle of its past, and other keys change before the client has read all of it.
        List<string> said = [];
        foreach (WatchResult answer in _stream.ProcessWoken())
        {
            if (said.Count == 0) _node.Apply(Put("a", "newest"), Put("b", "1"));
            said.AddRange(Say([answer]));
        }

        said[^1].ShouldBe("progress 2503");
        said[^2].ShouldEndWith("a=newest through 2503");
        said.Count(text => text.StartsWith("progress")).ShouldBe(1);
    }

    /// <summary>etcd's Go client goes on from the reported revision after a broken connection, also if that is a step back.</summary>
    [Fact]
    public void Progress_is_not_behind_a_change_that_came_while_it_was_reported()
    {
        Watch("a");
        Watch("b");
        _node.Apply(Put("a", "1"));

        List<string> said = [];
        foreach (WatchResult answer in _stream.RespondWithProgress())
        {
            if (said.Count == 0) _node.Apply(Put("b", "1"), Put("b", "2"), new CompactCommand(new Revision(4)));
            said.AddRange(Say([answer]));
        }

        said.ShouldBe(["0: a=1 through 2", "progress 2"]);
        Look().ShouldBe(["1: b=1, b=2 through 4"]);
    }

    /// <summary>etcd issue 17507: a new watch whose keys do not change kept the whole stream from a response.</summary>
    [Fact]
    public void Progress_is_reported_although_a_new_watch_has_nothing_to_show()
    {
        _node.Apply(Put("b", "1"), Put("b", "2"));
        Say(_stream.Create(new WatchRequest(0, Key("a"), new Revision(2))));
        Say(_stream.RespondWithProgress()).ShouldBeEmpty("the watch has not begun");

        _node.Register();

        Look().ShouldBe(["progress 3"]);
    }

    /// <summary>
    /// etcd issue 20221: a client that had asked for changes from 5 on was told of progress at 1. After the next broken
    /// connection it went on from there, and got changes that it had not asked for.
    /// </summary>
    [Fact]
    public void Progress_is_not_reported_before_the_revision_at_which_a_watch_wants_to_begin()
    {
        Watch("b");
        Say(_stream.Create(new WatchRequest(0, Key("a"), new Revision(5))));
        _node.Register();
        Look().ShouldBeEmpty();
        Say(_stream.RespondWithProgress()).ShouldBeEmpty();

        _node.Apply(Put("a", "2"), Put("a", "3"), Put("a", "4"));
        _node.WakeWatchers();
        Look().ShouldBeEmpty();

        Say(_stream.RespondWithProgress()).ShouldBe(["progress 4"], "the client goes on from 5 then, as it wanted");
        _node.Apply(Put("a", "5"));
        _node.WakeWatchers();
        Look().ShouldBe(["1: a=5 through 5"]);
    }

    [Fact]
    public void A_watch_from_a_negative_revision_is_refused() =>
        _stream.Create(new WatchRequest(0, Key("a"), new Revision(-1))).ShouldHaveSingleItem()
            .ShouldBe(new WatchRefused(WatchRefusal.NegativeRevision, Revision.First));

    [Fact]
    public void Progress_is_not_ahead_of_a_quiet_watch_whose_history_was_compacted()
    {
        Watch("a");
        _node.Apply(Put("b", "1"), Put("b", "2"), new CompactCommand(new Revision(3)), Put("a", "1"));

        Say(_stream.RespondWithProgress()).ShouldBe(["0: a=1 through 4", "progress 4"]);
    }

    [Fact]
    public void A_quiet_watch_learns_how_far_it_has_come_if_it_wants_to()
    {
        Watch("a", wantsProgress: true);
        _node.Apply(Put("b", "1"), Put("b", "2"), new CompactCommand(new Revision(3)));
        _node.WakeWatchers();
        Say(_stream.ReportProgress()).ShouldBe(["0: progress 3"]);

        _node.Apply(Put("a", "1"));
        _node.WakeWatchers();
        Look().ShouldBe(["0: a=1 through 4"]);
        Say(_stream.ReportProgress()).ShouldBeEmpty("it has just heard");
        Say(_stream.ReportProgress()).ShouldBe(["0: progress 4"]);
    }

    [Fact]
    public void A_watch_of_the_future_reports_nothing()
    {
        Say(_stream.Create(new WatchRequest(0, Key("a"), new Revision(100)) { WantsProgress = true }));
        _node.Register();
        Look();

        Say(_stream.ReportProgress()).ShouldBeEmpty();
    }

    [Fact]
    public void A_watch_that_has_ended_says_nothing_and_makes_no_news()
    {
        Watch("a");
        _node.Apply(Put("a", "1"));
        _node.WakeWatchers();
        Say(_stream.Cancel(0)).ShouldBe(["0: cancelled"]);
        _news = 0;

        Look().ShouldBeEmpty();
        _news.ShouldBe(0);
    }

    [Fact]
    public void Only_a_watch_that_is_far_behind_lets_urgent_work_go_first()
    {
        _node.Apply([.. Enumerable.Repeat(Put("b", "1"), 5000), Put("a", "1")]);
        Say(_stream.Create(new WatchRequest(0, Key("a"), new Revision(5000))));
        Say(_stream.Create(new WatchRequest(0, Key("a"), new Revision(2))));
        _node.Register();

        Look().ShouldBe(["0: a=1 through 5002", $"{new LongReadAhead()}", "1: a=1 through 5002"]);
    }

    [Fact]
    public void A_watch_lets_urgent_work_go_first_between_the_blocks_of_a_very_large_revision()
    {
        const int Changes = ChangeScan.MaxEventsScanned + (2 * EventLog.LargeBlock);
        _node.Apply(new TransactionCommand([], [.. Enumerable.Range(1, Changes - 1).Select(key => Put($"b{key}", "")), Put("a", "1")], []));
        Say(_stream.Create(new WatchRequest(0, Key("a"), new Revision(2))));
        _node.Register();

        Look().ShouldBe([.. Enumerable.Repeat($"{new LongReadAhead()}", 3), "0: a=1 through 2"]);
    }

    [Fact]
    public void Progress_is_reported_when_the_watch_that_it_waited_for_is_cancelled()
    {
        Say(_stream.Create(new WatchRequest(0, Key("a"), Revision.First)));
        Say(_stream.RespondWithProgress()).ShouldBeEmpty("the watch has not begun");

        Say(_stream.Cancel(0));

        Look().ShouldBe(["progress 1"]);
    }

    [Fact]
    public void A_large_revision_is_complete_in_a_response_that_begins_just_before_the_end_of_a_read()
    {
        Say(_stream.Create(new WatchRequest(0, KeyRange.All, Revision.None)));
        _node.Register();
        _node.Apply([.. Enumerable.Range(0, 990).Select(i => Put($"a{i}", "")), Put("large", new string('v', 1 << 20))]);
        _node.Apply(new TransactionCommand([], [.. Enumerable.Range(0, 100).Select(i => Put($"b{i}", ""))], []));

        IEnumerable<WatchChanges> responses = _stream.ProcessWoken().OfType<WatchChanges>();

        responses.Select(changes => (changes.Events.Count(), changes.Through.Value)).ShouldBe([(991, 992L), (100, 993L)]);
    }

    [Fact]
    public void A_busy_watch_allocates_little_for_an_event()
    {
        const int watches = 100;
        for (int i = 0; i < watches; i++) Watch("a");

        long allocated = Allocations.Of(() =>
        {
            _node.Apply(Put("a", "1"));
            _node.WakeWatchers();
            _stream.ProcessWoken().Count().ShouldBe(watches);
        });

        (allocated / watches).ShouldBeLessThan(800);
    }

    private void Watch(string key, bool wantsProgress = false)
    {
        Say(_stream.Create(new WatchRequest(0, Key(key), Revision.None) { WantsProgress = wantsProgress })).ShouldHaveSingleItem();
        _node.Register();
        Look().ShouldBeEmpty();
    }

    /// <summary>Looks for as long as there is news.</summary>
    private string[] Look()
    {
        List<string> said = [];
        while (_news > 0)
        {
            _news = 0;
            said.AddRange(Say(_stream.ProcessWoken()));
        }

        return [.. said];
    }

    private static string[] Say(IEnumerable<WatchResult> answers) => [.. answers.Select(answer => answer switch
    {
        WatchCreated created => $"{created.Watch}: created",
        WatchChanges changes => $"{changes.Watch}: {string.Join(", ", changes.Events.Select(Text))} through {changes.Through.Value}",
        WatchCompacted compacted => $"{compacted.Watch}: compacted at {compacted.CompactRevision.Value}",
        WatchCancelled cancelled => $"{cancelled.Watch}: cancelled",
        WatchProgress { Watch: { } watch } progress => $"{watch}: progress {progress.At.Value}",
        WatchProgress progress => $"progress {progress.At.Value}",
        _ => answer.ToString(),
    })];

    private static string Text(WatchEvent happened) =>
        $"{Encoding.UTF8.GetString(happened.Change.Key.Span)}={Encoding.UTF8.GetString(happened.Change.Value.Span)}";

    private static PutCommand Put(string key, string value) => new(Bytes(key), Bytes(value));

    private static KeyRange Key(string key) => KeyRange.Single(Bytes(key));

    private static Bytes Bytes(string text) => new(Encoding.UTF8.GetBytes(text));
}
