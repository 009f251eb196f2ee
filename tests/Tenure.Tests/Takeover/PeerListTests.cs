using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Tenure.InMemory;
using Tenure.Jobs;
using Tenure.Records;
using Tenure.Takeover;
using Tenure.Tests.Records;

namespace Tenure.Tests.Takeover;

/// <summary>Replicas watch each other without a campaign. No test waits for a lease.</summary>
[Trait("Category", "Liveness")]
public sealed class PeerListTests : IDisposable
{
    private static readonly IPEndPoint Loopback = new(IPAddress.Loopback, 0);
    private static readonly TimeSpan Lease = TimeSpan.FromMinutes(30);

    private readonly ConcurrentDictionary<string, IVersionedObject> _records = [];
    private readonly List<IDisposable> _owned = [];
    private readonly StandInBeacon _peer = new();

    private PeerDocument List => field ??= new(Candidate("shop"));

    public void Dispose()
    {
        foreach (IDisposable each in _owned) each.Dispose();
        _peer.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_set_takes_over_all_jobs_of_a_peer_that_crashed_before_it_looked(bool isPortReused)
    {
        string[] jobs = ["a", "b", "c"];
        ConcurrentBag<string> ran = [];
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        TenureBuilder shop = builder.Services.AddTenure("shop")
            .WithoutDatabase(election => election.UseRecords((_, name) => Record(name))
                .Configure(options => (options.LeaseDuration, options.FastTakeoverEndpoint) = (Lease, Loopback)))
            .Configure(options => options.ConfigureJobSet(set => set.MaxConcurrentRuns = 1));
        foreach (string job in jobs) shop.AddJob<IServiceProvider>(job, "0 0 29 2 *", (_, lost) => Task.Run(() => ran.Add(job), lost));
        using IHost host = builder.Build();
        await host.StartAsync();
        await ListPeerAsync();
        foreach (string job in jobs) await LeadAsPeerAsync(job);

        await _peer.CrashWhenWatchedAsync();
        using StandInBeacon? restarted = isPortReused ? new(_peer.Address with { Id = Guid.NewGuid() }) : null;
        await PeerIsRemovedAsync();
        foreach (string job in jobs) await host.Services.GetRequiredService<JobSet>().GetJob(job).RunNowAsync();

        await Eventually.IsTrueAsync("all jobs run", () => ran.Count == jobs.Length);
        await host.StopAsync();
    }

    [Fact]
    public async Task All_elections_share_one_connection_which_ends_with_the_last()
    {
        await ListPeerAsync();
        await LeadAsPeerAsync("other");
        LeaderElection listed = Joined(), standby = Candidate("other", Loopback);
        _ = standby.CampaignAsync().AsTask();
        await Candidate("shop", Loopback).CampaignAsync();
        await listed.Peers!.Introduced;

        await Eventually.IsTrueAsync("one connection is open", () => _peer.OpenConnections == 1);
        foreach (IDisposable each in _owned) each.Dispose();
        await Eventually.IsTrueAsync("it is closed", () => _peer.OpenConnections == 0);
    }

    [Fact]
    public async Task A_namesake_of_a_crashed_peer_is_not_evicted_without_its_own_consent()
    {
        await ListPeerAsync();
        LeaderElection standby = Joined();
        await (await LeadAsPeerAsync("shop")).ResignAsync();
        Leadership namesake = await Candidate("shop").CampaignAsync();
        _ = standby.CampaignAsync().AsTask();

        await _peer.CrashWhenWatchedAsync();
        await PeerIsRemovedAsync();

        (await standby.GetLeaderAsync()).ShouldBe(new LeaderInfo("peer", namesake.Token.Number));
    }

    [Fact]
    public async Task A_lease_whose_id_names_the_beacon_needs_no_record_of_the_consent()
    {
        await ListPeerAsync();
        LeaderElection standby = Joined();
        LeaderElectionOptions options = new() { LeaseDuration = Lease, FastTakeover = true };
        using IElectionBackend peer = RecordLeaseStore.Connect(
            new("shop", options, new PeerRuntime(_peer.Address), NullLogger.Instance), Record, new());
        (await peer.OpenSession().TryAcquireLeaseAsync(default)).ShouldNotBeNull();

        await _peer.CrashWhenWatchedAsync();

        await standby.CampaignAsync().AsTask().WaitAsync(Eventually.Deadline);
    }

    [Fact]
    public async Task The_work_starts_after_its_consent_is_stored()
    {
        StandInRecord slow = new() { BeforeRead = () => Task.Delay(500) };
        _records["job.record.tenure-beacon"] = slow;
        using LeaderElection job = Joined().OpenJob("job");

        await job.CampaignAsync();

        slow.Text.ShouldNotBeNull().ShouldContain("\"holder\":\"own\"");
    }

    [Fact]
    public async Task A_crash_ends_the_wait_for_the_end_of_a_short_run()
    {
        await ListPeerAsync();
        PeerList peers = Joined().Peers!;
        await peers.Introduced;
        Task never = new TaskCompletionSource().Task;
        Task forPeer = peers.WaitUnlessCrashedAsync(never, new("peer", 1)), forOther = peers.WaitUnlessCrashedAsync(never, new("other", 1));

        await _peer.CrashWhenWatchedAsync();

        await forPeer.WaitAsync(Eventually.Deadline);
        forOther.IsCompleted.ShouldBeFalse();
    }

    /// <summary>A firewall that begins to reject must not cost the peer each later leadership.</summary>
    [Fact]
    public async Task A_peer_that_restores_its_entry_refutes_the_evidence_and_is_reported_until_it_is_reached()
    {
        await ListPeerAsync();
        LeaderElection standby = Joined();
        await _peer.CrashWhenWatchedAsync();
        await PeerIsRemovedAsync();

        await ListPeerAsync();
        HealthCheckResult health = await WarningsAsync(standby, "beacon_unreachable");
        health.Data["unreachable_beacons"].ShouldBe($"'peer' at {_peer.Address}");
        await LeadAsPeerAsync("shop");
        Task<Leadership> campaign = standby.CampaignAsync().AsTask();
        using StandInBeacon reopened = new(_peer.Address);

        await WarningsAsync(standby, null);
        campaign.IsCompleted.ShouldBeFalse();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task An_unreachable_peer_that_has_left_is_no_longer_reported()
    {
        _peer.Dispose();
        await ListPeerAsync();
        LeaderElection replica = Joined();
        await PeerIsRemovedAsync();
        await ListPeerAsync();
        await WarningsAsync(replica, "beacon_unreachable");

        await PeerIsRemovedAsync();
        await WarningsAsync(replica, null);
    }

    [Fact]
    public async Task A_full_list_of_dead_peers_is_replaced()
    {
        _peer.Dispose();
        string name = PeerEntry.NameOf(new string('<', 200));
        await List.UpdateAsync(_ => Enumerable.Range(0, PeerDocument.MaxEntries).Select(Dead).ToArray(), default);

        LeaderElection replica = Joined();

        await Eventually.IsTrueAsync("one entry is left", async ended => (await List.ReadAsync(ended)).State is [{ Name: "own" }]);
        await WarningsAsync(replica, null);

        PeerEntry Dead(int number) => new(name, Guid.NewGuid(), _peer.Address with { Id = Guid.NewGuid() });
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("null", true)]
    [InlineData("""{"format":1,"peers":[null]}""", true)]
    [InlineData("""{"format":1,"peers":[{"name":"a"}]}""", true)]
    [InlineData("""{"format":2,"peers":7}""", false)]
    public async Task A_damaged_list_is_replaced_and_a_later_format_is_kept(string content, bool isReplaced)
    {
        IVersionedObject record = Candidate("shop").OpenRecord(PeerDocument.Key);
        string? version = await record.TryWriteAsync(Encoding.UTF8.GetBytes(content), expected: null, default);

        LeaderElection replica = Joined();
        await replica.Peers!.Introduced.WaitAsync(Eventually.Deadline);

        ((await record.ReadAsync(default))!.Version != version).ShouldBe(isReplaced);
        await WarningsAsync(replica, isReplaced ? null : "beacon_failing");
    }

    [Fact]
    public async Task The_list_has_format_1()
    {
        Guid id = _peer.Address.Id;
        await List.UpdateAsync(_ => new PeerEntry[] { new("peer", Guid.Empty, _peer.Address) }, default);

        Encoding.UTF8.GetString((await Candidate("shop").OpenRecord("tenure-peers").ReadAsync(default))!.Content.Span).ShouldBe(
            $$"""{"format":1,"peers":[{"name":"peer","nonce":"{{Guid.Empty}}","id":"{{id}}","endpoints":["{{_peer.Address}}"]}]}""");
    }

    [Fact]
    public async Task A_consent_that_cannot_be_stored_is_reported_until_that_of_another_tick_is()
    {
        _records["job.record.tenure-beacon"] = new StandInRecord { BeforeRead = () => throw new UnauthorizedAccessException("denied") };
        LeaderElection set = Joined();
        using (LeaderElection job = set.OpenJob("job"))
        {
            await using Leadership leadership = await job.CampaignAsync();
            (await WarningsAsync(set, "beacon_failing")).Description!.ShouldContain("denied");
        }

        using LeaderElection next = set.OpenJob("next");
        await next.CampaignAsync();

        await WarningsAsync(set, null);
    }

    [Fact]
    public async Task A_list_that_keeps_failing_delays_no_work_and_is_reported_until_it_works()
    {
        StandInRecord list = new() { BeforeRead = () => throw new LeaderElectionException("locked", isTransient: true) };
        _records["shop.record.tenure-peers"] = list;
        using LeaderElection replica = RecordElection.Create(
            "shop", Record, new RecordElectionOptions(),
            new() { LeaseDuration = TimeSpan.FromSeconds(2), FastTakeoverEndpoint = Loopback });

        replica.Peers!.Join();

        await replica.Peers.Introduced.WaitAsync(Eventually.Deadline);
        await WarningsAsync(replica, "beacon_failing");
        list.BeforeRead = () => Task.CompletedTask;
        await WarningsAsync(replica, null);
    }

    [Fact]
    public async Task Without_the_option_no_record_is_opened()
    {
        await Candidate("shop").CampaignAsync();

        _records.Keys.ShouldBe(["shop"]);
    }

    [Fact]
    public async Task The_warm_up_completes_and_leaves_the_election_vacant()
    {
        LeaderElection replica = Joined();

        await TakeoverWarmUp.RunAsync(replica).WaitAsync(Eventually.Deadline);

        (await Record("shop").ReadAsync(default)).ShouldBeNull();
    }

    private static async Task<HealthCheckResult> WarningsAsync(LeaderElection election, string? expected)
    {
        HealthCheckResult health = default;
        await Eventually.IsTrueAsync($"the warnings are '{expected}'", async ended =>
        {
            health = await new LeaderElectionHealthCheck(election).CheckHealthAsync(new(), ended);
            return (string?)health.Data.GetValueOrDefault("warnings") == expected;
        });
        health.Status.ShouldBe(HealthStatus.Healthy, health.Description);
        return health;
    }

    private Task ListPeerAsync() =>
        List.UpdateAsync(seen => seen.State.Append(new("peer", Guid.NewGuid(), _peer.Address)).ToArray(), default);

    private Task PeerIsRemovedAsync() => Eventually.IsTrueAsync(
        "the peer is removed", async ended => (await List.ReadAsync(ended)).State.All(entry => entry.Beacon != _peer.Address));

    private async Task<Leadership> LeadAsPeerAsync(string election)
    {
        LeaderElection candidate = Candidate(election);
        Leadership leadership = await candidate.CampaignAsync();
        BeaconRecord consent = new(new("peer", leadership.Token.Number), _peer.Address);
        await new BeaconDocument(candidate).UpdateAsync(_ => consent, default);
        return leadership;
    }

    private LeaderElection Joined()
    {
        LeaderElection candidate = Candidate("shop", Loopback);
        candidate.Peers!.Join();
        return candidate;
    }

    private LeaderElection Candidate(string election, IPEndPoint? beacon = null)
    {
        LeaderElection candidate = RecordElection.Create(
            election,
            Record,
            new RecordElectionOptions { AttemptTimeout = Eventually.Deadline },
            new() { CandidateId = beacon is null ? "peer" : "own", LeaseDuration = Lease, FastTakeoverEndpoint = beacon });
        _owned.Add(candidate);
        return candidate;
    }

    private IVersionedObject Record(string name) => _records.GetOrAdd(name, _ => new InMemoryRecord(name));

    private sealed class PeerRuntime(BeaconAddress beacon)
        : ElectionRuntime(TimeProvider.System, TaskScheduler.Default, Random.Shared), IBeaconNetwork
    {
        public override IBeaconNetwork Beacons => this;

        public BeaconAddress Listen(IPEndPoint? endpoint) => beacon;

        public int CountWatchers(BeaconAddress own) => throw new NotSupportedException();

        public Task<ConnectionEnd> ConnectAsync(IPEndPoint endpoint, Action<Guid> greeted, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
