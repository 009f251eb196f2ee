using Tenure.Protocols.Leases;

namespace Tenure.Protocols.Tests.Leases;

public sealed class TurnTests
{
    private static readonly TurnTerms Terms = new(AfterOwn: TimeSpan.FromSeconds(4), AfterSuccessor: TimeSpan.FromSeconds(2));

    [Fact]
    public void In_simulated_hours_nobody_who_gave_up_leads_while_a_sound_replica_waits()
    {
        int handovers = 0;
        for (ulong seed = 0; seed < 40; seed++)
        {
            TurnWorld world = new(seed);
            Should.NotThrow(() => world.Run(TimeSpan.FromMinutes(20)), $"seed {seed}");
            handovers += world.Handovers;
        }

        handovers.ShouldBeGreaterThan(400);
    }

    /// <summary>Tests the checker.</summary>
    [Theory]
    [InlineData(0, 3)]
    [InlineData(6, 0)]
    public void With_waits_that_are_too_short_the_simulation_finds_a_wrong_leader(int afterOwn, int afterSuccessor)
    {
        TurnTerms terms = new(TimeSpan.FromSeconds(afterOwn), TimeSpan.FromSeconds(afterSuccessor));

        Should.Throw<ShouldAssertException>(() =>
        {
            for (ulong seed = 0; seed < 40; seed++) new TurnWorld(seed, terms).Run(TimeSpan.FromMinutes(20));
        });
    }

    [Fact]
    public void A_replica_that_keeps_failing_waits_longer_for_a_minute_at_most_and_a_sound_leadership_resets_that()
    {
        Turn turn = new(Terms, isPreferred: false, maxPause: TimeSpan.FromHours(1));

        Enumerable.Range(0, 6).Select(_ => WaitAfter(turn, GiveUp.Failed, worked: 59)).ShouldBe([4, 8, 16, 32, 60, 60]);
        WaitAfter(turn, GiveUp.SteppedDown, worked: 1).ShouldBe(4);
        WaitAfter(turn, reason: null, worked: 1).ShouldBe(0);
        WaitAfter(turn, GiveUp.Failed, worked: 1).ShouldBe(60);
        WaitAfter(turn, GiveUp.Failed, worked: 60).ShouldBe(4);
    }

    [Fact]
    public void A_short_limit_of_the_pause_still_leaves_the_others_their_time()
    {
        Turn turn = new(Terms, isPreferred: false, maxPause: TimeSpan.FromSeconds(1));

        Enumerable.Range(0, 3).Select(_ => WaitAfter(turn, GiveUp.Failed, worked: 1)).ShouldBe([4, 4, 4]);
    }

    [Theory]
    [InlineData(nameof(GiveUp.SteppedDown), false, 1)]
    [InlineData(nameof(GiveUp.SteppedDown), true, 60)]
    [InlineData(nameof(GiveUp.Failed), false, 60)]
    [InlineData(nameof(GiveUp.Finished), false, null)]
    public void It_campaigns_against_its_successor_only_after_a_time(string reason, bool isPreferred, int? due)
    {
        Turn turn = new(Terms, isPreferred, Turn.MaxWait);
        turn.Led(token: 7, Enum.Parse<GiveUp>(reason), TimeSpan.Zero, At(0));
        turn.Saw(isHeld: false, token: null, At(0));

        turn.Saw(isHeld: true, token: 8, At(1));

        turn.Due.ShouldBe(due is { } seconds ? At(seconds) : MonotonicTime.Never);
    }

    [Fact]
    public void The_others_time_begins_when_its_lease_has_gone()
    {
        Turn turn = new(Terms, isPreferred: false, Turn.MaxWait);
        turn.Led(token: 7, GiveUp.SteppedDown, TimeSpan.Zero, At(0));

        turn.Saw(isHeld: true, token: 7, At(0));
        turn.Saw(isHeld: false, token: 7, At(10));
        turn.Saw(isHeld: false, token: 7, At(11));

        turn.Due.ShouldBe(At(14));
    }

    private static MonotonicTime At(int seconds) => MonotonicTime.Zero + TimeSpan.FromSeconds(seconds);

    private static int WaitAfter(Turn turn, GiveUp? reason, int worked)
    {
        turn.Led(token: 1, reason, TimeSpan.FromSeconds(worked), At(0));
        turn.Saw(isHeld: false, token: 1, At(0));
        return (int)(turn.Due - At(0)).TotalSeconds;
    }
}
