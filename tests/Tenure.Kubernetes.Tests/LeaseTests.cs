using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Contract;
using Tenure.Kubernetes.Tests.Servers;

namespace Tenure.Kubernetes.Tests;

/// <summary>What one campaign does with the Lease, request by request, and what it makes of one that somebody else has written.</summary>
public sealed class LeaseTests(SharedApiServer shared) : ElectionTestBase, IClassFixture<SharedApiServer>
{
    /// <summary>There is one attempt at each thing here, and a busy machine needs its time for it.</summary>
    private static readonly TimeSpan LongAttemptTimeout = TimeSpan.FromSeconds(30);

    private readonly List<ServiceProvider> _services = [];

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        foreach (ServiceProvider services in _services) await services.DisposeAsync();
    }

    [SkippableFact]
    public async Task A_Lease_that_is_taken_renewed_and_released_says_what_client_go_would_say()
    {
        ApiServer server = await shared.Server;
        IElectionSession session = (await BackendAsync()).OpenSession();

        await AcquireAsync(session);
        JsonObject taken = await SpecAsync(server);
        await session.RenewAsync(CancellationToken.None);
        JsonObject renewed = await SpecAsync(server);
        await session.ReleaseAsync(CancellationToken.None);
        JsonObject released = await SpecAsync(server);

        Text(taken, "holderIdentity").ShouldBe("a");
        ((int)taken["leaseDurationSeconds"]!).ShouldBe(2);
        ((int)taken["leaseTransitions"]!).ShouldBe(1);
        Text(taken, "renewTime")!.ShouldMatch(@"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z$");
        Text(taken, "acquireTime").ShouldBe(Text(taken, "renewTime"));
        Text(renewed, "acquireTime").ShouldBe(Text(taken, "acquireTime"));
        Text(renewed, "renewTime").ShouldNotBe(Text(taken, "renewTime"));
        Text(released, "holderIdentity").ShouldBe("");
        ((int)released["leaseDurationSeconds"]!).ShouldBe(1);
        ((int)released["leaseTransitions"]!).ShouldBe(1);
    }

    [SkippableFact]
    public async Task A_token_rises_over_the_deletion_of_the_Lease_although_its_transitions_do_not()
    {
        ApiServer server = await shared.Server;
        IElectionBackend backend = await BackendAsync();
        long first = await AcquireAsync(backend.OpenSession());
        await server.DeleteAsync(Election);

        long second = await AcquireAsync(backend.OpenSession());

        second.ShouldBeGreaterThan(first);
        ((int)(await SpecAsync(server))["leaseTransitions"]!).ShouldBe(1);
    }

    [SkippableFact]
    public async Task An_attempt_whose_response_was_lost_is_made_again_at_once_and_with_a_higher_token()
    {
        IElectionSession session = (await BackendAsync()).OpenSession();
        long first = await AcquireAsync(session);

        (await AcquireAsync(session)).ShouldBeGreaterThan(first);
    }

    [SkippableFact]
    public async Task A_renewal_makes_no_Lease_anew_that_was_deleted()
    {
        ApiServer server = await shared.Server;
        IElectionSession session = (await BackendAsync()).OpenSession();
        await AcquireAsync(session);
        await server.DeleteAsync(Election);

        (await session.RenewAsync(CancellationToken.None)).ShouldBe(TimeSpan.Zero);

        (await server.ReadAsync(Election)).ShouldBeNull();
    }

    [SkippableFact]
    public async Task A_Lease_that_was_deleted_and_made_anew_is_not_renewed_although_it_looks_the_same()
    {
        ApiServer server = await shared.Server;
        IElectionSession session = (await BackendAsync()).OpenSession();
        await AcquireAsync(session);
        await server.DeleteAsync(Election);
        await server.CreateAsync(Election, """{ "holderIdentity": "a", "leaseDurationSeconds": 2 }""");

        (await session.RenewAsync(CancellationToken.None)).ShouldBe(TimeSpan.Zero);
    }

    [SkippableFact]
    public async Task What_others_write_beside_the_lease_stays_and_stops_no_renewal()
    {
        ApiServer server = await shared.Server;
        IElectionSession session = (await BackendAsync()).OpenSession();
        await server.CreateAsync(Election, "{}", """{ "team": "reports" }""");
        await AcquireAsync(session);
        await server.PatchAsync(Election, """{ "metadata": { "labels": { "tier": "one" }, "annotations": { "seen": "yes" } } }""");

        (await session.RenewAsync(CancellationToken.None)).ShouldBe(Lease);
        await session.ReleaseAsync(CancellationToken.None);

        JsonNode metadata = (await server.ReadAsync(Election))!["metadata"]!;
        ((string?)metadata["labels"]?["tier"]).ShouldBe("one");
        ((string?)metadata["annotations"]?["team"]).ShouldBe("reports");
        ((string?)metadata["annotations"]?["seen"]).ShouldBe("yes");
    }

    [SkippableFact]
    public async Task A_release_frees_no_Lease_that_another_has_taken()
    {
        ApiServer server = await shared.Server;
        IElectionBackend backend = await BackendAsync();
        IElectionSession late = backend.OpenSession(), next = backend.OpenSession();
        await AcquireAsync(late);
        await server.PatchAsync(Election, """{ "spec": { "holderIdentity": "" } }""");
        await AcquireAsync(next);

        await late.ReleaseAsync(CancellationToken.None);

        (await next.RenewAsync(CancellationToken.None)).ShouldBe(Lease);
    }

    [SkippableFact]
    public async Task Two_that_call_themselves_the_same_do_not_share_a_lease()
    {
        IElectionSession first = (await BackendAsync()).OpenSession(), second = (await BackendAsync()).OpenSession();
        await AcquireAsync(first);

        (await second.TryAcquireLeaseAsync(CancellationToken.None).WaitAsync(Deadline)).ShouldBeNull("the first has it");

        (await first.RenewAsync(CancellationToken.None)).ShouldBe(Lease);
    }

    [SkippableTheory]
    [InlineData("{}")]
    [InlineData("""{ "holderIdentity": "", "leaseDurationSeconds": 3600 }""")]
    [InlineData("""{ "leaseTransitions": 2147483647 }""")]
    public async Task A_Lease_that_nobody_holds_is_taken_however_it_was_written(string spec)
    {
        await (await shared.Server).CreateAsync(Election, spec);

        (await AcquireAsync((await BackendAsync()).OpenSession())).ShouldBePositive();
    }

    [SkippableTheory]
    [InlineData("""{ "holderIdentity": "x" }""")]
    [InlineData("""{ "holderIdentity": "x", "leaseDurationSeconds": 2, "renewTime": "1970-01-01T00:00:00.000000Z" }""")]
    [InlineData("""{ "holderIdentity": "x", "leaseDurationSeconds": 2, "renewTime": "2199-01-01T00:00:00.000000Z" }""")]
    public async Task A_holder_is_waited_for_as_long_as_it_says_by_our_clock_whatever_its_own_says(string spec)
    {
        await (await shared.Server).CreateAsync(Election, spec);
        IElectionBackend backend = await BackendAsync();
        IElectionSession session = backend.OpenSession();

        (await backend.GetLeaderAsync(CancellationToken.None)).ShouldBe(new LeaderInfo("x", 0));
        using CancellationTokenSource early = new(TimeSpan.FromSeconds(1.9)); // Begun after the first read, so it is over before the lease.
        while (await session.TryAcquireLeaseAsync(CancellationToken.None).WaitAsync(Deadline) is null)
        {
            // It was not over yet.
        }

        early.IsCancellationRequested.ShouldBeTrue("the holder's time was not over");
    }

    [SkippableFact]
    public async Task A_token_goes_on_above_the_one_that_the_Lease_brought_along()
    {
        long brought = 1L << 60;
        await (await shared.Server).CreateAsync(Election, "{}", $$"""{ "tenure/token": "{{brought}}" }""");

        (await AcquireAsync((await BackendAsync()).OpenSession())).ShouldBe(brought + 1);
    }

    [SkippableTheory]
    [InlineData("many")]
    [InlineData("-1")]
    [InlineData("9223372036854775807")]
    public async Task A_token_that_can_have_no_successor_is_reported_and_left_as_it_is(string token)
    {
        ApiServer server = await shared.Server;
        await server.CreateAsync(Election, "{}", $$"""{ "tenure/token": "{{token}}" }""");

        LeaderElectionException refused =
            await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(Candidate(new KubernetesCoordinator(server), "a")));

        refused.Message.ShouldContain(
            $"leases \"{Election}\" in the namespace \"default\" has the annotation tenure/token '{token}', but it must be a number");
        ((string?)(await server.ReadAsync(Election))!["metadata"]!["annotations"]!["tenure/token"]).ShouldBe(token);
    }

    [SkippableFact]
    public async Task A_leader_that_is_not_of_Tenure_is_shown_without_a_token()
    {
        ApiServer server = await shared.Server;
        IElectionBackend backend = await BackendAsync();
        await AcquireAsync(backend.OpenSession());

        await server.PatchAsync(Election, """{ "spec": { "holderIdentity": "client-go" } }""");

        (await backend.GetLeaderAsync(CancellationToken.None)).ShouldBe(new LeaderInfo("client-go", 0));
    }

    [SkippableFact]
    public async Task The_command_reads_a_Lease_whose_name_is_not_that_of_the_election()
    {
        ApiServer server = await shared.Server;
        await server.CreateAsync(Election, """{ "holderIdentity": "client-go", "leaseDurationSeconds": 600 }""");

        CommandOutput leader = await TenureCommand.RunAsync("leader", "other", "--kubeconfig", server.KubeConfig, "--lease-name", Election);

        leader.Text.ShouldStartWith("'client-go' leads 'other'", customMessage: leader.ErrorText);
    }

    /// <summary>The stand-in is so slow that another renewal overtakes each write of the first.</summary>
    [Fact]
    public async Task Renewals_that_overlap_on_a_slow_server_count_for_each_other()
    {
        await using StandInApiServer server = new();
        await server.ServeAsync();
        IElectionSession session = (await BackendAsync(server)).OpenSession();
        await AcquireAsync(session);
        bool isOvertaking = false;
        server.Intercept = async context =>
        {
            if (context.Request.Method != "PUT" || Interlocked.Exchange(ref isOvertaking, true)) return false;
            await session.RenewAsync(CancellationToken.None);
            Volatile.Write(ref isOvertaking, false);
            return false;
        };

        (await session.RenewAsync(CancellationToken.None)).ShouldBe(Lease);
    }

    [SkippableTheory]
    [InlineData("2000-01-01T00:00:00.000000Z")]
    [InlineData("2200-01-01T00:00:00.000000Z")]
    public async Task A_write_from_before_a_renewal_does_not_count_for_it(string time)
    {
        ApiServer server = await shared.Server;
        IElectionSession session = (await BackendAsync()).OpenSession();
        await AcquireAsync(session);
        await server.PatchAsync(Election, $$"""{ "spec": { "renewTime": "{{time}}" } }""");

        (await session.RenewAsync(CancellationToken.None)).ShouldBe(Lease);

        Text(await SpecAsync(server), "renewTime").ShouldNotBe(time);
    }

    private static string? Text(JsonObject spec, string name) => (string?)spec[name];

    private static async Task<long> AcquireAsync(IElectionSession session)
    {
        (await session.TryAcquireLeaseAsync(CancellationToken.None).WaitAsync(Deadline)).ShouldNotBeNull();
        return (await session.StandAsync(CancellationToken.None)).ShouldNotBeNull();
    }

    private async Task<JsonObject> SpecAsync(ApiServer server) => (JsonObject)(await server.ReadAsync(Election))!["spec"]!;

    /// <summary>The backend as the container makes it.</summary>
    private async Task<IElectionBackend> BackendAsync(ApiServer? server = null)
    {
        server ??= await shared.Server;
        ServiceCollection services = new();
        services.AddLeaderElection(Election, options => (options.CandidateId, options.LeaseDuration) = ("a", Lease))
            .UseKubernetes(kubernetes => (kubernetes.KubeConfig, kubernetes.AttemptTimeout) = (server.KubeConfig, LongAttemptTimeout));
        ServiceProvider provider = services.BuildServiceProvider();
        _services.Add(provider);
        return provider.GetRequiredKeyedService<IElectionBackend>(Election);
    }
}
