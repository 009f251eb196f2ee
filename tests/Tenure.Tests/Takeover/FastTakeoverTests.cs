using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Tenure.Contract;
using Tenure.InMemory;
using Tenure.Takeover;
using Tenure.Tests.Records;

namespace Tenure.Tests.Takeover;

/// <summary>
/// The fast takeover on real sockets. A beacon lasts as long as its process, so a listener of the test stands in for the
/// leader's. The store never reports a change of the lease, and no test waits for a poll or for the lease.
/// </summary>
[Trait("Category", "Liveness")]
public sealed class FastTakeoverTests : IDisposable
{
    private static readonly IPEndPoint Loopback = new(IPAddress.Loopback, 0);

    private readonly StandInRecord _lease = new();
    private readonly ConcurrentDictionary<string, IVersionedObject> _records = [];
    private readonly List<IDisposable> _owned = [];
    private readonly LineLog _log = new();
    private readonly TcpListener _port = new(Loopback);

    public void Dispose()
    {
        foreach (IDisposable each in _owned) each.Dispose();
        _port.Dispose();
        _log.Dispose();
    }

    [Fact]
    public async Task A_standby_connects_to_the_beacon_that_the_leader_has_published()
    {
        Leadership leadership = await Candidate("a", isFast: true).CampaignAsync();

        Task<Leadership> campaign = Candidate("b", isFast: true).CampaignAsync().AsTask();

        await LoggedAsync($"ready for a fast takeover from 'a' with token {leadership.Token.Number} at 127.0.0.1:");
        campaign.IsCompleted.ShouldBeFalse();
    }

    [Fact]
    public async Task A_close_and_a_refusal_let_the_standby_lead_without_a_poll()
    {
        (Leadership first, Task<Leadership> campaign, Socket connection) = await WatchedLeaderAsync();

        _port.Stop();
        connection.Dispose();

        (await campaign.WaitAsync(Eventually.Deadline)).Token.ShouldBeGreaterThan(first.Token);
        await LoggedAsync($"evicted 'a' with token {first.Token.Number} as crashed");
    }

    [Fact]
    public async Task A_port_that_stays_open_delays_the_takeover_until_it_closes()
    {
        (_, Task<Leadership> campaign, Socket connection) = await WatchedLeaderAsync();

        connection.Dispose();
        using Socket again = await _port.AcceptSocketAsync().WaitAsync(Eventually.Deadline);
        campaign.IsCompleted.ShouldBeFalse();
        _port.Stop();
        again.Close(timeout: 0);

        await campaign.WaitAsync(Eventually.Deadline);
    }

    [Fact]
    public async Task An_eviction_is_retried_when_the_store_is_back()
    {
        (_, Task<Leadership> campaign, Socket connection) = await WatchedLeaderAsync();
        _lease.BeforeRead = () => throw new IOException("the store is down");

        _port.Stop();
        connection.Dispose();
        await LoggedAsync("a request for the fast takeover failed");
        _lease.BeforeRead = () => Task.CompletedTask;

        await campaign.WaitAsync(Eventually.Deadline);
    }

    [Fact]
    public async Task An_eviction_is_given_up_if_the_port_accepts_again_before_the_store_is_back()
    {
        (Leadership first, Task<Leadership> campaign, Socket connection) = await WatchedLeaderAsync();
        using TcpListener reopened = new((IPEndPoint)_port.LocalEndpoint);
        _lease.BeforeRead = () => throw new IOException("the store is down");
        _port.Stop();
        connection.Dispose();
        await LoggedAsync("a request for the fast takeover failed");

        reopened.Start();
        using (await reopened.AcceptSocketAsync().WaitAsync(Eventually.Deadline)) _lease.BeforeRead = () => Task.CompletedTask;

        await Eventually.IsTrueAsync("the standby watches again, or leads", () => reopened.Pending() || campaign.IsCompleted);
        (await Candidate("c", isFast: false).GetLeaderAsync()).ShouldBe(new LeaderInfo("a", first.Token.Number));
    }

    [Fact]
    public async Task A_beacon_that_refuses_from_the_start_is_reported_and_proves_nothing()
    {
        using Socket closed = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(Loopback);
        (Leadership leadership, _) = await PublishAsync((IPEndPoint)closed.LocalEndPoint!);
        LeaderElection standby = Candidate("b", isFast: true);

        _ = standby.CampaignAsync().AsTask();

        await LoggedAsync($"cannot reach the leader 'a' at {closed.LocalEndPoint}, so a takeover from it waits for its lease");
        (await standby.GetLeaderAsync()).ShouldBe(new LeaderInfo("a", leadership.Token.Number));
    }

    /// <summary>The end of a proxy, such as a sidecar, closes the connection and makes the address refuse the next one.</summary>
    [Fact]
    public async Task A_beacon_behind_a_proxy_is_reported_and_not_watched()
    {
        BeaconAddress beacon = TcpBeaconNetwork.Instance.Listen(Loopback);
        using Relay proxy = new(beacon.Endpoints[0].Port);
        await PublishAsync(new IPEndPoint(IPAddress.Loopback, proxy.Port), beacon.Id);

        _ = Candidate("b", isFast: true).CampaignAsync().AsTask();

        await Eventually.IsTrueAsync("the standby reports", () => HasLogged("cannot reach the leader 'a'") || HasLogged("ready for"));
        HasLogged("ready for").ShouldBeFalse();
    }

    [Fact]
    public async Task A_port_that_is_in_use_is_reported_and_the_candidate_leads_without_it()
    {
        _port.Start();

        await Candidate("a", isFast: true, (IPEndPoint)_port.LocalEndpoint).CampaignAsync();

        await LoggedAsync($"no fast takeover, so a takeover waits for the lease: cannot listen on {_port.LocalEndpoint}: ");
    }

    [Fact]
    public async Task Elections_in_memory_open_no_port()
    {
        _port.Start();
        LeaderElectionOptions options = new() { FastTakeover = true, FastTakeoverEndpoint = (IPEndPoint)_port.LocalEndpoint };
        using LeaderElection election = LeaderElection.CreateInMemory("work", new InMemoryElections(), options, loggerFactory: Loggers());

        await election.CampaignAsync();

        await LoggedAsync("leads with token");
        _log.Lines.ShouldNotContain(line => line.Level >= LogLevel.Warning);
    }

    private async Task<(Leadership, Task<Leadership>, Socket)> WatchedLeaderAsync()
    {
        _port.Start();
        (Leadership leadership, Guid id) = await PublishAsync((IPEndPoint)_port.LocalEndpoint);
        Task<Leadership> campaign = Candidate("b", isFast: true).CampaignAsync().AsTask();
        while (true)
        {
            // On a busy machine, the standby may reset the connection before the greeting is sent. It then connects again.
            Socket connection = await _port.AcceptSocketAsync().WaitAsync(Eventually.Deadline);
            _owned.Add(connection);
            connection.Send(TcpBeacon.Greeting(id, connection), SocketFlags.None, out SocketError _);
            await Eventually.IsTrueAsync("the standby is ready", () => HasLogged("ready for a fast takeover") || _port.Pending());
            if (!_port.Pending()) return (leadership, campaign, connection);
        }
    }

    private async Task<(Leadership, Guid)> PublishAsync(IPEndPoint endpoint, Guid? id = null)
    {
        LeaderElection leader = Candidate("a", isFast: false);
        Leadership leadership = await leader.CampaignAsync();
        BeaconRecord record = new(new LeaderInfo("a", leadership.Token.Number), new BeaconAddress(id ?? Guid.NewGuid(), [endpoint]));
        await leader.OpenRecord(BeaconRecord.Key).TryWriteAsync(record.ToBytes(), expected: null, default);
        return (leadership, record.Beacon.Id);
    }

    private LeaderElection Candidate(string id, bool isFast, IPEndPoint? endpoint = null)
    {
        LeaderElection candidate = RecordElection.Create(
            "work",
            name => name == "work" ? _lease : _records.GetOrAdd(name, _ => new InMemoryRecord(name)),
            new RecordElectionOptions { PollInterval = TimeSpan.FromMinutes(5), AttemptTimeout = Eventually.Deadline },
            new LeaderElectionOptions
            {
                CandidateId = id,
                LeaseDuration = TimeSpan.FromMinutes(10),
                FastTakeover = isFast,
                FastTakeoverEndpoint = endpoint ?? Loopback,
            },
            loggerFactory: Loggers());
        _owned.Add(candidate);
        return candidate;
    }

    private LoggerFactory Loggers() => new([_log]);

    private bool HasLogged(string text) => _log.Lines.Any(line => line.Text.Contains(text, StringComparison.Ordinal));

    private Task LoggedAsync(string text) => Eventually.IsTrueAsync($"the log says: {text}", () => HasLogged(text));
}
