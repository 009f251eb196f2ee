using Tenure.Raft;

namespace Tenure.Protocols.Tests.Raft;

public sealed class TimeoutTunerTests
{
    private static readonly NodeId Self = new(1), Leader = new(2), Third = new(3);
    private static readonly TimeoutTuning Limits = TimeoutTuning.Above(Ms(125), Ms(25));

    private readonly TimeoutTuner _tuner = new(Limits, MonotonicTime.Zero);
    private MonotonicTime _now;

    [Theory]
    [InlineData(125, 20)]
    [InlineData(240, 40)]
    [InlineData(500, 1000)]
    [InlineData(2000, 1000, 1000)]
    [InlineData(3000, 1000, 1000, 1000)]
    [InlineData(125, 60_000)]
    public void The_timeout_rises_at_once_but_at_most_fourfold_and_not_for_an_outage(int expected, params int[] delays)
    {
        foreach (int delay in delays) Observe(delay);

        _tuner.Timeout.ShouldBe(Ms(expected));
    }

    [Fact]
    public void The_timeout_falls_slowly_to_the_minimum()
    {
        Run(TimeSpan.FromMinutes(2));
        Observe(83);

        Run(TimeSpan.FromSeconds(10));
        _tuner.Timeout.ShouldBeInRange(Ms(400), Ms(450));
        Run(TimeSpan.FromSeconds(80));
        _tuner.Timeout.ShouldBe(Limits.Min);
    }

    [Fact]
    public void The_delays_of_the_start_are_soon_forgotten()
    {
        Run(Ms(200));
        Observe(50);

        Run(TimeSpan.FromSeconds(1));

        _tuner.Timeout.ShouldBe(Limits.Min);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void A_member_that_makes_promises_does_not_campaign_before_they_end(bool leaseReads, bool holdsVotesBack)
    {
        RaftOptions options = new()
        {
            Id = Self,
            Tuning = Limits,
            ActOnRefusedConnections = false,
            LeaseReads = leaseReads,
            HoldsVotesBack = holdsVotesBack,
        };
        RaftNode node = Start(options);
        node.Tune(Limits.Min, _now);

        Follow(node);

        (node.NextDeadline - _now).ShouldBeGreaterThanOrEqualTo(options.ElectionTimeoutMin);
    }

    [Fact]
    public void A_timeout_that_rises_extends_the_present_wait()
    {
        RaftNode node = Start(new RaftOptions { Id = Self, Tuning = Limits });
        node.Tune(Limits.Min, _now);
        Follow(node);

        node.Tune(Ms(500), _now);

        (node.NextDeadline - _now).ShouldBeInRange(Ms(300), Ms(500));
    }

    private static TimeSpan Ms(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private static RaftNode Start(RaftOptions options) =>
        new(options, default, LogBase.Bootstrap([Self, Leader, Third]), [], seed: 1, MonotonicTime.Zero);

    private void Follow(RaftNode node) =>
        node.Step(new AppendRequest(Leader, Self, new Term(1), LogPosition.Start, [], LogIndex.Zero, 1), _now, new Effects());

    private void Observe(int delay)
    {
        _tuner.Observe(Ms(delay));
        _tuner.Update(_now);
    }

    private void Run(TimeSpan span)
    {
        for (MonotonicTime end = _now + span; _now < end; _tuner.Update(_now)) _now += Ms(25);
    }
}
