using Tenure.Cli.Doctor;
using Tenure.Testing;
using Tenure.Wire.Protos;
using static Tenure.Cli.Tests.Doctor.Seen;

namespace Tenure.Cli.Tests.Doctor;

/// <summary>What servers write is read for what it says, and what cannot be read is missing.</summary>
public sealed class ReadingTests
{
    [Fact]
    public async Task The_pages_of_a_server_that_resets_connections_are_missing()
    {
        using ResettingServer server = new();
        using ServerPages pages = new(new Uri(server.Url), Eventually.Deadline, security: null);

        (await pages.ReadAsync("/metrics", default)).Value.ShouldBeNull();
        await Should.NotThrowAsync(pages.IdentifyOtherServerAsync(default));
    }

    [Fact]
    public void Metrics_are_read()
    {
        Metrics metrics = Metrics.Read("""
            # HELP a It has a text.
            # TYPE a gauge
            a 2.5e+09
            b{x="1 2",y="3"} 7
            not a number
            {} 1
            c_bucket{To="x",le="0.1"} 1
            c_bucket{To="x",le="+Inf"} 1
            c_bucket{To="y",le="0.1"} 10
            c_bucket{To="y",le="0.2"} 50
            c_bucket{To="y",le="+Inf"} 100
            """);

        metrics["a"].ShouldBe(2.5e9);
        metrics["b"].ShouldBe(7);
        metrics["not a"].ShouldBeNull();
        metrics.SlowestHundredth("c", min: 1).ShouldBe(TimeSpan.FromSeconds(0.2));
        metrics.SlowestHundredth("c", min: 101).ShouldBeNull();
        metrics.SlowestHundredth("d", min: 1).ShouldBeNull();
    }

    [Theory]
    [InlineData("""{"cmdline": ["etcd", "--heartbeat-interval=50", "-election-timeout", "500"]}""", 50, 500, true)]
    [InlineData("""{"cmdline": ["etcd", "--election-timeout", "500"]}""", 100, 500, false)]
    [InlineData("""{"cmdline": ["etcd", "--election-timeout"]}""", 100, 1000, false)]
    [InlineData("""{"cmdline": 5}""", 100, 1000, false)]
    [InlineData("[]", 100, 1000, false)]
    [InlineData("404 page not found", 100, 1000, false)]
    public void Timeouts_are_read_from_the_command_line_of_the_server(string page, int heartbeat, int election, bool isTold) =>
        ServerTiming.Read(page).ShouldBe(new ServerTiming(Milliseconds(heartbeat), Milliseconds(election), isTold));

    [Fact]
    public void More_samples_make_the_offset_of_a_clock_more_exact()
    {
        ClockOffset first = ClockOffset.Of(Now.AddSeconds(5), sent: Now, received: Now.AddSeconds(0.25));
        ClockOffset second = ClockOffset.Of(Now.AddSeconds(7), sent: Now.AddSeconds(1), received: Now.AddSeconds(1.25));

        first.ShouldBe(new ClockOffset(TimeSpan.FromSeconds(4.75), TimeSpan.FromSeconds(7)));
        first.And(second).ShouldBe(new ClockOffset(TimeSpan.FromSeconds(5.75), TimeSpan.FromSeconds(7)));
        first.And(default).ShouldBe(default); // Somebody has set the clock in between.
    }

    [Fact]
    public void Elections_are_found_among_other_keys()
    {
        KeyValue[] keys =
        [
            Key("config/abc"), Key("jobs/2024", lease: 5), Key("plain"),
            Key("a/b/5-1", lease: 5, created: 9), Key("a/b/6", lease: 6, created: 8),
            Key("old/694d81417acc4754", created: 4), Key("orders/5f3a9c0d1e2b3c4d"),
        ];

        IReadOnlyList<FoundElection> found = FoundElection.Among(keys, id => id == 0x694d81417acc4754);

        found.Select(election => $"{election.Name} {election.Leader.Key.ToStringUtf8()} {election.Endless.Count}")
            .ShouldBe(["a/b a/b/6 0", "old old/694d81417acc4754 1"]);
    }
}
