using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Tenure.Tests.Groups;

[Collection(nameof(Environment.ExitCode))] // With GroupFaultTests, whose group has the same name in the gauges.
public sealed class GroupHostTests
{
    [Fact]
    public async Task Partitions_are_spread_and_each_has_a_leadership_of_its_own()
    {
        await using GroupHosts hosts = new();
        (GroupHost a, GroupHost b) = (await hosts.StartAsync(4), await hosts.StartAsync(4));

        await hosts.RunsAsync((a, 2), (b, 2));

        hosts.Running.Select(work => work.Leadership.Token.Scope).Order().ShouldBe(["orders/0", "orders/1", "orders/2", "orders/3"]);
        hosts.Started.ShouldAllBe(work => work.Current == work.Leadership);
        hosts.Running.ShouldAllBe(work => work.Leadership.Remaining > TimeSpan.Zero && work.Leadership.Remaining <= hosts.Lease);
        StartedWork ofA = hosts.Running.First(work => work.Member == a.Name);
        a.Group.FindLeadership(ofA.Partition.Number).ShouldBe(ofA.Leadership);
        b.Group.FindLeadership(ofA.Partition.Number).ShouldBeNull();
        (await b.Group.GetAsync()).OwnerOf(ofA.Partition.Number).ShouldBe(a.Group.Self);
        await a.HealthAsync(HealthStatus.Healthy, "'orders': is one of 2 members, and runs 2 partitions");
        hosts.Log.Lines.Where(line => line.Level >= LogLevel.Warning).ShouldBeEmpty();
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_host_that_stops_gives_away_what_has_ended_and_waits_for_the_rest()
    {
        await using GroupHosts hosts = new();
        TaskCompletionSource slow = new();
        hosts.Work = work => work.Partition.Number == 0 && work.Member == "m0" ? slow.Task : work.Lost;
        GroupHost a = await hosts.StartAsync(builder => builder.RunForEachPartition(3, hosts.RunAsync));
        await hosts.RunsAsync((a, 3));
        GroupHost b = await hosts.StartAsync(3);
        await Eventually.IsTrueAsync("both are members", () => a.Group.Current!.Members.Count == 2);

        Task stopped = a.Host.StopAsync();
        await hosts.RunsAsync((a, 0), (b, 2));
        stopped.IsCompleted.ShouldBeFalse();
        hosts.Started.First(work => work.Partition.Number == 0).Leadership.Remaining.ShouldBeGreaterThan(TimeSpan.Zero);
        slow.SetResult();
        await stopped;

        await hosts.RunsAsync((b, 3));
        hosts.Overlaps.ShouldBeEmpty();
        GroupChange change = b.Group.Current!.Changes[^1];
        (change.Reason, change.Member, change.Partitions).ShouldBe((GroupChangeReason.Left, a.Name, 3));
    }

    [Fact]
    public async Task Work_that_ignores_its_cancellation_loses_its_partition_after_its_deadline()
    {
        await using GroupHosts hosts = new() { Lease = TimeSpan.FromSeconds(2), DrainTimeout = TimeSpan.Zero };
        TaskCompletionSource hung = new();
        hosts.Work = _ => hung.Task;
        GroupHost a = await hosts.StartAsync(2);
        await hosts.RunsAsync((a, 2));
        hosts.Work = work => work.Lost;

        GroupHost b = await hosts.StartAsync(2);
        await hosts.RunsAsync((a, 1), (b, 1));

        hosts.Overlaps.ShouldBeEmpty();
        await a.HealthAsync(HealthStatus.Degraded, "was cancelled, but is still running");
        hung.SetResult();
        await a.HealthAsync(HealthStatus.Healthy, "");
    }

    [Fact]
    public async Task A_failing_partition_restarts_with_a_new_token_and_disturbs_no_other()
    {
        await using GroupHosts hosts = new();
        hosts.Work = work => work.Partition.Number == 0 ? throw new InvalidDataException("secret") : work.Lost;
        GroupHost a = await hosts.StartAsync(2);

        await Eventually.IsTrueAsync("five starts", () => hosts.Started.Count >= 5);

        hosts.Started.Count(work => work.Partition.Number == 1).ShouldBe(1);
        hosts.Started.Select(work => work.Leadership.Token).ShouldBeUnique();
        await a.HealthAsync(HealthStatus.Degraded, "the work of a partition failed with InvalidDataException");
        await hosts.LogsAsync("Partition 'orders/0': the work of token");
    }

    [Theory]
    [InlineData(LossReason.Resigned)]
    [InlineData(LossReason.Stalled)]
    public async Task Work_that_resigns_or_stalls_moves_to_another_member(LossReason reason)
    {
        await using GroupHosts hosts = new();
        GroupHost a = await hosts.StartAsync(builder => builder.RunOnAtMost(1, hosts.RunAsync));
        await hosts.RunsAsync((a, 1));
        GroupHost b = await hosts.StartAsync(builder => builder.RunOnAtMost(1, hosts.RunAsync));
        await Eventually.IsTrueAsync("both are members", () => a.Group.Current!.Members.Count == 2);
        Leadership first = hosts.Running[0].Leadership;

        if (reason == LossReason.Resigned) await first.ResignAsync();
        using Watchdog watchdog = first.StartWatchdog(TimeSpan.FromMilliseconds(1));

        await hosts.RunsAsync((a, 0), (b, 1));
        first.LossReason.ShouldBe(reason);
    }

    [Fact]
    public async Task Names_come_and_go_and_a_failing_or_faulty_list_disturbs_nothing()
    {
        await using GroupHosts hosts = new();
        string[]? names = ["acme", "Acme", "acme", "a/b"];
        GroupHost a = await hosts.StartAsync(builder => builder.RunForEachName(
            (_, _) => Task.FromResult(Volatile.Read(ref names)?.AsEnumerable() ?? throw new IOException()),
            hosts.RunAsync, GroupHosts.Quick));
        await hosts.RunsAsync((a, 3));
        a.Group.FindLeadership("a/b")!.Token.Scope.ShouldBe("orders/a/b");

        Set(null);
        await a.HealthAsync(HealthStatus.Degraded, "reading the names failed with IOException");
        Set(["acme", "a/b", "", "a\nb", new string('x', 129), null!]);
        await a.HealthAsync(HealthStatus.Degraded, "4 names are not valid");
        await hosts.RunsAsync((a, 2));
        Set([.. Enumerable.Repeat("x", 100_001)]);
        await a.HealthAsync(HealthStatus.Degraded, "failed: The list has more than 100000 names");

        hosts.Running.ShouldBe(hosts.Started.Where(work => work.Partition.Name != "Acme"));

        void Set(string[]? list)
        {
            Volatile.Write(ref names, list);
            a.Group.RefreshNames();
        }
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_host_that_stops_cancels_the_read_of_the_names()
    {
        await using GroupHosts hosts = new();
        TaskCompletionSource<CancellationToken> reading = new(TaskCreationOptions.RunContinuationsAsynchronously);
        GroupHost a = await hosts.StartAsync(builder => builder.RunForEachName(ReadAsync, hosts.RunAsync, NoTimeout));
        CancellationToken read = await reading.Task.WaitAsync(Eventually.Deadline);

        await a.Host.StopAsync();

        await Eventually.IsTrueAsync("the read is cancelled", () => read.IsCancellationRequested);

        static void NoTimeout(GroupOptions options) => options.NamesInterval = TimeSpan.FromHours(1);

        async Task<IEnumerable<string>> ReadAsync(IServiceProvider services, CancellationToken cancellationToken)
        {
            reading.SetResult(cancellationToken);
            await Task.Delay(Timeout.Infinite, cancellationToken);
            return [];
        }
    }

    [Fact]
    public async Task Fences_are_raised_together_before_the_work_and_a_refusal_names_the_remedy()
    {
        await using GroupHosts hosts = new();
        RecordingFence fence = new(refuses: "orders/1", upTo: 900_000_000_000_000);
        GroupHost a = await hosts.StartAsync(1500, builder => builder.WithFence(_ => fence));
        await hosts.RunsAsync((a, 1499));

        fence.Batches.OrderDescending().Take(2).ShouldBe([1000, 500]);
        await a.HealthAsync(HealthStatus.Degraded, "tenure partitions orders --raise-above 900000000000000");
        await a.Group.RaiseTokensAsync(900_000_000_000_000);
        await Eventually.IsTrueAsync("all run above it", () => hosts.Running.Count(work => work.Leadership.Token.Number > 9e14) == 1500);
    }

    [Fact]
    public async Task A_raise_that_the_next_owner_overtakes_is_not_taken_for_a_restore()
    {
        await using GroupHosts hosts = new();
        TaskCompletionSource overtaken = new(TaskCreationOptions.RunContinuationsAsynchronously);
        RecordingFence fence = new(refuses: "orders/0", upTo: 900_000_000_000_000) { Delay = overtaken.Task };
        GroupHost a = await hosts.StartAsync(1, builder => builder.WithFence(_ => fence));
        await Eventually.IsTrueAsync("its raise has begun", () => !fence.Batches.IsEmpty);
        GroupHost b = await hosts.StartAsync(1);
        await Eventually.IsTrueAsync("both are members", () => b.Group.Self is not null);
        await a.Group.DrainAsync(a.Group.Self!);
        await hosts.RunsAsync((b, 1));

        overtaken.SetResult();

        await hosts.LogsAsync("a fence refused token");
        hosts.Log.Lines.ShouldAllBe(line => !line.Text.Contains("--raise-above", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_observer_follows_the_members_and_is_none_of_them()
    {
        await using GroupHosts hosts = new();
        GroupHost observer = await hosts.StartAsync(builder => builder.ObserveGroup());
        Uri address = new("http://10.0.0.5:8080");
        GroupHost member = await hosts.StartAsync(builder => builder.Configure(options => options.Address = address).JoinGroup());

        await Eventually.IsTrueAsync("it is listed", () => observer.Group.Current?.Members.SingleOrDefault()?.Address == address);
        observer.Group.Self.ShouldBeNull();
        observer.Group.Current!.OwnerOf("key").ShouldBeNull();
        await member.Host.StopAsync();
        await Eventually.IsTrueAsync("it has left", () => observer.Group.Current!.Members.Count == 0);
    }

    [Fact]
    public async Task An_operator_drains_resumes_and_grows()
    {
        await using GroupHosts hosts = new();
        (GroupHost a, GroupHost b) = (await hosts.StartAsync(4), await hosts.StartAsync(4));
        await hosts.RunsAsync((a, 2), (b, 2));

        await b.Group.DrainAsync(a.Group.Self!);
        await hosts.RunsAsync((a, 0), (b, 4));
        (await Should.ThrowAsync<LeaderElectionException>(() => b.Group.DrainAsync(b.Group.Self!)))
            .Message.ShouldBe("Group 'orders': 'm1' is the only member that takes partitions");
        (await Should.ThrowAsync<LeaderElectionException>(() => b.Group.GrowAsync(3)))
            .Message.ShouldBe("Group 'orders': it has 4 partitions, and can only grow, up to 32768");
        await b.Group.ResumeAsync(a.Group.Self!);
        await b.Group.GrowAsync(6);

        await hosts.RunsAsync((a, 3), (b, 3));
        hosts.Overlaps.ShouldBeEmpty();
    }

    [Fact]
    public async Task Without_an_in_sync_member_only_an_operator_gives_a_partition_an_owner()
    {
        await using GroupHosts hosts = new();
        GroupHost a = await Replica();
        await hosts.RunsAsync((a, 1));
        (GroupHost b, GroupHost c) = (await Replica(), await Replica());
        await Eventually.IsTrueAsync("all are members", () => b.Group.Self is not null && c.Group.Self is not null);

        await hosts.Running[0].Partition.SetFollowersAsync([b.Group.Self!.ReplicaId]);
        await a.Host.StopAsync();
        await hosts.RunsAsync((b, 1));
        await Should.ThrowAsync<OperationCanceledException>(() => hosts.Started[0].Partition.SetFollowersAsync([]));
        await Should.ThrowAsync<LeaderElectionException>(() => c.Group.ChooseOwnerAsync(0, c.Group.Self!));
        await b.Host.StopAsync();
        (await c.Group.GetAsync()).OwnerOf(0).ShouldBeNull();
        await c.Group.ChooseOwnerAsync(0, c.Group.Self!);

        await hosts.RunsAsync((c, 1));

        Task<GroupHost> Replica() => hosts.StartAsync(builder => builder.RunForEachPartition(
            1, hosts.RunAsync, options => (options.SettleTime, options.HasReplicas) = (TimeSpan.Zero, true)));
    }

    [Fact]
    public async Task The_gauges_have_one_series_for_the_group()
    {
        await using GroupHosts hosts = new();
        (GroupHost a, GroupHost b) = (await hosts.StartAsync(4), await hosts.StartAsync(4));
        await hosts.RunsAsync((a, 2), (b, 2));

        GroupHosts.ReadGauges().ShouldBe(
            [(TenureDiagnostics.GroupMembers, 2), (TenureDiagnostics.GroupRunning, 4), (TenureDiagnostics.GroupUnowned, 0)],
            ignoreOrder: true);
    }

    /// <summary>A stand-in that refuses the low tokens of one scope.</summary>
    private sealed class RecordingFence(string refuses, long upTo) : IGroupFence
    {
        public ConcurrentQueue<int> Batches { get; } = [];

        public string Group => "orders";

        public Task Delay { get; init; } = Task.CompletedTask;

        public async Task<IReadOnlyList<FenceRefusedException>> RaiseAsync(
            IReadOnlyList<FencingToken> tokens, CancellationToken cancellationToken = default)
        {
            Batches.Enqueue(tokens.Count);
            await Delay;
            FenceStatus status = new(refuses, FencingToken.Create(refuses, upTo, "earlier"));
            return [.. tokens.Where(token => token.Scope == refuses && !status.Accepts(token))
                .Select(token => FenceRefusedException.By("custom", FenceProblem.StaleToken, token, status))];
        }

        public Task RaiseAsync(FencingToken token, CancellationToken cancellationToken = default) => throw new NotSupportedException();

        public Task<FenceStatus> GetPartitionStatusAsync(string partition, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();

        public Task<FenceStatus> GetStatusAsync(CancellationToken cancellationToken = default) =>
            Task.FromResult(new FenceStatus("orders", null));
    }
}
