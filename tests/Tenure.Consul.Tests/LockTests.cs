using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Contract;
using Tenure.Leases;

namespace Tenure.Consul.Tests;

/// <summary>What one campaign does with the key and its session.</summary>
public sealed class LockTests(SharedConsul shared) : ElectionTestBase, IClassFixture<SharedConsul>
{
    private ServiceProvider? _services;

    private string Key => ConsulCoordinator.KeyOf(Election);

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        if (_services is not null) await _services.DisposeAsync();
    }

    [SkippableFact]
    public async Task An_attempt_that_is_made_again_gets_the_same_token()
    {
        IElectionSession session = (await BackendAsync()).OpenSession();
        (await session.TryAcquireLeaseAsync(CancellationToken.None)).ShouldBe(new LeaseGrant(Lease));
        long? token = await session.StandAsync(CancellationToken.None);

        (await session.TryAcquireLeaseAsync(CancellationToken.None)).ShouldBe(new LeaseGrant(Lease));

        (await session.StandAsync(CancellationToken.None)).ShouldBe(token);
    }

    [SkippableFact]
    public async Task A_session_that_is_gone_is_not_renewed_and_its_release_frees_no_lock_of_another()
    {
        IElectionBackend backend = await BackendAsync();
        IElectionSession late = backend.OpenSession(), next = backend.OpenSession();
        await late.TryAcquireLeaseAsync(CancellationToken.None);
        (await late.RenewAsync(CancellationToken.None)).ShouldBe(new LeaseGrant(Lease));
        await DestroySessionAsync();
        (await late.RenewAsync(CancellationToken.None)).ShouldBe(new LeaseGrant(TimeSpan.Zero));
        await UntilAsync("the next has the lock", async () => await next.TryAcquireLeaseAsync(CancellationToken.None) is not null);

        await late.ReleaseAsync(CancellationToken.None);

        (await FieldAsync("Session")).ShouldNotBeEmpty();
        (await next.StandAsync(CancellationToken.None)).ShouldNotBeNull()
            .ShouldBeGreaterThan((await late.StandAsync(CancellationToken.None))!.Value);
    }

    /// <summary>Otherwise a host without work would take an election in its lock-delay for a new one, and beat the standbys.</summary>
    [SkippableFact]
    public async Task A_free_key_shows_that_the_election_has_had_a_leader()
    {
        IElectionBackend backend = await BackendAsync();
        (await LeaseReading.ReadAsync(backend, default)).WasHeld.ShouldBeFalse();
        await backend.OpenSession().TryAcquireLeaseAsync(default);

        await DestroySessionAsync();

        (await LeaseReading.ReadAsync(backend, default)).ShouldBe(new(Holder: null, TimeSpan.Zero) { WasHeld = true });
    }

    [SkippableFact]
    public async Task A_session_depends_on_its_time_alone()
    {
        await using Leadership leadership = await CampaignAsync(Candidate(await CoordinatorAsync(), "a"));

        string session = await AskAsync(HttpMethod.Get, $"/v1/session/info/{await FieldAsync("Session")}");

        session.ShouldContain("\"NodeChecks\":[]");
        session.ShouldContain("\"TTL\":\"1000ms\"");
        session.ShouldContain("\"Behavior\":\"release\"");
        session.ShouldContain("\"LockDelay\":1000000000");
    }

    [SkippableFact]
    public async Task A_leader_whose_session_is_destroyed_is_notified_and_nobody_follows_before_the_lock_delay_is_over()
    {
        ConsulServer server = await shared.Server;
        TimeSpan lockDelay = TimeSpan.FromSeconds(3);
        ConsulCoordinator coordinator = await CoordinatorAsync(consul => consul.LockDelay = lockDelay);
        Leadership first = await CampaignAsync(Candidate(coordinator, "a", TimeSpan.FromMinutes(2)));
        Task<Leadership> campaign = CampaignAsync(Candidate(coordinator, "b"));

        int created = server.CountRequests("/v1/session/create");
        Stopwatch sinceDestroyed = Stopwatch.StartNew();
        await DestroySessionAsync();
        await LostAsync(first);
        bool wasFirst = !campaign.IsCompleted;
        await using Leadership second = await campaign;

        wasFirst.ShouldBeTrue();
        sinceDestroyed.Elapsed.ShouldBeGreaterThanOrEqualTo(lockDelay);
        first.LossReason.ShouldBe(LossReason.Removed);
        (server.CountRequests("/v1/session/create") - created).ShouldBe(1, "who tries again has a session already");
        second.Token.ShouldBeGreaterThan(first.Token);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_release_is_followed_at_once_whatever_the_lock_delay_is()
    {
        ConsulCoordinator coordinator = await CoordinatorAsync(consul => consul.LockDelay = TimeSpan.FromSeconds(60));
        Leadership first = await CampaignAsync(Candidate(coordinator, "a"));
        Task<Leadership> campaign = CampaignAsync(Candidate(coordinator, "b"));

        await first.ResignAsync();

        await using Leadership second = await campaign.WaitAsync(TimeSpan.FromSeconds(30));
        second.Token.ShouldBeGreaterThan(first.Token);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task An_eviction_has_no_lock_delay()
    {
        ConsulCoordinator coordinator = await CoordinatorAsync(consul => consul.LockDelay = TimeSpan.FromSeconds(60));
        Leadership first = await CampaignAsync(Candidate(coordinator, "a", TimeSpan.FromMinutes(2)));
        LeaderElection standby = Candidate(coordinator, "b");
        Task<Leadership> campaign = CampaignAsync(standby);

        (await standby.Backend.TryEvictAsync(new LeaderInfo("a", first.Token.Number), default)).ShouldBeTrue();

        await using Leadership second = await campaign.WaitAsync(TimeSpan.FromSeconds(45));
        second.Token.ShouldBeGreaterThan(first.Token);
    }

    [SkippableFact]
    public async Task Who_waits_has_no_session_and_who_has_left_none_either()
    {
        ConsulCoordinator coordinator = await CoordinatorAsync();
        Leadership leadership = await CampaignAsync(Candidate(coordinator, "a"));
        using CancellationTokenSource leaves = new();
        Task<Leadership> waiting = Candidate(coordinator, "b").CampaignAsync(leaves.Token).AsTask();

        (await SessionsAsync()).ShouldBe(1);
        await leaves.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(waiting.WaitAsync(Deadline));
        await leadership.ResignAsync();

        (await SessionsAsync()).ShouldBe(0);
        (await FieldAsync("Session")).ShouldBeEmpty();
        (await FieldAsync("Value")).ShouldBeEmpty();
    }

    [SkippableFact]
    public async Task A_token_is_what_it_was_where_somebody_writes_the_value_of_a_key_that_is_locked()
    {
        IElectionBackend backend = await BackendAsync();
        IElectionSession session = backend.OpenSession();
        await session.TryAcquireLeaseAsync(CancellationToken.None);
        long token = (await session.StandAsync(CancellationToken.None)).ShouldNotBeNull();

        await AskAsync(HttpMethod.Put, $"{Key}?flags={KeyFlags.Plain}", "by hand");

        (await session.StandAsync(CancellationToken.None)).ShouldBe(token);
        (await backend.GetLeaderAsync(CancellationToken.None))!.CandidateId.ShouldBe("by hand");
        await session.ReleaseAsync(CancellationToken.None);
        IElectionSession next = backend.OpenSession();
        (await next.TryAcquireLeaseAsync(CancellationToken.None)).ShouldBe(new LeaseGrant(Lease));
        (await next.StandAsync(CancellationToken.None)).ShouldNotBeNull().ShouldBeGreaterThan(token);
    }

    [SkippableTheory]
    [InlineData("..")]
    [InlineData("a/../b//c")]
    [InlineData("100% of what? #1 + \"2\"")]
    [InlineData("выборы/選挙 🗳")]
    public async Task Any_name_of_an_election_is_a_name_here(string name)
    {
        await using ServiceProvider services = await ServicesAsync(name);
        ILeaderElection candidate = services.GetRequiredService<ILeaderElection>();

        await using Leadership leadership = await candidate.CampaignAsync();

        (await candidate.GetLeaderAsync()).ShouldBe(new LeaderInfo("a", leadership.Token.Number));
        (await AskAsync(HttpMethod.Get, "/v1/kv/tenure/elections/?keys")).ShouldContain("\"tenure/elections/");
    }

    private async Task<ConsulCoordinator> CoordinatorAsync(Action<ConsulOptions>? configure = null) => new(await shared.Server, configure);

    /// <summary>The backend as the container makes it.</summary>
    private async Task<IElectionBackend> BackendAsync() =>
        (_services = await ServicesAsync(Election)).GetRequiredKeyedService<IElectionBackend>(Election);

    private async Task<ServiceProvider> ServicesAsync(string election)
    {
        string address = (await shared.Server).Address;
        ServiceCollection services = new();
        services.AddLeaderElection(election, options => (options.CandidateId, options.LeaseDuration) = ("a", Lease)).UseConsul(consul =>
        {
            consul.Addresses.Add(address);
            (consul.SessionTtlMin, consul.LockDelay) = (Lease, TimeSpan.Zero);
        });
        return services.BuildServiceProvider();
    }

    private async Task DestroySessionAsync() => await AskAsync(HttpMethod.Put, $"/v1/session/destroy/{await FieldAsync("Session")}");

    /// <summary>How many sessions the election has.</summary>
    private async Task<int> SessionsAsync() => (await AskAsync(HttpMethod.Get, "/v1/session/list")).Split(Election).Length - 1;

    private async Task<string> FieldAsync(string field) => await (await shared.Server).AskAsync(HttpMethod.Get, Key, "", field);

    private async Task<string> AskAsync(HttpMethod method, string path, string body = "") =>
        await (await shared.Server).AskAsync(method, path, body);
}
