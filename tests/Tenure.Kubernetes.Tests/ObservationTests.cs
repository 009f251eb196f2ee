using Microsoft.Extensions.Logging.Abstractions;

namespace Tenure.Kubernetes.Tests;

/// <summary>The observed-record rule: whose time counts, by whose clock, and from when.</summary>
public sealed class ObservationTests
{
    private static readonly LeaseRecord Held = new("uid", "x", 20, "1970-01-01T00:00:00.000000Z", "1970-01-01T00:00:00.000000Z", 1);

    private readonly Clock _clock = new();
    private readonly LeaseObservation _observation;

    public ObservationTests() =>
        _observation = new LeaseObservation("work", TimeSpan.FromSeconds(5), new(drift: 0.01, _clock), NullLogger.Instance);

    [Fact]
    public void A_record_is_respected_for_the_time_that_its_holder_wrote_and_the_drift() =>
        _observation.Observe(Held).ShouldBe(TimeSpan.FromSeconds(20.2));

    [Theory]
    [InlineData("1970-01-01T00:00:00.000000Z")]
    [InlineData("2199-01-01T00:00:00.000000Z")]
    [InlineData("soon")]
    [InlineData(null)]
    public void The_time_that_another_machine_wrote_says_nothing(string? renewTime) =>
        _observation.Observe(Held with { RenewTime = renewTime }).ShouldBe(TimeSpan.FromSeconds(20.2));

    [Fact]
    public void A_record_that_stays_as_it_is_ends_by_our_own_clock()
    {
        _observation.Observe(Held);

        _clock.Pass(TimeSpan.FromSeconds(20.1));
        _observation.Observe(Held with { }).ShouldBe(TimeSpan.FromSeconds(0.1));
        _clock.Pass(TimeSpan.FromSeconds(0.1));
        _observation.Observe(Held with { }).ShouldBe(TimeSpan.Zero);
    }

    [Fact]
    public void A_wall_clock_that_is_set_ahead_ends_nobody_elses_lease()
    {
        _observation.Observe(Held);

        _clock.Wall += TimeSpan.FromHours(1);

        _observation.Observe(Held).ShouldBe(TimeSpan.FromSeconds(20.2));
    }

    [Fact]
    public void A_record_that_changes_is_respected_anew()
    {
        _observation.Observe(Held);
        _clock.Pass(TimeSpan.FromMinutes(1));

        _observation.Observe(Held with { RenewTime = "1970-01-01T00:00:00.000001Z" })
            .ShouldBe(TimeSpan.FromSeconds(20.2));
        _observation.Observe(Held with { Uid = "another" }).ShouldBe(TimeSpan.FromSeconds(20.2));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(0)]
    [InlineData(-7)]
    public void A_holder_that_wrote_no_duration_is_waited_for_as_one_of_ours(int? seconds) =>
        _observation.Observe(Held with { DurationSeconds = seconds }).ShouldBe(TimeSpan.FromSeconds(5.05));

    [Fact]
    public void Nobody_is_not_waited_for() => _observation.Observe(Held with { Holder = null }).ShouldBe(TimeSpan.Zero);
}
