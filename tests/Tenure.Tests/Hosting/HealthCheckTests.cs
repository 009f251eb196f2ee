using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Diagnostics.Metrics;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Tenure.Tests.Elections;

namespace Tenure.Tests.Hosting;

public sealed class HealthCheckTests : IAsyncDisposable
{
    private readonly MemoryBackend _backend = new();
    private readonly ManualTime _time = new();
    private readonly ServiceProvider _services;
    private readonly ILeaderElection _election;

    public HealthCheckTests()
    {
        ServiceCollection services = new();
        services.AddSingleton(ElectionRuntime.Of(_time));
        services.AddKeyedSingleton<IElectionBackend>("work", _backend);
        services.AddLeaderElection("work");
        services.AddHealthChecks().AddLeaderElection("work");
        _services = services.BuildServiceProvider();
        _election = _services.GetRequiredService<ILeaderElection>();
    }

    public ValueTask DisposeAsync() => _services.DisposeAsync();

    [Fact]
    public async Task Whoever_leads_is_healthy_and_so_is_whoever_has_not_begun()
    {
        (await CheckAsync()).ShouldBe((HealthStatus.Healthy, "'work': is not campaigning"));

        Leadership leadership = await _election.CampaignAsync();
        (await CheckAsync()).ShouldBe((HealthStatus.Healthy, "'work': leads with token 1"));

        await leadership.DisposeAsync();
        (await CheckAsync()).ShouldBe((HealthStatus.Healthy, "'work': is not campaigning"));
    }

    [Fact]
    public async Task A_candidate_that_waits_for_its_turn_is_healthy()
    {
        using LeaderElection other =
            new(new("work", new LeaderElectionOptions(), ElectionRuntime.Of(_time), NullLogger.Instance), _backend);
        await using Leadership leadership = await other.CampaignAsync();
        using CancellationTokenSource enough = new();
        Task<Leadership> campaign = _election.CampaignAsync(enough.Token).AsTask();
        await Eventually.IsTrueAsync("it stands", () => _backend.Candidates == 2);

        (await CheckAsync()).ShouldBe((HealthStatus.Healthy, "'work': stands by"));

        await enough.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(campaign);
        (await CheckAsync()).ShouldBe((HealthStatus.Healthy, "'work': is not campaigning"));
    }

    [Fact]
    public async Task A_candidate_that_cannot_reach_the_service_is_degraded_until_it_can()
    {
        _backend.Failure = MemoryBackend.Unreachable;
        Task<Leadership> campaign = _election.CampaignAsync().AsTask();
        await Eventually.IsTrueAsync("it has failed once", () => Status() == HealthStatus.Degraded);
        (await CheckAsync()).Text.ShouldBe("'work': stands by; unreachable");

        _backend.Failure = null;
        await Eventually.IsTrueAsync("it leads", () =>
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            return campaign.IsCompleted;
        });
        (await CheckAsync()).Status.ShouldBe(HealthStatus.Healthy);
        await (await campaign).DisposeAsync();
    }

    [Fact]
    public async Task A_candidate_that_can_never_lead_is_unhealthy()
    {
        _backend.Failure = new LeaderElectionException("no permission", isTransient: false);
        await Should.ThrowAsync<LeaderElectionException>(_election.CampaignAsync().AsTask());

        (await CheckAsync()).ShouldBe((HealthStatus.Unhealthy, "'work': is not campaigning; no permission"));
    }

    [Theory]
    [InlineData(false, false, "election-work")]
    [InlineData(false, true, "election-work")]
    [InlineData(true, false, "leader")]
    [InlineData(true, true, "leader")]
    public async Task An_election_has_one_check_and_one_meter_whatever_the_program_adds(bool hasOwnCheck, bool hasCall, string check)
    {
        ServiceCollection services = new();
        services.AddLeaderElection("work").UseInMemory();
        if (hasOwnCheck) services.AddHealthChecks().AddLeaderElection("work", name: "leader");
        if (hasCall) services.AddTenureDiagnostics();
        await using ServiceProvider host = services.BuildServiceProvider();

        (await host.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries.Keys.ShouldBe([check]);
        host.GetRequiredService<IOptions<MetricsOptions>>().Value.Rules.Select(rule => rule.MeterName)
            .ShouldBe([TenureDiagnostics.MeterName]);
    }

    private HealthStatus Status() => CheckAsync().GetAwaiter().GetResult().Status;

    private async Task<(HealthStatus Status, string? Text)> CheckAsync()
    {
        HealthReport report = await _services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        HealthReportEntry entry = report.Entries["election-work"];
        return (entry.Status, entry.Description);
    }
}
