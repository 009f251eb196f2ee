namespace Tenure.Tests.Elections;

public sealed class AttemptTimeoutsTests
{
    private const int Servers = 3;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1), Lease = TimeSpan.FromSeconds(60);

    private readonly ManualTime _time = new();

    [Fact]
    public void A_timeout_grows_only_when_every_server_has_timed_out_and_up_to_what_the_lease_allows()
    {
        AttemptTimeouts timeouts = Create(isFixed: false);

        double[] rounds = [.. Enumerable.Range(0, 7).Select(_ => TimeOutEverywhere(timeouts).TotalSeconds)];

        rounds.ShouldBe([1, 6, 12, 24, 48, 86.4, 86.4], tolerance: 0.001);
        timeouts.Responded(Second / 10);
        timeouts.ForAttempt.ShouldBe(Second);
    }

    [Fact]
    public void A_slow_response_is_remembered_for_a_minute()
    {
        AttemptTimeouts timeouts = Create(isFixed: false);

        timeouts.Responded(Second * 20);
        timeouts.Responded(Second / 10);

        (timeouts.ForRequest, timeouts.ForAttempt).ShouldBe((Second * 40, Second * 80));
        _time.Advance(TimeSpan.FromMinutes(1));
        (timeouts.ForRequest, timeouts.ForAttempt).ShouldBe((Second, Second));
    }

    [Fact]
    public void A_renewal_waits_a_third_of_the_lease_for_the_last_server_and_briefly_for_the_next()
    {
        AttemptTimeouts timeouts = Create(isFixed: false);
        // A server is often slow before it hangs, which must not use up the time for a failover.
        timeouts.Responded(Second * 20);

        timeouts.ForRenewal(Lease, timeouts.ForRequest).ShouldBeInRange(Lease / 3, Lease * 0.4);
        _time.Advance(TimeSpan.FromMinutes(1));
        timeouts.TimedOut(server: 0, Lease / 3);
        timeouts.ForRenewal(Lease, timeouts.ForRequest).ShouldBe(Second);
    }

    [Fact]
    public void A_timeout_that_the_user_has_set_grows_only_for_connecting()
    {
        AttemptTimeouts timeouts = Create(isFixed: true);
        timeouts.ForRenewal(Lease, timeouts.ForRequest).ShouldBe(Second);

        for (int round = 0; round < 5; round++) TimeOutEverywhere(timeouts);

        (timeouts.ForRequest, timeouts.ForAttempt).ShouldBe((Second, Second * 6));
    }

    private static TimeSpan TimeOutEverywhere(AttemptTimeouts timeouts)
    {
        TimeSpan timeout = timeouts.ForAttempt;
        for (int server = 0; server < Servers; server++)
        {
            timeouts.ForAttempt.ShouldBe(timeout);
            timeouts.TimedOut(server, timeout);
            timeouts.TimedOut(server, timeout);
        }

        return timeout;
    }

    private AttemptTimeouts Create(bool isFixed) => new AttemptTimeouts(Second, isFixed, () => Servers, _time).Follow(Lease);
}
