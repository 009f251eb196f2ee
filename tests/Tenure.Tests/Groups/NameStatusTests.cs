using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure.Tests.Groups;

[Collection(nameof(Environment.ExitCode))] // With GroupHostTests, whose group has the same name in the gauges.
public sealed class NameStatusTests
{
    private static readonly string[] Tenants = [.. Enumerable.Range(0, 10).Select(number => $"t{number}")];

    [Fact]
    public async Task A_gateway_sees_the_owner_of_each_name_and_a_failing_name_first()
    {
        await using GroupHosts hosts = new();
        hosts.Work = work => work.Partition.Name == "t7" ? throw new FormatException("secret") : work.Lost;
        GroupHost gateway = await hosts.StartAsync(builder => builder.ObserveGroup());
        (await gateway.Group.GetNamesAsync()).Names.ShouldBeEmpty();
        GroupHost member = await JoinAsync(hosts);

        NamesSnapshot seen = await ShowsAsync(gateway, names => Running(names) == 9 && names.Names[0].Failures > 0);

        seen.Names[0].Name.ShouldBe("t7");
        seen.Names[0].Error.ShouldEndWith(nameof(FormatException));
        seen.Names.Select(name => name.Owner).Distinct().ShouldBe([member.Group.Self]);
        seen.Names[1].Since.ShouldNotBeNull().ShouldBe(DateTimeOffset.UtcNow, Eventually.Deadline);
        seen.UnreportedMembers.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_stall_is_one_failure_before_and_after_its_work_ends()
    {
        TaskCompletionSource release = new();
        await using GroupHosts hosts = new() { Lease = TimeSpan.FromMinutes(10) };
        hosts.Work = work => work.Partition.Name == "t7" && !release.Task.IsCompleted ? release.Task : work.Lost;
        GroupHost member = await JoinAsync(hosts);
        await hosts.RunsAsync((member, 10));

        using Watchdog watchdog = member.Group.FindLeadership("t7")!.StartWatchdog(TimeSpan.FromMilliseconds(1));
        NameStatus stalled = (await ShowsAsync(member, names => names.Names is [{ State: NameState.Stopping }, ..])).Names[0];
        release.SetResult();

        (stalled.Failures, stalled.Error).ShouldBe((1, "Stalled"));
        await Eventually.IsTrueAsync("it runs again", () => member.Group.Member!.Membership!.Overview.Running == 10);
        member.Group.Member!.Membership!.Overview.Entries.Sum(entry => entry.Failures).ShouldBe(1);
    }

    [Fact]
    public async Task No_name_runs_on_a_listed_member_whose_lease_is_over()
    {
        await using GroupHosts hosts = new() { Lease = TimeSpan.FromSeconds(1) };
        GroupHost gateway = await hosts.StartAsync(builder => builder.ObserveGroup());
        GroupHost member = await JoinAsync(hosts);
        await ShowsAsync(gateway, names => Running(names) == 10);

        member.Link.Fault = LinkFault.CutOff;

        await ShowsAsync(gateway, names => names.Names.Count(name => name.State == NameState.Unowned) == 10);
    }

    [Fact]
    public async Task A_forbidden_record_is_one_warning_and_stops_no_work()
    {
        await using GroupHosts hosts = new() { FirstFault = LinkFault.StatusForbidden };
        GroupHost member = await JoinAsync(hosts);

        await hosts.LogsAsync("cannot store the states of its names");
        await hosts.RunsAsync((member, 10));

        (await member.Group.GetNamesAsync()).UnreportedMembers.ShouldBe([member.Group.Self!]);
        hosts.Log.Lines.Where(line => line.Text.Contains("permission denied", StringComparison.Ordinal))
            .ShouldHaveSingleItem().Level.ShouldBe(LogLevel.Warning);
        hosts.Started.Count.ShouldBe(10);
    }

    [Fact]
    public async Task A_group_of_numbered_partitions_has_no_names()
    {
        await using GroupHosts hosts = new();
        GroupHost member = await hosts.StartAsync(2);
        await hosts.RunsAsync((member, 2));

        (await Should.ThrowAsync<LeaderElectionException>(() => member.Group.GetNamesAsync()))
            .Message.ShouldBe("Group 'orders': it has 2 partitions, and no names to show");
    }

    private static int Running(NamesSnapshot names) => names.Names.Count(name => name.State == NameState.Running);

    private static Task<GroupHost> JoinAsync(GroupHosts hosts) => hosts.StartAsync(builder =>
        builder.RunForEachName((_, _) => Task.FromResult(Tenants.AsEnumerable()), hosts.RunAsync, GroupHosts.Quick));

    private static Task<NamesSnapshot> ShowsAsync(GroupHost host, Func<NamesSnapshot, bool> isExpected) =>
        Eventually.HasAsync(
            "the names have their states",
            async over => await host.Group.GetNamesAsync(over) is var names && isExpected(names) ? names : null);
}
