using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Tests.Groups;

/// <summary>What a user reads in the log of a member.</summary>
[Collection(nameof(Environment.ExitCode))] // With GroupHostTests, whose group has the same name in the gauges.
public sealed class GroupLogTests
{
    [Fact]
    public async Task A_missing_fence_is_the_only_error_of_a_host_that_does_not_start()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLeaderElection("orders").UseInMemory()
            .WithFence(_ => FencedDirectory.ForGroup("orders", Path.Combine(Path.GetTempPath(), $"missing-{Guid.NewGuid()}")))
            .RunForEachPartition(1, (_, _, _, _) => Task.CompletedTask);
        IHost host = builder.Build();
        BackgroundService service = host.Services.GetServices<IHostedService>().OfType<BackgroundService>().Single();

        await Should.ThrowAsync<FenceException>(() => host.RunAsync());

        await Task.WhenAny(service.ExecuteTask!).WaitAsync(Eventually.Deadline);
        service.ExecuteTask!.Exception.ShouldBeNull();
    }

    [Fact]
    public async Task No_member_is_called_a_leader_but_a_lost_seat_is_a_warning()
    {
        await using GroupHosts hosts = new();
        GroupHost a = await hosts.StartAsync(1);
        await hosts.RunsAsync((a, 1));

        hosts.Elections.Depose($"orders.seat-{a.Group.Self!.Seat}");

        await hosts.LogsAsync("lost the leadership");
        LevelsOf(hosts, "lost the leadership").ShouldBe([LogLevel.Warning]);
        LevelsOf(hosts, "leads with token").ShouldBeEmpty();
        LevelsOf(hosts, "is campaigning").ShouldBeEmpty();
    }

    [Fact]
    public async Task A_group_of_names_counts_names_and_shows_the_suspicious_ones()
    {
        await using GroupHosts hosts = new();
        string[] names = ["acme"];
        GroupHost a = await StartAsync();
        await hosts.LogsAsync("this member owns 1 of 1 names");
        await a.HealthAsync(HealthStatus.Healthy, "and runs 1 name");

        Volatile.Write(ref names, ["acme", "Acme ", "globex", "initech", "bad\nname"]);
        a.Group.RefreshNames();

        await hosts.LogsAsync("this member owns 4 of 4 names");
        await hosts.LogsAsync("1 in all, the first is 'bad name'");
        await a.HealthAsync(HealthStatus.Degraded, "and runs 4 names; 1 name is not valid");
        await StartAsync();
        await hosts.LogsAsync("this member owns 2 of 4 names");

        Task<GroupHost> StartAsync() => hosts.StartAsync(builder => builder.RunForEachName(
            (_, _) => Task.FromResult(Volatile.Read(ref names).AsEnumerable()), hosts.RunAsync, GroupHosts.Quick));
    }

    private static IEnumerable<LogLevel> LevelsOf(GroupHosts hosts, string words) =>
        hosts.Log.Lines.Where(line => line.Text.Contains(words, StringComparison.Ordinal)).Select(line => line.Level).Distinct();
}
