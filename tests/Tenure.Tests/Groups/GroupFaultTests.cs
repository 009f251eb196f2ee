using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Tenure.Groups;
using Tenure.Protocols.Groups;
using Tenure.Tests.Hosting;
using Tenure.Tests.Records;

namespace Tenure.Tests.Groups;

/// <summary>Bad input, a failing service, and the failures that users of other libraries have reported and that need a host.</summary>
[Collection(nameof(Environment.ExitCode))]
[Trait("Category", "Liveness")]
public sealed class GroupFaultTests
{
    private static readonly TimeSpan ShortLease = TimeSpan.FromSeconds(1);

    /// <summary>apache/helix#691: a member that was cut off stayed master beside its successor.</summary>
    [Fact]
    public async Task A_member_that_is_cut_off_loses_its_partitions_before_others_get_them_and_joins_again_later()
    {
        await using GroupHosts hosts = new() { Lease = ShortLease };
        (GroupHost a, GroupHost b) = (await hosts.StartAsync(4), await hosts.StartAsync(4));
        await hosts.RunsAsync((a, 2), (b, 2));

        a.Link.Fault = LinkFault.CutOff;
        await hosts.RunsAsync((a, 0), (b, 4));
        await a.HealthAsync(HealthStatus.Degraded, "no route");
        await hosts.LogsAsync("member 'm0' has lost its lease, and was removed");
        a.Link.Fault = LinkFault.None;

        await hosts.RunsAsync((a, 2), (b, 2));
        hosts.Overlaps.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_member_resigns_its_seat_without_waiting_for_its_other_campaigns()
    {
        await using GroupHosts hosts = new() { Lease = TimeSpan.FromMinutes(10) };
        (GroupHost a, GroupHost b) = (await hosts.StartAsync(4), await hosts.StartAsync(4));
        await hosts.RunsAsync((a, 2), (b, 2));
        using IElectionBackend seat = b.Link.Connect(Seat.NameOf("orders", a.Group.Self!.Seat), new());
        long token = (await seat.GetLeaderAsync(CancellationToken.None))!.TokenNumber;
        TaskCompletionSource slow = new();
        a.Link.Withdrawals = slow.Task;

        Task stopped = a.Host.StopAsync();

        await Eventually.IsTrueAsync("the seat is released", async over => (await seat.GetLeaderAsync(over))?.TokenNumber != token);
        slow.SetResult();
        await stopped;
    }

    /// <summary>apache/helix#394: a controller lost its watches, and managed nothing.</summary>
    [Fact]
    public async Task A_member_whose_watches_hang_still_plans_and_gives()
    {
        await using GroupHosts hosts = new() { Lease = ShortLease };
        GroupHost a = await hosts.StartAsync(4);
        a.Link.Fault = LinkFault.WatchesHang;
        await hosts.RunsAsync((a, 4));
        await a.Group.GrowAsync(6);
        await hosts.RunsAsync((a, 6));

        await hosts.RunsAsync((await hosts.StartAsync(6), 3), (a, 3));
    }

    /// <summary>Azure/azure-cosmos-dotnet-v2#237: checkpoints collided with renewals, and the lease was lost.</summary>
    [Fact]
    public async Task Conflicts_on_the_record_end_no_leadership()
    {
        await using GroupHosts hosts = new();
        GroupHost a = await hosts.StartAsync(2);
        await hosts.RunsAsync((a, 2));
        a.Link.Fault = LinkFault.WritesConflict;

        GroupHost b = await hosts.StartAsync(2);
        await Eventually.IsTrueAsync("its plan is refused again and again", () => a.Link.RefusedWrites > 20);
        hosts.Running.ShouldBe(hosts.Started);
        a.Link.Fault = LinkFault.None;

        await hosts.RunsAsync((a, 1), (b, 1));
    }

    [Fact]
    public async Task A_member_that_cannot_write_does_not_keep_another_from_removing_a_dead_one()
    {
        await using GroupHosts hosts = new() { Lease = ShortLease };
        (GroupHost a, GroupHost b) = (await hosts.StartAsync(2), await hosts.StartAsync(2));
        await hosts.RunsAsync((a, 1), (b, 1));
        (a.Link.Fault, b.Link.Fault) = (LinkFault.WritesConflict, LinkFault.CutOff);
        await Eventually.IsTrueAsync("its removal is refused", () => a.Link.RefusedWrites > 0);

        GroupHost c = await hosts.StartAsync(2);

        await Eventually.IsTrueAsync(
            "the dead one is removed", () => c.Group.Current?.Members.All(member => member.CandidateId != b.Name) == true);
    }

    [Fact]
    public async Task A_member_that_cannot_read_the_record_gives_up_its_seat()
    {
        await using GroupHosts hosts = new() { Lease = ShortLease };
        (GroupHost a, GroupHost b) = (await hosts.StartAsync(4), await hosts.StartAsync(4));
        await hosts.RunsAsync((a, 2), (b, 2));

        a.Link.Fault = LinkFault.RecordFails;

        await hosts.RunsAsync((a, 0), (b, 4));
        hosts.Overlaps.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_new_member_takes_over_from_a_group_whose_members_are_all_dead()
    {
        await using GroupHosts hosts = new();
        GroupHost observer = await hosts.StartAsync(builder => builder.ObserveGroup());
        GroupDraft draft = new(GroupState.Empty, date: 0);
        for (int seat = 0; seat < GroupLayout.MaxMembers; seat++)
            draft.Join(new((byte)seat, 777, "dead", default), new(GroupKind.Partitions, 4));
        new Placement(draft, weights: null).AssignUnowned();
        await new GroupDocument(observer.Host.Get<ILeaderElection>()).TryWriteAsync(draft.Build(), expected: null, default);

        GroupHost a = await hosts.StartAsync(4);

        await hosts.LogsAsync("it has 250 members, which is the limit");
        await Eventually.IsTrueAsync("the dead are removed", () => a.Group.Current?.Members.Count == 1);
        await hosts.RunsAsync((a, 4));
    }

    [Fact]
    public async Task A_damaged_record_disturbs_no_owner_and_a_reset_repairs_it()
    {
        await using GroupHosts hosts = new();
        GroupHost a = await hosts.StartAsync(2);
        await hosts.RunsAsync((a, 2));
        LeaderElection election = a.Host.Services.Election("orders");
        IVersionedObject record = election.OpenRecord(GroupFormat.Key);
        (await Should.ThrowAsync<LeaderElectionException>(() => GroupReset.RunAsync(election, default)))
            .Message.ShouldBe("Group 'orders': 'm0' still has its lease; stop all members before a reset");

        await record.OverwriteAsync("group 1\nnonsense"u8.ToArray());
        await a.HealthAsync(HealthStatus.Degraded, "is damaged, and was not changed");
        (await RefusalAsync(await hosts.StartAsync(2))).ShouldContain("is damaged, and was not changed");
        hosts.Running.ShouldBe(hosts.Started);

        await GroupReset.RunAsync(election, default);
        await Eventually.IsTrueAsync("both have restarted", () => hosts.Started.Count == 4);
        hosts.Started[3].Leadership.Token.Number.ShouldBeGreaterThan(hosts.Started[0].Leadership.Token.Number);
    }

    [Fact]
    public async Task Running_members_restore_the_in_sync_sets_after_a_reset()
    {
        await using GroupHosts hosts = new();
        GroupHost a = await Replica();
        await hosts.RunsAsync((a, 2));
        Guid data = a.Group.Self!.ReplicaId;
        GroupHost empty = await Replica();
        await Eventually.IsTrueAsync("both are members", () => empty.Group.Self is not null);
        await a.Host.StopAsync();
        LeaderElection election = empty.Host.Services.Election("orders");
        IVersionedObject record = election.OpenRecord(GroupFormat.Key);
        await Eventually.IsTrueAsync("the owner has left", () => empty.Group.Current!.Members.Count == 1);
        GroupMember former = empty.Group.Self!;

        await record.OverwriteAsync("group 1\nnonsense"u8.ToArray());
        await GroupReset.RunAsync(election, default);
        await Eventually.IsTrueAsync("it has joined again", () => empty.Group.Self is { } self && !self.Equals(former));

        GroupSnapshot group = await empty.Group.GetAsync();
        group.InSyncReplicasOf(1).ShouldBe([data]);
        group.OwnerOf(1).ShouldBeNull();

        Task<GroupHost> Replica() => hosts.StartAsync(builder => builder.RunForEachPartition(
            2, hosts.RunAsync, options => (options.SettleTime, options.HasReplicas) = (TimeSpan.Zero, true)));
    }

    [Fact]
    public async Task A_member_with_another_count_stops_its_host_with_one_line()
    {
        await using GroupHosts hosts = new();
        await hosts.RunsAsync((await hosts.StartAsync(4), 4));

        (await RefusalAsync(await hosts.StartAsync(8))).ShouldBe(
            "Group 'orders': it has 4 partitions, but this member is configured for 8 partitions. Correct the configuration, "
            + "or first run `tenure partitions orders --grow 8`.");

        hosts.Running.ShouldBe(hosts.Started);
    }

    [Theory]
    [InlineData(0, "m", "Count: 0 must be from 1 to 32768.")]
    [InlineData(32_769, "m", "Count: 32769 must be from 1 to 32768.")]
    [InlineData(1, null, "CandidateId: with its address, it may have 200 bytes.")]
    public async Task Bad_options_are_one_line_at_startup(int count, string? name, string problem)
    {
        await using GroupHosts hosts = new();

        OptionsValidationException refused = await Should.ThrowAsync<OptionsValidationException>(
            () => hosts.StartAsync(count, builder => builder.Configure(options => options.CandidateId = name ?? new('é', 101))));

        refused.Message.ShouldBe($"Group 'orders': {problem}");
    }

    [Fact]
    public async Task A_group_has_no_other_work_and_no_fence_with_a_single_token()
    {
        await using GroupHosts hosts = new();

        await Should.ThrowAsync<InvalidOperationException>(
            () => hosts.StartAsync(1, builder => builder.RunWhileLeader((_, _) => Task.CompletedTask)));
        await Should.ThrowAsync<InvalidOperationException>(
            () => hosts.StartAsync(builder => builder.RunWhileLeader((_, _) => Task.CompletedTask).JoinGroup()));
        (await Should.ThrowAsync<OptionsValidationException>(
            () => hosts.StartAsync(1, builder => builder.WithFence(_ => new MemoryFence("orders")))))
            .Message.ShouldContain("keeps one token, but each partition has its own");
    }

    private static async Task<string> RefusalAsync(GroupHost refused)
    {
        CancellationToken stopping = refused.Host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        await Eventually.IsTrueAsync("the host stops", () => stopping.IsCancellationRequested);
        int exitCode = Environment.ExitCode;
        Environment.ExitCode = 0;
        exitCode.ShouldBe(1);
        return refused.Host.Services.Election("orders").Health.ServiceError!.Message;
    }
}
