using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Tenure.Tests.Groups;

[Collection(nameof(Environment.ExitCode))] // With GroupHostTests, whose group has the same name in the gauges.
public sealed class GatewayHealthTests
{
    [Fact]
    public async Task A_gateway_reports_a_group_that_is_new_or_drained_or_left()
    {
        await using GroupHosts hosts = new();
        GroupHost gateway = await hosts.StartAsync(builder => builder.ObserveGroup());
        await gateway.HealthAsync(HealthStatus.Degraded, "no member has ever joined");

        GroupHost member = await hosts.StartAsync(
            1, builder => builder.Services.ConfigureAll<GroupOptions>(group => group.JoinDrained = true));
        await gateway.HealthAsync(HealthStatus.Degraded, "all members are drained");
        member.Group.ResumeSelf();
        await gateway.HealthAsync(HealthStatus.Healthy, "observes 1 members");
        await member.Host.StopAsync();

        await gateway.HealthAsync(HealthStatus.Degraded, "no member is left");
    }

    [Fact]
    public async Task A_gateway_reports_dead_members_that_are_still_listed()
    {
        await using GroupHosts hosts = new();
        GroupHost member = await hosts.StartAsync(1);
        GroupHost gateway = await StartQuickGatewayAsync(hosts);
        await hosts.RunsAsync((member, 1));

        member.Link.Fault = LinkFault.RecordFails;
        hosts.Elections.Depose($"orders.seat-{member.Group.Self!.Seat}");

        await gateway.HealthAsync(HealthStatus.Degraded, "seem to be dead, paused or cut off: nobody removes 'm0'");
        member.Link.Fault = LinkFault.None;
        await gateway.HealthAsync(HealthStatus.Healthy, "observes 1 members");
    }

    [Fact]
    public async Task A_gateway_reports_an_outage_but_needs_no_permission_for_seats()
    {
        await using GroupHosts hosts = new();
        await hosts.StartAsync(1);
        GroupHost gateway = await StartQuickGatewayAsync(hosts);

        gateway.Link.Fault = LinkFault.CutOff;
        await gateway.HealthAsync(HealthStatus.Degraded, "no route");
        gateway.Link.Fault = LinkFault.SeatsForbidden;

        await hosts.LogsAsync("this observer cannot report dead members: permission denied");
        await gateway.HealthAsync(HealthStatus.Healthy, "observes 1 members");
    }

    /// <summary>A gateway holds no lease. The duration only sets the pace of its polls.</summary>
    private static async Task<GroupHost> StartQuickGatewayAsync(GroupHosts hosts)
    {
        GroupHost gateway = await hosts.StartAsync(
            builder => builder.Configure(options => options.LeaseDuration = TimeSpan.FromSeconds(1)).ObserveGroup());
        await gateway.HealthAsync(HealthStatus.Healthy, "observes 1 members");
        return gateway;
    }
}
