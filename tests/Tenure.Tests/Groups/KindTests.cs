using System.Collections.Concurrent;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Tenure.Tests.Hosting;

namespace Tenure.Tests.Groups;

/// <summary>Leaders and members of a group under one name.</summary>
[Collection(nameof(Environment.ExitCode))] // With GroupHostTests, whose group has the same name in the gauges.
[Trait("Category", "Liveness")]
public sealed class KindTests
{
    private const string WaitsForLeader = "waits until no replica runs this name as a leader or a job";
    private const string WaitsForGroup = "stands by; waits until no replica runs this name as a group";

    private readonly ConcurrentQueue<(Leadership Leadership, bool Overlaps)> _led = [];

    [Fact]
    public async Task A_group_starts_after_the_last_standby_has_stopped()
    {
        await using GroupHosts hosts = new();
        GroupHost first = await StartLeaderAsync(hosts);
        await LeadsAsync(first);
        GroupHost member = await hosts.StartAsync(count: 2);
        await member.HealthAsync(HealthStatus.Degraded, WaitsForLeader);
        GroupHost standby = await StartLeaderAsync(hosts);
        await Eventually.IsTrueAsync("the standby stands", () => hosts.Elections.CountCandidates("orders") == 2);

        await first.Host.StopAsync();
        await LeadsAsync(standby);
        hosts.Started.ShouldBeEmpty();
        await standby.Host.StopAsync();

        await hosts.RunsAsync((member, 2));
        await member.HealthAsync(HealthStatus.Healthy, "runs 2 partitions");
    }

    [Fact]
    public async Task A_leader_that_wins_the_name_from_a_running_group_waits_for_its_work_and_then_they_take_turns()
    {
        TaskCompletionSource finish = new();
        await using GroupHosts hosts = new() { Work = work => Task.WhenAll(work.Lost, finish.Task) };
        GroupHost member = await hosts.StartAsync(count: 2);
        await hosts.RunsAsync((member, 2));
        GroupHost leader = await StartLeaderAsync(hosts);
        await leader.HealthAsync(HealthStatus.Degraded, WaitsForGroup);

        hosts.Elections.Depose("orders");

        await hosts.LogsAsync("the work starts after all of its members have stopped");
        await hosts.RunsAsync((member, 0));
        await leader.HealthAsync(HealthStatus.Degraded, WaitsForGroup);
        leader.Host.Get<ILeaderStatus>().IsLeader.ShouldBeFalse();
        finish.SetResult();
        await LeadsAsync(leader);
        await member.HealthAsync(HealthStatus.Degraded, WaitsForLeader);
        await leader.Host.StopAsync();
        await hosts.RunsAsync((member, 2));
    }

    [Fact]
    public async Task The_claim_changes_hands_without_stopping_a_partition()
    {
        await using GroupHosts hosts = new();
        GroupHost holder = await hosts.StartAsync(count: 2);
        await hosts.RunsAsync((holder, 2));
        GroupHost other = await hosts.StartAsync(count: 2);
        await hosts.RunsAsync((holder, 1), (other, 1));
        StartedWork staying = hosts.Running.Single(work => work.Member == other.Name);

        await holder.Host.StopAsync();

        await Eventually.IsTrueAsync("the other member has the claim", async token =>
            (await other.Host.Get<ILeaderElection>().GetLeaderAsync(token))?.CandidateId == $"(group) {other.Name}");
        staying.Leadership.LossReason.ShouldBeNull();
    }

    [Fact]
    public async Task A_member_that_has_not_observed_a_leader_finds_it_before_its_first_work()
    {
        await using GroupHosts hosts = new();
        GroupHost first = await hosts.StartAsync(count: 1);
        await hosts.RunsAsync((first, 1));
        GroupHost second = await hosts.StartAsync(count: 1);
        await second.HealthAsync(HealthStatus.Healthy, "one of 2 members");
        second.Link.Fault = LinkFault.LeadersUnseen;

        await using Leadership leader = await hosts.Elections.TakeOverAsync("orders");

        await second.HealthAsync(HealthStatus.Degraded, WaitsForLeader);
        hosts.Started.ShouldAllBe(work => work.Member == first.Name);
    }

    [Fact]
    public async Task A_leader_removes_a_member_that_is_cut_off()
    {
        await using GroupHosts hosts = new() { Lease = TimeSpan.FromSeconds(4) };
        GroupHost member = await hosts.StartAsync(count: 2);
        await hosts.RunsAsync((member, 2));
        member.Link.Fault = LinkFault.CutOff;

        await LeadsAsync(await StartLeaderAsync(hosts));

        await hosts.LogsAsync("a group runs under this name");
    }

    [Fact]
    public async Task A_group_that_may_not_use_the_election_of_its_name_runs_with_a_warning()
    {
        await using GroupHosts hosts = new() { FirstFault = LinkFault.NameForbidden };

        await hosts.RunsAsync((await hosts.StartAsync(count: 2), 2));

        await hosts.LogsAsync("a leader or a job could run beside the group: permission denied");
    }

    [Fact]
    public async Task A_group_notices_a_leader_after_its_credentials_were_refused_for_a_moment()
    {
        await using GroupHosts hosts = new();
        GroupHost member = await hosts.StartAsync(count: 1);
        await hosts.RunsAsync((member, 1));
        member.Link.Fault = LinkFault.NameForbidden;
        await using Leadership leader = await hosts.Elections.TakeOverAsync("orders");
        await hosts.LogsAsync("permission denied");

        member.Link.Fault = LinkFault.None;

        await hosts.RunsAsync((member, 0));
    }

    [Fact]
    public async Task A_leader_that_can_never_read_records_still_works()
    {
        await using GroupHosts hosts = new() { Lease = TimeSpan.FromSeconds(4), FirstFault = LinkFault.RecordFails };

        await LeadsAsync(await StartLeaderAsync(hosts));

        await hosts.LogsAsync("cannot check for a group of this name");
    }

    private Task<GroupHost> StartLeaderAsync(GroupHosts hosts) => hosts.StartAsync(builder => builder.RunWhileLeader(
        (_, leadership, lost) =>
        {
            _led.Enqueue((leadership, hosts.Started.Any(work => work.Leadership.Remaining > TimeSpan.Zero)));
            return Task.Delay(Timeout.Infinite, lost);
        }));

    private async Task LeadsAsync(GroupHost host)
    {
        await Eventually.IsTrueAsync($"{host.Name} works", () => _led.Any(work => work.Leadership.Token.Holder == host.Name));
        _led.ShouldAllBe(work => !work.Overlaps);
    }
}
