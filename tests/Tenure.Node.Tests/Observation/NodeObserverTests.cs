using Tenure.Node.Observation;
using Tenure.Protocols;
using Tenure.Raft;
using Tenure.Testing;

namespace Tenure.Node.Tests.Observation;

/// <summary>What a member writes into its log explains an incident, and does not fill the disk.</summary>
public sealed class NodeObserverTests
{
    private static readonly NodeOptions Options = new()
    {
        DataDirectory = "nowhere",
        ClusterId = 0xC1,
        Id = new NodeId(1),
        Members = [new Member(new NodeId(1), "n1", ["http://127.0.0.1:1"], [])],
    };

    private readonly SetClock _clock = new();
    private readonly LineLog _log = new();
    private readonly NodeObserver _observer;

    public NodeObserverTests() => _observer = new NodeObserver(Options, _clock, _log);

    private IEnumerable<string> Lines => _log.Lines.Select(line => $"{line.Event.Name}: {line.Text}");

    [Fact]
    public void An_overload_lasts_for_ten_seconds_after_its_last_sign()
    {
        _observer.Report(new CoreIncident(IncidentKind.ChangeRefused, NodeId.None));
        _observer.Overload.ShouldBeNull();

        _observer.Report(new CoreIncident(IncidentKind.MemberLags, NodeId.None));
        _clock.Elapsed = TimeSpan.FromSeconds(9);
        _observer.Overload.ShouldBe(IncidentKind.MemberLags);

        _clock.Elapsed = TimeSpan.FromSeconds(10);
        _observer.Overload.ShouldBeNull();
    }

    [Fact]
    public void A_member_that_was_paused_says_for_how_long()
    {
        Run(after: 0, due: 100);
        Run(after: 5100, due: 100);

        Lines.ShouldBe(["StoodStill: This member was paused for 5100 ms. Its process or its machine was paused, or too busy."]);
        _observer.Incidents.ShouldHaveSingleItem()
            .ShouldBe(new Incident(_clock.GetUtcNow(), IncidentKind.StoodStill, TimeSpan.FromMilliseconds(5100)));
    }

    /// <summary>The followers wait for 300 ms at least, counted from a heartbeat that the leader sent before it stalled.</summary>
    [Fact]
    public void Even_the_shortest_pause_that_can_cost_a_leadership_is_reported()
    {
        Run(after: 0, due: 50);
        Run(after: 260, due: 50);

        Lines.ShouldHaveSingleItem().ShouldStartWith("StoodStill: This member was paused for 260 ms.");
    }

    [Fact]
    public void A_member_that_had_nothing_to_do_was_not_paused()
    {
        Run(after: 0, due: 5000);
        Run(after: 5050, due: 5000);

        Lines.ShouldBeEmpty();
    }

    [Fact]
    public void A_clock_that_is_set_is_reported()
    {
        Run(after: 0, due: 2000);
        _clock.Wall += TimeSpan.FromSeconds(-30);
        Run(after: 1500, due: 2000);

        Lines.ShouldHaveSingleItem().ShouldStartWith("ClockJumped: The clock of this machine jumped by -30000 ms.");
    }

    [Fact]
    public void A_pause_between_the_reads_of_the_two_clocks_is_no_jump()
    {
        Run(after: 0, due: 9000);
        _clock.Elapsed = TimeSpan.FromSeconds(6);
        _observer.Runs(MonotonicTime.Zero + TimeSpan.FromSeconds(2), MonotonicTime.Zero + TimeSpan.FromSeconds(9), Role.Follower);
        Run(after: 8000, due: 9000);

        Lines.ShouldBeEmpty();
    }

    [Fact]
    public void A_disk_that_is_always_slow_gets_one_line_but_each_longer_sync_gets_its_own()
    {
        foreach (int milliseconds in (int[])[20, 150, 160, 170, 290, 400, 5000])
            _observer.Synced(TimeSpan.FromMilliseconds(milliseconds));

        Lines.Select(line => line.Split(' ')[4]).ShouldBe(["150", "400", "5000"]);
        _observer.CountOf(IncidentKind.DiskSlow).ShouldBe(6);
        _observer.Syncs.Cumulated()[^1].ShouldBe(7);
    }

    [Fact]
    public void A_new_role_is_logged_with_its_cause()
    {
        _observer.Became(new RoleChange(Role.Leader, new Term(3), new NodeId(1), RoleCause.Elected, TimeSpan.Zero));

        Lines.ShouldBe(["RoleChanged: This member is Leader in term 3; the leader is 1. Cause: Elected."]);
        _observer.LeaderChanges.ShouldBe(1);
    }

    private void Run(int after, int due)
    {
        _clock.Elapsed = TimeSpan.FromMilliseconds(after);
        _observer.Runs(new MonotonicTime(_clock.Elapsed.Ticks), MonotonicTime.Zero + TimeSpan.FromMilliseconds(due), Role.Follower);
    }

    private sealed class SetClock : TimeProvider
    {
        public DateTimeOffset Wall { get; set; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

        public TimeSpan Elapsed { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override DateTimeOffset GetUtcNow() => Wall + Elapsed;

        public override long GetTimestamp() => Elapsed.Ticks;
    }
}
