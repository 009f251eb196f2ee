using System.Net;
using Tenure.Takeover;

namespace Tenure.Tests.Takeover;

/// <summary>Which sequences of connections are evidence of a crash, on a stand-in for the network.</summary>
public sealed class CrashDetectorTests
{
    private static readonly BeaconAddress Beacon = new(Guid.NewGuid(), [new IPEndPoint(IPAddress.Loopback, 1)]);

    [Theory]
    [InlineData("own:Closed none:Refused", true)]
    [InlineData("own:Closed none:Closed none:Refused", true)]
    [InlineData("own:Closed own:Closed own:Closed own:Closed none:Refused", true)]
    [InlineData("none:Refused", false)]
    [InlineData("none:Closed", false)]
    [InlineData("own:Failed", false)]
    [InlineData("own:Closed none:Failed", false)]
    [InlineData("other:Closed", false)]
    [InlineData("own:Closed other:Closed", false)]
    public async Task Only_a_refusal_after_the_close_of_a_greeted_connection_is_evidence(string connections, bool isEvidence)
    {
        ScriptedNetwork network = new(connections);

        IPEndPoint? evidence = await new CrashDetector(Beacon, new Runtime(network)).WatchAsync(default);

        (evidence is not null).ShouldBe(isEvidence);
        network.Steps.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_greeting_at_one_address_does_not_make_a_refusal_at_another_evidence()
    {
        BeaconAddress two = Beacon with { Endpoints = [.. Beacon.Endpoints, new IPEndPoint(IPAddress.Loopback, 2)] };

        (await new CrashDetector(two, new Runtime(new("own:Failed none:Refused"))).WatchAsync(default)).ShouldBeNull();
        (await new CrashDetector(two, new Runtime(new("none:Refused own:Closed none:Refused"))).WatchAsync(default))
            .ShouldBe(two.Endpoints[1]);
    }

    [Theory]
    [InlineData("none:Refused", true)]
    [InlineData("none:Failed", false)]
    [InlineData("own:Closed", false)]
    [InlineData("none:Closed", false)]
    [InlineData("other:Failed", true)]
    public async Task Only_another_refusal_or_a_new_process_confirms_old_evidence(string connection, bool isConfirmed) =>
        (await new CrashDetector(Beacon, new Runtime(new(connection))).IsStillGoneAsync(Beacon.Endpoints[0], default))
            .ShouldBe(isConfirmed);

    private sealed class Runtime(ScriptedNetwork network) : ElectionRuntime(TimeProvider.System, TaskScheduler.Default, Random.Shared)
    {
        public override IBeaconNetwork Beacons => network;
    }

    /// <param name="script">For each connection, whose greeting arrives and how it ends.</param>
    private sealed class ScriptedNetwork(string script) : IBeaconNetwork
    {
        public Queue<string> Steps { get; } = new(script.Split(' '));

        public BeaconAddress Listen(IPEndPoint? endpoint) => throw new NotSupportedException();

        public int CountWatchers(BeaconAddress own) => throw new NotSupportedException();

        public Task<ConnectionEnd> ConnectAsync(IPEndPoint endpoint, Action<Guid> greeted, CancellationToken cancellationToken)
        {
            string[] step = Steps.Dequeue().Split(':');
            if (step[0] != "none") greeted(step[0] == "own" ? Beacon.Id : Guid.NewGuid());
            return Task.FromResult(Enum.Parse<ConnectionEnd>(step[1]));
        }
    }
}
