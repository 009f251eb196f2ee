using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Tenure.Protocols.Groups;
using Tenure.Tests.Hosting;

namespace Tenure.Tests.Groups;

[Collection(nameof(Environment.ExitCode))] // With GroupHostTests, whose group has the same name in the gauges.
public sealed class NameIsolationTests
{
    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_stuck_name_does_not_keep_a_name_with_the_same_hash()
    {
        string[] pair =
            [.. Enumerable.Range(0, 300).Select(n => $"t{n}").GroupBy(GroupLayout.Names.PartitionOf).First(all => all.Count() == 2)];
        TaskCompletionSource release = new();
        await using GroupHosts hosts = new() { DrainTimeout = TimeSpan.FromMinutes(10) };
        hosts.Work = work => work.Partition.Name == pair[0] && work.Member == "m0" ? release.Task : work.Lost;
        GroupHost a = await StartAsync(hosts, () => pair);
        await hosts.RunsAsync((a, 2));
        GroupHost b = await StartAsync(hosts, () => pair);

        Task stopped = a.Host.StopAsync();
        await hosts.RunsAsync((b, 1));
        stopped.IsCompleted.ShouldBeFalse();
        release.SetResult();
        await hosts.RunsAsync((b, 2));
        await stopped;
        hosts.Overlaps.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_failing_name_keeps_its_token_only_while_a_request_is_open()
    {
        TaskCompletionSource failure = new();
        await using GroupHosts hosts = new() { Work = _ => failure.Task };
        GroupHost a = await StartAsync(hosts, () => ["acme"]);
        await hosts.RunsAsync((a, 1));
        OpenRequests request = a.Group.FindRun("acme")!.TryEnter(Eventually.Deadline)!;
        FencingToken token = request.Leadership.Token;

        failure.SetException(new FormatException());
        await Eventually.IsTrueAsync("the work has restarted twice", () => hosts.Started.Count >= 3);
        hosts.Started.ShouldAllBe(work => work.Leadership.Token == token);
        hosts.Started[0].Leadership.Lost.IsCancellationRequested.ShouldBeTrue();
        request.IsLost.ShouldBeFalse();
        a.Group.FindLeadership("acme")!.Token.ShouldBe(token);

        request.Leave();
        await Eventually.IsTrueAsync("the work has a new token", () => hosts.Started[^1].Leadership.Token.Number > token.Number);
        hosts.Overlaps.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_name_that_hangs_does_not_hide_one_that_fails()
    {
        string[] names = ["stuck", "sound"];
        TaskCompletionSource release = new();
        await using GroupHosts hosts = new() { DrainTimeout = TimeSpan.FromMilliseconds(100) };
        hosts.Work = work => work.Partition.Name switch
        {
            "stuck" => release.Task,
            "failing" => Task.FromException(new FormatException()),
            _ => work.Lost,
        };
        GroupHost a = await StartAsync(hosts, () => Volatile.Read(ref names));
        await hosts.RunsAsync((a, 2));

        Volatile.Write(ref names, ["failing", "sound"]);
        a.Group.RefreshNames();
        await a.HealthAsync(HealthStatus.Degraded, "but is still running; the work of 'failing' failed");
        release.SetResult();
    }

    [Fact]
    public async Task One_call_in_any_process_refreshes_all_members()
    {
        string[] names = [];
        await using GroupHosts hosts = new();
        GroupHost a = await StartAsync(hosts, () => Volatile.Read(ref names));
        GroupHost b = await StartAsync(hosts, () => Volatile.Read(ref names));
        GroupHost gateway = await hosts.StartAsync(builder => builder.ObserveGroup());

        Volatile.Write(ref names, ["1", "2"]);
        a.Group.RefreshNames();
        await hosts.RunsAsync((a, 1), (b, 1));
        Volatile.Write(ref names, ["1", "2", "3", "4"]);
        await gateway.Group.RefreshNamesAsync();
        await hosts.RunsAsync((a, 2), (b, 2));

        (await Should.ThrowAsync<LeaderElectionException>(gateway.Group.ReleaseAsync("5"))).Message
            .ShouldBe("Group 'orders': no name '5' is set aside");
    }

    [Theory]
    [InlineData("group-names 1\ndamaged", "is rebuilt", HealthStatus.Healthy)]
    [InlineData("group-names 2\n", "a format that this version does not know", HealthStatus.Degraded)]
    public async Task Names_run_although_the_second_record_cannot_be_read(string content, string warning, HealthStatus health)
    {
        await using GroupHosts hosts = new();
        GroupHost gateway = await hosts.StartAsync(builder => builder.ObserveGroup());
        IVersionedObject record = gateway.Host.Get<ILeaderElection>().OpenRecord(NamesFormat.Key);
        string? version = await record.TryWriteAsync(System.Text.Encoding.UTF8.GetBytes(content), expected: null, default);

        GroupHost a = await StartAsync(hosts, () => ["acme"]);
        await hosts.RunsAsync((a, 1));
        await hosts.LogsAsync(warning);
        await a.HealthAsync(health, "runs 1 name");
        ((await record.ReadAsync(default))!.Version == version).ShouldBe(health == HealthStatus.Degraded);
    }

    /// <summary>With a short lease, a pause between two attempts can pass for silence, which is a refusal too.</summary>
    [Fact]
    [Trait("Category", "Liveness")]
    public async Task Writes_of_the_second_record_that_keep_failing_are_a_refusal()
    {
        await using GroupHosts hosts = new() { FirstFault = LinkFault.NamesWritesFail };

        await StartAsync(hosts, () => ["acme"]);

        await hosts.LogsAsync("names are neither compared nor isolated: no route");
    }

    /// <summary>On Kubernetes, a permission that was withdrawn is such a failure.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Liveness")]
    public async Task Names_run_although_a_transient_failure_of_the_second_record_never_ends(bool canRead)
    {
        LinkFault fault = canRead ? LinkFault.NamesWritesFail : LinkFault.NamesFail;
        await using GroupHosts hosts = new() { Lease = TimeSpan.FromSeconds(1), FirstFault = fault };

        GroupHost a = await StartAsync(hosts, () => ["acme"]);

        await hosts.RunsAsync((a, 1));
        await a.HealthAsync(HealthStatus.Degraded, "the record 'group-names' cannot be used");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_member_that_loses_the_second_record_joins_again_without_it_and_uses_it_when_it_returns()
    {
        await using GroupHosts hosts = new() { Lease = TimeSpan.FromSeconds(2) };
        GroupHost a = await StartAsync(hosts, () => ["acme"]);
        await hosts.RunsAsync((a, 1));
        GroupHost b = await StartAsync(hosts, () => ["acme"]);

        b.Link.Fault = LinkFault.NamesFail;
        await a.Host.StopAsync();
        await hosts.RunsAsync((b, 1));
        b.Link.Fault = LinkFault.None;

        await b.HealthAsync(HealthStatus.Healthy, "runs 1 name");
        hosts.Overlaps.ShouldBeEmpty();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_member_that_joins_again_does_not_repeat_the_writes_that_have_failed()
    {
        string[] names = ["acme"];
        await using GroupHosts hosts = new();
        GroupHost a = await StartAsync(hosts, () => Volatile.Read(ref names));
        a.Link.Fault = LinkFault.NamesWritesFail;
        Volatile.Write(ref names, ["acme", "globex"]);
        a.Group.RefreshNames();
        await hosts.LogsAsync("it cannot use the record");
        int writes = a.Link.RefusedWrites;

        await Eventually.IsTrueAsync("both names run again", () => hosts.Started.Count == 4);

        a.Link.RefusedWrites.ShouldBeLessThanOrEqualTo(writes + 1);
    }

    private static async Task<GroupHost> StartAsync(GroupHosts hosts, Func<IEnumerable<string>> names)
    {
        GroupHost host = await hosts.StartAsync(each => each.RunForEachName((_, _) => Task.FromResult(names()), hosts.RunAsync, group =>
        {
            group.SettleTime = TimeSpan.Zero;
            group.NamesInterval = TimeSpan.FromHours(1);
        }));
        await Eventually.IsTrueAsync("the host has joined", () => host.Group.Self is not null);
        return host;
    }
}
