using Tenure.Contract;
using Tenure.Kubernetes.Tests.Servers;

namespace Tenure.Kubernetes.Tests;

/// <summary>
/// Who waits sees a release at once, whatever becomes of the watch. The leases last longer than a test may, so that
/// nothing else helps.
/// </summary>
[Trait("Category", "Liveness")]
public sealed class WatchTests : ElectionTestBase
{
    private readonly StandInApiServer _server = new();

    protected override TimeSpan Lease => Deadline * 2;

    public override Task InitializeAsync() => _server.ServeAsync();

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task A_watch_that_ends_goes_on_where_it_was()
    {
        Leadership leadership = await LeadAsync();
        Task<Leadership> next = await WaitAsync();

        for (int ended = 1; ended <= 3; ended++)
        {
            int before = CountWatches();
            _server.EndWatches();
            await UntilAsync("both watch again", () => Task.FromResult(CountWatches() >= before + 2));
        }

        await leadership.ResignAsync();
        await (await next.WaitAsync(Deadline)).DisposeAsync();
    }

    [Fact]
    public async Task A_version_that_the_server_has_forgotten_is_given_up_and_the_watch_begins_anew()
    {
        Leadership leadership = await LeadAsync();
        Task<Leadership> next = await WaitAsync();
        List<string?> versions = [];
        _server.Intercept = context =>
        {
            if (context.Request.Query["watch"] == "true") lock (versions) versions.Add(context.Request.Query["resourceVersion"]);
            return Task.FromResult(false);
        };

        _server.Forget();

        await UntilAsync("both have asked for what happened, and then for how it is", () =>
        {
            lock (versions) return Task.FromResult(versions.Count(version => version is null) >= 2);
        });
        lock (versions) versions.ShouldContain(version => version != null);
        await leadership.ResignAsync();
        await (await next.WaitAsync(Deadline)).DisposeAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task What_happens_between_a_read_and_the_beginning_of_the_watch_is_noticed(bool isDeleted)
    {
        await _server.CreateAsync(Election, """{ "holderIdentity": "x", "leaseDurationSeconds": 2147483647 }""");
        TaskCompletionSource over = new(TaskCreationOptions.RunContinuationsAsynchronously);
        int watches = 0;
        _server.Intercept = async context =>
        {
            if (context.Request.Query["watch"] != "true" || watches++ > 0) return false;
            context.Response.OnCompleted(() => Task.FromResult(over.TrySetResult()));
            await (isDeleted ? _server.DeleteAsync(Election) : _server.PatchAsync(Election, """{ "spec": { "holderIdentity": "" } }"""));
            return false;
        };

        // Before the end of the watch, it looks again for no other reason.
        void Configure(KubernetesOptions kubernetes) => kubernetes.PollInterval = TimeSpan.FromHours(1);
        Task<Leadership> campaign = CampaignAsync(Candidate(new KubernetesCoordinator(_server, Configure), "a"));

        (await Task.WhenAny(campaign, over.Task)).ShouldBe(campaign);
        await (await campaign).DisposeAsync();
    }

    [Theory]
    [InlineData("b")]
    [InlineData("a")]
    public async Task A_leadership_that_passed_on_between_two_reads_of_its_leader_is_lost(string next)
    {
        await _server.GrantAsync(["get", "create", "update"]);
        void Configure(KubernetesOptions kubernetes)
        {
            kubernetes.KubeConfig = _server.WriteKubeConfig($"token: {ApiServer.Candidate}");
            kubernetes.PollInterval = TimeSpan.FromMilliseconds(50);
        }

        // The first renewal, which would show it too, comes after the deadline.
        Leadership former = await CampaignAsync(Candidate(new KubernetesCoordinator(_server, Configure), "a", Deadline * 6));
        await _server.PatchAsync(Election, $$"""
            { "metadata": { "annotations": { "tenure/campaign": "{{Guid.Empty:n}} {{next}}" } }, "spec": { "holderIdentity": "{{next}}" } }
            """);

        await LostAsync(former);
    }

    [Fact]
    public async Task A_watch_that_is_forbidden_is_replaced_by_looking()
    {
        await _server.GrantAsync(["get", "create", "update"]);
        void Configure(KubernetesOptions kubernetes)
        {
            kubernetes.KubeConfig = _server.WriteKubeConfig($"token: {ApiServer.Candidate}");
            kubernetes.PollInterval = TimeSpan.FromMilliseconds(50);
        }

        Leadership leadership = await CampaignAsync(Candidate(new KubernetesCoordinator(_server, Configure), "a"));
        Task<Leadership> next = CampaignAsync(Candidate(new KubernetesCoordinator(_server, Configure), "b"));
        await UntilAsync("some looks", () => Task.FromResult(Count("get") > 10));

        await leadership.ResignAsync();

        await (await next.WaitAsync(Deadline)).DisposeAsync();
    }

    [Fact]
    public async Task Who_waits_asks_nothing_while_the_leader_renews()
    {
        LeaderElection leading = Candidate(new KubernetesCoordinator(_server), "a", TimeSpan.FromSeconds(2));
        await using Leadership leadership = await CampaignAsync(leading);
        Task<Leadership> next = CampaignAsync(Candidate(new KubernetesCoordinator(_server), "b"));
        await UntilAsync(
            "both watch, and have read since", () => Task.FromResult(CountWatches() >= 2 && Count("get") >= 6));
        int looks = Count("get");

        for (int renewal = 0; renewal < 4; renewal++) await RenewedAsync(leadership);

        Count("get").ShouldBe(looks);
        next.IsCompleted.ShouldBeFalse();
    }

    private Task<Leadership> LeadAsync() => CampaignAsync(Candidate(new KubernetesCoordinator(_server), "a"));

    /// <summary>One who waits, and watches already.</summary>
    private async Task<Task<Leadership>> WaitAsync()
    {
        int before = CountWatches();
        Task<Leadership> campaign = CampaignAsync(Candidate(new KubernetesCoordinator(_server), "b"));
        await UntilAsync("the leader and the other watch", () => Task.FromResult(CountWatches() >= Math.Max(2, before + 1)));
        return campaign;
    }

    private int CountWatches() => _server.WatchesBegun;

    /// <summary>Counts the requests for the Lease itself. A standby also reads the record of reserves now and then.</summary>
    private int Count(string verb)
    {
        lock (_server.Asked)
        {
            return _server.Asked.Count(asked =>
                asked.StartsWith(verb, StringComparison.Ordinal) && !asked.EndsWith("tenure-reserve", StringComparison.Ordinal));
        }
    }
}
