using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Tenure.Contract;
using Tenure.Kubernetes.Tests.Servers;

namespace Tenure.Kubernetes.Tests;

/// <summary>What a server may answer that cannot be asked of the real one, and which of it heals.</summary>
public sealed class ErrorTests : ElectionTestBase
{
    private readonly StandInApiServer _server = new();
    private ServiceProvider? _services;

    public override Task InitializeAsync() => _server.ServeAsync();

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        if (_services is not null) await _services.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Theory]
    [InlineData(429)]
    [InlineData(500)]
    [InlineData(503)]
    [InlineData(504)]
    public async Task What_is_about_the_moment_is_retried(int code)
    {
        int refusals = 3;
        _server.Intercept = async context =>
        {
            if (refusals-- <= 0) return false;
            await new StandInRequest(context).RefuseAsync(code, "Moment", "not now");
            return true;
        };

        await (await CampaignAsync(Candidate(new KubernetesCoordinator(_server), "a"))).DisposeAsync();

        refusals.ShouldBeLessThan(0);
    }

    [Theory]
    [InlineData(400)]
    [InlineData(401)]
    [InlineData(403)]
    [InlineData(405)]
    [InlineData(422)]
    public async Task What_would_come_again_is_reported_at_once(int code)
    {
        _server.Intercept = async context =>
        {
            await new StandInRequest(context).RefuseAsync(code, "Wrong", "never so");
            return true;
        };

        (await RefusedAsync()).ShouldStartWith(
            $"Kubernetes at 127.0.0.1:{new Uri(_server.Address).Port}: GET leases \"{Election}\" in the namespace "
            + $"\"default\": never so ({code} Wrong)");
    }

    /// <summary>A holder of client-go has no token. Only its acquire time tells its leaderships apart.</summary>
    [Theory]
    [InlineData("renewTime", "")]
    [InlineData("acquireTime", "go")]
    public async Task A_refused_deposal_is_repeated_only_for_the_same_leadership(string changed, string holder)
    {
        await _server.CreateAsync(Election, """{"holderIdentity":"go","leaseDurationSeconds":600}""");
        _server.Intercept = async context =>
        {
            if (context.Request.Method != HttpMethods.Put) return false;
            _server.Intercept = null;
            await _server.PatchAsync(Election, $$$"""{"spec":{"{{{changed}}}":"2030-01-01T00:00:00.000000Z"}}""");
            return false;
        };

        (await TenureCommand.RunAsync("resign", Election, "--kubeconfig", _server.KubeConfig, "--namespace", "default")).ShouldSucceed();

        ((string?)(await _server.ReadAsync(Election))!["spec"]!["holderIdentity"]).ShouldBe(holder);
    }

    [Fact]
    public async Task A_server_that_asks_to_be_left_alone_is_left_alone()
    {
        List<long> times = [];
        _server.Intercept = async context =>
        {
            lock (times) times.Add(Environment.TickCount64);
            if (times.Count > 1) return false;
            context.Response.Headers.RetryAfter = "1";
            await new StandInRequest(context).RefuseAsync(429, "TooManyRequests", "too many");
            return true;
        };

        await using (await CampaignAsync(Candidate(new KubernetesCoordinator(_server), "a")))
            (times[1] - times[0]).ShouldBeGreaterThanOrEqualTo(950);
    }

    [Fact]
    public async Task A_server_that_wants_to_be_left_alone_for_longer_than_an_attempt_takes_is_not_asked()
    {
        _server.Intercept = async context =>
        {
            context.Response.Headers.RetryAfter = "30";
            await new StandInRequest(context).RefuseAsync(503, "ServiceUnavailable", "too many");
            return true;
        };
        IElectionSession session = Backend().OpenSession();
        await ErrorAsync(session);

        LeaderElectionException second = await ErrorAsync(session);

        second.Message.ShouldContain("the server asks for a pause of another");
        second.IsTransient.ShouldBeTrue();
        lock (_server.Asked) _server.Asked.Count.ShouldBe(1);
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_pause_that_another_request_was_asked_for_holds_back_no_renewal()
    {
        using LeaderElection candidate = OftenRenewing();
        await using Leadership leadership = await CampaignAsync(candidate);
        Throttle(request => request.Name != Election);

        Task read = candidate.OpenRecord("a").ReadAsync(default);

        (await Should.ThrowAsync<LeaderElectionException>(read)).Message.ShouldContain("the server asks for a pause");
        for (int renewal = 0; renewal < 2; renewal++) await RenewedAsync(leadership).WaitAsync(Deadline / 3);
    }

    [Fact]
    public async Task A_pause_that_a_watch_was_asked_for_holds_back_only_watches()
    {
        LineLog log = new();
        using LeaderElection candidate = OftenRenewing(log);
        Throttle(request => request.IsWatch);
        await using Leadership leadership = await CampaignAsync(candidate);

        await log.WaitForAsync("WatchFailed", "the server asks for a pause");

        await leadership.ResignAsync();
        (await candidate.GetLeaderAsync()).ShouldBeNull();
    }

    [Fact]
    public async Task A_list_may_take_longer_than_a_request_for_one_Lease()
    {
        LeaderElection candidate =
            Candidate(new KubernetesCoordinator(_server, options => options.AttemptTimeout = TimeSpan.FromSeconds(1)), "a");
        await _server.PauseAsync();
        Task list = ScheduledJob.ListAsync(candidate);

        await Should.ThrowAsync<LeaderElectionException>(candidate.GetLeaderAsync().AsTask());
        await _server.ResumeAsync();

        await list;
        lock (_server.Asked) _server.Asked.Count(request => request == "list ").ShouldBe(1);
    }

    [Fact]
    public async Task A_response_that_never_comes_is_a_failure_that_can_heal()
    {
        await _server.PauseAsync();

        LeaderElectionException exception = await ErrorAsync(Backend(TimeSpan.FromMilliseconds(100)).OpenSession());

        exception.Message.ShouldContain("no response within 100 ms");
        exception.IsTransient.ShouldBeTrue();
    }

    [Fact]
    public async Task An_attempt_that_was_carried_out_and_got_no_response_is_recognised_and_released()
    {
        bool isAnswering = false;
        IElectionSession session = Backend(TimeSpan.FromSeconds(1)).OpenSession();
        _server.Intercept = context =>
        {
            // The response goes into a stream that nobody reads.
            if (context.Request.Method == "PUT" && !isAnswering) context.Response.Body = Stream.Null;
            return Task.FromResult(false);
        };
        // On a busy machine an attempt may time out before it came so far.
        await Eventually.IsTrueAsync("an attempt was carried out", async _ =>
        {
            await ErrorAsync(session);
            return (string?)(await _server.ReadAsync(Election))?["spec"]?["holderIdentity"] == "a";
        });
        isAnswering = true;

        await session.ReleaseAsync(CancellationToken.None);

        ((string?)(await _server.ReadAsync(Election))!["spec"]!["holderIdentity"]).ShouldBe("");
    }

    [Theory]
    [InlineData("<html>a wiki</html>", "the response is not JSON, but a Lease was expected")]
    [InlineData("[1, 2]", "the response is not a JSON object, but a Lease was expected")]
    public async Task Another_kind_of_server_is_reported(string answer, string expected)
    {
        _server.Intercept = async context =>
        {
            await context.Response.WriteAsync(answer);
            return true;
        };

        (await RefusedAsync()).ShouldContain(expected);
    }

    [Fact]
    public async Task A_server_that_knows_no_Leases_is_reported()
    {
        _server.Intercept = async context =>
        {
            await new StandInRequest(context).RefuseAsync((int)HttpStatusCode.NotFound, null, "404 page not found");
            return true;
        };

        (await RefusedAsync()).ShouldContain("the server does not know this path; it must be an API server with coordination.k8s.io/v1");
    }

    [Fact]
    public async Task A_version_that_is_no_number_makes_no_token()
    {
        _server.Intercept = async context =>
        {
            await context.Response.WriteAsync("""{ "kind": "Lease", "metadata": { "name": "x", "resourceVersion": "abc" }, "spec": {} }""");
            return true;
        };

        (await RefusedAsync()).ShouldContain("has the resourceVersion 'abc', but it must be a number");
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task Who_starts_before_the_server_leads_once_it_serves()
    {
        await _server.KillAsync();
        Task<Leadership> campaign = CampaignAsync(Candidate(new KubernetesCoordinator(_server), "a"));

        await _server.ServeAsync();

        await (await campaign).DisposeAsync();
    }

    [Fact]
    public async Task A_first_request_that_a_restarted_server_forbids_can_heal_until_the_server_permits_one()
    {
        await _server.GrantAsync(["get"], Election);
        string config = _server.WriteKubeConfig($"token: {ApiServer.Candidate}");
        LeaderElection candidate = Candidate(new KubernetesCoordinator(_server, options => options.KubeConfig = config), "a");
        Task<LeaderElectionException> ReadAsync() =>
            Should.ThrowAsync<LeaderElectionException>(candidate.OpenRecord("a").ReadAsync(default));
        await candidate.GetLeaderAsync();
        await _server.KillAsync();
        await ReadAsync();
        await _server.ServeAsync();

        LeaderElectionException early = await ReadAsync();
        await candidate.GetLeaderAsync();
        LeaderElectionException late = await ReadAsync();

        early.Message.ShouldContain("403");
        (early.IsTransient, late.IsTransient).ShouldBe((true, false));
    }

    private LeaderElection OftenRenewing(LineLog? log = null) => KubernetesElection.Create(
        Election,
        new() { KubeConfig = _server.KubeConfig, AttemptTimeout = Deadline / 6 },
        new() { LeaseDuration = Deadline * 2, RenewInterval = TimeSpan.FromSeconds(0.2) },
        loggerFactory: log);

    private void Throttle(Predicate<StandInRequest> isThrottled) => _server.Intercept = async context =>
    {
        StandInRequest request = new(context);
        if (!isThrottled(request)) return false;
        context.Response.Headers.RetryAfter = "60";
        await request.RefuseAsync(429, "TooManyRequests", "too many");
        return true;
    };

    private async Task<string> RefusedAsync()
    {
        LeaderElectionException refused =
            await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(Candidate(new KubernetesCoordinator(_server), "a")));
        refused.Message.ShouldNotContain('\n');
        return refused.Message;
    }

    private static Task<LeaderElectionException> ErrorAsync(IElectionSession session) =>
        Should.ThrowAsync<LeaderElectionException>(session.TryAcquireLeaseAsync(CancellationToken.None));

    private IElectionBackend Backend(TimeSpan? attemptTimeout = null)
    {
        ServiceCollection services = new();
        services.AddLeaderElection(Election, options => (options.CandidateId, options.LeaseDuration) = ("a", Lease))
            .UseKubernetes(kubernetes =>
                (kubernetes.KubeConfig, kubernetes.AttemptTimeout) = (_server.KubeConfig, attemptTimeout ?? kubernetes.AttemptTimeout));
        _services = services.BuildServiceProvider();
        return _services.GetRequiredKeyedService<IElectionBackend>(Election);
    }
}
