using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Tenure.Groups;
using Tenure.Protocols.Groups;
using Tenure.Tests.Hosting;

namespace Tenure.Tests.Groups;

[Collection(nameof(Environment.ExitCode))] // With GroupHostTests, whose group has the same name in the gauges.
public sealed class NameHealthTests
{
    [Fact]
    public async Task Everybody_reports_a_name_that_only_a_drained_member_lists()
    {
        await using GroupHosts hosts = new() { Lease = TimeSpan.FromSeconds(2) };
        GroupHost gateway = await hosts.StartAsync(builder => builder.ObserveGroup());
        GroupHost blue = await StartAsync(hosts, ["acme"]);
        GroupHost green = await StartAsync(hosts, ["acme", "globex"], isDrained: true);
        GroupHost[] all = [gateway, blue, green];

        foreach (GroupHost host in all)
            await host.HealthAsync(HealthStatus.Degraded, "1 name runs nowhere: 'globex'");
        await blue.HealthAsync(HealthStatus.Degraded, "its list lacks at least 1 name that other members list");
        await MeasuresAsync(
            (TenureDiagnostics.GroupNamesExpected, 2),
            (TenureDiagnostics.GroupNamesRunning, 1),
            (TenureDiagnostics.GroupNamesMissing, 1));
        green.Group.ResumeSelf();

        await gateway.HealthAsync(HealthStatus.Healthy, "");
        await MeasuresAsync((TenureDiagnostics.GroupNamesRunning, 2), (TenureDiagnostics.GroupNamesMissing, 0));
    }

    [Fact]
    public async Task A_failing_tenant_is_named_and_does_not_count_as_running()
    {
        await using GroupHosts hosts = new();
        hosts.Work = work => work.Partition.Name == "eu/acme" ? throw new InvalidDataException("secret") : work.Lost;

        GroupHost a = await StartAsync(hosts, ["eu/acme", "globex"]);

        await a.HealthAsync(HealthStatus.Degraded, "the work of 'eu/acme' failed with InvalidDataException");
        await MeasuresAsync((TenureDiagnostics.GroupNamesRunning, 1), (TenureDiagnostics.GroupRunning, 1));
    }

    [Fact]
    public async Task A_gateway_shows_the_first_names_that_a_member_reports_as_set_aside()
    {
        await using GroupHosts hosts = new();
        GroupHost gateway = await hosts.StartAsync(builder => builder.ObserveGroup());
        ILeaderElection election = gateway.Host.Get<ILeaderElection>();
        GroupDraft group = new(GroupState.Empty, date: 1);
        group.Join(new(Seat: 0, Token: 1, "stand-in", Guid.NewGuid()), GroupLayout.Names);
        NameSample setAside = NameSample.Of(["a", "b", "c", "d", "e", "f"]);
        MemberReport report = new(0, 1, 1, Listed: 6, IsStale: false, ListSummary.Empty, [], NameSample.None, setAside);

        await new GroupDocument(election).UpdateAsync(_ => group.Build(), CancellationToken.None);
        await new NamesDocument(election)
            .UpdateAsync(seen => seen.State.Next(date: 1) with { Reports = [report] }, CancellationToken.None);

        await gateway.HealthAsync(HealthStatus.Degraded, "crashes have set aside 6 names: 'a', 'b', 'c', 'd', 'e', …");
        await MeasuresAsync((TenureDiagnostics.GroupNamesSetAside, 6), (TenureDiagnostics.GroupNamesExpected, 6));
    }

    private static Task MeasuresAsync(params (string Name, long Value)[] expected) => Eventually.IsTrueAsync(
        $"the gauges have {string.Join(", ", expected)}", () => !expected.Except(GroupHosts.ReadGauges()).Any());

    private static Task<GroupHost> StartAsync(GroupHosts hosts, IEnumerable<string> names, bool isDrained = false) =>
        hosts.StartAsync(builder => builder.RunForEachName((_, _) => Task.FromResult(names), hosts.RunAsync, options =>
        {
            options.SettleTime = TimeSpan.Zero;
            options.NamesInterval = TimeSpan.FromMilliseconds(100);
            options.JoinDrained = isDrained;
        }));
}
