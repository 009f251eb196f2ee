using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Tenure.Tests.Hosting;

namespace Tenure.Tests.Groups;

[Collection(nameof(Environment.ExitCode))] // With GroupHostTests, whose group has the same name in the gauges.
public sealed class JoiningTests
{
    [Fact]
    public async Task A_host_that_still_starts_has_not_joined()
    {
        using IHost host = TestHost.Build(builder => builder.JoinGroup().Services.AddHostedService<EarlyProbe>());

        await host.StartAsync();

        HealthReportEntry health = host.Services.GetServices<IHostedService>().OfType<EarlyProbe>().Single().Health;
        health.Status.ShouldBe(HealthStatus.Degraded);
        health.Description.ShouldBe("'work': is not a member yet; it joins when the host has started");
        await host.StopAsync();
    }

    [Fact]
    public async Task A_replica_is_ready_after_its_join_and_stays_so_in_an_outage()
    {
        await using GroupHosts hosts = new();
        TaskCompletionSource<IEnumerable<string>> list = new();
        GroupHost a = await hosts.StartAsync(
            builder => WithReadiness(builder).RunForEachName((_, _) => list.Task, hosts.RunAsync, GroupHosts.Quick));
        await a.HealthAsync(HealthStatus.Degraded, "it waits for its first list of names");
        (await ReadinessAsync(a)).ShouldBe(HealthStatus.Unhealthy);

        list.SetResult(["acme"]);
        await a.HealthAsync(HealthStatus.Healthy, "runs 1 name");
        (await ReadinessAsync(a)).ShouldBe(HealthStatus.Healthy);
        a.Link.Fault = LinkFault.RecordFails;
        hosts.Elections.Depose($"orders.seat-{a.Group.Self!.Seat}");

        await a.HealthAsync(HealthStatus.Degraded, "it has to join again, because it has lost the lease");
        (await ReadinessAsync(a)).ShouldBe(HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_replica_that_waits_for_a_leader_of_its_name_is_ready()
    {
        await using GroupHosts hosts = new();
        GroupHost leader = await hosts.StartAsync(builder => builder.RunWhileLeader(TestHost.IdleAsync));
        await leader.HealthAsync(HealthStatus.Healthy, "leads with token");

        GroupHost member = await hosts.StartAsync(1, builder => WithReadiness(builder));

        await member.HealthAsync(HealthStatus.Degraded, "waits until no replica runs this name as a leader");
        (await ReadinessAsync(member)).ShouldBe(HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_gateway_is_ready_when_it_has_read_even_an_empty_group()
    {
        await using GroupHosts hosts = new() { FirstFault = LinkFault.CutOff };
        GroupHost gateway = await hosts.StartAsync(builder => WithReadiness(builder).ObserveGroup());
        await gateway.HealthAsync(HealthStatus.Degraded, "it has not read the group yet; no route");
        (await ReadinessAsync(gateway)).ShouldBe(HealthStatus.Unhealthy);

        gateway.Link.Fault = LinkFault.None;

        await hosts.LogsAsync("no member has ever joined");
        (await ReadinessAsync(gateway)).ShouldBe(HealthStatus.Healthy);
    }

    [Fact]
    public async Task The_readiness_of_an_election_that_is_no_group_stops_the_startup()
    {
        using IHost host = TestHost.Build(builder => WithReadiness(builder));

        (await Should.ThrowAsync<OptionsValidationException>(() => host.StartAsync()))
            .Message.ShouldBe("A health check names the group 'work', which this host has not added.");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_drained_replica_runs_nothing_until_it_is_let_in_for_good(bool byOperator)
    {
        await using GroupHosts hosts = new();
        GroupHost a = await StartDrainedAsync(hosts);
        (await JoinedAsync(a)).IsDraining.ShouldBeTrue();
        GroupMember drained = await RejoinAsync(hosts, a);
        drained.IsDraining.ShouldBeTrue();
        await a.HealthAsync(HealthStatus.Degraded, "until it is resumed, and runs 0 partitions; all members are");
        await hosts.LogsAsync("all members are drained");
        (await ReadinessAsync(a)).ShouldBe(HealthStatus.Healthy);

        if (byOperator) await a.Group.ResumeAsync(drained);
        else a.Group.ResumeSelf();

        await hosts.RunsAsync((a, 2));
        (await RejoinAsync(hosts, a)).IsDraining.ShouldBeFalse();
    }

    [Fact]
    public async Task A_replica_that_is_warm_before_its_join_is_never_drained()
    {
        await using GroupHosts hosts = new() { FirstFault = LinkFault.CutOff };
        GroupHost a = await StartDrainedAsync(hosts);

        a.Group.ResumeSelf();
        a.Link.Fault = LinkFault.None;

        await hosts.RunsAsync((a, 2));
        a.Group.Current!.Changes.ShouldAllBe(change => change.Reason != GroupChangeReason.Resumed);
    }

    [Fact]
    public async Task A_replica_that_becomes_warm_in_an_outage_is_let_in_afterwards()
    {
        await using GroupHosts hosts = new();
        GroupHost a = await StartDrainedAsync(hosts);
        await JoinedAsync(a);
        a.Link.Fault = LinkFault.RecordFails;

        a.Group.ResumeSelf();
        await a.HealthAsync(HealthStatus.Degraded, "no route");
        a.Link.Fault = LinkFault.None;

        await hosts.RunsAsync((a, 2));
    }

    [Fact]
    public async Task The_log_and_the_health_check_follow_a_drain_its_end_and_the_stop()
    {
        await using GroupHosts hosts = new();
        (GroupHost a, GroupHost b) = (await hosts.StartAsync(2), await hosts.StartAsync(2));
        await hosts.RunsAsync((a, 1), (b, 1));

        await b.Group.DrainAsync(a.Group.Self!);
        await a.HealthAsync(HealthStatus.Healthy, "is drained, and runs 0 partitions");
        await b.Group.ResumeAsync(a.Group.Self!);
        await hosts.LogsAsync("'m0' was resumed");
        await a.Host.StopAsync();

        await a.HealthAsync(HealthStatus.Degraded, "is no longer a member; the host stops");
        hosts.Log.Lines.Count(line => line.Text.Contains("'m0' was drained", StringComparison.Ordinal)).ShouldBe(1);
    }

    private static LeaderElectionBuilder WithReadiness(LeaderElectionBuilder builder)
    {
        builder.Services.AddHealthChecks().AddGroupReadiness(builder.Name);
        return builder;
    }

    private static async Task<HealthStatus> ReadinessAsync(GroupHost host) =>
        (await host.Host.Get<HealthCheckService>().CheckHealthAsync()).Entries["ready-orders"].Status;

    private static Task<GroupHost> StartDrainedAsync(GroupHosts hosts) => hosts.StartAsync(
        2, builder => WithReadiness(builder).Services.ConfigureAll<GroupOptions>(group => group.JoinDrained = true));

    private static async Task<GroupMember> JoinedAsync(GroupHost host, GroupMember? former = null)
    {
        await Eventually.IsTrueAsync("it has joined", () => host.Group.Self is { } self && !self.Equals(former));
        return host.Group.Self!;
    }

    private static Task<GroupMember> RejoinAsync(GroupHosts hosts, GroupHost host)
    {
        GroupMember former = host.Group.Self!;
        hosts.Elections.Depose($"orders.seat-{former.Seat}");
        return JoinedAsync(host, former);
    }

    private sealed class EarlyProbe(HealthCheckService checks) : IHostedService
    {
        public HealthReportEntry Health { get; private set; }

        public async Task StartAsync(CancellationToken cancellationToken) =>
            Health = (await checks.CheckHealthAsync(cancellationToken)).Entries.Single().Value;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
